import Metadata
import SQLTree
import SQLTypes

// The definitions of indexes and generated columns that call routines.
extension Planner {
  /// The routines that a stored expression calls, unless all of them are inlined.
  package func routines(in text: String, over table: TableDefinition) throws(SQLError) -> [ObjectID] {
    let stored = TableExpressions(table, self)
    return try stored.analyze(text).callsRoutine ? stored.analyzer.dependencies.called.sorted() : []
  }

  /// Chooses the hidden columns for the computed values of a new index.
  package func numberValues(of draft: inout IndexDraft, on table: TableDefinition) throws(SQLError) {
    var known = image.indexes(of: table.id).computedValues
    func numbered(_ given: IndexExpression?, _ place: IndexPlace, under condition: IndexExpression?) throws(SQLError)
      -> IndexExpression?
    {
      guard var value = given, value.isComputed else { return given }
      let equal = known.first { $0.expression == value.expression && $0.condition == condition }
      let taken = Set(known.map(\.number))
      value.valueNumber = equal?.number ?? (1...).first { !taken.contains($0) } ?? 0
      var rangeTable = RangeTable()
      let id = rangeTable.add(.init(name: table.name, columns: [], source: .table(table)))
      let column = rangeTable.indexValue(value.valueNumber, value.type, of: id)
      var writer = SQLWriter(definitionOver: rangeTable, id)
      let text = try writer.expression(column)
      value.storageExpression = (place == .key ? writer.indexKey(text, value.type) : text).plain
      known += IndexValue.all([.init(column: 0, expression: value)], condition)
      return value
    }
    let condition = try numbered(draft.options.condition, .condition, under: nil)
    draft.options.condition = condition
    for place in draft.parts.indices {
      draft.parts[place].expression = try numbered(draft.parts[place].expression, .key, under: condition)
    }
  }

  /// Translates an index's expression again after a column has changed. A computed value keeps its hidden column.
  package func indexExpression(
    _ expression: Expression, _ place: IndexPlace, of table: TableDefinition, replacing old: IndexExpression
  ) throws(SQLError) -> IndexExpression {
    var new = try indexExpression(expression, place, of: table, text: nil, allowsRoutines: old.isComputed)
    guard old.isComputed else { return new }
    guard new.type.oid == old.type.oid, new.type.folding == old.type.folding else {
      throw SQLError(
        .featureNotSupported, "changing the type of the indexed expression \(old.shown) is not supported",
        hint: "Drop the index first, and create it again afterwards.")
    }
    (new.valueNumber, new.storageExpression) = (old.valueNumber, old.storageExpression)
    return new
  }
}
