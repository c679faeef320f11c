import Cancellation
import EventLoop
import Metadata

/// The search for a shard's leader by one request: whom to ask next, and how long.
@LoopActor
final class LeaderSearch {
  private var deadline: UInt64
  private let reach: ShardReach
  private let start: UInt64
  private var place: Int?
  private var redirects = 0
  private var extensions = 0
  private var pausedMilliseconds = 0
  /// Why no leader was found, for the error.
  var reason = "no replica has answered"

  /// - Parameter start: when the request began, if not now.
  init(deadlineMilliseconds: Int, _ reach: ShardReach, start: UInt64? = nil) {
    (deadline, self.reach, self.start) = (loopTime(inMilliseconds: deadlineMilliseconds), reach, start ?? Loop.now)
  }

  /// Adds time that a node spent working on the request rather than searching. An unreachable node also costs time, so
  /// this is limited to a few times.
  func extend(byNanoseconds time: UInt64) {
    guard extensions < 3, time > 1_000_000_000 else { return }
    extensions += 1
    deadline += time
  }

  /// The replicas in turn, starting with a random one.
  func next(_ replicas: [NodeID]) -> NodeID {
    let chosen = place.map { ($0 + 1) % replicas.count } ?? Int.random(in: 0..<replicas.count)
    place = chosen
    return replicas[chosen]
  }

  /// Whether to follow a redirect at once. Every fourth one waits, because replicas may name each other in a circle
  /// until they agree.
  func follows(_ node: NodeID) -> Bool {
    redirects += 1
    return redirects % 4 != 0
  }

  /// Waits, briefly as long as a quick election takes, then longer each time. Returns false when the time is over.
  func pause() async -> Bool {
    reach.hasMiss = true
    guard Loop.now < deadline, !reach.givesUp(since: start), !Task.isCancelled else { return false }
    let pause = pausedMilliseconds < 100 ? 4 : min(pausedMilliseconds / 8, 250)
    pausedMilliseconds += pause
    try? await loopSleep(milliseconds: pause)
    return true
  }
}
