import EventLoop
import Execution
import Metadata
import SQLTypes
import SessionModel
import StreamFormats

/// The connection of a stream's client.
@LoopActor
package protocol StreamClient: AnyObject {
  var encoding: ClientEncoding { get }
  /// Tells the client that the stream begins.
  func beginStream()
  /// Buffers a CopyData message.
  func send(copyData: [UInt8])
  /// Whether to call `flushAndDrain` before sending more.
  var isOutputFull: Bool { get }
  func flushAndDrain() async -> Bool
  /// The CopyData messages that have come, and whether the client has ended the stream.
  ///
  /// - Throws: if the client is gone.
  func takeInput() throws(SQLError) -> (messages: [[UInt8]], isDone: Bool)
}

/// Sends the transactions after a slot's position to a client, and moves the slot as far as the client confirms them.
@LoopActor
final class ChangeStream: MessageReceiver {
  /// How often it looks for the client's messages.
  private static let pollMilliseconds = 50
  /// The least time between two records of the slot's position.
  private static let recordNanoseconds: UInt64 = 1_000_000_000
  private static let keepaliveNanoseconds: UInt64 = 10_000_000_000
  /// A client that is silent for this long is taken to be gone.
  private static let silenceNanoseconds: UInt64 = 60_000_000_000

  private let name: String
  private let slots: ReplicationSlots
  private let session: ComputeSession
  private let client: any StreamClient
  private let merger: CommitMerger
  private let encoder: ChangeEncoder
  /// The client has the transactions before it already.
  private let startLSN: UInt64
  private var confirmedLSN: UInt64
  private var recordedLSN: UInt64
  /// Ascending; the first is not after `confirmedLSN`.
  private var positions: ArraySlice<StreamPosition>
  private var recording: Task<Void, Never>?
  /// What the client was last told that it has.
  private var toldLSN: UInt64 = 0
  private var last = (heard: Loop.now, keepalive: Loop.now, record: UInt64(0), position: UInt64(0), turn: Loop.now)
  private var isDone = false

  /// - Parameter image: at the position's timestamp.
  init(
    _ slot: ReplicationSlot, _ position: StreamPosition, _ image: Image, from lsn: UInt64,
    _ options: ReplicationCommand.Options,
    _ slots: ReplicationSlots, _ session: ComputeSession, _ client: any StreamClient
  ) {
    (name, self.slots, self.session, self.client) = (slot.name, slots, session, client)
    (startLSN, confirmedLSN, recordedLSN, positions) = (
      max(lsn, slot.confirmedLSN), slot.confirmedLSN, slot.confirmedLSN, [position]
    )
    merger = CommitMerger(after: position, image, slots.shards)
    encoder = ChangeEncoder(session, options, encoding: client.encoding)
  }

  /// Returns when the client ends the stream.
  func run() async throws(SQLError) {
    client.beginStream()
    var failure: SQLError?
    do throws(SQLError) {
      while !isDone {
        if let commit = try merger.next() {
          try await send(commit)
          merger.finish(commit)
          try await serve(waits: false)
        } else {
          if merger.nextLSN > toldLSN { sendKeepalive() }
          try await serve(waits: true)
        }
        notePosition()
      }
    } catch {
      failure = error
    }
    merger.stop()
    await recording?.value
    await record()
    if let failure { throw failure }
  }

  // MARK: Sending

  private func send(_ commit: CommitMerger.Commit) async throws(SQLError) {
    guard commit.lsn < startLSN else {
      return try await CommitDecoder(commit, encoder, session.services.spoolThread, to: self).run(merger)
    }
    while try await merger.nextPiece(of: commit, for: self) != nil {}
  }

  func send(_ message: LogicalMessage, at lsn: UInt64) {
    send(.data(lsn: lsn, message.bytes[...]))
    if case .commit = message { toldLSN = lsn }
  }

  private func send(_ frame: ReplicationFrame) { client.send(copyData: frame.bytes(at: session.services.now)) }

  private func sendKeepalive() {
    (toldLSN, last.keepalive) = (merger.nextLSN, Loop.now)
    send(.keepalive(lsn: toldLSN, wantsReply: Loop.now - last.heard > Self.silenceNanoseconds / 2))
  }

  // MARK: The client

  /// Sends pending output, handles the client's messages, and lets others use the loop.
  func serve(waits: Bool) async throws(SQLError) {
    let isTurnOver = Loop.now - last.turn > 2_000_000
    guard waits || isTurnOver || client.isOutputFull else { return }
    // What comes while it writes must not be missed.
    let generation = merger.changed.generation
    _ = await client.flushAndDrain()
    if waits, generation == merger.changed.generation {
      await merger.changed.wait(milliseconds: Self.pollMilliseconds)
    } else {
      try? await loopSleep(milliseconds: 0)
    }
    last.turn = Loop.now
    try listen()
    try slots.checkIsHeld(name, by: session)
    if Loop.now - last.keepalive > Self.keepaliveNanoseconds { sendKeepalive() }
    guard confirmedLSN > recordedLSN, recording == nil, Loop.now - last.record > Self.recordNanoseconds else { return }
    recording = LoopActor.start { [self] in
      await record()
      recording = nil
    }
  }

  private func listen() throws(SQLError) {
    let (messages, hasEnded) = try client.takeInput()
    isDone = isDone || hasEnded
    for bytes in messages {
      last.heard = Loop.now
      guard let frame = try? ReplicationFrame(bytes) else {
        throw SQLError(.protocolViolation, "invalid message of the replication client")
      }
      guard case .status(let flushed, let wantsReply) = frame else { continue }
      confirmedLSN = max(confirmedLSN, min(flushed, merger.nextLSN))
      if wantsReply { sendKeepalive() }
    }
    guard Loop.now - last.heard < Self.silenceNanoseconds else {
      throw SQLError(.adminShutdown, "terminating the stream: its client has been silent for 60 s")
    }
  }

  // MARK: The slot

  /// Notes where the stream could start again, more rarely if the client confirms nothing.
  private func notePosition() {
    guard merger.nextLSN > positions.last?.lsn ?? 0, Loop.now - last.position > UInt64(positions.count) * 20_000_000
    else { return }
    positions.append(merger.position)
    last.position = Loop.now
  }

  private func record() async {
    while positions.count > 1, positions[positions.startIndex + 1].lsn <= confirmedLSN { positions.removeFirst() }
    let (lsn, position) = (
      confirmedLSN, confirmedLSN >= merger.nextLSN ? merger.position : positions[positions.startIndex]
    )
    last.record = Loop.now
    guard lsn > recordedLSN else { return }
    if (try? await slots.append(.advanceSlot(name, position, confirmedLSN: lsn, by: session.state.reference))) != nil {
      recordedLSN = lsn
    }
  }
}
