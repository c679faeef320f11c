import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension WriteAnalyzer {
  /// A value of a row as a parameter of the plan; nil if it needs a query over tables.
  func rowParameter(_ value: TypedExpression) throws(SQLError) -> PlanParameter? {
    if let parameter = value.planParameter ?? directCall(value) { return parameter }
    if let sequence = plainSequence(value) { return .nextValue(sequence) }
    var readsTables = false
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    let table = analyzer.rangeTable
    walker.onRelation = { id in
      switch table[id].source {
      case .table, .virtual: readsTables = true
      default: break
      }
    }
    walker.walk(value)
    guard !readsTables else { return nil }
    var writer = SQLWriter(rangeTable: analyzer.rangeTable, place: .compute, tables: [:])
    let sql = try writer.expression(value)
    var local = LocalExpression(sql: sql.plain, parameters: writer.parameters(of: sql), isStable: !value.isVolatile)
    local.mayUseSequence = value.usesSequence || value.callsRoutine && value.isVolatile
    return .expression(local)
  }

  /// The sequence if the value is its next value, and the cast to the column's type cannot fail.
  private func plainSequence(_ value: TypedExpression) -> ObjectID? {
    switch value {
    case .nextValue(let id, _): return ObjectID(rawValue: id)
    case .call(let call):
      guard call.isCast, case .nextValue(let id, _) = call.arguments[0],
        let sequence = planner.image.sequences[ObjectID(rawValue: id)]
      else { return nil }
      let limits: [UInt32: ClosedRange<Int64>] = [
        SQLType.int2.oid: Int64(Int16.min)...Int64(Int16.max), SQLType.int4.oid: Int64(Int32.min)...Int64(Int32.max),
        SQLType.int8.oid: .min ... .max,
      ]
      guard let range = limits[call.type.oid], range.contains(sequence.minimum), range.contains(sequence.maximum) else {
        return nil
      }
      return sequence.id
    default: return nil
    }
  }

  /// The replacements for the NULLs that the BEFORE triggers of an event leave in a row.
  func nullReplacements(after event: Trigger.Kind, _ table: TableDefinition) throws(SQLError)
    -> [RowwisePlan.NullReplacement]
  {
    guard let mode = mysql, event != .delete, hasBeforeTrigger(event, table) else { return [] }
    let seen = MySQLTable(table, planner.image)
    var replacements: [RowwisePlan.NullReplacement] = []
    for (index, column) in table.columns.enumerated() where column.needsValue {
      let now = try currentTime(for: index, of: seen)
      let isOmitted = event == .insert && analyzer.written.omittedColumns.contains(index)
      guard now != nil || isOmitted || mode.replacesNull,
        let value = try rowParameter(now ?? implicitDefault(index, seen))
      else { continue }
      let warns = isOmitted ? seen.declared(index)?.name != .enumeration : now == nil
      let warning = isOmitted ? SQLError(noDefaultFor: column.name) : SQLError(nullIn: column.name)
      let refusal = now == nil && !mode.replacesNull ? SQLError(nullIn: column.name) : nil
      replacements.append(
        .init(event: event, column: index, value: value, warning: warns ? warning : nil, refusal: refusal))
    }
    return replacements
  }
}

extension RowDefaults {
  /// A column's default for a row of COPY or of a query, which has the `given` columns.
  func slot(of index: Int, given: [Int]) throws(SQLError) -> InsertSlot {
    let value = try value(of: index) { place in
      given.firstIndex(of: place).map { .parameter($0 + 1, table.columns[place].type) }
    }
    guard let parameter = try analyzer.writes.rowParameter(value) else { throw unsupported("a subquery in a default") }
    return .computed(parameter)
  }
}
