import EventLoop
import Logging
import Metadata
import MetadataClient
import Metrics

/// Keeps a run going for each open import, while its manager acts.
@LoopActor
package final class ImportRunner {
  /// After a failure, it waits from the first to the second of these times.
  private static let pauseMilliseconds = (first: 200, last: 10_000)

  private let client: MetadataClient
  private let logins: ClusterLogins
  private var rehearsals: Set<String> = []
  private var definitionsVersion = DefinitionsVersion()
  private var epoch: UInt64?
  private var running: [String: ImportControl] = [:]
  private var failures: [String: (count: Int, at: UInt64)] = [:]
  /// By import: the values that the metadata log lacks of the last problem that had any.
  package private(set) var hiddenValues: [String: [String]] = [:]

  package init(client: MetadataClient, tls: TLSConfiguration?) {
    (self.client, logins) = (client, ClusterLogins(client, tls: tls))
    client.observe(withOutcomes: false) { [weak self] change in
      self?.definitionsVersion.observe(change)
      self?.adjust()
    }
  }

  /// nil: the manager does not act.
  package func act(in epoch: UInt64?) {
    if epoch != self.epoch {
      for control in running.values { control.sockets.interrupt() }
      hiddenValues = [:]
    }
    self.epoch = epoch
    adjust()
  }

  package func stop() {
    act(in: nil)
    logins.close()
  }

  package func addMetrics(to set: inout MetricSet) {
    for state in client.image.streams.sortedImports where !state.phase.hasEnded && epoch != nil {
      set.gauge(
        "kunlog_manager_import_lag_milliseconds", "How far an import is behind the side that has the writes.",
        state.progress.lagMilliseconds, ("import", state.plan.name))
    }
  }

  private func adjust() {
    watchRehearsals()
    for (name, state) in client.image.streams.imports {
      let isStopping = state.phase == .cutting || state.phase == .reversing
      guard let control = running[name] else {
        if let epoch, !state.phase.hasEnded, !state.isPaused || isStopping { start(state, in: epoch) }
        continue
      }
      control.state = state
      if state.isPaused && !isStopping || control.isCalledOff { control.sockets.interrupt() }
    }
  }

  private func start(_ state: Import, in epoch: UInt64) {
    let name = state.plan.name
    let control = ImportControl(
      state,
      ImportControl.Services(
        append: { [client] command in
          let request = AppendRequest(
            principal: client.configuration.principal, managerEpoch: epoch, commands: [.stream(command)])
          _ = try await client.append(request)
        },
        keepValues: { [self] problem in
          Logger(label: "import").warning("import \(name): \(UserData.shown(problem))")
          if epoch == self.epoch { hiddenValues[name] = UserData.separated(problem).values }
        }, admit: { [logins] in try await logins.admit(name, ends: $0) },
        featureLevel: { [client] in client.image.featureLevel },
        sequences: { [client] ids in
          try await client.catchUp()
          return ids.compactMap { client.image.sequences[$0] }
        },
        definitionsVersion: { [self] in
          try await client.catchUp()
          return definitionsVersion.value(in: client.image)
        },
        image: { [client] in
          try await client.catchUp()
          return client.image
        }))
    running[name] = control
    LoopActor.start { [self] in
      // A report whose outcome is unknown may have been recorded.
      if (try? await client.catchUp()) != nil {
        let thread = WorkerThread(name: "import")
        let isWell = try? await thread.run { ImportRun.run(control) }
        thread.shutdown()
        if isWell != true { await pause(after: control) }
      }
      try? await loopSleep(milliseconds: 10)
      running[name] = nil
      adjust()
    }
  }

  /// Longer after each failure in a row, but not while writes may be stopped or an operator waits.
  private func pause(after control: ImportControl) async {
    let (name, request) = (control.plan.name, control.state.request)
    let count = failures[name].map { Loop.now - $0.at < 30_000_000_000 ? $0.count : 0 } ?? 0
    failures[name] = (count + 1, Loop.now)
    let isUrgent = [.cutting, .reversing].contains(control.state.phase)
    let milliseconds =
      isUrgent
      ? Self.pauseMilliseconds.first : min(Self.pauseMilliseconds.first << min(count, 10), Self.pauseMilliseconds.last)
    for _ in 0..<milliseconds / 100 where control.state.request == request && !control.state.isPaused {
      try? await loopSleep(milliseconds: 100)
    }
  }

  /// Keeps trying to clean up after each rehearsal, which succeeds once its command has been killed.
  private func watchRehearsals() {
    for role in client.image.roles.values where epoch != nil && role.name.hasPrefix(ImportPlan.ownPrefix) {
      let name = String(role.name.dropFirst(ImportPlan.ownPrefix.count))
      guard ImportPlan.isRehearsal(name), client.image.streams.imports[name] == nil, rehearsals.insert(name).inserted
      else { continue }
      LoopActor.start { [self] in
        try? await loopSleep(milliseconds: 5000)
        if epoch != nil, client.image.roles[role.id] != nil { await Rehearsal.cleanUp(name, logins) }
        rehearsals.remove(name)
        watchRehearsals()
      }
    }
  }
}
