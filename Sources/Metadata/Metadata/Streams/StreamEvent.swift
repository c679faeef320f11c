import SQLTypes

/// Events about replication slots and imports (stream.proto). Since feature level 16.
package enum StreamEvent: Sendable, Hashable {
  case slotSet(ReplicationSlot)
  case slotAdvanced(String, StreamPosition, confirmedLSN: UInt64)
  case slotDropped(String)
  case importSet(Import)
  case importProgressed(String, Import.Progress)

  /// See `Event.kind`.
  package var kind: String {
    switch self {
    case .slotSet: "SlotSet"
    case .slotAdvanced: "SlotAdvanced"
    case .slotDropped: "SlotDropped"
    case .importSet: "ImportSet"
    case .importProgressed: "ImportProgressed"
    }
  }

  package static let kinds = ["SlotSet", "SlotAdvanced", "SlotDropped", "ImportSet", "ImportProgressed"]
}

/// Commands about replication slots and imports (stream.proto).
package enum StreamCommand: Sendable, Hashable {
  case createSlot(ReplicationSlot)
  /// `former` must be the present holder, also for `dropSlot`.
  case holdSlot(String, ReplicationSlot.Holder?, former: SessionReference?)
  case advanceSlot(String, StreamPosition, confirmedLSN: UInt64, by: SessionReference)
  case invalidateSlot(String, reason: String)
  case dropSlot(String, former: SessionReference?)
  case planImport(ImportPlan)
  case requestImport(String, Import.Request)
  /// `pauses`: the problem needs an operator.
  case reportImport(String, Import.Phase, Import.Progress, problem: String, pauses: Bool)
}

/// The slots and imports of an image, by name.
package struct StreamTable: Sendable, Equatable {
  package private(set) var slots: [String: ReplicationSlot] = [:]
  package private(set) var imports: [String: Import] = [:]

  package init() {}

  package var sortedSlots: [ReplicationSlot] { slots.values.sorted { $0.name < $1.name } }
  package var sortedImports: [Import] { imports.values.sorted { $0.plan.name < $1.plan.name } }

  mutating func apply(_ event: StreamEvent) {
    switch event {
    case .slotSet(let slot): slots[slot.name] = slot
    case .slotAdvanced(let name, let position, let confirmed):
      slots[name]?.position = position
      slots[name]?.confirmedLSN = confirmed
    case .slotDropped(let name): slots[name] = nil
    case .importSet(let state): imports[state.plan.name] = state
    case .importProgressed(let name, let progress): imports[name]?.progress = progress
    }
  }

  /// A restored cluster has other logs, and must not touch the source of the original's import.
  mutating func restore() {
    slots = [:]
    for (name, state) in imports where !state.phase.hasEnded {
      imports[name]?.phase = state.phase.isBeforeCut || state.phase == .cutting ? .aborted : .completed
      imports[name]?.problem = "the cluster was restored from a backup"
    }
  }

  /// Events that lead from an older table to this one.
  func events(since older: StreamTable) -> [Event] {
    let dropped = older.sortedSlots.filter { slots[$0.name] == nil }.map { StreamEvent.slotDropped($0.name) }
    let changed = sortedSlots.filter { older.slots[$0.name] != $0 }.map(StreamEvent.slotSet)
    let imported = sortedImports.filter { older.imports[$0.plan.name] != $0 }.map(StreamEvent.importSet)
    return (dropped + changed + imported).map(Event.stream)
  }
}
