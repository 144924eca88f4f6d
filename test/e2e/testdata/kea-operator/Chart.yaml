# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: kea-operator
description: A stand-in for the chart of kea-operator v0.1.1, with the same Deployment name, selector, keys and value types
version: 0.0.1
