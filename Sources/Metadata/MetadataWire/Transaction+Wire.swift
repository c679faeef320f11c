import Metadata
import ProtocolMetadata

extension GlobalTransactionID {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_TransactionID {
    .with {
      $0.coordinator = coordinator.rawValue
      $0.incarnation = incarnation
      $0.sequence = sequence
    }
  }

  /// Converts from protobuf.
  package init(wire: Kunlog_Metadata_V1_TransactionID) {
    self.init(
      coordinator: NodeID(rawValue: wire.coordinator), incarnation: wire.incarnation, sequence: wire.sequence)
  }
}

extension TransactionOutcome {
  var wire: Kunlog_Metadata_V1_TransactionOutcome {
    switch self {
    case .commit: .commit
    case .abort: .abort
    }
  }

  init(wire: Kunlog_Metadata_V1_TransactionOutcome) throws(WireError) {
    switch wire {
    case .commit: self = .commit
    case .abort: self = .abort
    case .unspecified, .UNRECOGNIZED: throw .malformed("transaction outcome \(wire.rawValue)")
    }
  }
}

extension TransactionEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .decided(let id, let outcome, let participants):
      .transactionDecided(TransactionEvent.decision(id, outcome, participants))
    case .resolved(let id): .transactionResolved(.with { $0.id = id.wire })
    case .settled(let before): .transactionsSettled(.with { $0.before = before.wire })
    case .definitionsAdded(let id, let events): .definitionsAdded(TransactionEvent.definitions(id, events))
    case .definitionsUndone(let id, let index):
      .definitionsUndone(
        .with {
          $0.id = id.wire
          $0.afterIndex = index
        })
    }
  }

  static func definitions(_ id: GlobalTransactionID, _ events: [Event]) -> Kunlog_Metadata_V1_DefinitionsAdded {
    .with {
      $0.id = id.wire
      $0.events = events.map(\.wire)
    }
  }

  static func decision(
    _ id: GlobalTransactionID, _ outcome: TransactionOutcome, _ participants: [ShardID]
  ) -> Kunlog_Metadata_V1_TransactionDecided {
    .with {
      $0.id = id.wire
      $0.outcome = outcome.wire
      $0.participants = participants.map(\.rawValue)
    }
  }

}

extension TransactionCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .decide(let id, let outcome, let participants):
      .decideTransaction(
        .with {
          $0.id = id.wire
          $0.outcome = outcome.wire
          $0.participants = participants.map(\.rawValue)
        })
    case .resolve(let id): .resolveTransaction(.with { $0.id = id.wire })
    case .settle(let before): .settleTransactions(.with { $0.before = before.wire })
    case .addDefinitions(let id, let commands):
      .addDefinitions(
        .with {
          $0.id = id.wire
          $0.commands = commands.map(\.wire)
        })
    case .undoDefinitions(let id, let index):
      .undoDefinitions(
        .with {
          $0.id = id.wire
          $0.afterIndex = index
        })
    }
  }

}

extension TransactionTable {
  /// Converts for an image, in several parts.
  func wireParts(openPerPart: Int) -> [Kunlog_Metadata_V1_ImageTransactions] {
    var parts: [Kunlog_Metadata_V1_ImageTransactions] = []
    for (id, coordinator) in coordinators.sorted(by: { $0.key < $1.key }) {
      parts.append(.with { $0.coordinators = [coordinator.wire(of: id)] })
    }
    let sorted = open.sorted { $0.key < $1.key }
    for start in stride(from: 0, to: sorted.count, by: openPerPart) {
      parts.append(
        .with {
          $0.open = sorted[start..<min(start + openPerPart, sorted.count)].map { id, transaction in
            .with {
              $0.decision = TransactionEvent.decision(id, transaction.outcome, transaction.participants)
              $0.index = transaction.index
            }
          }
        })
    }
    for (id, definitions) in definitions.sorted(by: { $0.key < $1.key }) {
      // One that has none left is remembered too.
      let steps = definitions.steps.isEmpty ? [TransactionDefinitions.Step(index: 0, events: [])] : definitions.steps
      for step in steps {
        parts.append(
          .with {
            $0.definitions = [
              .with {
                $0.added = TransactionEvent.definitions(id, step.events)
                $0.index = step.index
              }
            ]
          })
      }
    }
    return parts
  }

  /// Adds the content of one part of an image.
  mutating func add(_ wire: Kunlog_Metadata_V1_ImageTransactions) throws(WireError) {
    for coordinator in wire.coordinators {
      coordinators[NodeID(rawValue: coordinator.nodeID)] = CoordinatorHistory(
        incarnation: coordinator.incarnation, settledIncarnation: coordinator.settledBefore.incarnation,
        settledSequence: coordinator.settledBefore.sequence,
        ranges: coordinator.resolved.map {
          CoordinatorHistory.Range(incarnation: $0.incarnation, first: $0.first, last: $0.last)
        })
    }
    for transaction in wire.open {
      open[GlobalTransactionID(wire: transaction.decision.id)] = OpenTransaction(
        outcome: try TransactionOutcome(wire: transaction.decision.outcome),
        participants: transaction.decision.participants.map(ShardID.init), index: transaction.index)
    }
    for step in wire.definitions {
      let events = try mapped(step.added.events, Event.init(wire:))
      let id = GlobalTransactionID(wire: step.added.id)
      if events.isEmpty {
        definitions[id] = TransactionDefinitions()
      } else {
        definitions[id, default: TransactionDefinitions()].add(events, at: step.index)
      }
    }
  }
}

extension CoordinatorHistory {
  fileprivate func wire(of id: NodeID) -> Kunlog_Metadata_V1_ImageTransactions.Coordinator {
    .with {
      $0.nodeID = id.rawValue
      $0.incarnation = incarnation
      $0.settledBefore =
        GlobalTransactionID(
          coordinator: id, incarnation: settledIncarnation, sequence: settledSequence
        ).wire
      $0.resolved = ranges.map { range in
        .with {
          $0.incarnation = range.incarnation
          $0.first = range.first
          $0.last = range.last
        }
      }
    }
  }
}
