import EventLoop
import Metadata
import RPC

/// Detects that a node has stopped answering while another one leads: a hung leader, or one behind a network that drops
/// packets, keeps its connections, and only a timeout would reveal it.
///
/// If a request gets no answer for a while, the other nodes are asked for the leader; if they name another one, the
/// request is cancelled and repeated there under the same request id. A leader that is only slow is not affected.
@LoopActor
final class LeaderWatch {
  private struct Question {
    let endpoint: MetadataEndpoint
    let since: UInt64
    let cancel: @LoopActor () -> Void
  }

  private let channels: MetadataChannels
  private var questions: [UInt64: Question] = [:]
  private var lastNumber: UInt64 = 0
  private var timer: LoopTimer?
  private var suspects: Set<MetadataEndpoint> = []

  /// An append takes one round trip to the leader and one from there to its followers.
  private static var patienceMilliseconds: Int { RoundTrip.extend(150, trips: 2) }
  private static let tickMilliseconds = 50

  init(_ channels: MetadataChannels) { self.channels = channels }

  /// Watches a request; pass the number to `end`.
  func begin(to endpoint: MetadataEndpoint, cancel: @escaping @LoopActor () -> Void) -> UInt64 {
    lastNumber += 1
    questions[lastNumber] = Question(endpoint: endpoint, since: Loop.now, cancel: cancel)
    if timer == nil {
      timer = LoopTimer(afterMilliseconds: Self.tickMilliseconds, repeatMilliseconds: Self.tickMilliseconds) {
        [weak self] in self?.tick()
      }
    }
    return lastNumber
  }

  func end(_ number: UInt64) { questions[number] = nil }

  func stop() {
    timer?.cancel()
    timer = nil
  }

  private func tick() {
    // Kept while requests come and go, so that a busy client does not set a timer for each.
    guard !questions.isEmpty else { return stop() }
    let now = Loop.now
    for question in questions.values
    where now - question.since >= UInt64(Self.patienceMilliseconds) * 1_000_000
      && suspects.insert(question.endpoint).inserted
    {
      Task { @LoopActor in
        await self.ask(about: question.endpoint)
        self.suspects.remove(question.endpoint)
      }
    }
  }

  private func ask(about suspect: MetadataEndpoint) async {
    for endpoint in channels.others(than: suspect) {
      guard questions.values.contains(where: { $0.endpoint == suspect }), timer != nil else { return }
      guard
        let status = try? await MetadataStatus.ask(
          channels.channel(endpoint), missesLeader: true, timeoutMilliseconds: RoundTrip.extend(200)),
        let leader = status.leaderAddress, leader != suspect
      else { continue }
      channels.leader = leader
      for (number, question) in questions.sorted(by: { $0.key < $1.key }) where question.endpoint == suspect {
        questions[number] = nil
        question.cancel()
      }
      return
    }
  }
}
