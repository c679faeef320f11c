import EventLoop
import Execution
import Metadata
import OperationsWire
import ProtocolOperations
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel

/// Keeps one continuous view current, in a session of its owner. Every compute node has one; an advisory lock says which acts.
///
/// It stores nothing: after any failure, and when its tables move or change, the view is computed anew.
@LoopActor
final class ViewKeeper: SessionClient {
  private static let pollMilliseconds = 50
  private static let retryMilliseconds = 1000

  private let id: ObjectID
  private let host: SessionHost
  private let dialect: any Dialect
  private var session: ComputeSession?
  private var follower: ViewFollower?
  private var isStopped = false
  /// The view has all changes from before this time of `Loop.now`.
  private var currentAt: UInt64?
  /// nil while another node acts.
  private var figures: NodeActivity.View?

  init(_ id: ObjectID, _ host: SessionHost, dialect: any Dialect) {
    (self.id, self.host, self.dialect) = (id, host, dialect)
    LoopActor.start { await self.run() }
  }

  func stop() {
    isStopped = true
    session?.close()
  }

  private func run() async {
    while !isStopped {
      do { try await keep() } catch { figures?.failure = "\(error)" }
      follower = nil
      session.take()?.close()
      try? await loopSleep(milliseconds: Self.retryMilliseconds)
    }
  }

  private func keep() async throws {
    let image = host.services.metadata.image
    guard let owner = image.owner(of: id).flatMap({ image.roles[$0] }),
      let database = image.containers(of: id).last.flatMap({ image.databases[$0] })
    else { return }
    let session = ComputeSession(host: host, dialect: dialect, role: owner, database: database, client: self)
    session.state.task = .refresh
    self.session = session
    // No function of SQL has a key of three numbers.
    guard try await session.state.advisoryLocks.run("pg_try_advisory_lock", [0, Int64(id.rawValue), 0]) else {
      return (figures, currentAt) = (nil, nil)
    }
    figures = figures ?? .init()
    while !isStopped, session.image.owner(of: id) == owner.id {
      try session.state.advisoryLocks.check()
      if follower?.isCurrent != true { follower = try ViewFollower(id, session) }
      let start = Loop.now
      if try await follower?.catchUp() == .whole { figures?.fullRefreshes += 1 }
      currentAt = start
      figures?.failure = ""
      // It works at most half of the time.
      let worked = Loop.now - start - (follower?.waitedNanoseconds ?? 0)
      try await loopSleep(milliseconds: max(Self.pollMilliseconds, Int(worked / 1_000_000)))
    }
  }

  /// The lag is 0 only if the shards confirm now that nothing is missing.
  func status() async -> NodeActivity.View? {
    guard var status = figures else { return nil }
    if let currentAt {
      status.lagMilliseconds = await follower?.hasAll() == true ? 0 : Int64((Loop.now - currentAt) / 1_000_000) + 1
    }
    return status
  }

  // MARK: SessionClient

  var processID: Int32 { 0 }
  var peerAddress: String { "" }
  func report(_ notice: SQLNotice) {}
  func reportSetting(name: String, value: String) {}
  func deallocatePreparedStatement(named name: String?) -> Bool { false }
}
