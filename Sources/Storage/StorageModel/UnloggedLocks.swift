/// A transaction's writes on a shard have taken locks that do not follow from their changes: on unchanged rows, on rows in the way of
/// an insert, on gaps or on a whole tablet. A new leader would lack them. The numbers are those of storage.proto.
package enum UnloggedLocks: Int, Sendable {
  case withChanges = 1
  /// The transaction has changed nothing on the shard.
  case withoutChanges = 2
}
