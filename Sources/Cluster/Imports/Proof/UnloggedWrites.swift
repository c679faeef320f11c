/// Looks for writes that have bypassed the source's log between a proof's snapshot and the stop of writes.
struct UnloggedWrites {
  /// What is read again while writes are stopped.
  private static let limit = (tables: 30, bytes: UInt64(512 << 10))

  private let replication: InboundReplication
  private let logVersion: String?

  /// Call it before the proof.
  init(_ replication: InboundReplication) throws {
    (self.replication, logVersion) = (replication, try replication.sender.logVersion(replication.plan))
  }

  /// Call it when the cluster has all of the log.
  ///
  /// - Parameter source: a connection that can read the stopped tables.
  func check(_ source: any Database, after proof: Proof) throws {
    func failure(_ text: String) -> ImportFailure {
      ImportFailure("\(text); the next cut compares all rows again", .retry)
    }
    guard logVersion == nil else {
      if try source.logVersion(replication.plan) == logVersion { return }
      throw failure("the publication \(replication.plan.ownName) has changed since the proof")
    }
    var bytes: UInt64 = 0
    for (table, size) in proof.sizes.prefix(Self.limit.tables) {
      bytes += size
      guard bytes <= Self.limit.bytes else { return }
      let sums = try [source, replication.receiver].map { side in
        var sum = 0
        try side.scanForComparison(table) { line, _ in sum &+= line.keyedHash }
        return sum
      }
      guard sums[0] == sums[1] else {
        throw failure("\(table.text) has changed since the proof, outside of the binlog")
      }
    }
  }
}
