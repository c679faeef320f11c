import Metadata
import SQLTypes

// The hidden columns for `IndexValue`s.
extension IndexDecider {
  private static let maximumValues = 100

  /// Gives tables exactly the hidden columns that their indexes need. It runs after all commands of a request, so an index that is
  /// dropped and created again, as for the rename of a column, keeps its values.
  func settleValueColumns(since before: Image) throws(Rejection) {
    var touched: Set<ObjectID> = []
    for event in decision.events {
      switch event {
      case .indexCreated(let index) where !index.computedValues.isEmpty: touched.insert(index.tableID)
      case .indexDropped(let id):
        if let index = before.indexes[id], !index.computedValues.isEmpty { touched.insert(index.tableID) }
      case .tableAltered(let table, _) where !table.valueAttributes.isEmpty: touched.insert(table.id)
      default: break
      }
    }
    let image = decision.image
    let roots = touched.compactMap { image.tables[$0].flatMap { image.ancestry(of: $0).last?.id } }
    for root in Set(roots).sorted() { try settleValueColumns(below: root) }
  }

  private func settleValueColumns(below root: ObjectID) throws(Rejection) {
    guard decision.image.featureLevel >= FeatureLevel.computedValues else {
      throw Rejection(
        .featureNotSupported, "an index on such a function needs feature level \(FeatureLevel.computedValues)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    let values = decision.image.indexes(of: root).computedValues
    let numbers = values.map(\.number).sorted()
    guard numbers.allSatisfy({ (1...Self.maximumValues).contains($0) }) else {
      throw Rejection(.tooManyColumns, "the indexes of a table can have at most \(Self.maximumValues) computed values")
    }
    for member in decision.family(of: root) {
      // A write sends the same SQL to all partitions.
      for index in decision.image.indexes(of: member) where !Set(index.computedValues).isSubset(of: values) {
        throw Rejection(
          .featureNotSupported,
          "index \"\(index.name)\" calls a function that cannot be inlined, which is not supported "
            + (member == root ? "with LIKE of several tables" : "on a single partition"),
          hint: "Create the index on the whole table instead.")
      }
      guard decision.image.tables[member]?.valueNumbers != numbers else { continue }
      try decision.alter(member, changesTablets: true) { $0.setValueNumbers(numbers) }
    }
  }
}
