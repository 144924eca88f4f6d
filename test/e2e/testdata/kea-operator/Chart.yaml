# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: kea-operator
description: A stand-in for kea-operator's chart, with the same Deployment name, selector and value types
version: 0.0.1
