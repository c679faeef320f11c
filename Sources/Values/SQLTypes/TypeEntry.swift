/// A type's category in `pg_type.typcategory`: overload resolution prefers candidates of the same category.
package enum TypeCategory: Character, Sendable {
  case array = "A"
  case boolean = "B"
  case composite = "C"
  case dateTime = "D"
  case enumeration = "E"
  case network = "I"
  case numeric = "N"
  case pseudo = "P"
  case range = "R"
  case string = "S"
  case timespan = "T"
  case userDefined = "U"
  case bitString = "V"
  case geometric = "G"
  case unknown = "X"
  /// Internal-use types such as `"char"`.
  case internalUse = "Z"
}

/// A type's row in `pg_type`, limited to what clients and the planner use.
package struct TypeEntry: Sendable {
  /// The type's oid.
  package let oid: UInt32
  /// `typname`, as in `pg_type`.
  package let name: String
  /// What `format_type(oid, NULL)` prints.
  package let displayName: String
  /// `typlen`: bytes, -1 for variable length, -2 for C strings.
  package let lengthBytes: Int16
  /// `typcategory`.
  package let category: TypeCategory
  /// `typispreferred`.
  package let isPreferred: Bool
  /// The element's oid of an array (and of `name` and the vectors), else 0.
  package let elementOID: UInt32
  /// The oid of the array of this type, else 0.
  package let arrayOID: UInt32
  /// How values are read, written and stored; nil for the types that the conversions know by their oids.
  package var form: (any TypeForm)?

  /// `typtype`: base, pseudo, enum, domain, composite or range.
  package var typtype: String {
    if let form { return form.typtype }
    return category == .pseudo || oid == SQLType.unknown.oid ? "p" : "b"
  }

  /// Whether values pass by value in PostgreSQL (`typbyval`).
  package var isByValue: Bool { [1, 2, 4, 8].contains(lengthBytes) }
}

/// All known types, by oid and by name.
package enum TypeTable {
  /// Every type, by ascending oid.
  package static let entries: [TypeEntry] = (scalars + scalars.compactMap(arrayEntry)).sorted { $0.oid < $1.oid }

  /// The type's entry, nil for an unknown oid.
  package static func entry(oid: UInt32) -> TypeEntry? { byOID[oid] }

  /// The entry with the `typname` (as in `pg_type`: `int4`, `_text`).
  package static func entry(name: String) -> TypeEntry? { byName[name] }

  private static let byOID = Dictionary(entries.map { ($0.oid, $0) }, uniquingKeysWith: { first, _ in first })
  private static let byName = Dictionary(entries.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })

  private static func arrayEntry(of element: TypeEntry) -> TypeEntry? {
    guard element.arrayOID != 0 else { return nil }
    return TypeEntry(
      oid: element.arrayOID, name: "_" + element.name, displayName: element.displayName + "[]", lengthBytes: -1,
      category: element.category == .pseudo ? .pseudo : .array, isPreferred: false, elementOID: element.oid,
      arrayOID: 0)
  }

  private static func scalar(
    _ oid: UInt32, _ name: String, display displayName: String? = nil, _ lengthBytes: Int16, _ category: TypeCategory,
    preferred: Bool = false, element: UInt32 = 0, array: UInt32 = 0, form: (any TypeForm)? = nil
  ) -> TypeEntry {
    TypeEntry(
      oid: oid, name: name, displayName: displayName ?? name, lengthBytes: lengthBytes, category: category,
      isPreferred: preferred, elementOID: element, arrayOID: array, form: form)
  }

  /// A range type; the oid of its array is the next one.
  private static func range(_ oid: UInt32, _ name: String, of subtype: SQLType) -> TypeEntry {
    scalar(oid, name, -1, .range, array: oid + 1, form: RangeForm(name: name, subtype: subtype))
  }

  private static func multirange(_ oid: UInt32, array: UInt32, _ prefix: String, of subtype: SQLType) -> TypeEntry {
    scalar(
      oid, prefix + "multirange", -1, .range, array: array,
      form: MultirangeForm(RangeForm(name: prefix + "range", subtype: subtype)))
  }

  private static let scalars: [TypeEntry] = [
    scalar(16, "bool", display: "boolean", 1, .boolean, preferred: true, array: 1000),
    scalar(17, "bytea", -1, .userDefined, array: 1001),
    scalar(18, "char", display: "\"char\"", 1, .internalUse, array: 1002),
    scalar(19, "name", 64, .string, element: 18, array: 1003),
    scalar(20, "int8", display: "bigint", 8, .numeric, array: 1016),
    scalar(21, "int2", display: "smallint", 2, .numeric, array: 1005),
    scalar(22, "int2vector", -1, .array, element: 21, array: 1006),
    scalar(23, "int4", display: "integer", 4, .numeric, array: 1007),
    scalar(24, "regproc", 4, .numeric, array: 1008),
    scalar(25, "text", -1, .string, preferred: true, array: 1009),
    scalar(26, "oid", 4, .numeric, preferred: true, array: 1028),
    scalar(27, "tid", 6, .userDefined, array: 1010, form: PlaceForm()),
    scalar(28, "xid", 4, .userDefined, array: 1011),
    scalar(29, "cid", 4, .userDefined, array: 1012),
    scalar(30, "oidvector", -1, .array, element: 26, array: 1013),
    scalar(114, "json", -1, .userDefined, array: 199),
    scalar(142, "xml", -1, .userDefined, array: 143, form: XMLForm()),
    scalar(194, "pg_node_tree", -1, .internalUse),
    scalar(600, "point", 16, .geometric, array: 1017, form: PointForm()),
    scalar(650, "cidr", -1, .network, array: 651, form: AddressForm(isNetwork: true)),
    scalar(700, "float4", display: "real", 4, .numeric, array: 1021),
    scalar(701, "float8", display: "double precision", 8, .numeric, preferred: true, array: 1022),
    scalar(705, "unknown", -2, .unknown),
    scalar(774, "macaddr8", 8, .userDefined, array: 775, form: HardwareAddressForm(byteCount: 8)),
    scalar(790, "money", 8, .numeric, array: 791, form: MoneyForm()),
    scalar(3220, "pg_lsn", 8, .userDefined, array: 3221, form: LSNForm()),
    // In PostgreSQL it is no number. Here COALESCE and UNION must match it with older columns, which are bigints.
    scalar(5069, "xid8", 8, .numeric, array: 271, form: TransactionIDForm()),
    scalar(829, "macaddr", 6, .userDefined, array: 1040, form: HardwareAddressForm(byteCount: 6)),
    scalar(869, "inet", -1, .network, preferred: true, array: 1041, form: AddressForm(isNetwork: false)),
    scalar(1033, "aclitem", 12, .userDefined, array: 1034),
    scalar(1042, "bpchar", display: "character", -1, .string, array: 1014),
    scalar(1043, "varchar", display: "character varying", -1, .string, array: 1015),
    scalar(1082, "date", 4, .dateTime, array: 1182),
    scalar(1083, "time", display: "time without time zone", 8, .dateTime, array: 1183),
    scalar(1114, "timestamp", display: "timestamp without time zone", 8, .dateTime, array: 1115),
    scalar(1184, "timestamptz", display: "timestamp with time zone", 8, .dateTime, preferred: true, array: 1185),
    scalar(1186, "interval", 16, .timespan, preferred: true, array: 1187),
    scalar(1266, "timetz", display: "time with time zone", 12, .dateTime, array: 1270),
    scalar(1560, "bit", -1, .bitString, array: 1561, form: BitsForm(isVarying: false)),
    scalar(
      1562, "varbit", display: "bit varying", -1, .bitString, preferred: true, array: 1563,
      form: BitsForm(isVarying: true)),
    scalar(1700, "numeric", -1, .numeric, array: 1231),
    scalar(2202, "regprocedure", 4, .numeric, array: 2207),
    scalar(2203, "regoper", 4, .numeric, array: 2208),
    scalar(2204, "regoperator", 4, .numeric, array: 2209),
    scalar(2205, "regclass", 4, .numeric, array: 2210),
    scalar(2206, "regtype", 4, .numeric, array: 2211),
    scalar(2249, "record", -1, .pseudo, array: 2287),
    scalar(2275, "cstring", -2, .pseudo, array: 1263),
    scalar(2276, "any", display: "\"any\"", 4, .pseudo),
    scalar(2277, "anyarray", -1, .pseudo),
    scalar(2278, "void", 4, .pseudo),
    scalar(2279, "trigger", 4, .pseudo),
    scalar(1790, "refcursor", -1, .userDefined, array: 2201, form: NameForm()),
    scalar(4072, "jsonpath", -1, .userDefined, array: 4073, form: JSONPathForm()),
    scalar(2281, "internal", 8, .pseudo),
    scalar(2283, "anyelement", 4, .pseudo),
    scalar(2776, "anynonarray", 4, .pseudo),
    scalar(2950, "uuid", 16, .userDefined, array: 2951),
    scalar(3500, "anyenum", 4, .pseudo),
    scalar(3614, "tsvector", -1, .userDefined, array: 3643, form: TextVectorForm()),
    scalar(3615, "tsquery", -1, .userDefined, array: 3645, form: TextQueryForm()),
    scalar(3734, "regconfig", 4, .numeric, array: 3735, form: SearchObjectForm(isDictionary: false)),
    scalar(3769, "regdictionary", 4, .numeric, array: 3770, form: SearchObjectForm(isDictionary: true)),
    scalar(3802, "jsonb", -1, .userDefined, array: 3807),
    range(3904, "int4range", of: .int4), range(3906, "numrange", of: .numeric),
    range(3908, "tsrange", of: .timestamp), range(3910, "tstzrange", of: .timestamptz),
    range(3912, "daterange", of: .date), range(3926, "int8range", of: .int8),
    multirange(4451, array: 6150, "int4", of: .int4), multirange(4532, array: 6151, "num", of: .numeric),
    multirange(4533, array: 6152, "ts", of: .timestamp), multirange(4534, array: 6153, "tstz", of: .timestamptz),
    multirange(4535, array: 6155, "date", of: .date), multirange(4536, array: 6157, "int8", of: .int8),
    scalar(4089, "regnamespace", 4, .numeric, array: 4090),
    scalar(4096, "regrole", 4, .numeric, array: 4097),
    scalar(4191, "regcollation", 4, .numeric, array: 4192),
    scalar(
      9950, "mysql_uuid", display: "uuid", 16, .userDefined, preferred: true, array: 9951, form: MySQLUUIDForm()),
    scalar(14001, "citext", -1, .string, array: 14002),
    scalar(14003, "hstore", -1, .userDefined, array: 14004, form: HstoreForm()),
    scalar(14005, "vector", -1, .userDefined, preferred: true, array: 14006, form: VectorForm(isHalf: false)),
    scalar(14007, "ltree", -1, .userDefined, array: 14008, form: LabelPathForm(isPattern: false)),
    scalar(14009, "lquery", -1, .userDefined, array: 14010, form: LabelPathForm(isPattern: true)),
    scalar(14011, "citext", -1, .string, array: 14012),
    scalar(14013, "halfvec", -1, .userDefined, array: 14014, form: VectorForm(isHalf: true)),
    scalar(5077, "anycompatible", 4, .pseudo),
    scalar(5078, "anycompatiblearray", -1, .pseudo),
    scalar(5079, "anycompatiblenonarray", 4, .pseudo),
    scalar(3831, "anyrange", -1, .pseudo), scalar(5080, "anycompatiblerange", -1, .pseudo),
    scalar(4537, "anymultirange", -1, .pseudo), scalar(4538, "anycompatiblemultirange", -1, .pseudo),
  ]
}
