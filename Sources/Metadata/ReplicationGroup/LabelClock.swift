import EventLoop
import Metadata
import MetadataAudit

/// The wall clock that labels the entries of a node's log. It notes each of its jumps in the metadata log, because the labels of
/// an idle log do not show them.
@LoopActor
package final class LabelClock {
  /// Appends to the metadata log.
  package typealias Recorder = @LoopActor (Command) async -> RecordingOutcome

  private let node: UInt64
  private let isMeta: Bool
  private var clock = SteadyClock()
  private var unrecorded: [ClockNote] = []
  private var record: Recorder?
  private var isRecording = false
  private var timer: LoopTimer?

  package nonisolated init(node: UInt64, isMeta: Bool) { (self.node, self.isMeta) = (node, isMeta) }

  /// Checks the clock once a second from now on.
  ///
  /// - Parameter onJump: is called at the first check after a jump.
  package func start(record: @escaping Recorder, onJump: @escaping @LoopActor () -> Void = {}) {
    self.record = record
    _ = label()
    var offset = clock.offset
    timer = LoopTimer(everyMilliseconds: 1000) { [weak self] in
      guard let self else { return }
      _ = label()
      if exchange(&offset, with: clock.offset) != clock.offset { onJump() }
      recordNotes()
    }
  }

  package func stop() {
    timer?.cancel()
    record = nil
  }

  /// In microseconds since 1970.
  package func label() -> Int64 {
    let (wall, offset) = (Loop.wallClockMicroseconds(), clock.offset)
    _ = clock.read(wall: wall, monotonic: Int64(Loop.now / 1000))
    if clock.offset != offset, let jump = clock.lastJump {
      unrecorded.append(ClockNote(node: node, isMeta: isMeta, seconds: jump.seconds, time: jump.earliest))
      recordNotes()
    }
    return wall
  }

  /// What fails is tried again at the next check.
  private func recordNotes() {
    guard !unrecorded.isEmpty, !isRecording else { return }
    isRecording = true
    Task { @LoopActor in
      defer { isRecording = false }
      while let note = unrecorded.first, let record {
        if case .failed = await record(.recordNote(topic: ClockNote.topic, content: Array(note.text.utf8))) { return }
        unrecorded.removeFirst()
      }
    }
  }
}
