import Metadata
import SQLTypes
import TabletSQL

/// A table of the range table, with its B-trees as typed expressions over that entry.
package final class IndexedTable: IndexFacts {
  package struct Index {
    package struct Key {
      package var value: TypedExpression
      var collation: String?
      var isDescending: Bool
      /// Set if the collation is a language's.
      var language: TextCollation?
    }

    package var name: IndexName
    /// Its own parts, and then those of the row key, which every index has.
    package var keys: [Key]
    /// The number of first keys that identify a row; nil unless it is unique.
    var uniqueCount: Int?
    /// Those of a partial index.
    var conjuncts: [TypedExpression] = []
    /// What `IndexHints` allow.
    var isSearched = true
    var givesOrder = true

    /// Whether it is an index's second B-tree. That serves only what the first cannot: a language's order and ranges.
    var isSorted: Bool { if case .sorted = name { true } else { false } }
  }

  /// For a split table without statistics.
  private static let splitRows = 1_000_000.0

  package let relation: Int
  package let estimates: TableEstimates
  package let indexes: [Index]
  /// The key tables of GIN and GiST indexes. Of `index`, only the conjuncts matter.
  let keyTables: [(part: TableIndexes.Keys, index: Index)]
  /// How a scan of the whole table is named.
  let rowKey: IndexName
  /// The columns that identify a row, in the table's order; nil if its partitions differ in them.
  let rowColumns: [String]?
  /// Whether `indexes` has all that SQLite could search, and its shards know them by name.
  let isPlannable: Bool
  let tabletCount: Int
  let columnCount: Int
  /// Whether it is analysed, or split and therefore large.
  package let knowsSize: Bool
  let hints: IndexHints?

  /// - Parameter withValues: also the indexes on an `IndexValue` that the statement reads. Such a table is not for paths.
  package init(_ table: TableDefinition, _ id: Int, _ rangeTable: RangeTable, _ planner: Planner, withValues: Bool) {
    let image = planner.image
    let (all, leaves) = (image.indexes(of: table.id), image.leaves(of: table.id))
    (relation, estimates) = (id, TableEstimates(table, id, image))
    knowsSize = estimates.isAnalyzed || image.hasPieces(table)
    rowKey = estimates.rowKey == nil ? .rowNumber : .rowKey
    tabletCount = max(1, leaves.reduce(0) { $0 + image.tablets(of: $1.id).count })
    let hints = rangeTable[id].hints
    (self.hints, columnCount) = (hints, table.columns.count)
    rowColumns = TableIndexes.rowColumns(of: table, image)
    let row = table.columns.indices.map { TypedExpression.column(relation: id, index: $0, table.columns[$0].type) }
    lazy var stored = TableExpressions(table, planner)
    // An expression that an older version has stored may mean something else than the same text does today.
    func typed(_ expression: IndexExpression, isKey: Bool) -> TypedExpression? {
      if expression.isComputed { return withValues ? rangeTable.knownIndexValue(expression.valueNumber, of: id) : nil }
      guard let found = try? isKey ? stored.key(expression.expression) : stored.analyze(expression.expression) else {
        return nil
      }
      let value = found.substituting(stored.relation, row)
      let text = SQLWriter(definitionOver: rangeTable, id).definitionText(value, of: id, isKey: isKey)
      return text?.plain == expression.storageExpression ? value : nil
    }
    func key(_ part: IndexDefinition.Part, isDescending: Bool) -> Index.Key? {
      let value = if let expression = part.expression { typed(expression, isKey: true) } else { row[part.column - 1] }
      return value.map {
        Index.Key(value: $0.unwrapped, collation: $0.type.sqliteCollation, isDescending: isDescending)
      }
    }
    let suffix = (estimates.rowKey?.parts ?? []).compactMap { key($0, isDescending: false) }
    let ordered = all.filter(\.options.isOrdered)
    func typed(_ index: IndexDefinition) -> Index? {
      if index.isRowKey { return Index(name: .rowKey, keys: suffix, uniqueCount: suffix.count) }
      let own = index.parts.compactMap { key($0, isDescending: $0.isDescending) }
      guard own.count == index.parts.count, let ids = TableIndexes.counterparts(of: index, table, image) else {
        return nil
      }
      var found = Index(
        name: .secondary(ids), keys: own + suffix.filter { key in !own.contains { $0.value == key.value } },
        uniqueCount: index.isAlwaysUnique ? own.count : nil)
      guard let condition = index.options.condition else { return found }
      found.conjuncts = typed(condition, isKey: false)?.conjuncts ?? []
      return found.conjuncts.isEmpty ? nil : found
    }
    let declared: [[Index]] = ordered.compactMap { definition in
      guard var index = typed(definition) else { return nil }
      index.isSearched = hints?.searched.contains(definition.id) ?? true
      index.givesOrder = hints?.ordering.contains(definition.id) ?? true
      return [index] + [index.sorted(as: definition, of: table, image)].compactMap(\.self)
    }
    keyTables = rangeTable[id].indexes.keys.compactMap { part in
      let conjuncts = part.condition.map { typed($0, isKey: false)?.conjuncts } ?? []
      return conjuncts.map { (part, Index(name: .rowKey, keys: [], conjuncts: $0)) }
    }
    indexes =
      declared.flatMap(\.self) + (rangeTable.placeKeys[table.id] == nil ? [] : Self.rowNumbers(of: id, rangeTable))
    // A partition may have indexes of its own.
    isPlannable =
      declared.count == ordered.count && image.shards(of: table.id, have: \.searchesOnce)
      && leaves.allSatisfy { $0.id == table.id || image.indexes(of: $0.id).count == all.count }
  }

  package convenience init(_ table: TableDefinition, _ id: Int, _ rangeTable: RangeTable, _ planner: Planner) {
    self.init(table, id, rangeTable, planner, withValues: false)
  }

  /// The `ctid` of a table without a primary key has its tablet's row number, by which SQLite finds the row.
  private static func rowNumbers(of id: Int, _ rangeTable: RangeTable) -> [Index] {
    guard let place = rangeTable[id].columns.firstIndex(where: { $0.name == RangeTable.rowColumn }) else { return [] }
    let key = Index.Key(value: .column(relation: id, index: place, .int8), isDescending: false)
    return [Index(name: .rowNumber, keys: [key], uniqueCount: 1, givesOrder: false)]
  }

  var isIndexForced: Bool { hints?.isForced == true }

  /// The rows of a path, or of a scan, at the table's likely size; nil unless it `knowsSize`.
  package func likelyRows(of path: AccessPath?) -> Double? {
    guard knowsSize, case let rows = path?.rows ?? estimates.rows else { return nil }
    return estimates.isAnalyzed || path?.isUnique == true ? rows : rows / estimates.rows * Self.splitRows
  }

  package func isIndexed(_ value: TypedExpression) -> Bool {
    indexes.contains { $0.conjuncts.isEmpty && $0.keys.contains { $0.value.tests(toEqual: value)?.isEmpty == true } }
  }

  /// The indexes with all rows that find them by this key, if these columns have given values too.
  package func indexes(searchedBy key: TypedExpression, beside known: Set<Int> = []) -> [Index] {
    indexes.filter { index in
      guard index.conjuncts.isEmpty else { return false }
      let given = index.keys.prefix { !known.isEmpty && estimates.column($0.value).map(known.contains) == true }
      return index.keys.prefix(given.count + 1).contains {
        $0.collation == key.type.sqliteCollation && $0.value.tests(toEqual: key)?.isEmpty == true
      }
    }
  }

  /// Whether an index with all rows begins with this key.
  package func isSearched(by key: TypedExpression) -> Bool { !indexes(searchedBy: key).isEmpty }

  package func givesOrder(of key: SortKey, where conjuncts: [TypedExpression], _ rangeTable: RangeTable) -> Bool {
    let paths = TablePaths(self, where: conjuncts, reading: nil, rangeTable)
    return paths.paths(before: paths.partners, order: [key]).contains { $0.order != nil }
  }

  package func givesOrder(of keys: [TypedExpression], beside constants: Set<TypedExpression>) -> Bool {
    let (wanted, fixed) = (keys.map(estimates.column), Set(constants.compactMap(estimates.column)))
    return indexes.contains { index in
      let order = index.keys.compactMap { estimates.column($0.value) }.filter { !fixed.contains($0) }
      return index.conjuncts.isEmpty && !order.isEmpty && zip(order, wanted).allSatisfy { $0 == $1 }
    }
  }

  /// Whether SQLite may return the groups in another order, because it groups by an index that has the keys in any order.
  package func mayReorder(groups keys: [TypedExpression]) -> Bool {
    indexes.contains { index in
      let places = index.keys.compactMap { key in
        keys.firstIndex { key.value.tests(toEqual: $0) != nil }.map { key.isDescending ? -1 : $0 }
      }
      return !places.elementsEqual(places.indices)
    }
  }

  package static func tablets(
    of table: TableDefinition, _ id: Int, where conjuncts: [TypedExpression], _ rangeTable: RangeTable,
    _ planner: Planner
  ) -> RelationAccess { RelationAccess(table, id, where: conjuncts, rangeTable, planner) }

  package func isSearchable(by condition: TypedExpression, _ rangeTable: RangeTable) -> Bool {
    switch condition {
    case .and(let parts), .or(let parts): return parts.allSatisfy { isSearchable(by: $0, rangeTable) }
    default:
      guard condition.freeRelations(rangeTable) == [relation] else { return false }
      return ConditionAnalysis(relation: relation, rangeTable: rangeTable).conditions(of: condition).contains { found in
        indexes.contains { $0.keys.contains { found.rewritten(for: $0) != nil } }
      }
    }
  }
}

extension KeyCondition {
  /// The same in the form that an index with this key needs; nil if it concerns another value.
  package func rewritten(for indexed: IndexedTable.Index.Key) -> KeyCondition? {
    guard let own = collation == indexed.collation ? self : indexed.language.flatMap(compared(by:)),
      let tests = indexed.value.tests(toEqual: key)
    else { return nil }
    guard !tests.isEmpty else { return own }
    var condition = own.implied(if: tests)
    (condition.key, condition.sql) = (indexed.value, own.sql.replacing([key: indexed.value]))
    return condition
  }

  /// The same in the order of a language, in which only the same bytes are equal and the empty text is first.
  private func compared(by language: TextCollation) -> KeyCondition? {
    guard collation == nil else { return nil }
    var condition = implied()
    condition.collation = language.sqliteLanguageName
    switch (kind, sql) {
    case (.null, .isNull): return self
    case (.notNull, _): condition.sql = .inline("(($1 COLLATE \(language.sqliteLanguageName)) >= '')", [key])
    case (.equal, _) where values.count == 1:
      condition.sql = .inline("(($1 COLLATE \(language.sqliteLanguageName)) = $2)", [key] + values)
    default: return nil
    }
    return condition
  }
}

extension IndexedTable.Index {
  /// Its second B-tree; nil unless all its tablets have one.
  fileprivate func sorted(as definition: IndexDefinition, of table: TableDefinition, _ image: Image) -> Self? {
    guard case let languages = definition.languages(in: table), !languages.isEmpty, keys.count >= languages.count,
      let ids = TableIndexes.counterparts(of: definition, table, image),
      ids.values.allSatisfy({ image.indexes[$0]?.options.defaultCollation != nil })
    else { return nil }
    var sorted = self
    (sorted.name, sorted.uniqueCount) = (.sorted(ids), nil)
    for case (let place, let language?) in languages.enumerated() {
      (sorted.keys[place].language, sorted.keys[place].collation) = (language, language.sqliteLanguageName)
    }
    return sorted
  }

  /// The conditions on parameters under which it has all rows that meet the query's conditions; nil if that is never known.
  package func tests(toCover conjuncts: [TypedExpression], _ conditions: [KeyCondition], _ analysis: ConditionAnalysis)
    -> [TypedExpression]?
  {
    var all: [TypedExpression] = []
    for wanted in self.conjuncts {
      let proofs = (wanted.disjuncts + [wanted]).flatMap { goal in
        // An implication holds for more values of the parameters than an equal text does.
        conditions.compactMap { $0.tests(toImply: goal, analysis) } + conjuncts.compactMap(goal.tests(toEqual:))
      }
      guard let proof = proofs.min(by: { $0.count < $1.count }) else { return nil }
      all += proof
    }
    return all
  }
}

extension KeyCondition {
  /// The conditions on parameters under which it implies a partial index's condition; nil if that is never known.
  fileprivate func tests(toImply goal: TypedExpression, _ analysis: ConditionAnalysis) -> [TypedExpression]? {
    let wanted = analysis.conditions(of: [goal]).first { $0.key.tests(toEqual: key)?.isEmpty == true }
    if case .isNull(_, isNegated: true) = goal, wanted != nil, kind != .null { return tests }
    guard needs.isEmpty, !values.isEmpty else { return nil }
    if kind == .equal || kind == .list, key.type.isEqualOnlyToItself, !key.type.isPadded, collation == nil,
      values.count <= ConditionAnalysis.maximumBranches
    {
      // The index's condition must hold for each value of the key.
      let forValues = values.map { value in goal.replacingKey(key, by: value) }
      if forValues.allSatisfy({ !$0.relations.contains(analysis.relation) }) { return tests + forValues }
    }
    guard let wanted, !wanted.isImplied, wanted.collation == collation, key.type.sqliteKeyFunction == nil else {
      return nil
    }
    let sign: String
    switch (kind, wanted.kind) {
    case (.lower(let isStrict), .lower(let needsStrict)): sign = needsStrict && !isStrict ? ">" : ">="
    case (.upper(let isStrict), .upper(let needsStrict)): sign = needsStrict && !isStrict ? "<" : "<="
    default: return nil
    }
    return tests + [.inline("($1\(collation.map { " COLLATE \($0)" } ?? "") \(sign) $2)", values + wanted.values)]
  }
}

extension TypedExpression {
  fileprivate func replacingKey(_ key: TypedExpression, by value: TypedExpression) -> TypedExpression {
    self == unwrapped && key.tests(toEqual: self)?.isEmpty == true
      ? value : mapChildren { $0.replacingKey(key, by: value) }
  }
}
