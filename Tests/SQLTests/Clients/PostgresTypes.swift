/// Names for the types of columns, by PostgreSQL's fixed numbers.
enum PostgresTypes {
  /// Those of extensions have lower numbers in Kunlog than in PostgreSQL.
  private static let firstUserType: UInt32 = 14005

  /// Each with the number of its array type.
  private static let types: [(name: String, oid: UInt32, array: UInt32)] = [
    ("bool", 16, 1000), ("bytea", 17, 1001), ("\"char\"", 18, 1002), ("name", 19, 1003), ("int8", 20, 1016),
    ("int2", 21, 1005), ("int2vector", 22, 1006), ("int4", 23, 1007), ("text", 25, 1009), ("oid", 26, 1028),
    ("json", 114, 199), ("cidr", 650, 651), ("float4", 700, 1021), ("float8", 701, 1022), ("macaddr", 829, 1040),
    ("inet", 869, 1041), ("char", 1042, 1014), ("varchar", 1043, 1015), ("date", 1082, 1182), ("time", 1083, 1183),
    ("timestamp", 1114, 1115), ("timestamptz", 1184, 1185), ("interval", 1186, 1187), ("timetz", 1266, 1270),
    ("numeric", 1700, 1231), ("regclass", 2205, 2210), ("regtype", 2206, 2211), ("record", 2249, 2287),
    ("void", 2278, 0), ("uuid", 2950, 2951), ("jsonb", 3802, 3807), ("int4range", 3904, 3905),
    ("numrange", 3906, 3907), ("tsrange", 3908, 3909), ("tstzrange", 3910, 3911), ("daterange", 3912, 3913),
    ("int8range", 3926, 3927), ("jsonpath", 4072, 4073),
  ]

  /// The numbers of users' types differ from server to server, so they have one name.
  static func name(_ oid: UInt32, modifier: Int32) -> String {
    guard let type = types.first(where: { $0.oid == oid || $0.array == oid }) else {
      return oid >= firstUserType ? "user-defined" : "type \(oid)"
    }
    let size =
      switch type.name {
      case _ where modifier < 0: ""
      case "char", "varchar": "(\(modifier - 4))"
      case "numeric": "(\((modifier - 4) >> 16),\((modifier - 4) & 0xffff))"
      default: "(\(modifier))"
      }
    return type.name + size + (oid == type.array ? "[]" : "")
  }
}
