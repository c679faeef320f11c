import EventLoop
import Metadata
import SQLTypes

/// Finds the key that a logged row has in a unique index.
struct UniqueKey {
  /// The same for all partitions.
  private let id: ObjectID
  private let nullsAreEqual: Bool
  /// The parts of the key that the row has, by attribute number.
  private var stored: [(attribute: Int, type: SQLType)] = []
  private var storedCondition: Int?
  /// For the other parts, and another condition.
  private var query: RowExpressions.Query?
  private var queriedTypes: [SQLType] = []
  /// The attributes on which the key may depend.
  private(set) var inputs: [Int] = []

  /// - Parameter written: see `ChangeEncoder.Shape`. nil if its rows lack a column of the key.
  init?(_ index: IndexDefinition, of leaf: TableDefinition, written: TableDefinition, _ image: Image) {
    id = Array(sequence(first: index.id) { image.indexes[$0]?.parentID }).last ?? index.id
    nullsAreEqual = index.options.nullsAreEqual
    func attribute(of value: IndexExpression) -> Int {
      written.valueAttributes.dropFirst(max(0, value.valueNumber - 1)).first ?? 0
    }
    var (expressions, conditions) = ([IndexExpression](), [IndexExpression]())
    for part in index.parts {
      switch part.expression {
      case nil: stored.append((leaf.attributeNumber(ofColumn: part.column), leaf.columns[part.column - 1].type))
      case let value? where value.isComputed: stored.append((attribute(of: value), value.type))
      case let value?: expressions.append(value)
      }
    }
    if let value = index.options.condition {
      if value.isComputed { storedCondition = attribute(of: value) } else { conditions = [value] }
    }
    inputs = stored.map(\.attribute) + (storedCondition.map { [$0] } ?? [])
    guard inputs.allSatisfy({ $0 > 0 && $0 <= written.attributeCount }) else { return nil }
    guard !expressions.isEmpty || !conditions.isEmpty else { return }
    query = RowExpressions.Query(expressions.map(\.expression), of: written, whereAny: conditions.map(\.expression))
    queriedTypes = expressions.map(\.type)
    let text = Array((expressions + conditions).map(\.storageExpression).joined().utf8)
    for (place, column) in written.columns.enumerated()
    where text.contains(column.name.quoted(with: "\"").utf8.dropFirst().dropLast()) {
      inputs.append(written.attributeNumber(ofColumn: place + 1))
    }
  }

  func mayDiffer(in change: RowChange) -> Bool {
    inputs.contains { change.old?[$0 - 1] != change.new?[$0 - 1] } || change.old == nil || change.new == nil
  }

  /// nil if the row conflicts with no other row.
  @LoopActor func hash(of row: [StoredValue], _ expressions: RowExpressions) async throws(SQLError) -> Int? {
    if let storedCondition, row[storedCondition - 1] != .boolean(true) { return nil }
    var values = stored.map { (value: row[$0.attribute - 1], type: $0.type) }
    if let query {
      do throws(SQLError) {
        guard let found = try await expressions.values(query, of: row) else { return nil }
        values += zip(found, queriedTypes).map { (value: $0, type: $1) }
      } catch {
        // It names a type or a label that has been dropped or renamed since. That must not stop the stream for good.
        guard [.data, .schemaName, .syntaxOrAccess].contains(error.errorClass) else { throw error }
        return nil
      }
    }
    guard nullsAreEqual || !values.contains(where: \.value.isNull) else { return nil }
    return (values.flatMap { Spellings(of: $0, as: $1).identity } + [.integer(Int64(id.rawValue))]).hashValue
  }
}
