/// Functions of network addresses. See ``FunctionTableReader`` for the format.
enum NetworkFunctionTable {
  static let functions = """
    host inet => text pg_inet_host
    family inet => int4 pg_inet_family
    masklen inet => int4 pg_inet_masklen
    network inet => cidr pg_inet_network
    broadcast inet => inet pg_inet_broadcast
    netmask inet => inet pg_inet_netmask
    hostmask inet => inet pg_inet_hostmask
    abbrev cidr => text pg_cidr_abbrev
    abbrev inet => text pg_out(869, $1, -1)
    text inet => text pg_inet_text
    set_masklen inet int4 => inet pg_inet_set_masklen
    set_masklen cidr int4 => cidr pg_cidr_set_masklen
    inet_same_family inet inet => bool (pg_inet_family($1) = pg_inet_family($2))
    inet_merge inet inet => cidr pg_inet_merge
    trunc macaddr => macaddr CAST(substr($1, 1, 3) || x'000000' AS BLOB)
    trunc macaddr8 => macaddr8 CAST(substr($1, 1, 3) || x'0000000000' AS BLOB)
    """

  static let operators = """
    << inet inet => bool pg_inet_within
    <<= inet inet => bool pg_inet_within_or_equals
    >> inet inet => bool pg_inet_within($2, $1)
    >>= inet inet => bool pg_inet_within_or_equals($2, $1)
    && inet inet => bool pg_inet_overlaps
    & inet inet => inet pg_inet_and
    | inet inet => inet pg_inet_or
    + inet int8 => inet pg_inet_add
    + int8 inet => inet pg_inet_add($2, $1)
    - inet int8 => inet pg_inet_add($1, -$2)
    - inet inet => int8 pg_inet_distance
    """
}
