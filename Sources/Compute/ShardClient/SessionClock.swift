import Coordination
import EventLoop
import Metadata

/// Where the loops of a compute node tell each other the latest timestamps that they have seen.
@LoopActor
package protocol TimestampSharing: AnyObject {
  /// Replaces this loop's timestamp with a later one.
  func publish(_ timestamp: Timestamp)
  /// Calls the body with the timestamp of each loop.
  func forEachTimestamp(_ body: (Timestamp) -> Void)
}

/// The `CommitClock` of a compute node's sessions. A commit comes after all that any loop of the node has seen.
@LoopActor
package final class SessionClock {
  private var clock = CommitClock()
  /// The last answer's timestamp, which is published already.
  private var observed = Timestamp.zero
  /// nil: the node has one loop. A loop that starts again continues from its predecessor's timestamp.
  package var loops: (any TimestampSharing)? { didSet { catchUp() } }

  var last: Timestamp { clock.last }

  /// What a request to commit carries.
  var forCommit: Timestamp {
    catchUp()
    return clock.reading(at: now())
  }

  func observe(_ timestamp: Timestamp) {
    clock.observe(timestamp)
    guard let loops, exchange(&observed, with: timestamp) != timestamp else { return }
    loops.publish(clock.reading(at: now()))
  }

  /// The time of a commit over several shards.
  func nextMicroseconds(metadataIndex: UInt64) -> Int64 {
    catchUp()
    return Int64(clamping: clock.advance(to: now(metadataIndex)).microseconds)
  }

  private func catchUp() {
    guard let loops else { return }
    // An idle loop may still show the time of a clock that was far ahead, which would hide the times of the others.
    let limit = now().microseconds + UInt64(SteadyClock.toleratedMicroseconds)
    loops.forEachTimestamp { if $0 > clock.last || $0.microseconds <= limit { clock.observe($0) } }
  }

  private func now(_ metadataIndex: UInt64 = 0) -> Timestamp {
    Timestamp(metadataIndex: metadataIndex, microseconds: UInt64(clamping: Loop.wallClockMicroseconds()))
  }
}
