import Metadata
import SQLTypes

// The condition of a partition's bound, as printed by `pg_get_partition_constraintdef`.
extension CatalogView {
  /// The condition that a partition's rows satisfy, including those of its parents; nil if there is none.
  func partitionConstraint(_ oid: UInt32) -> String? {
    var conditions: [String] = []
    var current = image.tables[ObjectID(rawValue: oid)]
    while let table = current, let membership = table.partition, let parent = image.tables[membership.parentID] {
      conditions = boundConditions(membership.bound, parent, table) + conditions
      current = parent
    }
    return conditions.isEmpty ? nil : joined(conditions)
  }

  private func boundConditions(
    _ bound: PartitionBound, _ parent: TableDefinition, _ table: TableDefinition
  ) -> [String] {
    let columns = (parent.partitioning?.columns ?? []).map { parent.columns[$0 - 1] }
    let names = columns.map { Self.quote($0.name) }
    switch bound {
    case .hash(let modulus, let remainder):
      let list = names.joined(separator: ", ")
      return ["satisfies_hash_partition('\(parent.id)'::oid, \(modulus), \(remainder), \(list))"]
    case .list(let values):
      guard let column = columns.first else { return [] }
      return listConditions(values, names[0], column.type)
    case .range(let from, let to):
      let present = names.map { "(\($0) IS NOT NULL)" }
      let types = columns.map(\.type)
      return present
        + [rangeCondition(from, names, types, isLower: true), rangeCondition(to, names, types, isLower: false)]
        .compactMap { $0 }
    case .standard:
      let others = image.partitions(of: parent.id).filter { $0.id != table.id }
      let taken = others.compactMap { other -> String? in
        guard let bound = other.partition?.bound else { return nil }
        return joined(boundConditions(bound, parent, other))
      }
      guard !taken.isEmpty else { return [] }
      return ["(NOT \(joined(taken, by: "OR")))"]
    }
  }

  private func listConditions(_ values: [StoredValue], _ name: String, _ type: SQLType) -> [String] {
    let constants = values.filter { !$0.isNull }.map { constant($0, type) }
    // ANY cannot compare composite values.
    let isOneOf =
      constants.count == 1 || type.composite != nil
      ? joined(constants.map { "(\(name) = \($0))" }, by: "OR")
      : "(\(name) = ANY (ARRAY[\(constants.joined(separator: ", "))]))"
    guard constants.count < values.count else { return ["(\(name) IS NOT NULL)", isOneOf] }
    return [constants.isEmpty ? "(\(name) IS NULL)" : "((\(name) IS NULL) OR \(isOneOf))"]
  }

  /// Row comparison, column by column: `((a > 1) OR ((a = 1) AND (b >= 2)))`.
  private func rangeCondition(
    _ data: [PartitionBound.Datum], _ names: [String], _ types: [SQLType], isLower: Bool
  ) -> String? {
    var alternatives: [String] = []
    var equal: [String] = []
    for (index, datum) in data.enumerated() {
      guard case .value(let value) = datum else { break }
      let text = constant(value, types[index])
      let next = index + 1 < data.count ? data[index + 1] : nil
      // If MINVALUE follows in a lower bound, or MAXVALUE in an upper one, rows equal so far are included.
      let includesEqual = isLower ? next == nil || next == .minimum : next == .maximum
      let sign = (isLower ? ">" : "<") + (includesEqual ? "=" : "")
      alternatives.append(joined(equal + ["(\(names[index]) \(sign) \(text))"]))
      equal.append("(\(names[index]) = \(text))")
    }
    return alternatives.isEmpty ? nil : joined(alternatives, by: "OR")
  }

  private func joined(_ conditions: [String], by word: String = "AND") -> String {
    conditions.count == 1 ? conditions[0] : "(\(conditions.joined(separator: " \(word) ")))"
  }

  /// A value as printed in an expression: `1`, `'a'::text`.
  private func constant(_ value: StoredValue, _ type: SQLType) -> String {
    let text = boundLiteral(value, type)
    let plain: [UInt32] = [SQLType.int4.oid, SQLType.bool.oid]
    if plain.contains(type.oid), !text.hasPrefix("-") { return text }
    let name = userTypeName(type.withoutDomain.oid) ?? type.withoutDomain.base.displayName
    return (text.hasPrefix("'") ? text : Self.literal(text)) + "::" + name
  }
}
