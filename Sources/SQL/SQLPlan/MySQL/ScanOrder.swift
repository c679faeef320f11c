import Metadata
import SQLTypes

/// The order in which a single tablet finds a table's rows: that of the index which serves the query, then that of the primary key.
/// It follows SQLite's choice of an index, so that pieces need not sort.
struct ScanOrder {
  private typealias Part = IndexDefinition.Part

  /// The keys of an OR grow with the square of its branches.
  private static let maximumBranches = 16

  private let id: Int
  private let table: TableDefinition
  private let estimates: TableEstimates
  private let key: IndexDefinition
  private let rangeColumns: [RangeTable.Column]
  /// Columns, from 0, that equal one value, one of a list, or are NULL.
  private var (fixed, listed, nulls) = (Set<Int>(), Set<Int>(), Set<Int>())
  /// A column for each `<` or the like.
  private var bounded: [Int] = []
  private let conjuncts: [TypedExpression]
  private let unread: Set<Int>

  /// nil unless the relation is a table with a primary key.
  ///
  /// - Parameter unread: the relations whose values are unknown when the scan begins, this one among them.
  /// - Parameter key: stands in for a missing primary key.
  init?(
    _ id: Int, _ conditions: [TypedExpression], unread: Set<Int>, _ rangeTable: RangeTable, _ image: Image,
    key: IndexDefinition? = nil
  ) {
    guard case .table(let table) = rangeTable[id].source, let key = key ?? image.rowKey(of: table.id) else {
      return nil
    }
    (self.id, self.table, self.key, estimates) = (id, table, key, TableEstimates(table, id, image))
    rangeColumns = rangeTable[id].columns
    (conjuncts, self.unread) = (conditions.flatMap(\.conjuncts), unread)
    for condition in conditions { note(condition) }
  }

  /// The scan of the same table under other conditions.
  private func scan(where conditions: [TypedExpression]) -> ScanOrder {
    var scan = self
    (scan.fixed, scan.listed, scan.nulls, scan.bounded) = ([], [], [], [])
    for condition in conditions { scan.note(condition) }
    return scan
  }

  private mutating func note(_ condition: TypedExpression) {
    switch condition {
    case .and(let items): for item in items { note(item) }
    case .or(let items):
      var (equal, restricted) = (Set(table.columns.indices), Set(table.columns.indices))
      for item in items {
        let branch = scan(where: [item])
        let own = branch.fixed.union(branch.listed).union(branch.nulls)
        (equal, restricted) = (equal.intersection(own), restricted.intersection(own.union(branch.bounded)))
      }
      listed.formUnion(equal)
      bounded += restricted.sorted()
    case .inList(let value, let items, false) where items.allSatisfy(\.relations.isEmpty):
      if let column = estimates.column(value) { listed.insert(column) }
    case .subquery(let subquery):
      guard case .compare(let values, let tests, false) = subquery.kind, tests.allSatisfy(\.isNativeEquality) else {
        break
      }
      listed.formUnion(values.compactMap(estimates.column))
    case .isNull(let value, false): if let column = estimates.column(value) { nulls.insert(column) }
    case .call(let call) where call.arguments.count == 2:
      for (own, other) in zip(call.arguments, call.arguments.reversed()) where other.relations.isDisjoint(with: unread)
      {
        guard let column = estimates.column(own), !other.isVolatile else { continue }
        if call.signature.name == "=" { fixed.insert(column) }
        if ["<", "<=", ">", ">="].contains(call.signature.name) { bounded.append(column) }
      }
    default: break
    }
  }

  var hasSecondaryIndex: Bool { estimates.indexes.count > 1 }

  var findsOneRow: Bool { estimates.hasUniqueKey(within: fixed) }

  /// Greater if an index finds fewer rows; 0 if all must be read.
  var selectivity: Int { findsOneRow ? 1000 : indexes.map(selectivity).max() ?? 0 }

  /// MariaDB merges partitions when it reads an index, and otherwise scans one after another. That is the key's order too if they are
  /// ranges of the key. Hash partitions hold other rows than MariaDB's, so they have no order to keep.
  func mergesPartitions(reading used: Set<Int>) -> Bool {
    guard let partitioning = table.partitioning else { return false }
    return partitioning.strategy == .hash || selectivity > 0
      || partitioning.strategy == .range && partitioning.expressions.isEmpty
        && partitioning.columns.first == key.parts[0].column
      || indexes.contains { used.isSubset(of: parts($0).map { $0.column - 1 }) }
  }

  func beginsIndex(_ key: SortKey) -> Bool {
    indexes.contains { $0.parts[0].column - 1 == estimates.column(key.expression) }
  }

  /// Among equally good ones, SQLite takes the first of these.
  private var indexes: [IndexDefinition] {
    let others = estimates.indexes.filter { $0.id != key.id && $0.parts.allSatisfy { $0.expression == nil } }
    return [key] + others.sorted { $0.id > $1.id }
  }

  private func parts(_ index: IndexDefinition) -> [Part] {
    let own = index.id == key.id ? [] : index.parts
    return own + key.parts.map { Part(column: $0.column) }.filter { part in !own.contains { $0.column == part.column } }
  }

  private func isConstant(_ column: Int) -> Bool { fixed.contains(column) || nulls.contains(column) }

  private func selectivity(_ index: IndexDefinition) -> Int {
    var sum = 0
    for (place, column) in parts(index).map({ $0.column - 1 }).enumerated() {
      guard isConstant(column) || listed.contains(column) else { return sum + min(2, bounded.count { $0 == column }) }
      sum += listed.contains(column) ? 3 : 4
      if index.isAlwaysUnique, place == index.parts.count - 1 { return sum + 100 }
    }
    return sum
  }

  /// The keys that order the rows which are equal in `sorted`.
  ///
  /// - Parameters:
  ///   - used: the columns that the query reads; nil: whole rows.
  ///   - isWhole: returns the order of all rows before they are sorted.
  ///   - fansOut: a join multiplies the rows, so that SQLite would rather avoid the sort than search a range.
  func keys(after sorted: [SortKey], reading used: Set<Int>?, isWhole: Bool = false, fansOut: Bool = false) -> [SortKey]
  {
    let wanted = sorted.filter { estimates.column($0.expression).map(isConstant) != true }
    let columns = wanted.map { estimates.column($0.expression) }
    let known = isWhole ? [] : columns.compactMap(\.self)
    guard !estimates.hasUniqueKey(within: fixed.union(known.filter(isNotNull))) else { return [] }
    func varying(_ index: IndexDefinition) -> [Part] { parts(index).filter { !isConstant($0.column - 1) } }
    /// Whether the index is read backwards to give the wanted order; nil if it cannot.
    func isReversed(_ index: IndexDefinition) -> Bool? {
      let turns = Set(zip(varying(index), wanted).map { $0.isDescending != $1.isDescending })
      return turns.count == 1 && zip(varying(index), columns).allSatisfy { $0.column - 1 == $1 } ? turns.first : nil
    }
    func merit(_ index: IndexDefinition) -> (Int, Double, Int, Int) {
      let missing = Set(table.columns.indices).subtracting(parts(index).map { $0.column - 1 })
      // The narrowest index that has all columns is the cheapest to read.
      let savedWidth = missing.reduce(0) {
        $0 + (["TEXT", "BLOB"].contains(rangeColumns[$1].type.sqliteColumnType) ? 5 : 1)
      }
      let covers = index.id == key.id ? 0 : used?.isDisjoint(with: missing) == true ? savedWidth : -1
      let first = index.parts[0].column - 1
      let values = estimates.isAnalyzed && fixed.contains(first) ? estimates.distinctValues(first) : 0
      let isSorted = isReversed(index) == nil ? 0 : 1
      return (max(selectivity(index), isSorted * (fansOut ? 2 : 1)), values, isSorted, covers)
    }
    let index = indexes.max { merit($0) < merit($1) } ?? key
    return varying(index).filter { !known.contains($0.column - 1) }.map { part in
      let isDescending = part.isDescending != (isReversed(index) ?? false)
      return SortKey(
        expression: .column(relation: id, index: part.column - 1, rangeColumns[part.column - 1].type),
        isDescending: isDescending, nullsFirst: !isDescending)
    }
  }

  /// The same if SQLite searches an index for each branch of an OR in turn; nil if it does not.
  func keysOfBranches(after sorted: [SortKey]) -> [SortKey]? {
    // A join by equality gets an automatic index instead.
    guard scan(where: conjuncts.filter { $0.relations.count > 1 }).fixed.isEmpty else { return nil }
    for case .or(let items) in conjuncts where items.count <= Self.maximumBranches {
      let others = conjuncts.filter { $0 != .or(items) }
      let (rest, branches) = (scan(where: others).selectivity, items.map { scan(where: [$0] + others) })
      // Equalities of one column become a list.
      let equal = items.map { if case .call = $0 { scan(where: [$0]).fixed } else { Set<Int>() } }
      guard items.allSatisfy({ $0.relations == [id] && $0.isPushable }), Set(equal).count > 1 || equal.first == [],
        rest < 3, branches.allSatisfy({ $0.selectivity > rest }), !keys(after: sorted, reading: nil).isEmpty
      else { continue }
      // Rather than sort wide ranges, SQLite reads an index that has the wanted order.
      if sorted.first.map(beginsIndex) == true, branches.contains(where: { $0.selectivity < 3 }) {
        return nil
      }
      func byBranch(_ type: SQLType, _ value: (Int) -> TypedExpression) -> TypedExpression {
        .caseWhen(items.indices.map { .init(condition: items[$0], result: value($0)) }, otherwise: nil, type)
      }
      let byKey = scan(where: []).keys(after: [], reading: nil)
      let number = byBranch(.int8) { .constant(.integer(Int64($0)), .int8) }
      var result = [SortKey(expression: number, isDescending: false, nullsFirst: true)]
      for (place, branch) in branches.enumerated() {
        let own = branch.keys(after: [], reading: nil)
        for key in Array(own.suffix(byKey.count)) == byKey ? Array(own.dropLast(byKey.count)) : own {
          result.append(key.by(byBranch(key.type) { $0 == place ? key.expression : .constant(.null, key.type) }))
        }
      }
      return result + byKey
    }
    return nil
  }

  /// An automatic index sorts by the join's columns, then by the bytes of the other columns that the query reads.
  func keysOfAutomaticIndex(reading used: Set<Int>) -> [SortKey] {
    var (keys, known) = ([SortKey](), fixed)
    for column in table.columns.indices where used.contains(column) && !fixed.contains(column) {
      let type = rangeColumns[column].type
      guard !key.parts.allSatisfy({ known.contains($0.column - 1) }), type.isFolded || type.sqliteOrderCollation == nil
      else { break }
      let value = TypedExpression.column(relation: id, index: column, type)
      keys.append(
        SortKey(expression: type.isFolded ? .collate(value, .binary) : value, isDescending: false, nullsFirst: true))
      known.insert(column)
    }
    return keys
  }

  private func isNotNull(_ column: Int) -> Bool { rangeColumns[column].isNotNull }
}

extension Image {
  /// Whether the table or one of its partitions is split.
  func hasPieces(_ table: TableDefinition) -> Bool {
    table.partitioning == nil ? isSplit(table.id) : leaves(of: table.id).contains { isSplit($0.id) }
  }
}
