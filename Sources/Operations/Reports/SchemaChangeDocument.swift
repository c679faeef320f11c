import Metadata

/// A schema change as JSON and in tables.
package struct SchemaChangeDocument: Encodable {
  package var id: UInt64
  /// nil: it was dropped.
  package var table: String?
  package var statement: String
  package var state: String
  package var percent: Int
  var isPaused: Bool
  package var remark: String
  /// The compute node that carries it out.
  var node: UInt64?
  var rows: UInt64
  var startedIndex: UInt64
  var changedIndex: UInt64

  package init(_ change: SchemaChange, _ image: Image) {
    id = change.plan.id.rawValue
    table = image.relation(change.plan.objectID)?.name
    statement = change.plan.text
    state = change.state
    percent = change.percent
    isPaused = change.isPaused
    remark = change.reason
    node = change.plan.work.session?.nodeID.rawValue
    rows = change.plan.work.copies.reduce(0) { $0 + $1.rows }
    startedIndex = change.startedIndex
    changedIndex = change.changedIndex
  }
}
