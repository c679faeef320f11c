import Metadata

/// Copies the values of sequences between the source and the cluster.
struct ClusterCounters {
  private static let countersPerRecord = 5000

  private let control: ImportControl
  private let cluster: PostgresDatabase
  private var sequences: [String: (id: ObjectID, maximum: Int64)] = [:]

  /// Does what need not wait until writes are stopped.
  init(_ run: ImportRun, _ target: any Database) throws {
    (control, cluster) = (run.control, try PostgresDatabase(run.streamAddress, run.sockets))
    let rows = try cluster.texts(target.sequencesQuery(cluster))
    try ImportFailure.refuseEquivalent(names: rows.map { $0[0] })
    for row in rows {
      sequences[row[0]] = (ObjectID(rawValue: UInt32(row[1]) ?? 0), Int64(row[2]) ?? .max)
    }
  }

  /// Reads the metadata log, because SQL needs a query for each sequence.
  func copy(to source: any Database, _ tables: [ImportedTable]) throws {
    let names = sequences.sorted { $0.key < $1.key }
    let found = try control.sequences(names.map(\.value.id))
    guard found.count == names.count else {
      throw ImportFailure("a sequence has just been dropped or restarted in the cluster", .retry)
    }
    var counters: [String: Counter] = [:]
    for (name, sequence) in zip(names, found) {
      counters[name.key] = Counter(
        value: sequence.lastReserved ?? sequence.resumesAt, isCalled: sequence.lastReserved != nil)
    }
    try source.set(counters: counters, tables)
  }

  func copy(from source: any Database, _ tables: [ImportedTable]) throws {
    let counters = try source.counters(tables, only: Set(sequences.keys)).compactMap { name, counter in
      sequences[name].map {
        Import.Counter(
          $0.id, value: min(counter.value, $0.maximum), isCalled: counter.isCalled || counter.value > $0.maximum)
      }
    }.sorted { $0.sequence < $1.sequence }
    guard control.recordsProofs else {
      for one in counters {
        try cluster.run("SELECT setval(\(one.sequence.rawValue)::oid::regclass, '\(one.value)', \(one.isCalled))")
      }
      return
    }
    for start in stride(from: 0, to: counters.count, by: Self.countersPerRecord) {
      try control.reportUnlessInterrupted(.cutting, .counters(Array(counters[start...].prefix(Self.countersPerRecord))))
    }
  }
}
