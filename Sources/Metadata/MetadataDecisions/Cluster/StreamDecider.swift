import Metadata
import SQLTypes

/// Replication slots and imports.
struct StreamDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  private var streams: StreamTable { decision.image.streams }

  func decide(_ command: StreamCommand) throws(Rejection) {
    switch command {
    case .createSlot(let slot): try create(slot)
    case .holdSlot(let name, let holder, let former):
      var slot = try slot(name, heldBy: former)
      guard slot.holder != holder else { return }
      slot.holder = holder
      emit(.slotSet(slot))
    case .advanceSlot(let name, let position, let confirmed, let session):
      let slot = try slot(name, heldBy: session)
      guard slot.invalidation == nil, confirmed > slot.confirmedLSN else { return }
      emit(.slotAdvanced(name, position, confirmedLSN: confirmed))
    case .invalidateSlot(let name, let reason):
      guard var slot = streams.slots[name], slot.invalidation == nil else { return }
      slot.invalidation = String(reason.prefix(Self.maximumTextLength))
      emit(.slotSet(slot))
    case .dropSlot(let name, let former): emit(.slotDropped(try slot(name, heldBy: former).name))
    case .planImport(let plan): try self.plan(plan)
    case .requestImport(let name, let request, let tables): try take(request, tables, try open(name))
    case .reportImport(let name, let phase, let progress, let problem, let pauses, let outcome):
      try report(try open(name), phase, progress, problem: problem, pauses: pauses, outcome)
    }
  }

  private static let maximumTextLength = 2000

  private func emit(_ event: StreamEvent) { decision.emit(.stream(event)) }

  private func checkName(_ name: String, of kind: String, maximumLength: Int) throws(Rejection) {
    guard (1...maximumLength).contains(name.utf8.count),
      name.unicodeScalars.allSatisfy({ ("a"..."z").contains($0) || ("0"..."9").contains($0) || $0 == "_" })
    else {
      throw Rejection(
        .invalidName, "invalid \(kind) name \"\(name)\"",
        hint: "Use up to \(maximumLength) lower-case letters, digits and underscores.")
    }
  }

  // MARK: Slots

  private func create(_ slot: ReplicationSlot) throws(Rejection) {
    try checkName(slot.name, of: "replication slot", maximumLength: 63)
    guard streams.slots[slot.name] == nil else {
      throw Rejection(.duplicateObject, "replication slot \"\(slot.name)\" already exists")
    }
    guard decision.image.databases[slot.databaseID] != nil else {
      throw Rejection(.invalidCatalogName, "database with OID \(slot.databaseID) does not exist")
    }
    guard streams.slots.count < ReplicationSlot.maximumCount else {
      throw Rejection(
        .configurationLimitExceeded, "all \(ReplicationSlot.maximumCount) replication slots are in use",
        hint: "Drop one with pg_drop_replication_slot.")
    }
    emit(.slotSet(slot))
  }

  private func slot(_ name: String, heldBy session: SessionReference?) throws(Rejection) -> ReplicationSlot {
    guard let slot = streams.slots[name] else {
      throw Rejection(.undefinedObject, "replication slot \"\(name)\" does not exist")
    }
    guard slot.holder?.session == session else {
      let state = slot.holder.map { "is active for PID \($0.processID)" } ?? "was released meanwhile"
      throw Rejection(.objectInUse, "replication slot \"\(name)\" \(state)")
    }
    return slot
  }

  /// Frees the slots of a node whose sessions have ended.
  func releaseSlots(of node: NodeID) {
    for slot in streams.sortedSlots where slot.holder?.session.nodeID == node {
      if let command = slot.release { try? decide(command) }
    }
  }

  /// For a database that is dropped.
  func dropSlots(of database: DatabaseDefinition) throws(Rejection) {
    for slot in streams.sortedSlots where slot.databaseID == database.id {
      guard slot.holder == nil else {
        throw Rejection(
          .objectInUse, "database \"\(database.name)\" is used by the active replication slot \"\(slot.name)\"")
      }
      emit(.slotDropped(slot.name))
    }
  }

  // MARK: Imports

  private func plan(_ plan: ImportPlan) throws(Rejection) {
    try checkName(plan.name, of: "import", maximumLength: 40)
    try decision.checkName(plan.database)
    guard decision.image.role(named: plan.owner) != nil else {
      throw Rejection(.undefinedObject, "role \"\(plan.owner)\" does not exist", cause: .roleName)
    }
    // The log would keep a password for ever.
    guard [plan.source, plan.standby].allSatisfy({ !Self.hasPassword($0) }) else {
      throw Rejection(.invalidParameterValue, "the URL of a source must not contain a password")
    }
    let same = streams.sortedImports.first {
      !$0.phase.hasEnded && ($0.plan.name == plan.name || $0.plan.database == plan.database)
    }
    if let same {
      throw Rejection(.duplicateObject, "import \(same.plan.name) into database \(same.plan.database) is under way")
    }
    guard streams.imports.values.count(where: { !$0.phase.hasEnded }) < Import.maximumCount else {
      throw Rejection(
        .configurationLimitExceeded, "\(Import.maximumCount) imports are under way",
        hint: "Finish or abort one.")
    }
    if plan.keepsOwners { try decision.require(FeatureLevel.importProofs, "owners in imports") }
    if plan.keepsRoleAttributes { try decision.require(FeatureLevel.importProofs, "privileged roles in imports") }
    emit(.importSet(Import(plan)))
  }

  private static func hasPassword(_ url: String) -> Bool {
    let login = url.firstIndex(of: "@").map { url[..<$0] } ?? ""
    return login.count { $0 == ":" } > 1 || url.lowercased().contains("password=")
  }

  private func open(_ name: String) throws(Rejection) -> Import {
    guard let state = streams.imports[name] else { throw Rejection(.undefinedObject, "there is no import \(name)") }
    guard !state.phase.hasEnded else {
      throw Rejection(.objectNotInPrerequisiteState, "import \(name) has ended: \(state.phase.rawValue)")
    }
    return state
  }

  private func take(_ request: Import.Request, _ tables: [String], _ old: Import) throws(Rejection) {
    let isAllowed =
      switch request {
      case .pause, .resume: old.request != .abort
      case .cut: old.phase.isBeforeCut && !old.isPaused && old.request != .abort
      case .abort: old.phase.isBeforeCut
      case .reverse: old.phase == .cut && old.plan.keepsSource && !old.isPaused && old.request != .finish
      case .finish: old.phase == .cut
      case .resync:
        ([.catchingUp, .comparing, .ready].contains(old.phase) || old.phase == .cut && old.plan.keepsSource)
          && old.request != .abort && old.request != .finish
      }
    guard isAllowed else {
      throw Rejection(
        .objectNotInPrerequisiteState, "import \(old.plan.name) cannot \(request.rawValue) now",
        detail: "It is \(old.text).")
    }
    var state = old
    state.isPaused = request == .pause
    if request != .pause { state.problem = "" }
    if request == .resync {
      try decision.require(FeatureLevel.importProofs, "resyncs of imported tables")
      state.tablesToResync = Set(old.tablesToResync + tables).sorted()
      guard !tables.isEmpty, state.tablesToResync.count <= 10_000,
        tables.allSatisfy({ (1...600).contains($0.utf8.count) })
      else { throw Rejection(.invalidParameterValue, "a resync needs the names of 1 to 10,000 tables") }
    } else if request != .pause, request != .resume {
      state.request = request
    }
    if state != old { emit(.importSet(state)) }
  }

  private func report(
    _ old: Import, _ phase: Import.Phase, _ progress: Import.Progress, problem: String, pauses: Bool,
    _ outcome: Import.Outcome?
  ) throws(Rejection) {
    // An operator may have asked for something else since the manager has looked.
    let needed: Import.Request? = phase == .cutting ? .cut : phase == .reversing ? .reverse : nil
    guard phase == old.phase || needed == nil || old.request == needed && !old.isPaused && old.tablesToResync.isEmpty
    else {
      throw Rejection(.serializationFailure, "import \(old.plan.name) is \(old.text)")
    }
    // A report may come late. It must not confirm a cut that is being undone, nor take back one that has happened.
    let isUndone = old.phase.isBeforeCut || old.phase == .cutting && !old.problem.isEmpty
    if phase == .cut && isUndone || phase.isBeforeCut && [.cut, .reversing].contains(old.phase) {
      throw Rejection(.serializationFailure, "import \(old.plan.name) is \(old.text)")
    }
    var (state, progress) = (old, progress)
    if decision.image.featureLevel >= FeatureLevel.importProofs {
      // The proof has failed, which uses up the request.
      if needed != nil, phase != old.phase, !problem.isEmpty {
        (state.request, state.problem, state.progress) = (nil, String(problem.prefix(Self.maximumTextLength)), progress)
        return emit(.importSet(state))
      }
      try take(outcome, into: &state, entering: phase)
    } else {
      (progress.comparedRows, progress.tablesToCompare) = (0, 0)
      if case .counters? = outcome { try decision.require(FeatureLevel.importProofs, "counters in reports") }
    }
    (state.phase, state.problem) = (phase, String(problem.prefix(Self.maximumTextLength)))
    // A cut is tried once for each request.
    if phase.hasEnded || phase != old.phase && [.cutting, .reversing].contains(old.phase) { state.request = nil }
    if pauses, state.request != .abort, state.request != .finish { (state.isPaused, state.request) = (true, nil) }
    guard state != old else {
      if progress != old.progress { emit(.importProgressed(old.plan.name, progress)) }
      return
    }
    state.progress = progress
    emit(.importSet(state))
  }

  private func take(_ outcome: Import.Outcome?, into state: inout Import, entering phase: Import.Phase)
    throws(Rejection)
  {
    // The proof comes with the report that begins the cutover, so no later attempt can use it.
    if phase != state.phase, phase == .cutting || phase == .reversing {
      guard case .proved(var proof)? = outcome else {
        throw Rejection(
          .objectNotInPrerequisiteState, "import \(state.plan.name) has no proof that both sides are equal")
      }
      proof.position = String(proof.position.prefix(Self.maximumTextLength))
      state.proof = proof
    }
    guard phase != .reversed || state.phase == .reversing, phase != .completed || state.phase == .cut else {
      throw Rejection(.serializationFailure, "import \(state.plan.name) is \(state.text)")
    }
    if phase.isBeforeCut || phase == .cut && state.phase == .reversing { state.proof = nil }
    if phase == .copying || phase.hasEnded { state.tablesToResync = [] }
    switch outcome {
    case .resynced(let tables)?: state.tablesToResync.removeAll(where: Set(tables).contains)
    case .counters(let counters)?:
      // A late report must not set back a sequence that is in use.
      guard state.phase == .cutting, state.problem.isEmpty else {
        throw Rejection(.serializationFailure, "import \(state.plan.name) is \(state.text)")
      }
      for counter in counters {
        try SequenceDecider(decision).setSequenceValue(counter.sequence, counter.value, counter.isCalled)
      }
    case .proved?, nil: break
    }
  }
}
