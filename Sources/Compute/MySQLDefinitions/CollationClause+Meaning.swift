import MySQLParser
import MySQLValues
import SQLTypes

extension CollationClause {
  /// The collation that it means; nil if it is empty.
  ///
  /// - Parameters:
  ///   - outer: that of the enclosing table, database or server.
  ///   - current: that of the object which ALTER changes.
  func resolved(in outer: MySQLCollation, current: MySQLCollation? = nil) throws(SQLError) -> MySQLCollation? {
    guard !isEmpty else { return nil }
    let sets = characterSets.map { ($0 ?? outer).characterSet }
    let named = choices.compactMap { if case .named(let collation) = $0 { collation } else { nil } }
    let set = sets.first ?? (named.first ?? current ?? outer).characterSet
    if let other = named.first(where: { $0.characterSet != set }), !sets.isEmpty {
      throw SQLError(mysql: 1253, "COLLATION '\(other.name)' is not valid for CHARACTER SET '\(set)'")
    }
    let standard = try MySQLCollation.of(characterSet: set)
    var collations = named + (choices.contains(.standard) ? [standard] : [])
    // BINARY agrees with each `_bin` collation.
    if choices.contains(.binary), named.first?.name.hasSuffix("_bin") != true {
      collations.append((try? .named(set + "_bin")) ?? standard)
    }
    for names in [sets, collations.map(\.name)] {
      guard let other = names.first(where: { $0 != names[0] }) else { continue }
      throw SQLError(mysql: 1302, "Conflicting declarations: '\(names[0])' and '\(other)'")
    }
    return collations.first ?? standard
  }
}

extension [MySQLDefinition.Change] {
  /// All that a statement says about its table's default collation.
  var defaultCollation: CollationClause {
    reduce(into: CollationClause()) { if case .collation(let clause, converts: false) = $1 { $0.append(clause) } }
  }
}
