import EventLoop
import Metadata
import Synchronization

/// Links the threads of an import with the manager's loop.
final class ImportControl: Sendable {
  /// The logins of a compute node for the import, to the cluster's first database.
  struct Login: Sendable {
    var postgres: ServerAddress
    var mysql: ServerAddress?
    var featureLevel: UInt32
  }

  /// What the manager does for the import.
  struct Services: Sendable {
    var append: @LoopActor @Sendable (StreamCommand) async throws -> Void
    /// Gets a problem whose values the metadata log will lack.
    var keepValues: @LoopActor @Sendable (_ problem: String) -> Void
    /// nil with `ends`: the login is dropped.
    var admit: @LoopActor @Sendable (_ ends: Bool) async throws -> Login?
    var featureLevel: @LoopActor @Sendable () -> UInt32
    /// Catches up with the log first. Sequences that do not exist are left out.
    var sequences: @LoopActor @Sendable ([ObjectID]) async throws -> [SequenceDefinition]
    /// Catches up with the log first.
    var definitionsVersion: @LoopActor @Sendable () async throws -> Int?
    /// Catches up with the log first.
    var image: @LoopActor @Sendable () async throws -> Image
  }

  /// The least time between two records of progress.
  private static let reportMilliseconds: UInt64 = 1000

  let plan: ImportPlan
  let sockets = Sockets()
  private let services: Services
  private let firstRequest: Import.Request?
  private let shared: Mutex<(state: Import, progress: Import.Progress, reportedAt: UInt64)>
  private let sawResyncRequest = Mutex(false)

  init(_ state: Import, _ services: Services) {
    (plan, self.services, firstRequest) = (state.plan, services, state.request)
    shared = Mutex((state, state.progress, 0))
    change { ($0.comparedRows, $0.tablesToCompare) = (0, 0) }
    sockets.observeWaits { [weak self] in try self?.show(wait: $0) }
  }

  private func show(wait text: String?) throws {
    // In these phases a problem means that the cutover has failed.
    guard case let state = state, state.phase != .cutting, state.phase != .reversing, state.problem != text ?? "" else {
      return
    }
    try report(state.phase, problem: text ?? "")
  }

  /// As the metadata log has it.
  var state: Import {
    get { shared.withLock { $0.state } }
    set {
      if !Set(newValue.tablesToResync).isSubset(of: state.tablesToResync) { sawResyncRequest.withLock { $0 = true } }
      shared.withLock { $0.state = newValue }
    }
  }

  /// Whether a resync is pending that an operator has requested since the run began.
  var hasNewResync: Bool { !state.tablesToResync.isEmpty && sawResyncRequest.withLock { $0 } }

  /// Whether an operator has asked for the end since the run began, which interrupts it.
  var isCalledOff: Bool { state.request != firstRequest && [.abort, .finish].contains(state.request) }

  var progress: Import.Progress { shared.withLock { $0.progress } }

  /// Returns once `state` has it.
  func report(_ phase: Import.Phase, problem: String = "", pauses: Bool = false, outcome: Import.Outcome? = nil) throws
  {
    let recorded = UserData.separated(problem)
    let command = StreamCommand.reportImport(
      plan.name, phase, progress, problem: recorded.text, pauses: pauses, outcome: outcome)
    try onLoop { [services] in
      if !recorded.values.isEmpty { services.keepValues(problem) }
      try await services.append(command)
    }
  }

  /// For the time in which writes are stopped: it does not wait for a log that has no leader.
  func reportUnlessInterrupted(_ phase: Import.Phase, _ outcome: Import.Outcome) throws {
    let command = StreamCommand.reportImport(plan.name, phase, progress, problem: "", pauses: false, outcome: outcome)
    try Awaited(onLoop: { [services] in try await services.append(command) }).value(unlessInterrupted: sockets)
  }

  /// Their present state. An interruption ends the wait for the log.
  func sequences(_ ids: [ObjectID]) throws -> [SequenceDefinition] {
    try Awaited(onLoop: { [services] in try await services.sequences(ids) }).value(unlessInterrupted: sockets)
  }

  /// The present value of `DefinitionsVersion`.
  func definitionsVersion() throws -> Int? {
    try Awaited(onLoop: services.definitionsVersion).value(unlessInterrupted: sockets)
  }

  /// The source's tables, with `dropsNegativeZero` as the cluster has them.
  func copiedTables(of source: any Database) throws -> [ImportedTable] {
    var tables = try source.tables(plan)
    guard tables.contains(where: { $0.columns.contains(where: \.isFloat) }) else { return tables }
    let whole = try Awaited(onLoop: services.image).value(unlessInterrupted: sockets)
    guard let database = whole.database(named: plan.database) else { return tables }
    let image = whole.seen(from: database.id, temporarySchema: nil)
    for (place, table) in tables.enumerated() {
      guard let schema = image.schema(named: table.schema),
        let id = image.relationNames[RelationKey(schemaID: schema.id, name: table.name)]
      else { continue }
      let copies = image.leaves(of: id).flatMap(\.columns)
      for (index, column) in table.columns.enumerated() where column.isFloat {
        tables[place].columns[index].dropsNegativeZero = copies.contains {
          $0.name == column.name && !$0.keepsNegativeZero
        }
      }
    }
    return tables
  }

  /// Whether the cluster's feature level has `Import.Outcome`.
  var recordsProofs: Bool { (try? onLoop { [services] in services.featureLevel() }) ?? 0 >= FeatureLevel.importProofs }

  /// The next report has the change.
  func change(_ body: (inout Import.Progress) -> Void) { shared.withLock { body(&$0.progress) } }

  /// Changes the progress, and records it from time to time.
  func advance(_ change: (inout Import.Progress) -> Void) throws {
    try sockets.check()
    let isDue = shared.withLock { shared in
      change(&shared.progress)
      guard shared.progress != shared.state.progress, nowMilliseconds - shared.reportedAt > Self.reportMilliseconds
      else { return false }
      shared.reportedAt = nowMilliseconds
      return true
    }
    // The work goes on while the log has no leader.
    if isDue, case let state = state { try? report(state.phase, problem: state.problem) }
  }

  func admit(ends: Bool = false) throws -> Login? { try onLoop { [services] in try await services.admit(ends) } }

  private func onLoop<Value: Sendable>(_ work: @escaping @LoopActor @Sendable () async throws -> Value) throws -> Value
  {
    do { return try Awaited(onLoop: work).value() } catch {
      throw error as? ImportFailure ?? ImportFailure("\(error)", .retry)
    }
  }
}
