import Metadata
import ProtocolMetadata

extension NodeEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .failed(let id, let reason):
      .nodeFailed(
        .with {
          $0.nodeID = id.rawValue
          $0.reason = reason
        })
    case .returned(let id): .nodeReturned(.with { $0.nodeID = id.rawValue })
    case .drainBegun(let id, let seconds):
      .nodeDrainBegun(
        .with {
          $0.nodeID = id.rawValue
          $0.graceSeconds = seconds
        })
    case .epochBegun(let epoch): .epochBegun(epoch.wire())
    case .epochFenced(let epoch, let reason): .epochFenced(epoch.wire(reason: reason))
    case .epochRetired(let epoch): .epochRetired(epoch.wire())
    case .loopsSet(let id, let count):
      .nodeLoopsSet(.with { ($0.nodeID, $0.loops) = (id.rawValue, UInt32(clamping: count)) })
    }
  }

}

extension NodeCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .markFailed(let id, let reason):
      .markNodeFailed(
        .with {
          $0.nodeID = id.rawValue
          $0.reason = reason
        })
    case .markWell(let id): .markNodeWell(.with { $0.nodeID = id.rawValue })
    case .drain(let id, let seconds):
      .drainNode(
        .with {
          $0.nodeID = id.rawValue
          $0.graceSeconds = seconds
        })
    case .beginEpoch(let loop): .beginEpoch(.with { $0.loopID = loop.rawValue })
    case .fenceEpoch(let number, let reason): .fenceEpoch(.with { ($0.epoch, $0.reason) = (number, reason) })
    case .retireEpoch(let number): .retireEpoch(.with { $0.epoch = number })
    case .setLoops(let id, let count):
      .setNodeLoops(.with { ($0.nodeID, $0.loops) = (id.rawValue, UInt32(clamping: count)) })
    }
  }

}

extension LoopEpoch {
  fileprivate func wire(reason: String = "") -> Kunlog_Metadata_V1_LoopEpoch {
    .with { ($0.loopID, $0.epoch, $0.reason) = (loop.rawValue, number, reason) }
  }

  init(wire: Kunlog_Metadata_V1_LoopEpoch) {
    self.init(loop: NodeID(rawValue: wire.loopID), number: wire.epoch)
  }
}
