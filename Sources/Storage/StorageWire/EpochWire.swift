import Coordination
import FoundationEssentials
import ProtocolStorage

extension EpochRoster {
  package init(wire: Kunlog_Storage_V1_EpochRoster) {
    self.init()
    (metadataIndex, last, requiresEpochs) = (wire.metadataIndex, wire.last, wire.requiresEpochs)
    (live, fenced) = (Set(wire.live), Set(wire.fenced))
  }

  package var wire: Kunlog_Storage_V1_EpochRoster {
    .with {
      ($0.metadataIndex, $0.last, $0.requiresEpochs) = (metadataIndex, last, requiresEpochs)
      ($0.live, $0.fenced) = (live.sorted(), fenced.sorted())
    }
  }
}

extension CommitOutcomes.Outcome {
  package init(wire: Kunlog_Storage_V1_CommitOutcome) {
    self.init(
      CommitTicket(epoch: wire.epoch, slot: wire.slot, sequence: wire.sequence), index: wire.index,
      affected: wire.affected)
  }

  package var wire: Kunlog_Storage_V1_CommitOutcome {
    .with {
      ($0.epoch, $0.slot, $0.sequence) = (ticket.epoch, ticket.slot, ticket.sequence)
      ($0.index, $0.affected) = (index, affected)
    }
  }
}

extension Kunlog_Storage_V1_CommitRequest {
  package var ticket: CommitTicket? {
    get { epoch == 0 ? nil : CommitTicket(epoch: epoch, slot: slot, sequence: sequence) }
    set { (epoch, slot, sequence) = (newValue?.epoch ?? 0, newValue?.slot ?? 0, newValue?.sequence ?? 0) }
  }
}

extension AdvisoryHolder {
  package init(wire: Kunlog_Storage_V1_AdvisoryHolder) {
    self.init(
      owner: TransactionName(Array(wire.transactionID)), epoch: wire.epoch, sequence: wire.sequence,
      locks: wire.locks.map { AdvisoryHolds.Lock(name: Array($0.name), isShared: $0.isShared) })
  }

  package var wire: Kunlog_Storage_V1_AdvisoryHolder {
    .with {
      ($0.transactionID, $0.epoch, $0.sequence) = (Data(owner.bytes), epoch, sequence)
      $0.locks = locks.map { lock in .with { ($0.name, $0.isShared) = (Data(lock.name), lock.isShared) } }
    }
  }
}
