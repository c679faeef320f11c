import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import ProtocolStorage
import RPC
import StorageWire

/// Drains a shard's leader of the first release, which cannot do that itself, by locking the tablets that clients write.
/// New transactions then wait in their first request, which compute nodes repeat at the next leader.
///
/// Tablets are locked one at a time. One that an open transaction still needs is given up and locked again later, so the
/// locks come to follow the order in which clients write.
@LoopActor
final class WriterGate {
  /// Clients wait this long at most, for each attempt.
  private static let patienceNanoseconds: UInt64 = 2_000_000_000
  /// Other tablets are locked only when a writer is seen there.
  private static let busiestTablets = 64

  private let leader: RPCChannel
  private let shard: ShardID
  private let clusterID: ClusterID
  /// The transactions that hold or await the locks. They change nothing, and end with the connection.
  private var locks: [TabletID: TransactionName] = [:]

  /// - Parameter leader: a channel with a compute node's certificate.
  init(_ leader: RPCChannel, _ shard: ShardID, of clusterID: ClusterID) {
    (self.leader, self.shard, self.clusterID) = (leader, shard, clusterID)
  }

  /// True once a change of leader would roll nothing back. False if transactions stay open; then the gate is open again.
  func close() async throws -> Bool {
    let usage = try await leader.unary(StorageMethods.status, .with { $0.usage = true }, timeoutMilliseconds: 30_000)
      .usage
    var wanted = usage.filter { $0.writes > 0 }.sorted { $0.writes > $1.writes }.prefix(Self.busiestTablets).map {
      TabletID(rawValue: $0.tabletID)
    }
    let deadline = Loop.now + Self.patienceNanoseconds
    var (sightings, quietLooks) = ([TransactionName: Sightings](), 0)
    while Loop.now < deadline {
      let request = ShardTransactions.request(shard, of: clusterID, onlyBlocking: false)
      let response = try await leader.unary(StorageMethods.transactions, request, timeoutMilliseconds: 5000)
      if response.hasNotLeader { return true }
      let all = ShardTransactions(wire: response).transactions
      let held = Set(all.filter { locks.values.contains($0.name) }.flatMap(\.lockedTablets))
      let begun = all.filter {
        !locks.values.contains($0.name) && sightings[$0.name, default: Sightings()].hasBegun($0)
      }
      let needed = held.intersection(begun.compactMap { $0.wait?.tablet })
      for tablet in needed { try await unlock(tablet) }
      for tablet in begun.flatMap(\.lockedTablets) + needed where locks[tablet] == nil && !wanted.contains(tablet) {
        wanted.append(tablet)
      }
      let isSettled = held.isSuperset(of: locks.keys)
      quietLooks = isSettled && wanted.isEmpty && begun.isEmpty ? quietLooks + 1 : 0
      if quietLooks == Sightings.enough { return true }
      if isSettled, !wanted.isEmpty { lock(wanted.removeFirst()) }
      try await loopSleep(milliseconds: 1)
    }
    for tablet in locks.keys { try await unlock(tablet) }
    return false
  }

  /// Not by `ShardFragment.lock`, which the first release does not know.
  private func lock(_ tablet: TabletID) {
    let name = TransactionName(Array("upgrade \(UInt32.random(in: 0...UInt32.max))".utf8))
    locks[tablet] = name
    let request = Kunlog_Storage_V1_ExecuteRequest.with {
      ($0.clusterID, $0.shardID, $0.transactionID) = (Data(clusterID.rawValue), shard.rawValue, Data(name.bytes))
      $0.fragments = [
        .with {
          $0.tablets = [.with { ($0.tabletID, $0.epoch) = (tablet.rawValue, .max) }]
          ($0.sql, $0.isWrite, $0.locking) = ("DELETE FROM t\(tablet.rawValue) WHERE 0", true, .tablet)
        }
      ]
    }
    // The list of transactions tells whether it has the lock.
    let answers = leader.serverStream(StorageMethods.execute, request)
    LoopActor.start { while (try? await answers.next()) != nil {} }
  }

  private func unlock(_ tablet: TabletID) async throws {
    guard let name = locks.removeValue(forKey: tablet) else { return }
    let request = Kunlog_Storage_V1_RollbackRequest.with {
      ($0.clusterID, $0.shardID, $0.transactionID) = (Data(clusterID.rawValue), shard.rawValue, Data(name.bytes))
    }
    _ = try await leader.unary(StorageMethods.rollback, request, timeoutMilliseconds: 5000)
  }
}

/// Tells whether a transaction has done anything. One that has only read, or found no row to change, holds no lock; but it
/// is older than its wait by a round trip to its client. Leaders tell whole milliseconds, so that takes many looks to see.
private struct Sightings {
  static let enough = 64
  private static let roundTripMilliseconds = 0.15

  private var looks = 0
  private var headStart = 0.0

  mutating func hasBegun(_ transaction: ShardTransaction) -> Bool {
    guard let wait = transaction.wait, transaction.lockedTablets.isEmpty else { return true }
    looks += 1
    headStart += Double(transaction.ageMilliseconds) - Double(wait.milliseconds)
    return headStart / Double(max(looks, Self.enough)) > Self.roundTripMilliseconds
  }
}
