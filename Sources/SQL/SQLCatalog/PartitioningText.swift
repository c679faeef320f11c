import Metadata
import SQLTypes

/// Partition keys, bounds and their conditions as PostgreSQL prints them.
package struct PartitioningText {
  private let names: SessionNames
  package init(_ names: SessionNames) { self.names = names }

  private var image: Image { names.image }

  /// `pg_get_partkeydef`: `HASH (id)`.
  package func partitionKeyDefinition(_ oid: UInt32) -> String? {
    guard let table = image.tables[ObjectID(rawValue: oid)], let partitioning = table.partitioning else { return nil }
    let word =
      switch partitioning.strategy {
      case .hash: "HASH"
      case .range: "RANGE"
      case .list: "LIST"
      }
    return word + " " + "(\(parts(of: table).map(\.name).joined(separator: ", ")))"
  }

  /// `pg_get_expr(relpartbound, oid)`: `FOR VALUES WITH (modulus 4, remainder 0)`.
  package func partitionBoundText(_ table: TableDefinition) -> String? {
    guard let membership = table.partition, let parent = image.tables[membership.parentID] else { return nil }
    let types = parts(of: parent).map(\.type)
    switch membership.bound {
    case .standard: return "DEFAULT"
    case .hash(let modulus, let remainder): return "FOR VALUES WITH (modulus \(modulus), remainder \(remainder))"
    case .list(let values):
      let keys = ListedKeys(values, types).all.map { boundList($0.map { .value($0) }, types) }
      return "FOR VALUES IN (" + keys.map { types.count > 1 ? "(\($0))" : $0 }.joined(separator: ", ") + ")"
    case .range(let from, let to):
      return "FOR VALUES FROM (\(boundList(from, types))) TO (\(boundList(to, types)))"
    }
  }

  /// The parts of a table's partition key as SQL.
  private func parts(of table: TableDefinition) -> [(name: String, type: SQLType)] {
    table.partitionKey.map { text, type, isColumn in
      let isPlain =
        table.columns.contains { Quoting.name($0.name) == text }
        || text.hasSuffix(")") && text.prefix { $0 != "(" }.allSatisfy { $0.isLetter || $0 == "_" }
          && !text.hasPrefix("(") && text.count { $0 == "(" } == 1
      return (isColumn ? Quoting.name(text) : isPlain ? text : "(\(text))", isColumn ? type : image.described(type))
    }
  }

  private func boundList(_ data: [PartitionBound.Datum], _ types: [SQLType]) -> String {
    data.enumerated().map { position, datum in
      switch datum {
      case .minimum: "MINVALUE"
      case .maximum: "MAXVALUE"
      case .value(let value): boundLiteral(value, position < types.count ? types[position] : nil)
      }
    }.joined(separator: ", ")
  }

  func boundLiteral(_ value: StoredValue, _ type: SQLType?) -> String {
    guard !value.isNull else { return "NULL" }
    let type = type ?? .text
    guard type.oid != SQLType.bool.oid else { return value == .boolean(false) ? "false" : "true" }
    let text = names.text(of: value, type)
    // NaN and Infinity need quotes, and so do `money` and `regclass`, although their category is numeric.
    let numbers: [SQLType] = [.int2, .int4, .int8, .numeric, .float4, .float8]
    let isNumber = numbers.contains { $0.oid == type.oid } && text.last?.isNumber == true
    return isNumber ? text : Quoting.literal(text)
  }

  /// The condition that a partition's rows satisfy, including those of its parents; nil if there is none.
  package func partitionConstraint(_ oid: UInt32) -> String? {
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
    let columns = parts(of: parent)
    let names = columns.map(\.name)
    switch bound {
    case .hash(let modulus, let remainder):
      let list = names.joined(separator: ", ")
      return ["satisfies_hash_partition('\(parent.id)'::oid, \(modulus), \(remainder), \(list))"]
    case .list(let values):
      guard columns.count > 1 else { return columns.flatMap { listConditions(values, $0.name, $0.type) } }
      let keys = ListedKeys(values, columns.map(\.type)).all.map { key in
        joined(zip(key, columns).flatMap { listConditions([$0], $1.name, $1.type) })
      }
      return [joined(keys, by: "OR")]
    case .range(let from, let to):
      let types = columns.map(\.type)
      let lower = rangeCondition(from, names, types, isLower: true)
      let upper = rangeCondition(to, names, types, isLower: false)
      if parent.options[MySQLTable.nullsOption] != nil {
        // A comparison is unknown if NULL decides it, and the key is then below the bound.
        return ["(\(lower ?? "true") IS TRUE)", "(\(upper ?? "true") IS NOT FALSE)"]
      }
      return names.map { "(\($0) IS NOT NULL)" } + [lower, upper].compactMap { $0 }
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
      // Bounds are ordered by code point, whatever the database's language.
      let isText =
        types[index].category == .string && !types[index].isFolded && self.names.session.language(in: image) != nil
      alternatives.append(joined(equal + ["(\(names[index]) \(sign) \(text)\(isText ? " COLLATE \"C\"" : ""))"]))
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
    if type.oid == SQLType.bool.oid { return value == .boolean(true) ? "true" : "false" }
    if type.oid == SQLType.int4.oid, !text.hasPrefix("-") { return text }
    let name = names.userTypeName(type.withoutDomain.oid) ?? type.withoutDomain.base.displayName
    return (text.hasPrefix("'") ? text : Quoting.literal(text)) + "::" + name
  }
}
