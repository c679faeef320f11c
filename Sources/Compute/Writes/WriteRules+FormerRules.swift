import Metadata
import SQLRoutines
import SQLTypes
import SessionCore

// Applications may count on the way in which rules ran before feature level 29: see `Image.isFormerRule`.
extension WriteRules {
  /// Runs all rules for one row after another, and returns the changes that none takes the place of.
  func runForEachRow(_ changes: [Change], of write: RowwiseWrite) async throws -> [Change] {
    let (rules, rows) = (armed, try await rows(changes, of: write))
    let counts = try await session.interpreting { try $0.run(rules, forEach: rows) }
    if replacesAll { write.outcome.affected += counts.reduce(0) { $0 + ($1 ?? 0) } }
    return zip(changes, counts).filter { $1 == nil }.map(\.0)
  }
}

extension Interpreter {
  /// Returns each row's share of the row count; nil if no rule replaces its change.
  fileprivate func run(_ rules: [ArmedTrigger], forEach rows: [[StoredValue]]) throws -> [Int?] {
    let commands = try rules.map { rule in try rule.trigger.arguments.compactMap { try command($0, of: rule) } }
    return try rows.map { row in
      var share: Int?
      for (rule, commands) in zip(rules, commands) where try applies(rule: rule, to: row) {
        if rule.trigger.kind.contains(.instead), share == nil { share = 0 }
        for command in commands {
          let count = try run(command, of: rule, for: row)
          if rule.takesRowCount(from: command) { share = count }
        }
      }
      return share
    }
  }
}
