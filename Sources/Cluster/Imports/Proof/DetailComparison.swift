import Metadata

/// Names the `Details` that were changed in the cluster after the cutover, and that the way back would lose.
///
/// The source may be unable to take or to show such a change, and that must not block the way back. So each pauses the import once.
struct DetailComparison {
  private static let key = "details of the cluster"
  /// The metadata log shortens longer problems.
  private static let namesLength = 1500

  private let run: ImportRun
  private let definitions: any Definitions
  private let versions: CopiedVersions
  /// The cluster's quick details before `check`, and the source's roles.
  private var checked: (cluster: Details, roles: Set<String>?)?

  init(_ run: ImportRun, _ definitions: any Definitions) throws {
    (self.run, self.definitions) = (run, definitions)
    // A pause interrupts the run's own connections.
    versions = try CopiedVersions(run.plan, in: PostgresDatabase(run.streamAddress, Sockets()))
  }

  func storeBaseline() throws {
    let source = try definitions.details(in: nil, isQuick: false)
    var cluster = try definitions.details(in: run.destination, isQuick: false)
    // The cluster gets them only while writes are stopped.
    for (name, value) in source.values where name.kind == "event" && run.plan.tables.isEmpty {
      cluster.values[name] = value
    }
    try store(cluster)
  }

  /// Without a baseline it compares nothing.
  mutating func check() throws {
    guard var oldCluster = load() else { return }
    let source = try definitions.details(in: nil, isQuick: false)
    checked = (try definitions.details(in: run.destination, isQuick: true), source.roles)
    let cluster = try definitions.details(in: run.destination, isQuick: false)
    let lost = cluster.changes(since: oldCluster).filter { name in
      // An empty value may also be one that the source does not show.
      let isEqual = cluster.values[name] == source.values[name] && (name.kind != "role" || source.roles != nil)
      return concernsSource(name) && !isEqual
    }
    guard !lost.isEmpty else { return }
    var room = Self.namesLength
    let fitting = lost.prefix { name in
      room -= name.text.count + 2
      return room >= 0
    }
    let named = lost.prefix(max(1, fitting.count))
    let hasPassword = named.contains { $0.subject == Details.password }
    let problem =
      "changed in the cluster: \(named.map(\.text).joined(separator: "; "))\(lost.count > named.count ? "; and more" : ""). "
      + (hasPassword ? "Salted hashes do not show whether the source has the same password. " : "")
      + "Do the same at the source, or the next reverse loses these changes. Then: kunlog import resume \(run.plan.name)"
    // Only a recorded pause lets the next attempt pass.
    try run.control.report(.cut, problem: problem, pauses: true)
    for name in named { oldCluster.values[name] = cluster.values[name] }
    try store(oldCluster)
    throw ImportRun.Paused()
  }

  /// Its result must hold while writes are stopped.
  func checkAgain() throws {
    guard let checked else { return }
    let changes = try definitions.details(in: run.destination, isQuick: true).changes(since: checked.cluster).filter(
      concernsSource)
    guard changes.isEmpty else {
      throw ImportFailure(Proof.list(changes.map { "\($0.text) has changed since the proof" }))
    }
  }

  private func concernsSource(_ name: Details.Name) -> Bool {
    name.kind != "role" || checked?.roles?.contains(name.object) != false
  }

  private func store(_ details: Details) throws {
    try versions.set(Self.key, rows: details.values.map { [$0.subject, $0.kind, $0.object, $1] })
  }

  private func load() -> Details? {
    versions.rows(Self.key)?.reduce(into: Details()) {
      $0.values[.init(subject: $1[0], kind: $1[1], object: $1[2])] = $1[3]
    }
  }
}
