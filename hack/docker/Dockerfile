# SPDX-License-Identifier: Apache-2.0
#
# The Kea of compose.yaml.
FROM debian:trixie-slim

# Debian 13 has Kea 3 only in its backports.
RUN find /etc/apt/sources.list* -type f -exec sed -i s/trixie-updates/trixie-backports/ {} + \
 && apt-get update \
 && apt-get install --yes --no-install-recommends curl \
 && apt-get install --yes --no-install-recommends --target-release trixie-backports kea-dhcp4-server \
 && rm -rf /var/lib/apt/lists/* \
 && install --directory --mode=750 /run/kea /var/lib/kea

COPY kea-dhcp4.conf /etc/kea/kea-dhcp4.conf

# Kea is process 1 after every start, so it would mistake the PID file of a killed container for a running Kea.
# Without -X, Kea 3.1 and newer refuse a control socket that has no login.
CMD ["sh", "-c", "rm -f /run/kea/*.pid && exec kea-dhcp4 -X -c /etc/kea/kea-dhcp4.conf"]
