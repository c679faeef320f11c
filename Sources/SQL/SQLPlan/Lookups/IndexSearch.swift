import Metadata
import SQLTypes

/// Guesses which conditions on a table a shard would search an index by. No result depends on the guess.
struct IndexSearch {
  struct Match {
    var conditions: [TypedExpression]
    var rows: Double
  }

  private static let rangeShare = 0.3
  /// For an equality without statistics.
  private static let keyShare = 0.005
  /// For a split table without statistics.
  private static let splitRows = 1_000_000.0

  let estimates: TableEstimates
  /// Whether the table is analysed, or split and therefore large.
  let knowsSize: Bool
  private let id: Int
  private let writer: SQLWriter
  private let indexes: [IndexDefinition]

  /// - Parameter predicates: what all wanted rows meet, and so may admit a partial index.
  init?(_ id: Int, _ rangeTable: RangeTable, _ image: Image, predicates: [TypedExpression]) {
    guard case .table(let table) = rangeTable[id].source else { return nil }
    let writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [:])
    (self.id, self.writer, estimates) = (id, writer, TableEstimates(table, id, image))
    knowsSize = estimates.isAnalyzed || image.hasPieces(table)
    indexes = image.indexes(of: table.id).filter { index in
      guard index.options.isOrdered, let condition = index.options.condition else { return index.servesAllRows }
      return (predicates + [.and(predicates)]).contains {
        writer.definitionText($0, of: id, isKey: false)?.plain == condition.storageExpression
      }
    }
  }

  /// The search that finds the fewest rows; nil for a scan.
  func best(_ conditions: [TypedExpression]) -> Match? {
    var matches = indexes.compactMap { match($0, conditions) }
    for condition in conditions {
      if case .or(let branches) = condition {
        let rows = branches.compactMap { best($0.conjuncts)?.rows }
        if rows.count == branches.count { matches.append(Match(conditions: [condition], rows: rows.reduce(0, +))) }
      } else if searchesKeyTable(condition) {
        matches.append(Match(conditions: [condition], rows: estimates.rows * Self.keyShare))
      }
    }
    return matches.min { $0.rows < $1.rows }
  }

  /// The rows of a search, or of a scan; nil unless it `knowsSize`.
  func rows(of match: Match?) -> Double? {
    guard knowsSize, case let rows = match?.rows ?? estimates.rows else { return nil }
    return estimates.isAnalyzed || rows == 1 ? rows : rows / estimates.rows * Self.splitRows
  }

  /// Whether the value is a part of an index, which may then give its order.
  func isIndexed(_ value: TypedExpression) -> Bool {
    // See `ScanOrder.keysOfBranches`.
    if case .caseWhen(let branches, nil, _) = value, best([.or(branches.map(\.condition))]) != nil { return true }
    return indexes.contains { $0.parts.contains { isStored(value, in: $0) } }
  }

  private func isStored(_ value: TypedExpression, in part: IndexDefinition.Part) -> Bool {
    guard let expression = part.expression else { return estimates.column(value) == part.column - 1 }
    return writer.definitionText(value, of: id)?.plain == expression.storageExpression
  }

  private func match(_ index: IndexDefinition, _ conditions: [TypedExpression]) -> Match? {
    var match = Match(conditions: [], rows: estimates.rows)
    for part in index.parts {
      let found = conditions.filter { compared(by: $0).map { isStored($0.value, in: part) } == true }
      guard let equality = found.first(where: { compared(by: $0)?.isEquality == true }) else {
        match.conditions += found
        for _ in found.prefix(2) { match.rows *= Self.rangeShare }
        match.rows = max(2, match.rows)
        return match.conditions.isEmpty ? nil : match
      }
      match.conditions.append(equality)
      match.rows *= part.expression == nil ? 1 / estimates.distinctValues(part.column - 1) : Self.keyShare
    }
    match.rows = index.isAlwaysUnique ? 1 : max(2, match.rows)
    return match
  }

  /// The value of the row that the condition compares with others, in the order of that value's index.
  func compared(by condition: TypedExpression) -> (value: TypedExpression, isEquality: Bool)? {
    var isEquality = true
    switch condition {
    case .call(let call) where call.signature.isNativeComparison:
      isEquality = call.signature.name == "="
      guard isEquality || ["<", "<=", ">", ">="].contains(call.signature.name) else { return nil }
    case .inList(let value, _, isNegated: false) where value.relations.contains(id): break
    case .quantified(let signature, isAll: false, let value, _)
    where signature.isNativeEquality && value.relations.contains(id):
      break
    case .distinct(_, _, isNegated: true, let equality) where equality.isNativeEquality: break
    default: return nil
    }
    let sides = condition.children.filter { $0.relations.contains(id) }
    guard sides.count == 1, sides[0].relations == [id],
      sides[0].type.equalityCollation == sides[0].unwrapped.type.sqliteCollation
    else { return nil }
    return (sides[0], isEquality)
  }

  /// Whether a GIN index serves it.
  private func searchesKeyTable(_ condition: TypedExpression) -> Bool {
    guard case .call(let call) = condition, ["@>", "&&", "@@", "?"].contains(call.signature.name),
      let value = call.arguments.first, value.relations == [id]
    else { return false }
    return writer.rangeTable[id].indexes.keys.contains {
      $0.value == writer.definitionText(value, of: id, isKey: false)?.plain
    }
  }
}
