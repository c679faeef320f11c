/// How SQLite stores and orders a type's values: for DDL, ORDER BY, GROUP BY and DISTINCT.
extension SQLType {
  /// The type of the first versions whose stored values those of this type look like: a tablet needs no other. An enum's
  /// are `bigint`.
  package var stored: SQLType {
    guard let entry else { return self }
    if let form = entry.form { return form.storedType }
    guard entry.category == .array, let element = elementType, element.entry?.form != nil else { return self }
    return element.stored.arrayType ?? self
  }

  /// The base type of a domain, else the type itself.
  package var withoutDomain: SQLType {
    guard let domain = definition?.domain, !(isArray && elementType != nil) else { return self }
    let base = domain.base.withoutDomain
    return base.with(collation: collation ?? base.collation)
  }

  /// The type as an argument in a tablet's SQL: its oid, or all that functions need to know of a user's type.
  package var argument: String { definition.map { $0.argument(oid) } ?? String(oid) }

  /// The type name of a tablet's column. Its affinity in SQLite leaves stored values unchanged.
  package var sqliteColumnType: String {
    let stored = stored
    switch stored.oid {
    case SQLType.float4.oid, SQLType.float8.oid:
      return "REAL"
    case SQLType.bytea.oid, SQLType.uuid.oid, SQLType.interval.oid:
      return "BLOB"
    case SQLType.bool.oid, SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid, SQLType.oid.oid, SQLType.xid.oid,
      SQLType.cid.oid, SQLType.date.oid, SQLType.time.oid, SQLType.timestamp.oid, SQLType.timestamptz.oid:
      return "INTEGER"
    default:
      return stored.isRegistered ? "INTEGER" : "TEXT"
    }
  }

  /// The collation that compares stored values like PostgreSQL compares the values, nil for SQLite's own order.
  /// `PostgresFunctions` registers it. Columns and keys must be declared with it.
  package var sqliteCollation: String? {
    if let folding {
      return folding == .folded ? Self.foldedCollation : "\(Self.weightedCollationPrefix)\(folding.oid)"
    }
    switch stored.oid {
    case SQLType.numeric.oid: return "PG_NUMERIC"
    case SQLType.jsonb.oid: return "PG_JSONB"
    case SQLType.citext.oid: return "PG_CITEXT"
    case SQLType.asciiCitext.oid: return "NOCASE"
    case SQLType.bpchar.oid where withoutDomain.keepsBlanks: return "RTRIM"
    default: return nil
    }
  }

  /// The collation for stored values in ORDER BY, `<` and similar operators, nil for SQLite's own order. It differs
  /// from ``sqliteCollation`` if the columns and indexes of stored tables have another order, but the same equality.
  package var sqliteOrderCollation: String? {
    if let collation {
      if !isOrderedByParts {
        if collation.locale != nil { return collation.sqliteLanguageName }
      } else if case let parts = orderCollations(default: collation), parts.contains(where: { $0.locale != nil }) {
        return Self.localeCollationPrefix + parts.map { "\($0.oid)_" }.joined() + argument.filter { $0 != "'" }
      }
    }
    if definition?.composite != nil { return Self.recordCollationPrefix + argument.dropFirst(2).dropLast() }
    // Only MySQL's dialect sorts and groups `json`, as a text whose trailing spaces do not count.
    if self == .json { return "RTRIM" }
    let stored = stored
    switch stored.oid {
    case SQLType.jsonb.oid: return "PG_JSONB_ORDER"
    case SQLType.timetz.oid: return "PG_TIMETZ"
    case SQLType.byteaArray.oid:
      let array = withoutDomain.elementType?.withoutDomain.arrayType ?? stored
      return SQLType.arrayCollations[array.oid] ?? SQLType.arrayCollations[stored.oid]
    default: return SQLType.arrayCollations[stored.oid] ?? sqliteCollation
    }
  }

  package static let foldedCollation = "FOLDED"

  /// Names of collations that are made when a statement needs them. A `TextCollation`'s oid follows the first two, a type's
  /// `argument` the third. For a type that `isOrderedByParts`, the second has the oids of its `orderCollations`, then its `argument`.
  package static let weightedCollationPrefix = "FOLDED_"
  package static let localeCollationPrefix = "PG_LOCALE_"
  package static let recordCollationPrefix = "PG_RECORD_"
  /// Followed by the oid of an array type that `holdsNames`. Only compute nodes use these.
  package static let namesCollationPrefix = "PG_NAMES_"

  /// The array types whose literals are not ordered like the arrays: all of them.
  package static let orderedArrays: [SQLType] =
    [
      .boolArray, .byteaArray, .nameArray, .int2Array, .int4Array, .int8Array, .textArray, .bpcharArray, .varcharArray,
      .float4Array, .float8Array, .oidArray, .timestampArray, .dateArray, .timeArray, .timestamptzArray, .intervalArray,
      .numericArray, .uuidArray, .jsonbArray, .timetzArray, .citextArray, .asciiCitextArray,
    ] + numericRangeArrays

  /// `numrange[]` and `nummultirange[]` are stored like `bytea[]`, but compare differently.
  private static let numericRangeArrays = [SQLType(oid: 3907), SQLType(oid: 6151)]

  private static let arrayCollations = Dictionary(
    uniqueKeysWithValues: orderedArrays.map { ($0.oid, "PG_ARRAY_\($0.oid)") })

  /// The function whose result has the same order and equality as the values, for types that no collation can compare.
  package var sqliteKeyFunction: String? { stored.oid == SQLType.interval.oid ? "pg_interval_key" : nil }

  /// Whether a stored text differs from what clients get: `char(n)` lacks its trailing blanks, and the elements of some
  /// arrays are printed according to the session's settings.
  package var hasContextualText: Bool {
    switch oid {
    case SQLType.bpchar.oid, SQLType.dateArray.oid, SQLType.timestampArray.oid, SQLType.timestamptzArray.oid,
      SQLType.intervalArray.oid, SQLType.byteaArray.oid, SQLType.float4Array.oid, SQLType.float8Array.oid:
      return true
    // Arrays of the types with a form of their own.
    case 651, 775, 1040, 1041, 3735, 3770, 3905, 3907, 3909, 3911, 3913, 3927: return true
    case 143, 791, 1010, 1017, 6150...6157, 9951, 14006, 14014: return true
    case SQLType.xml.oid: return true
    case SQLType.bpcharArray.oid: return modifier >= 0
    default: return oid >= SQLType.firstUserOID || definition != nil || holdsNames
    }
  }

  /// Whether the type, or a type that it is made of, passes the test.
  package func hasPart(where test: (SQLType) -> Bool) -> Bool {
    if test(self) { return true }
    if let element = elementType { return element.hasPart(where: test) }
    if let range = entry?.form as? RangeForm ?? (entry?.form as? MultirangeForm)?.range {
      return range.subtype.hasPart(where: test)
    }
    return definition?.parts.contains { $0.hasPart(where: test) } ?? false
  }

  /// Whether it is an array or a composite type with `regclass` or a similar type in it. Its stored values may hold names, which
  /// only a compute node can look up.
  package var holdsNames: Bool {
    switch oid {
    case 1008, 2207...2211, 4090, 4097, 4192: true
    default: definition != nil && !withoutDomain.isRegistered && hasPart(where: \.isRegistered)
    }
  }

  /// Also `regconfig`, which shards handle themselves unless it names a user's configuration.
  package var namesObjects: Bool { isRegistered || oid == Self.regconfig.oid }

  /// Whether the type is `regclass`, `regtype` or a similar one: an oid printed as a name.
  package var isRegistered: Bool {
    [24, 2202, 2203, 2204, 2205, 2206, 4089, 4096, 4191].contains(oid)
  }
}

extension TextCollation {
  /// SQLite's name for a collation that has a `locale`.
  package var sqliteLanguageName: String { "\(SQLType.localeCollationPrefix)\(oid)" }

  /// The folded collation that has this name in SQLite.
  package init?(sqliteName name: String) {
    guard name.hasPrefix(SQLType.foldedCollation) else { return nil }
    self = UInt16(name.dropFirst(SQLType.weightedCollationPrefix.count)).map(TextCollation.init(oid:)) ?? .folded
  }
}
