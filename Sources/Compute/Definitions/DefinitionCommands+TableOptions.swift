import Coordination
import EventLoop
import Execution
import Metadata
import SQLTree
import SQLTypes
import SessionModel
import Settings

/// ALTER TABLE … SET (…), RESET (…).
extension DefinitionCommands {
  func alterOptions(
    of table: TableDefinition, _ statement: AlterTableStatement, text: String
  ) async throws(SQLError) {
    var seen: Set<String> = []
    for option in statement.set + statement.reset where !seen.insert(option.name).inserted {
      throw SQLError(
        .invalidParameterValue, "parameter \"\(option.name)\" specified more than once",
        position: text.characterPosition(of: option.location))
    }
    var set: [String: String] = [:]
    for option in statement.set {
      set[option.name] = try option.tableValue(at: text.characterPosition(of: option.location))
    }
    let namesClass = seen.contains(TableDefinition.classOption) || seen.contains(TableDefinition.coldAfterOption)
    let namesGroup = seen.contains(TableDefinition.groupOption)
    let others = namesClass && !namesGroup ? session.image.counterparts(of: table) : []
    for other in others { try session.catalog.checkOwner(of: .table(other)) }
    var reset = Set(statement.reset.map(\.name)).subtracting([TableDefinition.orderOption])
    if session.image.featureLevel >= FeatureLevel.postgreSQL18 {
      let kept = table.ordered(table.options).map(\.key).filter { !seen.contains($0) }
      set[TableDefinition.orderOption] = TableDefinition.order(of: kept + statement.set.map(\.name))
      if set[TableDefinition.orderOption] == nil { reset.insert(TableDefinition.orderOption) }
    }
    let events = try await session.append([.setTableOptions(table.id, set: set, reset: reset)])
    if let group = set[TableDefinition.groupOption], isApartFromGroup(table) {
      notice("the manager brings table group \"\(group)\" together", hint: "kunlog migration list shows the moves.")
    }
    guard namesClass, !events.isEmpty else { return }
    if !others.isEmpty {
      notice(
        "changed for all \(others.count + 1) tables of table group \"\(session.image.tableGroup(of: table) ?? "")\"")
    }
    noteWhatMoves(set)
  }

  private func isApartFromGroup(_ table: TableDefinition) -> Bool {
    let image = session.image
    return image.leaves(of: table.id).compactMap(image.groupPlace(of:)).contains {
      Set(image.tablets(at: $0).map(\.shardID)).count > 1
    }
  }

  /// If nothing moves the rows automatically, tells the user how to move them.
  private func noteWhatMoves(_ set: [String: String]) {
    var named = set[TableDefinition.classOption]
    if set[TableDefinition.coldAfterOption] != nil { named = ShardClass.cold }
    if let named, !session.image.hasTaker(ofClass: named) {
      notice(
        "there is no shard of class \(named) yet: what belongs there stays where it is",
        hint: "kunlog shard add --class \(named)")
    } else if RebalanceSettings(session.image).mode != .on {
      notice("what has to move is moved by kunlog rebalance --apply, or after kunlog rebalance --automatic on")
    }
  }

  private func notice(_ message: String, hint: String? = nil) {
    session.report(SQLNotice(severity: .notice, fields: SQLError(.successfulCompletion, message, hint: hint)))
  }
}

extension DefinitionOption {
  /// The value of a table's option as text.
  func tableValue(at place: Int?) throws(SQLError) -> String {
    guard name != TableDefinition.orderOption else {
      throw SQLError(.invalidParameterValue, "unrecognized parameter \"\(name)\"", position: place)
    }
    let value = self.value.text
    let needsValue = !TableDefinition.heapOptions.contains(name)
    guard !value.isEmpty || !needsValue else {
      throw SQLError(.invalidParameterValue, "parameter \"\(name)\" needs a value", position: place)
    }
    guard
      needsValue || value.isEmpty || value == "auto" || Double(value) != nil || SettingDefinition.boolean(value) != nil
    else {
      throw SQLError(.invalidParameterValue, "invalid value for option \"\(name)\": \(value)", position: place)
    }
    return value
  }
}
