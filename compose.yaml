# SPDX-License-Identifier: Apache-2.0
#
# Runs a local Kea for development. docs/kea-operator.md shows how to use it.
services:
  dhcp4:
    build: hack/docker
    ports:
      - 127.0.0.1:8000:8000 # Kea requires no login, so other computers must not reach this port.
    volumes:
      - leases:/var/lib/kea
    healthcheck:
      test: [CMD-SHELL, 'curl --silent --json "{\"command\": \"status-get\"}" http://127.0.0.1:8000 | grep uptime']
      interval: 5s
volumes:
  leases:
