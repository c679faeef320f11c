import Metadata

/// Gives the cluster's sequences the values of the source's.
struct ClusterCounters {
  private static let countersPerRecord = 5000

  private let control: ImportControl
  private let cluster: PostgresDatabase
  private var sequences: [String: (id: ObjectID, maximum: Int64)] = [:]

  /// Does what need not wait until writes are stopped.
  init(_ run: ImportRun, _ target: any Database) throws {
    (control, cluster) = (run.control, try PostgresDatabase(run.streamAddress, run.sockets))
    for row in try cluster.texts(target.sequencesQuery(cluster)) {
      sequences[row[0]] = (ObjectID(rawValue: UInt32(row[1]) ?? 0), Int64(row[2]) ?? .max)
    }
  }

  func copy(from source: any Database, _ tables: [ImportedTable]) throws {
    let counters = try source.counters(tables, only: Set(sequences.keys)).compactMap { name, counter in
      sequences[name].map { Import.Counter($0.id, value: min(counter.value, $0.maximum), isCalled: counter.isCalled) }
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
