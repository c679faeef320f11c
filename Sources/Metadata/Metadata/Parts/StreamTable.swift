import SQLTypes

/// The slots and imports of an image, by name.
package struct StreamTable: Sendable, Equatable, ImagePart {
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

  func removals(since older: Self, in image: Image) -> [Event] {
    older.sortedSlots.filter { slots[$0.name] == nil }.map { .stream(.slotDropped($0.name)) }
  }

  func changes(since older: Self) -> [EventSection] {
    let changed = sortedSlots.filter { older.slots[$0.name] != $0 }.map(StreamEvent.slotSet)
    let imported = sortedImports.filter { older.imports[$0.plan.name] != $0 }.map(StreamEvent.importSet)
    return [.of((changed + imported).map(Event.stream))]
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    if case .slot(let name) = object, let slot = slots[name] { return [.state(.slot(slot))] }
    if case .import(let name) = object, let state = imports[name] { return [.state(.import(state))] }
    return []
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    [self, other].flatMap { $0.slots.keys.map(ObjectIdentity.slot) + $0.imports.keys.map(ObjectIdentity.import) }
  }
}

/// Events about replication slots and imports (stream.proto). Since feature level 17.
package enum StreamEvent: Sendable, Hashable {
  case slotSet(ReplicationSlot)
  case slotAdvanced(String, StreamPosition, confirmedLSN: UInt64)
  case slotDropped(String)
  case importSet(Import)
  case importProgressed(String, Import.Progress)

  var header: EventHeader {
    switch self {
    case .slotSet: EventHeader(.slotSet, since: FeatureLevel.streams)
    case .slotAdvanced: EventHeader(.slotAdvanced, since: FeatureLevel.streams)
    case .slotDropped: EventHeader(.slotDropped, since: FeatureLevel.streams)
    case .importSet: EventHeader(.importSet, since: FeatureLevel.streams)
    case .importProgressed: EventHeader(.importProgressed, since: FeatureLevel.streams)
    }
  }

  var effect: EventEffect {
    switch self {
    case .slotSet(let slot): .redefines(DefinedObject(.slot, .slot(slot.name), slot.name, owners: [.cluster]))
    case .slotAdvanced(let name, _, _): .concerns([.slot(name), .cluster])
    case .slotDropped(let name): .ends(.slot(name), also: [.cluster])
    case .importSet(let state):
      .redefines(DefinedObject(.import, .import(state.plan.name), state.plan.name, owners: [.cluster]))
    case .importProgressed(let name, _): .concerns([.import(name), .cluster])
    }
  }

  /// One line for people.
  package func text(_ names: some EventNames) -> String {
    switch self {
    case .slotSet(let slot): "\(slot.name): \(slot.text)"
    case .slotAdvanced(let name, _, let confirmed): "\(name): at \(LSNText.text(confirmed))"
    case .slotDropped(let name): name
    case .importSet(let state): "\(state.plan.name): \(state.text)"
    case .importProgressed(let name, let progress):
      "\(name): \(progress.rows) rows, \(progress.lagMilliseconds) ms behind"
    }
  }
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
  /// `tables`: for `resync`.
  case requestImport(String, Import.Request, tables: [String] = [])
  /// `pauses`: the problem needs an operator.
  case reportImport(
    String, Import.Phase, Import.Progress, problem: String, pauses: Bool, outcome: Import.Outcome? = nil)

  var header: CommandHeader {
    switch self {
    case .createSlot: CommandHeader(.createSlot, always: [.compute, .admin])
    case .holdSlot: CommandHeader(.holdSlot, always: [.compute, .admin])
    case .advanceSlot: CommandHeader(.advanceSlot, always: [.compute, .admin])
    case .invalidateSlot: CommandHeader(.invalidateSlot, always: [.storage, .compute, .admin])
    case .dropSlot: CommandHeader(.dropSlot, always: [.compute, .admin])
    // An import writes as a superuser, and makes a manager read a password's file.
    case .planImport: CommandHeader(.planImport, always: .admin)
    case .requestImport: CommandHeader(.requestImport, always: [.admin, .operator])
    case .reportImport: CommandHeader(.reportImport, always: [.manager, .admin])
    }
  }
}
