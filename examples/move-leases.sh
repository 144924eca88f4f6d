#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Moves the active leases of a deleted subnet into the subnet that has replaced it, so that their clients keep
# their addresses. A client that has leases in both subnets keeps only its newest, because Kea may refuse a client
# with two leases. See docs/tasks.md#joining-two-subnets.
#
#   move-leases.sh OLD_ID PREFIX
#
# Run the script for each server, because Kea does not send these changes to an HA partner. It is safe to repeat.
# It needs curl and jq, and reads KEA_URL (KEA_DHCP6_URL for an IPv6 prefix) and KEA_BASIC_AUTH_USERNAME.
# It asks for the password, unless KEA_BASIC_AUTH_PASSWORD is set.

set -euo pipefail

die() {
  echo "$1" >&2
  exit 1
}

[[ $# == 2 && $1 =~ ^[1-9][0-9]*$ ]] || die "usage: move-leases.sh OLD_ID PREFIX"
old_id=$1
prefix=$2

if [[ $prefix == *:* ]]; then
  family=6
  url=${KEA_DHCP6_URL:?export the URL of kea-dhcp6}
else
  family=4
  url=${KEA_URL:?export the URL of kea-dhcp4}
fi

authorization=
if [[ -n ${KEA_BASIC_AUTH_USERNAME:-} ]]; then
  password=${KEA_BASIC_AUTH_PASSWORD:-}
  if [[ -z $password ]]; then
    IFS= read -rsp "Password of $KEA_BASIC_AUTH_USERNAME: " password || die "cannot read the password: set KEA_BASIC_AUTH_PASSWORD"
    echo >&2
  fi
  authorization="Authorization: Basic $(printf %s "$KEA_BASIC_AUTH_USERNAME:$password" | base64 | tr -d '\n')"
fi

# send REQUEST prints the arguments of Kea's response. The result 3 means that Kea has found nothing.
# curl reads the login from a pipe, because other users can see its command line. Kea needs --ascii-output to
# store the same bytes that it has returned.
send() {
  jq --ascii-output --compact-output --arg service "dhcp$family" '.service = [$service]' <<<"$1" |
    curl --silent --show-error --fail --header @<(echo "$authorization") --header 'Content-Type: application/json' --data @- "$url" |
    jq '.[0] | if .result == 0 or .result == 3 then .arguments else .text + "\n" | halt_error(1) end'
}

subnets=$(send "{\"command\": \"subnet$family-list\"}")
new_id=$(jq --arg prefix "$prefix" '.subnets[] | select(.subnet == $prefix) | .id' <<<"$subnets")
old_prefix=$(jq --argjson id "$old_id" '.subnets[] | select(.id == $id) | .subnet' <<<"$subnets")
[[ -n $new_id ]] || die "$url has no subnet $prefix: widen the remaining subnet first"
[[ -z $old_prefix ]] || die "the subnet $old_id still exists, as $old_prefix: give the ID of the deleted subnet"

leases=$(send "{\"command\": \"lease$family-get-all\", \"arguments\": {\"subnets\": [$old_id, $new_id]}}")
requests=$(jq --compact-output --arg family "$family" --argjson old "$old_id" --argjson new "$new_id" '
  def expire: .cltt + ."valid-lft";
  def is_active: expire > now and .state != 2 and .state != 3; # 2 is reclaimed, and 3 is released.
  def is_new: ."subnet-id" == $new;
  def client:
    if .state == 1 then ."ip-address" # A declined lease has no client.
    elif .duid then [.duid, .iaid, .type]
    else ."client-id" // ."hw-address" end;
  def delete: {command: "lease\($family)-del", arguments: {"ip-address", type: (.type // "V4"), "update-ddns": true}};
  def move: {command: "lease\($family)-update", arguments: (. + {"subnet-id": $new, expire: expire})};

  # Kea can give the address of an expired lease to another client, whose lease an update would overwrite.
  .leases | map(select(is_active or is_new))
  | group_by(client)[]
  | max_by([is_active, .cltt, is_new]) as $newest
  | .[]
  | if ."subnet-id" != $newest."subnet-id" then delete
    elif is_new then empty
    else move end
' <<<"$leases")

if [[ -z $requests ]]; then
  echo "$url has no active lease with the subnet ID $old_id"
  exit 0
fi

failures=0
while read -r request; do
  jq --raw-output '.command + " " + .arguments."ip-address"' <<<"$request"
  send "$request" >/dev/null || failures=$((failures + 1))
done <<<"$requests"
((failures == 0)) || die "$failures of the commands failed: correct the errors above, and run the script again"
