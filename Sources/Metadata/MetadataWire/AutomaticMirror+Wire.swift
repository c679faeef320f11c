import Metadata
import ProtocolMetadata

extension AutomaticMirror {
  var wire: Kunlog_Metadata_V1_AutomaticMirror {
    .with {
      ($0.isWanted, $0.phase) = (isWanted, UInt32(phase.rawValue))
      ($0.copies, $0.sinceIndex) = (copies.map(\.rawValue), sinceIndex)
    }
  }

  init(wire: Kunlog_Metadata_V1_AutomaticMirror) throws(WireError) {
    guard let known = Phase(rawValue: Int(wire.phase)) else { throw .unknownEvent }
    self.init(isWanted: wire.isWanted)
    (phase, copies, sinceIndex) = (known, wire.copies.map(ShardID.init), wire.sinceIndex)
  }
}

extension MirrorCommand {
  func wire(_ table: ObjectID) -> Kunlog_Metadata_V1_ChangeMirror {
    .with {
      $0.tableID = table.rawValue
      switch self {
      case .setWanted(let isWanted): $0.isWanted = isWanted
      case .close: $0.close = true
      case .lower(let phase, let index): ($0.lowerTo, $0.sinceIndex) = (UInt32(phase.rawValue), index)
      }
    }
  }

  init(wire: Kunlog_Metadata_V1_ChangeMirror) throws(WireError) {
    switch wire.step {
    case nil: throw .unknownCommand
    case .isWanted(let isWanted): self = .setWanted(isWanted)
    case .close: self = .close
    case .lowerTo(let number):
      guard let phase = AutomaticMirror.Phase(rawValue: Int(number)) else { throw .unknownCommand }
      self = .lower(to: phase, sinceIndex: wire.sinceIndex)
    }
  }
}
