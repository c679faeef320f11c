import Coordination
import Metadata
import StorageModel
import WireFormat

// Small messages that requests, responses and the shard's log have in common.

extension FieldWriter {
  /// A message whose fields 1 and 2 are numbers.
  mutating func pair(_ field: UInt64, _ first: UInt64, _ second: UInt64) {
    let message = begin(field)
    integer(1, first)
    integer(2, second)
    end(message)
  }

  package mutating func timestamp(_ field: UInt64, _ timestamp: Timestamp?) {
    if let timestamp { pair(field, timestamp.metadataIndex, timestamp.microseconds) }
  }

  package mutating func label(_ field: UInt64, _ label: ChangeLabel) {
    nested(field) { fields in
      fields.integer(1, label.sequence)
      fields.integer(2, label.metadataIndex)
      fields.integer(3, UInt64(label.role?.rawValue ?? 0))
      if !label.rowNumbers.isEmpty { fields.nested(4) { for number in label.rowNumbers { $0.varint(number) } } }
    }
  }
}

extension FieldReader {
  package mutating func timestamp(_ field: UInt64) -> Timestamp? {
    nested(field) { Timestamp(metadataIndex: $0.integer(1), microseconds: $0.integer(2)) }
  }

  package mutating func label(_ field: UInt64) -> ChangeLabel? {
    nested(field) { fields in
      ChangeLabel(
        sequence: fields.integer(1), metadataIndex: fields.integer(2),
        role: ChangeLabel.Role(rawValue: Int(fields.uint32(3))), rowNumbers: fields.packed(4) { $0 })
    }
  }
}
