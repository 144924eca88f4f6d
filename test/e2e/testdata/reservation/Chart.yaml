# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: reservation
description: A user's chart with one KeaReservation
version: 0.1.0
