import CatalogLists
import SQLPlanner
import SQLTypes

/// `pg_opclass`, and which class the key of an index has (`pg_index.indclass`).
struct SystemOperatorClass: Sendable {
  var oid: UInt32
  var name: String
  var method: String
  var family: UInt32
  var familyName: String
  var type: UInt32
  var keyType: UInt32
  var isDefault: Bool
  /// It is listed only where this extension is installed.
  var extensionName: String?

  static let all = builtIn + ofExtensions

  private static let ofExtensions: [SystemOperatorClass] = {
    let distances = ["hnsw", "ivfflat"].flatMap { method in
      ["l2", "ip", "cosine"].map {
        ("vector", "vector_\($0)_ops", method, SQLType.vector, method == "ivfflat" && $0 == "l2")
      }
    }
    let classes: [(String, String, String, SQLType, Bool)] = [
      ("pg_trgm", "gin_trgm_ops", "gin", .text, false), ("pg_trgm", "gist_trgm_ops", "gist", .text, false),
      ("citext", "citext_ops", "btree", .citext, true), ("citext", "citext_ops", "hash", .citext, true),
      ("hstore", "gin_hstore_ops", "gin", .hstore, true), ("hstore", "gist_hstore_ops", "gist", .hstore, true),
      ("ltree", "ltree_ops", "btree", .ltree, true), ("ltree", "gist_ltree_ops", "gist", .ltree, true),
      ("vector", "vector_l1_ops", "hnsw", .vector, false),
    ]
    let halves: [(String, String, String, SQLType, Bool)] =
      distances.map { ($0.0, "halfvec" + $0.1.dropFirst("vector".count), $0.2, .halfvec, false) }
      + [("vector", "halfvec_l1_ops", "hnsw", .halfvec, false)]
    return zip(UInt32(14_900)..., classes + distances + halves).map { oid, one in
      SystemOperatorClass(
        oid: oid, name: one.1, method: one.2, family: oid, familyName: one.1, type: one.3.oid, keyType: 0,
        isDefault: one.4,
        extensionName: one.0)
    }
  }()

  private static let builtIn: [SystemOperatorClass] = OperatorClassList.text.split(separator: "\n").map { line in
    let words = line.split(separator: " ").map(String.init)
    return SystemOperatorClass(
      oid: UInt32(words[0]) ?? 0, name: words[1], method: words[2], family: UInt32(words[3]) ?? 0, familyName: words[6],
      type: TypeTable.entry(name: words[4])?.oid ?? 0, keyType: UInt32(words[5]) ?? 0, isDefault: words.count > 7)
  }

  private static let byMethod = Dictionary(grouping: all, by: \.method)

  /// - Parameter name: nil: the default class of the type.
  static func oid(_ name: String?, _ method: String, of type: SQLType) -> UInt32 {
    let classes = byMethod[method] ?? []
    if let name { return classes.first { $0.name == name }?.oid ?? 0 }
    if let family = ["r": "range_", "m": "multirange_"][type.entry?.typtype ?? ""] {
      return classes.first { $0.isDefault && $0.name.hasPrefix(family) }?.oid ?? 0
    }
    return candidates(type.forClients).lazy.compactMap { candidate in
      classes.first { $0.isDefault && $0.type == candidate }?.oid
    }.first ?? 0
  }

  /// The type, and those whose classes serve it too.
  private static func candidates(_ type: SQLType) -> [UInt32] {
    if type.oid == SQLType.varchar.oid { return [SQLType.text.oid] }
    if type.isCitext { return [SQLType.citext.oid] }
    if type.isArray { return [type.oid, SQLType.anyarray.oid] }
    if type.isRegistered { return [type.oid, SQLType.oid.oid] }
    return [type.oid] + [type.entry?.typtype == "e" ? TypeTable.entry(name: "anyenum")?.oid : nil].compactMap(\.self)
  }
}
