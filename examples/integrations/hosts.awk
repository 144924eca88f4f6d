# SPDX-License-Identifier: Apache-2.0
#
# Prints a KeaReservation for each host in a CSV file, in dhcpd's host blocks or in dnsmasq's dhcp-host lines.
# Standard error lists everything that the manifests lack.
#
#   awk -v subnets=10.1.20.0/24,10.1.30.0/24 -f hosts.awk FILE...
#
# A CSV file's name ends in .csv or .tsv. Its header names the columns, as in "Hostname", "MAC" and "IP address".
# A file with only these three columns needs no header. The English titles of Windows DHCP work too.

BEGIN {
  subnet_count = split(subnets, prefixes, / *, */)
  if (subnets !~ /^([0-9.]+\/[0-9]+[, ]*)+$/) {
    print "list the hosts' subnets, as in -v subnets=10.1.20.0/24,10.1.30.0/24" >"/dev/stderr"
    failed = 1
    exit 2
  }
}

FNR == 1 {
  end_file()
  is_csv = lower(FILENAME) ~ /[.][ct]sv$/
  byte_order_mark = "\357\273\277"
  if (index($0, byte_order_mark) == 1) $0 = substr($0, length(byte_order_mark) + 1)
  is_utf16 = substr($0, 1, 2) == "\377\376" || substr($0, 1, 2) == "\376\377"
  if (is_utf16) report(FILENAME ":1", "skipped", "the file is in UTF-16: save it as UTF-8, or convert it with iconv -f UTF-16 -t UTF-8")
}

# A line ends with LF, CR LF or CR.
!is_utf16 {
  sub(/\r+$/, "")
  line_count = split($0, lines, "\r")
  if (line_count == 0) read_line("")
  for (n = 1; n <= line_count; n++) read_line(lines[n])
}

END {
  if (failed) exit 2
  end_file()
  printf "Hosts: %d converted, %d skipped.\n", converted, skipped >"/dev/stderr"
  if (converted + skipped == 0 && !is_csv) print "The name of a CSV file must end in .csv or .tsv." >"/dev/stderr"
}

function end_file() {
  if (depth > 0) skip_host("the host block has no closing brace")
  if (row != "") skip_host("a quote is not closed, so the rest of the file was not read")
  depth = line_number = has_columns = lacks_header = 0
  row = ""
}

function read_line(line) {
  line_number++
  place = FILENAME ":" line_number
  if (is_csv) {
    read_csv(line)
    return
  }
  if (index(line, "#")) line = substr(line, 1, index(line, "#") - 1)
  if (line ~ /^[ \t]*dhcp-host *=/) {
    read_dnsmasq(line)
  } else if (depth > 0 || line ~ /(^|[{};])[ \t]*host[ \t]/) {
    read_dhcpd(line)
  } else if (line !~ /^[ \t}]*$/) {
    report(place, "not a host", trim(line))
  }
}

# depth is 1 after the word "host", 2 inside the host's braces, and higher inside a condition.
function read_dhcpd(line,    statements, count, i, statement) {
  gsub(/[{}]/, ";&;", line)
  count = split(line, statements, ";")
  for (i = 1; i <= count; i++) {
    statement = trim(statements[i])
    if (statement ~ /^host[ \t]/) {
      if (depth > 0) skip_host("the host block has no closing brace")
      start_host()
      depth = 1
      name = trim(substr(statement, 5))
    } else if (statement == "{") {
      if (depth > 0) depth++
    } else if (statement == "}") {
      if (depth == 2) print_host()
      depth = depth > 2 ? depth - 1 : 0
    } else if (statement != "") {
      if (depth != 2 || !add_statement(without_equals_sign(statements[i]))) report(place, "omitted", statement)
    }
  }
}

# without_equals_sign turns host-name = "x" into host-name x. Without quotes, the value is an expression.
function without_equals_sign(statement) {
  sub(/host-name[ \t]*=[ \t]*"/, "host-name ", statement)
  return trim(statement)
}

# add_statement returns 0 if a manifest has no field for the statement of a host block.
function add_statement(statement,    words) {
  split(statement, words, " ")
  if (words[1] == "hardware") {
    add_address(words[3])
  } else if (words[1] == "fixed-address") {
    add_address(words[2])
    if (statement ~ /,/) problem = "several IP addresses"
  } else if (words[2] == "host-name") {
    name = trim(substr(statement, index(statement, "host-name") + length("host-name")))
  } else if (words[1] ~ /^(deny|ignore)$/ && words[2] == "booting") {
    problem = "the host is blocked"
  } else {
    return 0
  }
  return 1
}

function read_dnsmasq(line,    fields, count, i, field) {
  sub(/^[^=]*=/, "", line)
  start_host()
  count = split(line, fields, ",")
  for (i = 1; i <= count; i++) {
    field = trim(fields[i])
    if (field == "" || add_address(field)) continue
    if (field == "ignore") {
      problem = "the host is blocked"
    } else if (field ~ /:|^infinite$|^[0-9]+[smhdwSMHDW]?$/) {
      report(place, "omitted", field) # a tag, a client ID, an IPv6 address or a lease time
    } else {
      name = field
    }
  }
  print_host()
}

# A quoted cell can span lines, so row collects the lines until the quotes are balanced.
function read_csv(line,    cells) {
  if (row == "") start_host()
  row = row line " "
  if (gsub(/"/, "&", row) % 2 == 1) return
  if (place != host_place) report(host_place, "one row", "a quoted cell continues to line " line_number)
  line = without_quoted_separators(row)
  row = ""
  if (line ~ /^[ \t,;]*$|^sep=|^#TYPE /) return
  if (!has_columns && !find_columns(line)) {
    if (!lacks_header) report(host_place, "skipped", "all rows before a header: name one column \"MAC\", one \"IP\" and one \"Hostname\"")
    lacks_header = 1
    skipped++
    return
  }
  split(line, cells, separator)
  if (column_of_title(cells[column["mac"]]) ~ /^(mac|id)$/) return # the header
  name = trim(cells[column["hostname"]])
  mac = mac_of(trim(cells[column["mac"]]))
  ip = trim(cells[column["ip"]])
  print_host()
}

# find_columns reads the header, or the first row of a file with at most three columns.
function find_columns(line,    cells, count, i, kind, found) {
  separator = ","
  if (line ~ /;/) separator = ";"
  if (line ~ /\t/) separator = "\t"
  split("", column)
  split("", found)
  count = split(line, cells, separator)
  for (i = 1; i <= count; i++) {
    kind = column_of_title(cells[i])
    if (count <= 3 && line ~ /[0-9][.][0-9]/) kind = column_of_value(trim(cells[i]))
    column[kind] = i
    found[kind]++
  }
  use_instead("id", "mac", found)
  use_instead("address", "ip", found)
  use_instead("name", "hostname", found)
  has_columns = found["mac"] == 1 && found["ip"] == 1
  if (has_columns) report_other_columns(cells, count)
  return has_columns
}

# use_instead lets the only column of a vague kind stand in for a missing column.
function use_instead(vague, kind, found) {
  if (found[kind] || found[vague] != 1) return
  column[kind] = column[vague]
  found[kind] = 1
}

function report_other_columns(titles, count,    i, is_used) {
  if (!column["hostname"]) report(host_place, "omitted", "names, because no column is called Hostname")
  for (i = 1; i <= count; i++) {
    is_used = i == column["mac"] || i == column["ip"] || i == column["hostname"]
    if (!is_used && trim(titles[i]) != "") report(host_place, "omitted", "column " trim(titles[i]))
  }
}

function column_of_title(title) {
  title = lower(trim(title))
  gsub(/[ _-]/, "", title)
  if (title ~ /^(mac|hw|hardware)(add?r(esse?)?)?$/) return "mac"
  if (title ~ /^(client|unique)id$/) return "id"
  if (title ~ /^ip(v4)?(add?r(esse?)?)?$/) return "ip"
  if (title ~ /^(clientip)?add?r(esse?)?$/) return "address"
  if (title ~ /^host(name)?$/) return "hostname"
  if (title ~ /^(device|computer|machine|server)?name$/) return "name"
  return ""
}

function column_of_value(value) {
  if (mac_of(value) != "") return "mac"
  if (number_of(value) >= 0) return "ip"
  return "name"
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
  text = lower(text)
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
  if (number_of(ip) < 0) return "no valid IPv4 address"
  if (subnet_of(ip) == "") return ip " is in none of the subnets"
  return ""
}

# resource_name returns a unique name that Kubernetes accepts.
function resource_name(    out) {
  out = substr(lower(name), 1, 63)
  gsub(/[^a-z0-9]+/, "-", out)
  gsub(/^-|-$/, "", out)
  if (out == "") out = "host"
  while (out == "host" || (out in used)) {
    out = out "-" ip
    gsub(/[.]/, "-", out)
  }
  used[out] = 1
  return out
}

function skip_host(reason) {
  skipped++
  report(host_place, "skipped", (name == "" ? "" : name ": ") reason)
}

function print_host() {
  if (why_skipped() != "") {
    skip_host(why_skipped())
    return
  }
  converted++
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
  if (name == "") return
  if (is_hostname(lower(name))) {
    print "    hostname: \"" lower(name) "\""
  } else {
    report(host_place, "omitted", "hostname " name ", which is not a DNS name in ASCII")
  }
}

# is_hostname checks each label separately, because nested repetitions take mawk exponential time.
function is_hostname(text,    labels, count, i) {
  if (length(text) > 253) return 0
  sub(/[.]$/, "", text)
  count = split(text, labels, ".")
  for (i = 1; i <= count; i++) {
    if (labels[i] == "" || length(labels[i]) > 63 || labels[i] ~ /^-|-$|[ :?]/) return 0
  }
  return count > 0
}

# lower converts ASCII letters, and replaces each character that no name or address needs with "?". The function
# tolower would abort original-awk if the text is not valid in the locale.
function lower(text,    kept, i, position, out) {
  kept = "abcdefghijklmnopqrstuvwxyz0123456789 .:_-"
  for (i = 1; i <= length(text); i++) {
    position = index(kept, substr(text, i, 1))
    if (!position) position = index("ABCDEFGHIJKLMNOPQRSTUVWXYZ", substr(text, i, 1))
    out = out (position ? substr(kept, position, 1) : "?")
  }
  return out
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
