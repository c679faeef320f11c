import Metadata
import MySQLValues
import SQLTree
import SQLTypes

// NULL for a NOT NULL column in MySQL's dialect. A timestamp gets the current time. Outside strict mode, other columns get their
// implicit default, except in an INSERT of one row. BEFORE triggers see the NULL, so it is replaced after them.
extension WriteAnalyzer {
  func fitted(_ value: TypedExpression, toNotNull index: Int, of seen: MySQLTable, _ mode: MySQLMode)
    throws(SQLError) -> TypedExpression
  {
    let column = seen.table.columns[index]
    if hasBeforeTrigger(analyzer.clause == .updateSource ? .update : .insert, seen.table) {
      return try fitted(value, to: index, of: seen, mode)
    }
    if let now = try currentTime(for: index, of: seen) {
      return value.isNullLiteral ? now : .coalesce([try fitted(value, to: index, of: seen, mode), now], now.type)
    }
    guard mode.replacesNull else {
      // Only for a uuid does an invalid value become NULL. MariaDB refuses that NULL only if the table has a BEFORE trigger.
      let replaces = column.type.isUUID && !hasBeforeTrigger([.insert, .update], seen.table)
      return try fitted(value, to: index, of: seen, mode, replacing: replaces ? .invalid : .nothing)
    }
    if value.isNullLiteral {
      analyzer.warnings.append(SQLError(nullIn: column.name))
      return implicitDefault(index, seen)
    }
    let fitting = try fitted(value, to: index, of: seen, mode, replacing: .invalidOrNull)
    // COALESCE would make bulk inserts evaluate their values in SQLite.
    if fitting.literal?.isNull == false || analyzer.clause == .values && fitting.isFitReplacingNull { return fitting }
    return .coalesce([fitting, implicitDefault(index, seen)], fitting.type)
  }

  /// The value of a column that INSERT … VALUES leaves out, in either dialect.
  package func omittedValue(_ index: Int, of table: TableDefinition) throws(SQLError) -> TypedExpression {
    let column = table.columns[index]
    guard let mode = mysql, column.needsValue, hasBeforeTrigger(.insert, table),
      try defaultValue(column).isNullLiteral
    else { return try defaultValue(index, of: table) }
    if !mode.contains(.strict) { analyzer.written.omittedColumns.insert(index) }
    return .constant(.null, column.type)
  }

  /// nil unless the column is a timestamp.
  package func currentTime(for index: Int, of seen: MySQLTable) throws(SQLError) -> TypedExpression? {
    guard declared(index, of: seen)?.name == .timestamp else { return nil }
    return try typing.converted(typing.builtIn("statement_timestamp"), to: seen.table.columns[index].type)
  }

  /// Whether a trigger of MySQL's dialect runs before one of the events.
  package func hasBeforeTrigger(_ events: Trigger.Kind, _ table: TableDefinition) -> Bool {
    planner.image.attachments[analyzer.written.baseTables[table.id] ?? table.id]?.contains {
      guard let trigger = $0.trigger, trigger.firing != "D", trigger.kind.contains(.before) else { return false }
      return !trigger.kind.isDisjoint(with: events) && planner.image.mysqlOrder(of: $0) != nil
    } ?? false
  }
}

extension MySQLMode {
  package var replacesNull: Bool { isDisjoint(with: [.strict, .refusesNull]) }
}

extension ColumnDefinition {
  package var needsValue: Bool { isNotNull && sequenceID == nil && !isGenerated }
}
