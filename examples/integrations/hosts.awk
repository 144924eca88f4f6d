# SPDX-License-Identifier: Apache-2.0
#
# Prints a KeaReservation for each host in a CSV file, in dhcpd's host blocks or in dnsmasq's dhcp-host lines.
# Standard error lists everything that the manifests lack.
#
#   awk -v subnets=10.1.20.0/24,10.1.30.0/24 -f hosts.awk FILE...
#
# The columns of a CSV file can have any order. The host's name is in the column "name", "host" or "hostname",
# or else in the first column that is not an address.

BEGIN {
  subnet_count = split(subnets, prefixes, / *, */)
  if (subnets !~ /^([0-9.]+\/[0-9]+[, ]*)+$/) {
    print "list the hosts' subnets, as in -v subnets=10.1.20.0/24,10.1.30.0/24" >"/dev/stderr"
    exit 2
  }
}

FNR == 1 {
  skip_open_block()
  byte_order_mark = "\357\273\277"
  if (index($0, byte_order_mark) == 1) $0 = substr($0, length(byte_order_mark) + 1)
  name_column = 0
}

{
  sub(/\r$/, "")
  place = FILENAME ":" FNR
}

/^[ \t]*(#|$)/ { next }
in_block || /^[ \t]*host +[^ \t,;]+[ \t]*([{#]|$)/ { read_dhcpd($0); next }
/^[ \t]*dhcp-host *=/ { read_dnsmasq($0); next }
/^[a-z-]+=/ { report(place, "skipped", "not a host: " $0); next }
{ read_csv($0) }

END { skip_open_block() }

function skip_open_block() {
  if (in_block) report(host_place, "skipped", "the host block has no closing brace")
  in_block = 0
}

function read_dhcpd(line,    statements, count, i, statement, words) {
  sub(/#.*/, "", line)
  gsub(/[}]/, ";};", line)
  count = split(line, statements, /[;{]/)
  for (i = 1; i <= count; i++) {
    statement = trim(statements[i])
    split(statement, words, " ")
    if (words[1] == "host") {
      skip_open_block()
      start_host()
      in_block = 1
      name = words[2]
    } else if (statement == "}" && in_block) {
      in_block = 0
      print_host()
    } else if (words[1] == "hardware") {
      add_address(words[3])
    } else if (words[1] == "fixed-address") {
      add_address(words[2])
    } else if (words[2] == "host-name") {
      name = words[3]
    } else if (words[1] ~ /^(deny|ignore)$/ && words[2] == "booting") {
      problem = "the host is blocked"
    } else if (statement != "") {
      report(place, "omitted", statement)
    }
  }
}

function read_dnsmasq(line,    fields, count, i, field) {
  sub(/#.*/, "", line)
  sub(/^[^=]*=/, "", line)
  start_host()
  count = split(line, fields, ",")
  for (i = 1; i <= count; i++) {
    field = trim(fields[i])
    if (add_address(field)) continue
    if (field == "ignore") {
      problem = "the host is blocked"
    } else if (field ~ /:|^infinite$|^[0-9]+[smhdw]?$/) {
      report(place, "omitted", field) # a tag, a client ID, an IPv6 address or a lease time
    } else {
      name = field
    }
  }
  print_host()
}

function read_csv(line,    fields, count, i, field) {
  start_host()
  count = split(without_quoted_separators(line), fields, /[,;\t]/)
  for (i = 1; i <= count; i++) {
    field = trim(fields[i])
    if (FNR == 1 && tolower(field) ~ /^(name|host|host ?name)$/) name_column = i
    if (add_address(field)) continue
    if (i == name_column || (name_column == 0 && name == "")) name = field
  }
  if (mac == "" && ip == "") problem = "not a host: " trim(line)
  print_host()
}

function without_quoted_separators(line,    parts, count, i, out) {
  count = split(line, parts, "\"")
  for (i = 1; i <= count; i++) {
    if (i % 2 == 0) gsub(/[,;\t]/, " ", parts[i])
    out = out parts[i]
  }
  return out
}

function start_host() {
  host_place = place
  name = mac = ip = problem = ""
}

# add_address returns 0 if the text is neither a MAC address nor an IPv4 address.
function add_address(text) {
  if (mac_of(text) != "") {
    if (mac != "") problem = "several MAC addresses"
    mac = mac_of(text)
    return 1
  }
  if (number_of(text) >= 0) {
    if (ip != "") problem = "several IP addresses"
    ip = text
    return 1
  }
  return 0
}

# mac_of accepts 0:1b:2c:3d:4e:5f, 00-1B-2C-3D-4E-5F, 001b.2c3d.4e5f and 001b2c3d4e5f. Otherwise, it returns "".
function mac_of(text,    bytes, i) {
  text = tolower(text)
  if (split(text, bytes, /[:-]/) == 6) {
    text = ""
    for (i = 1; i <= 6; i++) text = text (length(bytes[i]) == 1 ? "0" : "") bytes[i]
  } else if (text ~ /^....[.]....[.]....$/) {
    gsub(/[.]/, "", text)
  }
  if (length(text) != 12 || text ~ /[^0-9a-f]/) return ""
  gsub(/../, ":&", text)
  return substr(text, 2)
}

# number_of returns the value of an IPv4 address, or -1.
function number_of(text,    bytes, i, number) {
  if (split(text, bytes, ".") != 4) return -1
  for (i = 1; i <= 4; i++) {
    if (bytes[i] !~ /^(0|[1-9][0-9]*)$/ || bytes[i] + 0 > 255) return -1
    number = number * 256 + bytes[i]
  }
  return number
}

function subnet_of(address,    i, parts, size) {
  for (i = 1; i <= subnet_count; i++) {
    split(prefixes[i], parts, "/")
    size = 2 ^ (32 - parts[2])
    if (int(number_of(address) / size) == int(number_of(parts[1]) / size)) return prefixes[i]
  }
  return ""
}

function why_skipped() {
  if (problem != "") return problem
  if (mac == "") return "no valid MAC address"
  if (ip == "") return "no single valid IPv4 address"
  if (subnet_of(ip) == "") return ip " is in none of the subnets"
  return ""
}

# resource_name returns a unique name that Kubernetes accepts.
function resource_name(    out) {
  out = substr(tolower(name), 1, 63)
  gsub(/[^0123456789abcdefghijklmnopqrstuvwxyz]+/, "-", out) # Some locales put accented letters into a-z.
  gsub(/^-|-$/, "", out)
  if (out == "") out = "host"
  while (out == "host" || (out in used)) {
    out = out "-" ip
    gsub(/[.]/, "-", out)
  }
  used[out] = 1
  return out
}

function print_host() {
  if (why_skipped() != "") {
    report(host_place, "skipped", why_skipped())
    return
  }
  print "---"
  print "apiVersion: kea.crossplane.io/v1alpha1"
  print "kind: KeaReservation"
  print "metadata:"
  print "  name: \"" resource_name() "\""
  print "spec:"
  print "  forProvider:"
  print "    subnet: " subnet_of(ip)
  print "    hwAddress: \"" mac "\""
  print "    ipAddress: " ip
  if (name ~ /^([A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?[.]?)+$/) {
    print "    hostname: \"" tolower(name) "\""
  } else if (name != "") {
    report(host_place, "omitted", "invalid hostname " name)
  }
}

# trim removes quotes, and spaces at both ends.
function trim(text) {
  gsub(/"/, "", text)
  gsub(/^[ \t]+|[ \t]+$/, "", text)
  return text
}

function report(where, verdict, text) {
  gsub(/[[:cntrl:]]/, " ", text)
  print where ": " verdict ": " text >"/dev/stderr"
}
