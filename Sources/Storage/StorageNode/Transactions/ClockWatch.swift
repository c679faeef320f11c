import Coordination
import EventLoop
import Metadata
import StorageEngine

/// Marks jumps of wall clocks in the logs, so that the times after a correction are unambiguous even if nobody writes.
///
/// The note in the metadata log also frees timestamps that have followed a wrong clock: they can fall only with a new record.
@LoopActor
final class ClockWatch {
  /// The least time between two notes about another machine's clock.
  private static let noteNanoseconds: UInt64 = 60_000_000_000

  private let service: StorageService
  private var timer: LoopTimer?
  private var noted: SteadyClock.Jump?
  private var nextNote: UInt64 = 0

  init(_ service: StorageService) {
    self.service = service
    timer = LoopTimer(everyMilliseconds: 1000) { [weak self] in self?.check() }
  }

  func stop() { timer?.cancel() }

  private func check() {
    ProcessClock.now()
    let (machine, name) = (service.machine, "node \(service.configuration.nodeID)")
    let ahead = Int64(clamping: service.clock.last.microseconds) - Loop.wallClockMicroseconds()
    if let jump = ProcessClock.state.lastJump, jump != noted {
      noted = jump
      if machine.isLeader { service.abandon(machine.newPartsNumber(), machine.leadership) }
      note(ClockNote(node: service.configuration.nodeID.rawValue, seconds: jump.seconds).text)
    } else if machine.isLeader, ahead > SteadyClock.toleratedMicroseconds, Loop.now >= nextNote {
      nextNote = Loop.now + Self.noteNanoseconds
      note("commits are labelled \(ahead / 1_000_000) s ahead of the clock of \(name)")
    }
  }

  private func note(_ text: String) {
    LoopActor.start { [feed = service.feed] in
      _ = await feed.record([.recordNote(topic: ClockNote.topic, content: Array(text.utf8))])
    }
  }
}
