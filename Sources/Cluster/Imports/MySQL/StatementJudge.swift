import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

/// Decides what a statement in the binlog means for an import. What is not known to be harmless pauses it.
package struct StatementJudge {
  package enum Verdict: Equatable, Sendable {
    case harmless
    /// A write that names no imported table. It is harmless unless a view, routine or trigger leads on from one of these names,
    /// which are `database.name` in lower case.
    case harmlessIfDirect(Set<String>)
    /// With the place of the table.
    case truncate(Int)
    case savepoint(String)
    case rollback(to: String?)
    case endBranch(String)
    case decideBranch(String, commits: Bool)
    /// With what the statement does.
    case pause(String)
  }

  private let database: String
  private let tables: [String]
  private let isWholeDatabase: Bool
  private let namesIgnoreCase: Bool

  /// - Parameter namesIgnoreCase: of tables and databases, by the server's `lower_case_table_names`.
  package init(database: String, tables: [String], isWholeDatabase: Bool, namesIgnoreCase: Bool) {
    (self.database, self.tables) = (database, tables)
    (self.isWholeDatabase, self.namesIgnoreCase) = (isWholeDatabase, namesIgnoreCase)
  }

  /// - Parameter current: the default database of the statement's session.
  package func verdict(on text: String, in current: String, mode: MySQLMode = []) -> Verdict {
    if text.drop(while: \.isLetter).hasPrefix(" " + MySQLDatabase.mark) { return .harmless }
    switch try? MySQLFootprint(logged: text, mode: mode) {
    case nil: return .pause("has unknown effects")
    case .nothing?: return .harmless
    case .savepoint(let name)?: return .savepoint(name.lowercased())
    case .rollback(let name)?: return .rollback(to: name?.lowercased())
    case .endBranch(let id)?: return .endBranch(id)
    case .decideBranch(let id, let commits)?: return .decideBranch(id, commits: commits)
    case .truncate(let name)?:
      return place(of: name, current).map { .truncate($0) } ?? pause("empties", [name], current) ?? .harmless
    case .createTable(let name, let isTemporary, let ifNotExists, let mentions)?:
      if ifNotExists, !isTemporary, place(of: name, current) != nil { return .harmless }
      // A later TRUNCATE could mean the temporary table.
      return pause(isTemporary ? "hides" : "replaces", [name], current)
        ?? (isTemporary ? nil : pause(forObjects: [name], current)) ?? verdict(onWrite: mentions, current)
    case .alterTables(let names)?:
      return pause("alters", names, current) ?? pause(forObjects: names, current) ?? .harmless
    case .dropTables(let names)?: return pause("drops", names, current) ?? .harmless
    case .defineObjects(let names)?: return pause(forObjects: names, current) ?? .harmless
    case .alterDatabase(let name)?:
      return isWholeDatabase && mayBe(name ?? current, database) ? .pause("alters database \(database)") : .harmless
    case .dropDatabase(let name)?: return mayBe(name, database) ? .pause("drops database \(database)") : .harmless
    case .write(let mentions)?: return verdict(onWrite: mentions, current)
    }
  }

  private func verdict(onWrite names: [RelationName], _ current: String) -> Verdict {
    guard !names.isEmpty else { return .harmless }
    return pause("was logged without binlog_format = ROW, and may write", names, current)
      ?? .harmlessIfDirect(Set(names.map { "\($0.schema ?? current).\($0.name)".lowercased() }))
  }

  /// nil if none of the names is an imported table's.
  private func pause(_ action: String, _ names: [RelationName], _ current: String) -> Verdict? {
    for name in names where mayBe(name.schema ?? current, database) {
      if let table = tables.first(where: { mayBe(name.name, $0) }) {
        return .pause("\(action) table \(database).\(table)")
      }
    }
    return nil
  }

  /// Every object belongs to an import of the whole database.
  private func pause(forObjects names: [RelationName], _ current: String) -> Verdict? {
    let object = names.first { mayBe($0.schema ?? current, database) && !$0.name.hasPrefix(ImportPlan.ownPrefix) }
    return isWholeDatabase ? object.map { .pause("defines \($0.name) in database \(database)") } : nil
  }

  private func place(of name: RelationName, _ current: String) -> Int? {
    isSame(name.schema ?? current, database) ? tables.firstIndex { isSame(name.name, $0) } : nil
  }

  private func isSame(_ written: String, _ name: String) -> Bool {
    namesIgnoreCase ? written.lowercased() == name.lowercased() : written == name
  }

  /// A statement is logged in its client's character set. A name that is not UTF-8 could be any name outside of ASCII.
  private func mayBe(_ written: String, _ name: String) -> Bool {
    isSame(written, name) || written.unicodeScalars.contains("\u{FFFD}") && !name.allSatisfy(\.isASCII)
  }
}
