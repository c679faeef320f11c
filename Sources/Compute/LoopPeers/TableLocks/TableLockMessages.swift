import Metadata
import ProtocolOperations
import TableLocking

extension SessionReference {
  package init(_ message: Kunlog_Operations_V1_SessionName) {
    self.init(nodeID: NodeID(rawValue: message.nodeID), incarnation: message.incarnation, number: message.number)
  }

  package var message: Kunlog_Operations_V1_SessionName {
    .with { ($0.nodeID, $0.incarnation, $0.number) = (nodeID.rawValue, incarnation, number) }
  }
}

extension [TableLock] {
  /// Leaves out modes that do not exist.
  package init(_ messages: [Kunlog_Operations_V1_TableLocks]) {
    self = messages.flatMap { message in
      TableLock.Mode(rawValue: Int(message.mode)).map { mode in
        message.relations.map { TableLock(ObjectID(rawValue: $0), mode) }
      } ?? []
    }
  }

  package var messages: [Kunlog_Operations_V1_TableLocks] {
    Dictionary(grouping: self, by: \.mode).sorted { $0.key < $1.key }.map { mode, locks in
      .with { ($0.mode, $0.relations) = (UInt32(mode.rawValue), locks.map(\.relation.rawValue)) }
    }
  }
}
