import Metadata
import SQLTree

/// The temporary objects of a session. They are in a schema of its own, which the metadata log knows by the session.
package struct TemporaryObjects {
  /// nil until the first one is created.
  package var schemaID: ObjectID?
  /// Tables with ON COMMIT DELETE ROWS and ON COMMIT DROP.
  package var onCommit: [ObjectID: OnCommitAction] = [:]
  /// Whether one of these tables may have rows that the transaction's end deletes.
  package private(set) var hasRows = false
  /// The ON COMMIT actions of the last transaction have failed. The next statement must carry them out first.
  package var isOverdue = false

  package init() {}

  /// Notes that rows of the tables are written.
  package mutating func writes(_ tables: some Sequence<ObjectID>) {
    if tables.contains(where: { onCommit[$0] != nil }) { hasRows = true }
  }

  package mutating func emptied() { (hasRows, isOverdue) = (false, false) }
}
