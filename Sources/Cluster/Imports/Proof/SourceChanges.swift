/// DDL at the source makes later steps fail with errors that do not name it, and whose remedies do not help.
struct SourceChanges {
  private static let limitMilliseconds = 10_000

  let run: ImportRun

  /// Runs a step before the cutover. If the step would pause the import after such DDL, the failure names the changed objects.
  ///
  /// - Parameter earlier: the source's schema during the first copy; nil once the baselines are stored.
  func explaining(since earlier: Schema? = nil, _ step: () throws -> Void) throws {
    do { try step() } catch let failure as ImportFailure {
      guard ![.retry, .askAgain, .copyAgain].contains(failure.remedy) || failure.cause == .missingObject,
        [.copying, .catchingUp, .comparing, .ready].contains(run.control.state.phase),
        // A failed worker has interrupted the run's own connections.
        case let sockets = Sockets(),
        let changes = try? sockets.limited(
          toMilliseconds: Self.limitMilliseconds, { try changes(since: earlier, sockets) }),
        !changes.isEmpty
      else { throw failure }
      throw ImportFailure(Proof.list(changes.map { "\($0.object) was \($0.change) in the source" }), .copyAgain)
    }
  }

  private func changes(since earlier: Schema?, _ sockets: Sockets) throws -> [Schema.Difference] {
    let (plan, source) = (run.plan, try Sources(run.plan, sockets).primary)
    let tables = try source.tables(plan)
    let now = try source.schema(plan, tables)
    if let earlier {
      return now.differences(at: earlier, baselines: (earlier.baseline, earlier.baseline), comparesLocal: true)
    }
    let cluster = try run.targetAddress.connect(sockets)
    guard let stored = try SchemaBaselines(plan, in: cluster).load() else { return [] }
    return try now.differences(
      at: cluster.schema(plan, tables), baselines: (stored.source, stored.cluster), comparesLocal: true
    )
    .filter(\.isAtSender)
  }
}
