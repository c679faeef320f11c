import Metadata
import SQLTypes

extension UniqueKey {
  /// - Parameter isWritten: whether the rows already store their `IndexValue`s. A second call could return another value.
  init(_ index: IndexDefinition, _ table: TableDefinition, isWritten: Bool, _ planner: Planner) throws(SQLError) {
    self.init(indexID: index.id, columns: index.parts.map { $0.column - 1 }, nullsAreEqual: index.options.nullsAreEqual)
    if index.isAlwaysUnique, !index.options.hasOwnConflicts, !planner.image.comparesByValue(index) {
      pieceColumn = planner.image.pieceKey(of: table.id).map { $0.column - 1 }
    }
    guard index.options.condition != nil || columns.contains(where: { $0 < 0 || table.columns[$0].isGenerated }) else {
      return
    }
    // An analyzer of its own: the statement needs no privilege to read the columns.
    let analyzer = Analyzer(planner: planner, text: "")
    let id = analyzer.addTable(table, name: table.name)
    let key = try analyzer.writes.key(of: index, table, id: id)
    func stored(_ value: TypedExpression, _ expression: IndexExpression?) -> TypedExpression {
      guard isWritten, let expression, expression.isComputed else { return value }
      return .column(relation: id, index: table.position(ofValue: expression.valueNumber), value.type)
    }
    let values = zip(key.parts, index.parts).map { stored($0, $1.expression) }
    let condition = key.condition.map { stored($0, index.options.condition) }
    var read: [Int: SQLType] = [:]
    for value in values + [condition].compactMap(\.self) {
      value.visit { if case .column(id, let column, let type) = $0 { read[column] = type } }
    }
    let columns = read.keys.sorted()
    let row = (0...(columns.last ?? 0)).map { column in
      let type = column < table.columns.count ? analyzer.writes.column(column, of: id).type : read[column]
      return TypedExpression.parameter((columns.firstIndex(of: column) ?? 0) + 1, type ?? .unknown)
    }
    (self.columns, functions) = (columns, analyzer.dependencies.functions)
    let mark: [TypedExpression] = nullsAreEqual ? [.constant(.boolean(true), .bool)] : []
    parts = try analyzer.writes.keyParameters(values + mark, condition, id: id, row: row)
  }

  /// The keys of the table and its partitions that compute nodes guard (`Image.needsGuard`).
  ///
  /// - Parameter arbiter: only this index, and those of partitions that belong to it.
  static func guarded(of table: TableDefinition, arbiter: IndexDefinition? = nil, isWritten: Bool, _ planner: Planner)
    throws(SQLError) -> [UniqueKey]
  {
    let image = planner.image
    var keys: [UniqueKey] = []
    for leaf in image.leaves(of: table.id) {
      for index in image.indexes(of: leaf.id) where image.needsGuard(index) {
        let ancestry = sequence(first: index) { $0.parentID.flatMap { image.indexes[$0] } }
        if arbiter == nil || ancestry.contains(where: { $0.id == arbiter?.id }) {
          keys.append(try UniqueKey(index, leaf, isWritten: isWritten, planner))
        }
      }
    }
    return keys
  }
}

extension WriteAnalyzer {
  /// The parts and the condition of an index over the relation `id`, with generated columns replaced by their expressions.
  func key(of index: IndexDefinition, _ table: TableDefinition, id: Int) throws(SQLError)
    -> (parts: [TypedExpression], condition: TypedExpression?)
  {
    let generated = Dictionary(uniqueKeysWithValues: try generatedValues(table, of: id))
    let scope = Scope(parent: nil)
    scope.items = [
      Scope.Item(name: table.name, columns: analyzer.scopeColumns(id), visibleColumns: analyzer.scopeColumns(id))
    ]
    func analyzed(_ text: String) throws(SQLError) -> TypedExpression {
      try expressions.indexed(text, by: index, on: table, scope)
    }
    var parts: [TypedExpression] = []
    for part in index.parts {
      let value =
        if let text = part.expression?.expression { try analyzed(text) } else { column(part.column - 1, of: id) }
      parts.append(value.replacingColumns(of: id, generated))
    }
    guard let text = index.options.condition?.expression else { return (parts, nil) }
    return (parts, try analyzed(text).replacingColumns(of: id, generated))
  }

  /// The same as values that the compute node computes.
  ///
  /// - Parameter row: what stands for the columns.
  func keyParameters(_ parts: [TypedExpression], _ condition: TypedExpression?, id: Int, row: [TypedExpression])
    throws(SQLError) -> [PlanParameter]
  {
    try parts.map { (part) throws(SQLError) in
      let value = condition.map { .caseWhen([.init(condition: $0, result: part)], otherwise: nil, part.type) } ?? part
      return try rowParameter(value.substituting(id, row)) ?? .constant(.null)
    }
  }
}
