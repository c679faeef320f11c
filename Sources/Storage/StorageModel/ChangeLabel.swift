/// The place of a fragment's changes in their transaction. Shards only log it; change streams sort by it.
package struct ChangeLabel: Sendable, Hashable {
  /// What `rowNumbers` mean.
  package enum Role: Int, Sendable {
    /// Each row is a statement of its own, and its number replaces `sequence`.
    case statements = 1
    /// Deletes and inserts. The two with the same number, other than 0, are one update.
    case moves
  }

  /// Ascends within the transaction, from 1.
  package var sequence: UInt64
  /// The fragment has seen its transaction's definitions up to this record of the metadata log.
  package var metadataIndex: UInt64
  package var role: Role?
  /// With a role: one for each row of parameters.
  package var rowNumbers: [UInt64]

  package init(sequence: UInt64, metadataIndex: UInt64 = 0, role: Role? = nil, rowNumbers: [UInt64] = []) {
    (self.sequence, self.metadataIndex, self.role, self.rowNumbers) = (sequence, metadataIndex, role, rowNumbers)
  }
}

/// A label holds for a tablet's changes from this byte on, up to the next mark.
package struct ChangeMark: Sendable, Hashable {
  package var offset: Int
  package var label: ChangeLabel

  package init(offset: Int, _ label: ChangeLabel) { (self.offset, self.label) = (offset, label) }
}
