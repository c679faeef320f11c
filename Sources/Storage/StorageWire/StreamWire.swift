import Metadata
import ProtocolStorage
import StorageModel

extension StreamPosition.Place {
  package var wire: Kunlog_Storage_V1_StreamPlace { .with { ($0.index, $0.floor) = (index, floor.wire) } }

  package init(wire: Kunlog_Storage_V1_StreamPlace) { self.init(index: wire.index, floor: Timestamp(wire: wire.floor)) }
}

extension ChangeLabel {
  package init(wire: Kunlog_Storage_V1_ChangeLabel) {
    self.init(
      sequence: wire.sequence, metadataIndex: wire.metadataIndex, role: Role(rawValue: wire.role.rawValue),
      rowNumbers: wire.rowNumbers)
  }

  package var wire: Kunlog_Storage_V1_ChangeLabel {
    .with {
      ($0.sequence, $0.metadataIndex, $0.rowNumbers) = (sequence, metadataIndex, rowNumbers)
      $0.role = Kunlog_Storage_V1_ChangeLabel.Role(rawValue: role?.rawValue ?? 0) ?? .unspecified
    }
  }
}

extension ChangeMark {
  package init(wire: Kunlog_Storage_V1_ChangeMark) {
    self.init(offset: Int(clamping: wire.offset), ChangeLabel(wire: wire.label))
  }

  package var wire: Kunlog_Storage_V1_ChangeMark { .with { ($0.offset, $0.label) = (UInt64(offset), label.wire) } }
}
