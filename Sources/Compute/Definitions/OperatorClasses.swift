import SQLTypes
import TabletSQL

/// Operator classes of indexes (`pg_opclass`). Text is ordered by its code points, as `text_pattern_ops` demands, so all
/// classes of a type give the same B-tree; they are only kept to be shown.
enum OperatorClasses {
  private static let cidr = SQLType(oid: 650)

  private static let ordered: [(type: SQLType, name: String)] = [
    (.bool, "bool_ops"), (.int2, "int2_ops"), (.int4, "int4_ops"), (.int8, "int8_ops"), (.float4, "float4_ops"),
    (.float8, "float8_ops"), (.numeric, "numeric_ops"), (.text, "text_ops"), (.varchar, "text_ops"),
    (.bpchar, "bpchar_ops"), (.name, "name_ops"), (.bytea, "bytea_ops"), (.date, "date_ops"), (.time, "time_ops"),
    (.timetz, "timetz_ops"), (.timestamp, "timestamp_ops"), (.timestamptz, "timestamptz_ops"),
    (.interval, "interval_ops"), (.uuid, "uuid_ops"), (.jsonb, "jsonb_ops"), (.oid, "oid_ops"),
    (.inet, "inet_ops"), (cidr, "inet_ops"), (.macaddr, "macaddr_ops"), (.macaddr8, "macaddr8_ops"),
    (.citext, "citext_ops"), (.hstore, "hstore_ops"), (.tsvector, "tsvector_ops"), (.tsquery, "tsquery_ops"),
    (.regconfig, "oid_ops"), (.regclass, "oid_ops"), (.regtype, "oid_ops"), (.bit, "bit_ops"), (.varbit, "varbit_ops"),
    (.money, "money_ops"), (.ltree, "ltree_ops"), (.xid8, "xid8_ops"),
    (.vector, "vector_ops"), (.tid, "tid_ops"), (.mysqlUUID, "uuid_ops"), (.asciiCitext, "citext_ops"),
  ]

  /// The default class of a type in a B-tree.
  private static func orderedClass(_ type: SQLType) -> String? {
    switch type.entry?.typtype {
    case "e": "enum_ops"
    case "r": "range_ops"
    case "m": "multirange_ops"
    case "d" where type.definition?.domain != nil: type.definition?.domain.flatMap { orderedClass($0.base) }
    default: ordered.first { $0.type.oid == type.oid }?.name
    }
  }

  private static let distances = Dictionary(
    uniqueKeysWithValues: ["l2", "ip", "cosine", "l1"].flatMap {
      [("vector_\($0)_ops", [SQLType.vector]), ("halfvec_\($0)_ops", [SQLType.halfvec])]
    })

  /// Classes that are not a type's default, by the index's kind.
  private static let others: [String: [String: [SQLType]]] = [
    "btree": [
      "varchar_ops": [.text, .varchar], "text_pattern_ops": [.text, .varchar],
      "varchar_pattern_ops": [.text, .varchar],
      "bpchar_pattern_ops": [.bpchar],
    ],
    "hash": [
      "varchar_ops": [.text, .varchar], "text_pattern_ops": [.text, .varchar],
      "varchar_pattern_ops": [.text, .varchar],
      "bpchar_pattern_ops": [.bpchar],
    ],
    "gin": ["jsonb_path_ops": [.jsonb], "gin_trgm_ops": [.text, .varchar], KeyTable.wordClass: [.text, .varchar]],
    "gist": ["gist_trgm_ops": [.text, .varchar], "inet_ops": [.inet, cidr]],
    "spgist": ["text_ops": [.text, .varchar]],
    "hnsw": distances, "ivfflat": distances,
  ]

  /// The default class of a type; nil if indexes of this kind cannot contain it.
  private static func standard(_ type: SQLType, method: String) -> String? {
    switch method {
    case "btree", "hash":
      if type.isArray { return "array_ops" }
      if type.definition?.composite != nil { return "record_ops" }
      return orderedClass(type)
    case "brin":
      if type.entry?.typtype == "r" { return "range_inclusion_ops" }
      guard let name = ordered.first(where: { $0.type.oid == type.oid })?.name, type.oid != SQLType.jsonb.oid,
        type.oid != SQLType.bool.oid
      else { return nil }
      return name.dropLast("ops".count) + "minmax_ops"
    case "gin":
      if type.isArray { return "array_ops" }
      if type.oid == SQLType.hstore.oid { return "gin_hstore_ops" }
      if type.oid == SQLType.tsvector.oid { return "tsvector_ops" }
      return type.oid == SQLType.jsonb.oid ? "jsonb_ops" : nil
    case "ivfflat": return type.oid == SQLType.vector.oid ? "vector_l2_ops" : nil
    case "gist":
      if type == .ltree || type == .point { return type == .point ? "point_ops" : "gist_ltree_ops" }
      if type.category == .range { return orderedClass(type) }
      if type.oid == SQLType.tsvector.oid || type.oid == SQLType.tsquery.oid { return orderedClass(type) }
      return type.oid == SQLType.hstore.oid ? "gist_hstore_ops" : nil
    case "bloom": return [.int4, .text, .varchar].contains(type.base) ? orderedClass(type) : nil
    case "spgist":
      if type.entry?.typtype == "r" { return "range_ops" }
      return type.oid == SQLType.text.oid || type.oid == SQLType.varchar.oid ? "text_ops" : nil
    default: return nil
    }
  }

  /// Checks the class that an index's key names.
  ///
  /// - Parameter takesScalars: whether btree_gin or btree_gist is there for the method.
  /// - Returns: its name, or nil if it is the type's default.
  /// - Throws: 42704 if there is no such class, 42804 if it is for other types.
  static func checked(_ name: String?, for type: SQLType, method: String, takesScalars: Bool = false) throws(SQLError)
    -> String?
  {
    let type = method == "gin" && type.withoutDomain == .jsonb ? .jsonb : type
    let scalar = takesScalars ? orderedClass(type).map { method == "gist" ? "gist_" + $0 : $0 } : nil
    let standard = standard(type, method: method) ?? scalar
    guard let name else {
      guard standard != nil else {
        throw SQLError(
          .undefinedObject,
          "data type \(type.base.displayName) has no default operator class for access method \"\(method)\"",
          hint: "You must specify an operator class for the index or define a default operator class for the data type."
        )
      }
      return nil
    }
    if name == standard { return nil }
    if others[method]?[name]?.contains(where: { $0.oid == type.oid }) == true { return name }
    let isKnown =
      others[method]?[name] != nil || name == "array_ops"
      || ordered.contains { Self.standard($0.type, method: method) == name }
    guard isKnown else {
      throw SQLError(
        .undefinedObject, "operator class \"\(name)\" does not exist for access method \"\(method)\"")
    }
    throw SQLError(
      .datatypeMismatch, "operator class \"\(name)\" does not accept data type \(type.base.displayName)")
  }
}
