import Metadata
import SQLTypes

/// Chooses the further columns of a unique global index, so that frequent queries by its key need one request instead of two.
struct CoveringColumns {
  /// Of the calls that use the table. A rarer query is not worth a build.
  private static let leastShare = 0.05
  private static let mostBytes = 128

  let table: TableDefinition
  /// Those that use the table, the most frequent first.
  let statements: [MeasuredStatement]
  let image: Image

  /// By attribute number. No measured statement updates one of them, because that would then take two phases.
  ///
  /// - Parameter present: what the index includes so far.
  func attributes(for index: IndexDefinition, splitBy key: Int, present: Set<Int>) -> Set<Int> {
    let updated = Set(statements.flatMap(\.uses).flatMap { columns($0.updated, of: $0) })
    let own = Set(index.columns + (image.rowKey(of: table.id)?.keyColumns ?? []) + [key])
    let leastCalls = Self.leastShare * statements.reduce(0) { $0 + $1.calls }
    var chosen = Set(present.compactMap(table.column(ofAttribute:))).subtracting(updated)
    for statement in statements where statement.uses.count == 1 && statement.calls >= leastCalls {
      let use = statement.uses[0]
      let (given, wider) = (columns(use.given, of: use), chosen.union(columns(use.read, of: use).subtracting(own)))
      guard !use.writes, !given.contains(key), given.isSuperset(of: table.leadingColumns(of: index)),
        wider.isDisjoint(with: updated), wider.reduce(0, { $0 + widthBytes($1) }) <= Self.mostBytes
      else { continue }
      chosen = wider
    }
    return Set(chosen.map(table.attributeNumber(ofColumn:)))
  }

  /// Empty for a use of another table. A partition may have other attribute numbers than the table that statements name.
  private func columns(_ attributes: Set<Int>, of use: TableUse) -> Set<Int> {
    guard let named = ([table] + image.ancestry(of: table)).first(where: { $0.id == use.tableID }) else { return [] }
    return Set(attributes.compactMap(named.column(ofAttribute:)))
  }

  private func widthBytes(_ position: Int) -> Int {
    let column = table.columns[position - 1]
    guard column.type.lengthBytes <= 0 else { return Int(column.type.lengthBytes) }
    return image.statistics(of: table.id)?.columns.first { $0.name == column.name }?.widthBytes ?? Self.mostBytes + 1
  }
}
