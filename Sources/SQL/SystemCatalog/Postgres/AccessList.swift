import Metadata
import SQLPlanner
import SQLTypes

/// Access privileges as text: `grantee=letters/grantor`, where `*` after a letter allows to grant it further.
enum AccessList {
  /// In the order in which PostgreSQL prints and lists them.
  static let names: [(letter: Character, name: String)] = [
    ("a", "INSERT"), ("r", "SELECT"), ("w", "UPDATE"), ("d", "DELETE"), ("D", "TRUNCATE"), ("x", "REFERENCES"),
    ("t", "TRIGGER"), ("X", "EXECUTE"), ("U", "USAGE"), ("C", "CREATE"), ("T", "TEMPORARY"), ("c", "CONNECT"),
    ("s", "SET"), ("A", "ALTER SYSTEM"), ("m", "MAINTAIN"),
  ]

  /// What an owner and everybody may do with an object if nothing was granted, by the kind's letter.
  private static let defaults: [String: (owner: String, everybody: String)] = [
    "c": ("", ""), "r": ("arwdDxt", ""), "s": ("rwU", ""), "d": ("CTc", "Tc"), "f": ("X", "X"), "l": ("U", "U"),
    "L": ("rw", ""), "n": ("UC", ""), "p": ("sA", ""), "t": ("C", ""), "F": ("U", ""), "S": ("U", ""), "T": ("U", "U"),
  ]

  /// `acldefault(kind, owner)`.
  static func standard(_ kind: String, owner: UInt32, _ view: CatalogView) throws(SQLError) -> StoredValue {
    guard var privileges = defaults[kind] else {
      throw SQLError(.internalError, "unrecognized object type abbreviation: \(kind)")
    }
    if kind == "r", view.version >= .v17 { privileges.owner += "m" }
    let exists = view.image.role(ObjectID(rawValue: owner)) != nil || owner == CatalogOID.bootstrapOwner
    let name = exists ? Quoting.name(view.names.roleName(owner)) : String(owner)
    let items = [
      privileges.everybody.isEmpty ? nil : "=\(privileges.everybody)/\(name)",
      privileges.owner.isEmpty ? nil : "\(owner == 0 ? "" : name)=\(privileges.owner)/\(name)",
    ]
    return .text(ArrayText.text(items.compactMap { $0 }.map { Optional($0) }))
  }

  /// The rows of `aclexplode` for one item: grantor, grantee (0 for everybody), privilege, whether it may be granted.
  static func rows(_ item: String, _ view: CatalogView) throws(SQLError) -> [[String?]] {
    let halves = item.split(separator: "/", maxSplits: 1)
    let sides = halves[0].split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    guard halves.count == 2, sides.count == 2 else { return [] }
    let (grantor, grantee) = try (role(halves[1], view), role(sides[0], view))
    let letters = Array(sides[1])
    return names.compactMap { letter, name in
      guard let place = letters.firstIndex(of: letter) else { return nil }
      let isGrantable = place + 1 < letters.count && letters[place + 1] == "*"
      return [String(grantor), String(grantee), name, isGrantable ? "t" : "f"]
    }
  }

  private static func role(_ name: Substring, _ view: CatalogView) throws(SQLError) -> UInt32 {
    guard !name.isEmpty, let plain = try? RelationNames.parts(String(name)).last else { return 0 }
    if let oid = view.image.role(named: plain)?.id.rawValue ?? UInt32(name) { return oid }
    guard plain == view.names.roleName(CatalogOID.bootstrapOwner) else { throw SQLError.missingRole(plain) }
    return CatalogOID.bootstrapOwner
  }
}
