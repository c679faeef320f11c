import Metadata
import SQLTree
import SQLTypes

/// Finds the index that an ON CONFLICT clause means.
struct ArbiterInference {
  let analyzer: Analyzer
  let table: TableDefinition

  /// The unique index that the clause refers to; nil if it names none.
  func arbiter(_ conflict: OnConflict, _ scope: Scope) throws(SQLError) -> IndexDefinition? {
    let indexes = analyzer.planner.image.indexes(of: table.id).filter { $0.isUnique || $0.options.isExclusion }
    let found: IndexDefinition?
    switch conflict.target {
    case .none:
      for index in indexes { try checkIsImmediate(index) }
      return nil
    case .constraint(let name):
      found = indexes.first { $0.name == name && $0.isConstraint }
      if found?.options.isExclusion == true {
        throw analyzer.unsupported(
          "ON CONFLICT with the name of an exclusion constraint", hint: "Write ON CONFLICT DO NOTHING.")
      }
      guard found != nil else {
        if let assumed = assumedKey([]) { return assumed }
        throw analyzer.failure(
          .undefinedObject, "constraint \"\(name)\" for table \"\(table.name)\" does not exist")
      }
    case .columns(let expressions, let condition):
      try noteNames(in: expressions + [condition].compactMap(\.self))
      var columns: Set<Int> = []
      var keys: Set<ExactText> = []
      for expression in expressions {
        guard case .column(let name, false, let location) = expression, name.count == 1 else {
          keys.insert(try translated(expression, .key))
          continue
        }
        guard let number = table.columnNumber(name[0]) else {
          _ = try analyzer.expressions.column(name, scope, at: location)
          continue
        }
        columns.insert(number)
      }
      let predicate = try condition.map { (condition) throws(SQLError) in try translated(condition, .condition) }
      found = indexes.first { index in
        index.isUnique && has(index, columns: columns, keys: keys)
          && index.options.condition.map {
            translated($0, .condition, among: Set(texts: [predicate ?? ""])) == predicate
          } != false
      }
      guard found != nil else {
        if let assumed = assumedKey(columns) { return assumed }
        throw analyzer.failure(
          .invalidColumnReference,
          "there is no unique or exclusion constraint matching the ON CONFLICT specification")
      }
    }
    guard let found else { return nil }
    try checkIsImmediate(found)
    analyzer.dependencies.indexes[found.id] = found
    return found
  }

  /// Reports the functions, types and literals of a conflict target to the `StoredBody` that is being resolved.
  private func noteNames(in expressions: [Expression]) throws(SQLError) {
    guard let found = analyzer.planner.bodyAnalyzers else { return }
    let other = Analyzer(planner: analyzer.planner, text: analyzer.context.text, notesNames: true)
    let scope = Scope(parent: nil)
    other.clause = .indexExpression
    _ = other.writes.addWritten(table, alias: nil, scope)
    for expression in expressions {
      if case .column = expression { continue }
      _ = try other.expressions.analyze(expression, scope)
    }
    // The columns of a conflict target must not get a qualifier.
    other.resolvedNames?.columns = [:]
    other.resolvedNames?.rows = [:]
    found.all.append(other)
  }

  /// A stand-in for a missing index, in a plan that never runs. See `Planner.isBindingBody`.
  private func assumedKey(_ columns: Set<Int>) -> IndexDefinition? {
    guard analyzer.planner.isBindingBody, !table.columns.isEmpty else { return nil }
    return IndexDefinition(
      id: ObjectID(rawValue: 0), schemaID: table.schemaID, name: "", tableID: table.id,
      parts: (columns.isEmpty ? [1] : columns.sorted()).map { .init(column: $0) }, isUnique: true)
  }

  private func has(_ index: IndexDefinition, columns: Set<Int>, keys: Set<ExactText>) -> Bool {
    let ownColumns = Set(index.parts.filter { $0.expression == nil }.map(\.column))
    let ownKeys = Set(texts: index.parts.compactMap { $0.expression.map { translated($0, .key, among: keys) } })
    guard ownKeys != keys else { return ownColumns == columns }
    if keys.isEmpty, Set(index.parts.map { $0.bareColumn(in: table) ?? 0 }) == columns { return true }
    // An expression may be just a column, such as a cast to the column's own type.
    func asKeys(_ numbers: Set<Int>) -> Set<ExactText> {
      Set(
        texts: numbers.map { number in
          (try? translated(.column([table.columns[number - 1].name], isStar: false, location: -1), .key))
            ?? "column \(number)"
        })
    }
    return ownKeys.union(asKeys(ownColumns)) == keys.union(asKeys(columns))
  }

  private func checkIsImmediate(_ index: IndexDefinition) throws(SQLError) {
    guard index.options.deferral != nil else { return }
    throw analyzer.failure(
      .objectNotInPrerequisiteState,
      "ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters")
  }

  /// An earlier version may have stored another translation than this one makes.
  private func translated(_ stored: IndexExpression, _ place: Planner.IndexPlace, among wanted: Set<ExactText>)
    -> String
  {
    guard !wanted.contains(stored.storageExpression) else { return stored.storageExpression }
    return (try? translated(StoredExpression(stored.expression, parse: analyzer.planner.parse).enclosedTree(), place))
      ?? stored.storageExpression
  }

  private func translated(_ expression: Expression, _ place: Planner.IndexPlace) throws(SQLError) -> String {
    try analyzer.planner.indexExpression(
      expression, place, of: table, text: analyzer.context.text, allowsRoutines: true
    )
    .storageExpression
  }
}

extension WriteAnalyzer {
  /// The key of an upsert of several rows.
  ///
  /// - Parameter values: what DO UPDATE assigns, over the relations `id` and `excluded`.
  /// - Throws: 0A000 if an update may change the key; the statement then runs row by row.
  func arbiterKey(
    _ index: IndexDefinition, _ table: TableDefinition, id: Int, excluded: Int,
    values: [(column: Int, value: TypedExpression)], isConditional: Bool
  ) throws(SQLError) -> InsertArbiter.Key {
    let (parts, condition) = try key(of: index, table, id: id)
    let assigned = Dictionary(uniqueKeysWithValues: values.map { ($0.column, $0.value.unwrapped) })
    for part in parts + [condition].compactMap({ $0 }) {
      // The part keeps its value if all that it reads is the existing row's, or all is the proposed row's.
      var sources: Set<Int?> = []
      part.visit { read in
        guard case .column(id, let index, _) = read else { return }
        if case .column(let relation, index, _) = assigned[index] ?? read {
          sources.insert(relation)
        } else {
          sources.insert(nil)
        }
      }
      guard sources.isSubset(of: [id]) || sources == [excluded] else {
        throw unsupported("ON CONFLICT of several rows that changes the key of index \"\(index.name)\"")
      }
    }
    let proposed = table.columns.indices.map { TypedExpression.parameter($0 + 1, column($0, of: id).type) }
    return InsertArbiter.Key(
      parts: try keyParameters(parts, condition, id: id, row: proposed), types: parts.map(\.type),
      isConditional: isConditional)
  }
}
