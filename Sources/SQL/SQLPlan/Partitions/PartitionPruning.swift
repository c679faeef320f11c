import Metadata
import SQLTypes

/// The partitions that a condition leaves, given parameter values.
package struct PartitionPruning: Sendable {
  /// What a conjunct says about one column. Values have the column's type.
  package struct Condition: Sendable, Hashable {
    package enum Comparison: Sendable, Hashable { case less, lessOrEqual, greater, greaterOrEqual }
    package enum Test: Sendable, Hashable {
      /// Equal to one of these.
      case among([PlanParameter])
      /// Equal to an element of this array.
      case element(PlanParameter, ElementForm)
      case compare(Comparison, PlanParameter)
      case isNull
    }
    /// Index of the column from 0.
    package var column: Int
    package var test: Test
    package init(column: Int, test: Test) {
      self.column = column
      self.test = test
    }
  }

  /// How the texts of an array's elements become stored values.
  package enum ElementForm: Sendable {
    case integer, text, uuid, bytes
    /// A plain UUID for a key of `SQLType.mysqlUUID`.
    case convertedUUID

    /// The elements of a longer array probably lead to every partition.
    private static let maximumBytes = 16 << 10

    init?(_ type: SQLType) {
      switch type.oid {
      case SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid, SQLType.xid8.oid: self = .integer
      case SQLType.text.oid, SQLType.varchar.oid: self = .text
      case SQLType.uuid.oid: self = .uuid
      case SQLType.mysqlUUID.oid: self = .bytes
      default: return nil
      }
    }

    /// The elements other than NULL; nil if they are unknown.
    func elements(of array: StoredValue?) -> [StoredValue]? {
      guard let text = array?.textValue, text.utf8.count <= Self.maximumBytes,
        let texts = try? ArrayText.parse(text).texts.compactMap(\.self)
      else { return nil }
      let values = texts.compactMap { text -> StoredValue? in
        switch self {
        case .integer: Int64(text).map(StoredValue.integer)
        case .text: .text(text)
        case .uuid: (try? ByteaText.parseUUID(text)).map(StoredValue.blob)
        case .convertedUUID: try? TypeInput.parse(text, as: .mysqlUUID, context: .standard)
        case .bytes: try? TypeInput.parse(text, as: .bytea, context: .standard)
        }
      }
      return values.count == texts.count ? values : nil
    }
  }

  package var tree: PartitionTree
  /// A disjunction of conjunctions; each conjunct can only exclude partitions.
  package var alternatives: [[Condition]]
  package init(tree: PartitionTree, alternatives: [[Condition]]) {
    self.tree = tree
    self.alternatives = alternatives
  }

  /// Indexes of the leaves that may hold matching rows, ascending. `parameters` are the values of $1, $2 …
  package func leaves(parameters: [StoredValue]) -> [Int] {
    if let leaf = leaf(byKey: parameters) { return [leaf] }
    var all: Set<Int> = []
    for alternative in alternatives {
      guard let known = Known(alternative, parameters) else { continue }
      collect(tree.root, known, into: &all)
    }
    return all.sorted()
  }

  /// The leaf for the most frequent condition, `key = value` over one level of partitions; nil for others.
  private func leaf(byKey parameters: [StoredValue]) -> Int? {
    guard alternatives.count == 1, alternatives[0].count == 1, tree.root.keyColumns == [alternatives[0][0].column],
      case .among(let values) = alternatives[0][0].test, values.count == 1,
      let value = Known.value(values[0], parameters), !value.isNull
    else { return nil }
    return tree.root.child(forKey: [value]).flatMap { tree.root.children[$0].node.leaf }
  }

  /// What a conjunction says about a row's columns.
  private struct Known {
    /// The possible values of columns; null stands for IS NULL.
    var values: [Int: [StoredValue]] = [:]
    var bounds: [Int: [(Condition.Comparison, StoredValue)]] = [:]

    /// nil if no row can satisfy it: a comparison with null.
    init?(_ conditions: [Condition], _ parameters: [StoredValue]) {
      for condition in conditions {
        switch condition.test {
        case .isNull: values[condition.column] = [.null]
        case .among(let candidates):
          let known = candidates.map { Known.value($0, parameters) }
          // A value computed only at the storage node prunes nothing.
          guard !known.contains(nil) else { continue }
          let present = known.compactMap { $0 }.filter { !$0.isNull }
          if present.isEmpty { return nil }
          values[condition.column] = Known.both(values[condition.column], present)
        case .element(let array, let form):
          guard let present = form.elements(of: Known.value(array, parameters)) else { continue }
          if present.isEmpty { return nil }
          values[condition.column] = Known.both(values[condition.column], present)
        case .compare(let comparison, let parameter):
          guard let value = Known.value(parameter, parameters) else { continue }
          if value.isNull { return nil }
          bounds[condition.column, default: []].append((comparison, value))
        }
      }
    }

    /// Values in both lists. Equal values of types other than integers may differ in form: for these, the shorter list
    /// is used.
    private static func both(_ earlier: [StoredValue]?, _ present: [StoredValue]) -> [StoredValue] {
      guard let earlier else { return present }
      let isExact = (earlier + present).allSatisfy { $0.integerValue != nil }
      return isExact ? present.filter { earlier.contains($0) } : earlier.count < present.count ? earlier : present
    }

    static func value(_ parameter: PlanParameter, _ parameters: [StoredValue]) -> StoredValue? {
      switch parameter {
      case .constant(let value): value
      case .parameter(let number): number >= 1 && number <= parameters.count ? parameters[number - 1] : nil
      case .mysqlCall("_uuid", let plain): value(plain[0], parameters)?.convertingUUID(to: .mysqlUUID)
      case .mysqlCall("rtrim", let padded): value(padded[0], parameters).map { KeyOrder.normalized($0, .bpchar) }
      case .mysqlCall, .expression, .nextValue: nil
      }
    }
  }

  private func collect(_ node: PartitionTree.Node, _ known: Known, into all: inout Set<Int>) {
    if let leaf = node.leaf {
      all.insert(leaf)
      return
    }
    for index in children(node, known) { collect(node.children[index].node, known, into: &all) }
  }

  private func children(_ node: PartitionTree.Node, _ known: Known) -> [Int] {
    guard node.computedKey == nil else { return Array(node.children.indices) }
    // If all key columns are known, look up each combination, up to a limit.
    let lists = node.keyColumns.map { known.values[$0] ?? [] }
    let combinations = lists.reduce(1) { $0 * $1.count }
    if !node.isLoose, combinations > 0, combinations <= 10_000 {
      var found: Set<Int> = []
      forEachCombination(lists, []) { key in
        if let child = node.child(forKey: key) { found.insert(child) }
      }
      return found.sorted()
    }
    switch node.strategy {
    case .range: return node.children.indices.filter { mayHold(node, node.children[$0].bound, known) }
    case .list: return node.children.indices.filter { mayHoldListed(node, node.children[$0].bound, known) }
    case .hash, nil: return Array(node.children.indices)
    }
  }

  private func forEachCombination(_ lists: [[StoredValue]], _ prefix: [StoredValue], _ body: ([StoredValue]) -> Void) {
    guard prefix.count < lists.count else { return body(prefix) }
    for value in lists[prefix.count] { forEachCombination(lists, prefix + [value], body) }
  }

  /// Tests only the first key column; the tablet filters by the rest.
  private func mayHold(_ node: PartitionTree.Node, _ bound: PartitionBound, _ known: Known) -> Bool {
    guard case .range(let from, let to) = bound, let column = node.keyColumns.first else { return true }
    let type = node.keyTypes[0]
    let isSingle = node.keyColumns.count == 1
    func isBelowRange(_ value: StoredValue, orEqual: Bool) -> Bool {
      guard case .value(let lower) = from[0] else { return from[0] == .maximum }
      let order = ValueOrder.compare(value, lower, as: type)
      return order < 0 || (order == 0 && !orEqual)
    }
    func isAboveRange(_ value: StoredValue) -> Bool {
      guard case .value(let upper) = to[0] else { return to[0] == .minimum }
      let order = ValueOrder.compare(value, upper, as: type)
      return order > 0 || (order == 0 && isSingle)
    }
    if let values = known.values[column] {
      return values.contains { $0.isNull ? from[0] == .minimum : !isBelowRange($0, orEqual: true) && !isAboveRange($0) }
    }
    return (known.bounds[column] ?? []).allSatisfy { comparison, value in
      switch comparison {
      case .less: !isBelowRange(value, orEqual: false)
      case .lessOrEqual: !isBelowRange(value, orEqual: true)
      case .greater, .greaterOrEqual: !isAboveRange(value)
      }
    }
  }

  private func mayHoldListed(_ node: PartitionTree.Node, _ bound: PartitionBound, _ known: Known) -> Bool {
    guard case .list(let values) = bound, let bounds = known.bounds[node.keyColumns[0]] else { return true }
    return stride(from: 0, to: values.count, by: node.keyColumns.count).contains { start in
      guard case let value = values[start], !value.isNull else { return false }
      return bounds.allSatisfy { comparison, limit in
        let order = ValueOrder.compare(value, limit, as: node.keyTypes[0])
        switch comparison {
        case .less: return order < 0
        case .lessOrEqual: return order <= 0
        case .greater: return order > 0
        case .greaterOrEqual: return order >= 0
        }
      }
    }
  }
}
