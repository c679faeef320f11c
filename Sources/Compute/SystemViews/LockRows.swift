import Coordination
import EventLoop
import Execution
import FoundationEssentials
import Metadata
import OperationsWire
import ProtocolOperations
import SQLTypes
import Settings
import TableLocking

/// `pg_locks`: the table locks of all compute nodes' sessions, and what they hold and wait for on the shards.
@LoopActor
package struct LockRows {
  let session: ComputeSession

  package init(session: ComputeSession) { self.session = session }

  /// The process that has the advisory lock with this key; NULL if none has, 0 if its node does not answer.
  package func holder(ofAdvisory key: [Int64]) async throws(SQLError) -> StoredValue {
    // A new leader lists no locks until it has learnt them all. A list with this lock, which nobody waits for, is complete.
    let witness: [Int64] = [0, 0, 0]
    for _ in 0..<3 {
      _ = try await session.state.advisoryLocks.run("pg_advisory_xact_lock_shared", witness)
      let home = [session.state.advisoryLocks.home.flatMap { session.image.shards[$0] }].compactMap(\.self)
      let lists = await session.services.loop.membership.links?.shards.transactions(of: home, onlyBlocking: false)
      let all = lists?.values.flatMap(\.transactions) ?? []
      func holder(of key: [Int64]) -> TransactionName? {
        let name = session.state.advisoryLocks.name(of: key)
        return all.first { $0.advisoryLocks.contains { $0.name == name } }?.name
      }
      guard holder(of: witness) != nil else { continue }
      guard let name = holder(of: key) else { return .null }
      return await .integer(Int64(session.host.activity.allSessions(for: session).session(of: name)?.pid ?? 0))
    }
    throw SQLError(
      .connectionFailure, "the shard that keeps the named locks does not answer",
      hint: "Repeat the statement once the shard has a leader again.")
  }

  /// Values in the order of the columns.
  func all() async -> [[StoredValue]] {
    let sessions = await session.host.activity.allSessions(for: session)
    var rows: [[StoredValue]] = []
    for other in sessions {
      for (locks, isGranted) in [(other.heldLocks, true), (other.wantedLocks, false)] {
        rows += [TableLock](locks).map {
          row("relation", relation($0.relation), other, $0.mode.name, isGranted: isGranted)
        }
      }
    }
    for (_, shard) in await session.services.shards.transactions(onlyBlocking: false).sorted(by: { $0.key < $1.key }) {
      for transaction in shard.transactions {
        let owner = sessions.session(of: transaction.name)
        for lock in transaction.advisoryLocks {
          rows.append(
            row(
              "advisory", Self.advisory(lock.name), owner, lock.isShared ? "ShareLock" : "ExclusiveLock",
              isGranted: true))
        }
        guard let wait = transaction.wait else { continue }
        let table = session.image.tablets[wait.tablet].map { relation($0.tableID) }
        rows.append(
          row(table == nil ? "advisory" : "tuple", table ?? Self.advisory([]), owner, "ExclusiveLock", isGranted: false)
        )
      }
    }
    return rows
  }

  /// - Parameter object: the columns from `database` to `objsubid`.
  private func row(
    _ type: String, _ object: [StoredValue], _ owner: NodeActivity.Session?, _ mode: String, isGranted: Bool
  ) -> [StoredValue] {
    let name: StoredValue = owner?.transactions.first.map { .text("\(TransactionName(Array($0)))") } ?? .null
    let pid: StoredValue = owner.map { .integer(Int64($0.pid)) } ?? .null
    let start = isGranted ? 0 : owner?.waitStart ?? 0
    let waitStart: StoredValue = start == 0 ? .null : .integer(start - postgresEpochMicroseconds)
    return [.text(type)] + object + [name, pid, .text(mode), .boolean(isGranted), .boolean(false), waitStart]
  }

  private func relation(_ id: ObjectID) -> [StoredValue] {
    let image = session.services.metadata.image
    let schema = image.relation(id).flatMap { image.schemas[$0.schemaID] }
    let database = schema.map { $0.databaseID ?? WellKnown.firstDatabase } ?? session.databaseID
    return [.integer(Int64(database.rawValue)), .integer(Int64(id.rawValue))]
      + [StoredValue](repeating: .null, count: 7)
  }

  /// Database, classid, objid and objsubid of an advisory lock, among the columns from `database` to `objsubid`. One key is
  /// shown in two halves.
  private static func advisory(_ name: [UInt8]) -> [StoredValue] {
    let numbers = stride(from: 1, to: name.count, by: 8).map { start in
      name[start..<min(start + 8, name.count)].reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
    }
    guard numbers.count >= 2 else { return [StoredValue](repeating: .null, count: 9) }
    let isPair = numbers.count > 2
    let (first, second) = isPair ? (numbers[1], numbers[2]) : (numbers[1] >> 32, numbers[1])
    var values: [StoredValue] = [.integer(Int64(clamping: numbers[0]))]
    values += [StoredValue](repeating: .null, count: 5)
    values += [.integer(Int64(first & 0xFFFF_FFFF)), .integer(Int64(second & 0xFFFF_FFFF))]
    return values + [.integer(isPair ? 2 : 1)]
  }
}
