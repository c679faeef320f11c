import EventLoop
import Metadata
import MySQLClient
import MySQLFailover
import Synchronization

/// A keeper's blocking work on its server. Each call has a time limit, because a paused server answers nothing.
///
/// Unchecked: only the keeper's worker thread calls it, except for `interrupt`. What other threads touch is in `shared`.
final class ServerLink: @unchecked Sendable {
  private static let silenceSeconds: UInt32 = 5
  /// While the keeper waits for another server, it cannot detach its own.
  private static let sourceSilenceSeconds: UInt32 = 2
  private static let setupIntervalNanoseconds: UInt64 = 5_000_000_000

  private struct Shared {
    var session: MySQLConnection?
    var clone: MySQLConnection?
    var cloneFailure: MySQLFailure?
    var isInterrupted = false
  }

  private let address: MySQLAddress
  private let shared = Mutex(Shared())
  private var session: ServerSession?
  private var setup: (value: ServerSetup, read: UInt64)?
  /// Whether the source that was inspected last is reached over TLS.
  private var sourceUsesTLS = false
  /// A relay log that cannot be opened shows only in the answer to START REPLICA.
  private var startError: ServerFacts.ApplyError?

  init(_ address: MySQLAddress) { self.address = address }

  /// Makes the running call fail, and all later ones.
  func interrupt() {
    shared.withLock {
      $0.isInterrupted = true
      $0.session?.interrupt()
      $0.clone?.interrupt()
    }
  }

  /// Why the last clone has failed.
  var cloneFailure: MySQLFailure? { shared.withLock { $0.cloneFailure } }

  private func withSession<Value>(_ body: (ServerSession) throws -> Value) throws -> Value {
    guard !shared.withLock({ $0.isInterrupted }) else { throw CancellationError() }
    let session = try session ?? ServerSession(address, silenceSeconds: Self.silenceSeconds)
    self.session = session
    shared.withLock { $0.session = session.connection }
    do { return try body(session) } catch let failure as MySQLFailure where failure.isConnectionLost {
      (self.session, setup, startError) = (nil, nil, nil)
      shared.withLock { $0.session = nil }
      throw failure
    }
  }

  func observe() throws -> (facts: ServerFacts, version: String) {
    try withSession { session in
      let known = setup.flatMap { Loop.now - $0.read < Self.setupIntervalNanoseconds ? $0 : nil }
      let current = try known ?? (value: ServerSetup(session), read: Loop.now)
      let faults = known == nil ? current.value.faults : []
      setup = faults.isEmpty ? current : nil
      guard faults.isEmpty else {
        throw Unfit(
          description: faults.joined(separator: ". Also, "),
          server: current.value.variables["server_uuid"].flatMap(ServerUUID.init))
      }
      var facts = try session.facts()
      if facts.channel?.isApplying != false { startError = nil }
      if let startError { facts.channel?.applyError = startError }
      return (facts, current.value.version)
    }
  }

  /// The server answers, but an operator must mend it before it may take part.
  struct Unfit: Error, CustomStringConvertible {
    let description: String
    let server: ServerUUID?
  }

  func inspect(_ server: MySQLReplication.Server, termsFrom term: UInt64?) -> KeeperPolicy.Source {
    var other = address
    (other.host, other.port) = (server.host, server.port)
    do {
      let session = try ServerSession(other, silenceSeconds: Self.sourceSilenceSeconds)
      sourceUsesTLS = session.connection.usesTLS
      return .seen(try session.facts(termsFrom: term))
    } catch { return .unreachable(error.description) }
  }

  /// Uses the connection of the last `observe`, so a change never reaches a server that has restarted since.
  func apply(_ change: ServerChange) throws {
    try withSession { session in
      switch change {
      case .fence: try session.fence()
      case .promote(let acknowledgements): try session.promote(acknowledgements: acknowledgements)
      case .attach(let source): try session.attach(to: source, usesTLS: sourceUsesTLS)
      case .startReceiving: try session.startReceiving()
      case .stopReceiving: try session.stopReceiving()
      case .startApplying:
        do throws(MySQLFailure) { try session.startApplying() } catch {
          startError = ServerFacts.ApplyError(number: error.number, text: error.message)
          throw error
        }
      case .forgetSource: try session.forgetSource()
      case .resetGTIDs: try session.resetGTIDs()
      case .rebuild(let donor, _): try beginClone(from: donor, session)
      case .cancelClone: try session.cancelClone()
      }
    }
  }

  /// The clone runs on a connection and a thread of its own, for any time. Its lock shows that it runs.
  private func beginClone(from donor: MySQLReplication.Server, _ session: ServerSession) throws {
    let cloner = try ServerSession(address, silenceSeconds: 0)
    shared.withLock { ($0.clone, $0.cloneFailure) = (cloner.connection, nil) }
    // This fails if the new connection leads to a server that has restarted since it was observed.
    try session.prepareClone(from: donor)
    guard try cloner.value("SELECT GET_LOCK(\(ServerSession.literal(ServerSession.cloneLock)), 0)") == "1" else {
      return
    }
    let thread = WorkerThread(name: "clone")
    thread.post { [sourceUsesTLS] in
      do throws(MySQLFailure) { try cloner.clone(from: donor, usesTLS: sourceUsesTLS) } catch {
        self.shared.withLock { $0.cloneFailure = error }
      }
      self.shared.withLock { if $0.clone === cloner.connection { $0.clone = nil } }
    }
    thread.shutdown()
  }
}
