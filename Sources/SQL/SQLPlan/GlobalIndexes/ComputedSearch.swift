import Metadata
import SQLTypes

/// The values that a statement's conditions give for an index with a `ComputedKey`.
struct ComputedSearch: Sendable {
  /// Their columns are the index's parts. A parameter -n stands for the n-th of `operands`.
  private var alternatives: [[PartitionPruning.Condition]] = [[]]
  /// Immutable expressions without columns, such as `lower($1)`.
  private var operands: [LocalExpression] = []
  private let evaluate: Planner.Evaluate?
  /// The number of leading parts that are searched: one, or all.
  private(set) var partCount = 1
  /// Whether the conditions give one value for each part.
  private(set) var isSingle = false

  /// nil if the conditions do not give enough, or a row that meets them could lack an entry.
  ///
  /// - Parameter joined: a column whose values a join supplies.
  init?(
    _ source: EntrySource, _ id: Int, where conditions: [TypedExpression], joined: Int?, _ rangeTable: RangeTable,
    _ evaluate: Planner.Evaluate?
  ) {
    self.evaluate = evaluate
    let (index, types) = (source.global.index, source.coder.types)
    let writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
    // For the other types, `=` finds more values equal than the index does.
    let usable = types.indices.filter {
      PartitionHash.isReliable(for: types[$0]) && types[$0].withoutDomain != .nummultirange
    }
    if let joined {
      guard index.parts[0].column - 1 == joined, usable.contains(0) else { return nil }
    } else {
      let tests = conditions.map { overParts($0, index, id, writer) }
      guard let found = PruningBuilder(relation: Self.parts, columns: Set(usable)).alternatives(tests) else {
        return nil
      }
      alternatives = found.map { $0.filter { $0.test.isEquality || $0.test == .isNull && index.options.nullsAreEqual } }
    }
    let given =
      joined != nil
      ? [0] : types.indices.filter { part in alternatives.allSatisfy { $0.contains { $0.column == part } } }
    let columns = index.parts.map { $0.column - 1 }
    let hasEntries = columns.indices.allSatisfy {
      given.contains($0) || index.options.nullsAreEqual
        || columns[$0] >= 0 && source.table.columns[columns[$0]].isNotNull
    }
    var known = conditions.flatMap(\.conjuncts)
    for part in given where columns[part] >= 0 && !index.options.nullsAreEqual {
      known.append(.isNull(.column(relation: id, index: columns[part], types[part]), isNegated: true))
    }
    guard given.first == 0, hasEntries, Self.holds(index.options.condition, given: known, id, writer) else {
      return nil
    }
    guard given.count == types.count else { return }
    let first = alternatives.count == 1 ? alternatives[0] : []
    partCount = types.count
    isSingle = given.allSatisfy { part in
      first.contains { $0.column == part && ($0.test.hasOneValue || $0.test == .isNull) }
    }
  }

  /// The keys to look up; nil if they are unknown or more than the limit.
  func keys(_ parameters: [StoredValue], limit: Int) -> [[StoredValue]]? {
    var keys: [[StoredValue]] = []
    for conditions in alternatives {
      var own: [[StoredValue]] = [[]]
      for part in 0..<partCount {
        let lists = conditions.filter { $0.column == part }.compactMap { values(of: $0.test, parameters) }
        guard let values = lists.min(by: { $0.count < $1.count }), keys.count + own.count * values.count <= limit else {
          return nil
        }
        own = own.flatMap { head in values.map { head + [$0] } }
      }
      keys += own
    }
    return keys
  }

  private func values(of test: PartitionPruning.Condition.Test, _ parameters: [StoredValue]) -> [StoredValue]? {
    switch test {
    case .isNull: [.null]
    case .among(let candidates): values(of: candidates, parameters)
    case .element(let array, let form): form.elements(of: values(of: [array], parameters)?.first)
    case .compare: nil
    }
  }

  private func values(of list: [PlanParameter], _ parameters: [StoredValue]) -> [StoredValue]? {
    let found = list.compactMap { item -> StoredValue? in
      if case .constant(let value) = item { return value }
      guard case .parameter(let number) = item, number <= parameters.count else { return nil }
      guard number < 0 else { return parameters[number - 1] }
      let operand = operands[-number - 1]
      // After an error all pieces are asked, and they report it if a row leads to it.
      return values(of: operand.parameters, parameters).flatMap { try? evaluate?("SELECT " + operand.sql, $0).first }
    }
    return found.count == list.count ? found : nil
  }

  // MARK: Matching the index

  /// Stands for a relation whose columns are the index's parts.
  private static let parts = -1
  /// Operands are computed without a session, and no setting affects these types.
  private static let plainTypes = [
    SQLType.text, .varchar, .citext, .asciiCitext, .int2, .int4, .int8, .bytea, .uuid, .mysqlUUID,
  ].map(
    \.oid)

  private mutating func overParts(_ value: TypedExpression, _ index: IndexDefinition, _ id: Int, _ writer: SQLWriter)
    -> TypedExpression
  {
    if value.relations.isEmpty {
      var own = SQLWriter(rangeTable: writer.rangeTable, place: .storage, tables: [:])
      guard case .call = value.unwrapped, value.isImmutable,
        !value.contains({ !Self.plainTypes.contains($0.type.oid) }), let text = try? own.expression(value)
      else { return value }
      operands.append(LocalExpression(sql: text.plain, parameters: own.parameters(of: text), isStable: true))
      return .parameter(-operands.count, value.type)
    }
    if case .distinct(let tested, let other, true, _) = value, other.planParameter == .constant(.null) {
      return .isNull(overParts(tested, index, id, writer), isNegated: false)
    }
    let text = value.relations == [id] ? writer.definitionText(value, of: id)?.plain : nil
    let part = index.parts.firstIndex { part in
      if let stored = part.expression { return stored.storageExpression == text }
      if case .column(id, part.column - 1, _) = value { return true }
      return false
    }
    if let part { return .column(relation: Self.parts, index: part, value.type) }
    // Another kind of `=` could find values equal whose keys differ.
    if case .call(let call) = value, call.signature.name == "=", !call.signature.isNativeEquality,
      call.arguments[0].type.sqliteKeyFunction == nil
    {
      return value
    }
    return value.mapChildren { overParts($0, index, id, writer) }
  }

  /// Whether the condition of a partial index consists of these terms. As in SQLite, they must be written alike. The stored text
  /// decides, because a function that it has inlined may have been replaced since.
  private static func holds(
    _ condition: IndexExpression?, given terms: [TypedExpression], _ id: Int, _ writer: SQLWriter
  )
    -> Bool
  {
    guard var rest = condition?.storageExpression else { return true }
    let texts = terms.filter { $0.relations == [id] }.compactMap {
      writer.definitionText($0, of: id, isKey: false)?.plain
    }
    for text in texts.sorted(by: { $0.utf8.count > $1.utf8.count }) { rest = rest.replacing(text, with: "") }
    return rest.replacing(" AND ", with: "").allSatisfy { $0 == "(" || $0 == ")" }
  }
}
