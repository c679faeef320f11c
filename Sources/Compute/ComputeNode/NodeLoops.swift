import ClientConnections
import EventLoop
import Execution
import Glibc
import Logging
import Metadata
import SQLite
import ShardClient

/// How a compute node uses several cores: it is one process for each. The first has the ports, starts the others, and gives each new
/// client to the one that has the fewest.
package struct LoopConfiguration: Sendable {
  package let count: Int
  /// Which of them this process is, from 0.
  package let number: Int
  /// Starts this program as a further loop, if the loop's number is added.
  package let commandLine: [String]

  package init(count: Int, number: Int, commandLine: [String]) {
    (self.count, self.number, self.commandLine) = (count, number, commandLine)
  }
}

/// One loop's ties to the other loops of its node.
@LoopActor
final class NodeLoops: ClientSharing {
  /// What a further loop inherits.
  private static let pipeDescriptor: Int32 = 3
  private static let boardDescriptor: Int32 = 4
  /// The purpose of a connection from another node. That of a client is its protocol's number.
  private static let peer: UInt8 = 255
  private static let restartMilliseconds = 500

  let configuration: LoopConfiguration
  var cancel: @LoopActor (_ processID: Int32, _ key: Int32) async -> Void = { _, _ in }
  private let board: LoopBoard
  private let log = Logger(label: "compute")
  private var children: [Int: (process: ChildProcess, pipe: HandoverPipe)] = [:]
  private(set) var hasStarted = false
  /// A loop that ends is no longer started again.
  var isLeaving = false

  /// - Parameter configuration: with several loops.
  init?(_ configuration: LoopConfiguration) {
    let descriptor = configuration.number == 0 ? nil : Self.boardDescriptor
    guard let board = LoopBoard(loopCount: configuration.count, descriptor: descriptor) else { return nil }
    (self.configuration, self.board) = (configuration, board)
    ProcessMemory.shared = (
      { board.add($0, to: .memoryBytes, of: configuration.number) }, { board.total(.memoryBytes) }
    )
  }

  // MARK: ClientSharing

  var listens: Bool { configuration.number == 0 }

  var sessionCount: Int { board.total(.sessions) }

  /// Of this loop and those that it has started.
  var connectionCount: Int { ([configuration.number] + children.keys).reduce(0) { $0 + board.clients(of: $1) } }

  func handOver(_ connection: Connection, protocolNumber: Int) -> Bool {
    let least = children.keys.filter { board[$0, .isServing] == 1 }.map { (board.clients(of: $0), $0) }.min(by: <)
    guard let (clients, loop) = least, clients < board.clients(of: 0) else { return false }
    board.add(1, to: .inTransit, of: loop)
    children[loop]?.pipe.send(connection, purpose: UInt8(protocolNumber))
    return true
  }

  func publish(connections: Int, sessions: Int) {
    (board[configuration.number, .connections], board[configuration.number, .sessions]) = (connections, sessions)
  }

  func cancelElsewhere(processID: Int32, key: Int32) async { await cancel(processID, key) }

  // MARK: The first loop

  /// Whether all further loops take clients.
  var areServing: Bool { (1..<configuration.count).allSatisfy { board[$0, .isServing] == 1 } }

  func startOthers() {
    hasStarted = true
    for loop in 1..<configuration.count { start(loop) }
  }

  private func start(_ loop: Int) {
    guard !isLeaving else { return }
    guard let (pipe, childEnd) = HandoverPipe.open() else { return ended(loop, "has no pipe: too many open files") }
    defer { close(childEnd) }
    do {
      // The very program that runs, even if another has taken its place.
      let process = try ChildProcess.spawn(
        executable: "/proc/self/exe", name: configuration.commandLine[0],
        arguments: configuration.commandLine.dropFirst() + ["\(loop)"], inherited: [childEnd, board.descriptor]
      ) { [self] in ended(loop, "\($0)") }
      children[loop] = (process, pipe)
    } catch {
      pipe.close()
      ended(loop, "\(error)")
    }
  }

  private func ended(_ loop: Int, _ reason: String) {
    children.removeValue(forKey: loop)?.pipe.close()
    board.clear(loop)
    guard !isLeaving else { return }
    log.error("loop \(loop) of this node \(reason); its sessions are lost, and it is started again")
    LoopTimer(afterMilliseconds: Self.restartMilliseconds) { [self] in start(loop) }
  }

  /// Passes on a connection by which another node calls a further loop.
  func handOver(peer connection: Connection, to loop: UInt8) {
    guard let child = children[Int(loop)] else { return connection.abort() }
    child.pipe.send(connection, purpose: Self.peer)
  }

  /// Lets the further loops end their sessions when these are between transactions.
  func drainOthers() {
    isLeaving = true
    for child in children.values { child.process.signal(SIGTERM) }
  }

  /// Returns when the further loops have ended.
  func stopOthers(graceMilliseconds: Int) async {
    isLeaving = true
    let processes = children.values.map(\.process)
    for process in processes { process.signal(SIGINT) }
    let limit = LoopTimer(afterMilliseconds: graceMilliseconds) { for process in processes { process.signal(SIGKILL) } }
    for process in processes { _ = await process.waitForExit() }
    limit.cancel()
  }

  // MARK: Further loops

  /// Takes what the first loop hands over. Without that one the node is dead, so this process ends with it.
  func receive(
    peer: @escaping @LoopActor (Connection) -> Void,
    client: @escaping @LoopActor (Connection, _ protocolNumber: Int) -> Void
  ) {
    HandoverPipe(descriptor: Self.pipeDescriptor).receive { [self] connection, purpose in
      guard purpose != Self.peer else { return connection.map(peer) ?? () }
      if let connection { client(connection, Int(purpose)) }
      board.add(-1, to: .inTransit, of: configuration.number)
    } onEnd: {
      _exit(1)
    }
  }

  func setServing(_ isServing: Bool) { board[configuration.number, .isServing] = isServing ? 1 : 0 }
}

extension NodeLoops: TimestampSharing {
  func publish(_ timestamp: Timestamp) { board[timestampOf: configuration.number] = timestamp }

  func forEachTimestamp(_ body: (Timestamp) -> Void) {
    for loop in 0..<configuration.count { body(board[timestampOf: loop]) }
  }
}
