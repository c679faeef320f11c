import EventLoop
import Metadata
import MetadataAudit
import StorageEngine

/// Marks jumps of wall clocks in the logs, so that the times after a correction are unambiguous even if nobody writes.
///
/// A note in the metadata log also frees timestamps that have followed a wrong clock: they can fall only with a new record.
@LoopActor
final class ClockWatch {
  /// The least time between two notes about another machine's clock.
  private static let noteNanoseconds: UInt64 = 60_000_000_000

  private let service: StorageService
  private var timer: LoopTimer?
  private var offset: Int64 = 0
  private var nextNote: UInt64 = 0

  init(_ service: StorageService) {
    self.service = service
    service.machine.labels.start { [feed = service.feed] in
      await feed.record([$0])
    } onJump: {
      let machine = service.machine
      guard machine.isLeader else { return }
      service.abandon(machine.newPartsNumber(), machine.leadership)
    }
    timer = LoopTimer(everyMilliseconds: 1000) { [weak self] in self?.check() }
  }

  func stop() {
    service.machine.labels.stop()
    timer?.cancel()
  }

  private func check() {
    ProcessClock.now()
    let hasJumped = exchange(&offset, with: ProcessClock.state.offset) != ProcessClock.state.offset
    let ahead = Int64(clamping: service.clock.last.microseconds) - Loop.wallClockMicroseconds()
    // A jump of its own clock gets a note anyway.
    guard !hasJumped, service.machine.isLeader, ahead > SteadyClock.toleratedMicroseconds,
      Loop.now >= nextNote
    else { return }
    nextNote = Loop.now + Self.noteNanoseconds
    let text = "commits are labelled \(ahead / 1_000_000) s ahead of the clock of node \(service.configuration.nodeID)"
    LoopActor.start { [feed = service.feed] in
      _ = await feed.record([.recordNote(topic: ClockNote.topic, content: Array(text.utf8))])
    }
  }
}
