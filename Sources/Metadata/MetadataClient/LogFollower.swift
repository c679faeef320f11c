import EventLoop
import Logging
import Metadata

/// Follows the log at one meta node after another and passes each message to its owner. If the stream ends or falls
/// silent, or the node loses its leader, it continues at the next node, from the owner's position. All reconnecting happens here; the owner, which
/// has the records, checks for gaps and duplicates.
@LoopActor
final class LogFollower {
  typealias Message = MetadataSubscription.Message

  /// Idle meta nodes send a bookmark every 1 to 1.25 s.
  private static let silenceMilliseconds = 1500
  /// The shortest stay at a node without a leader, because the other nodes may have none either.
  private static let stayNanoseconds: UInt64 = 500_000_000

  /// Where the next stream starts; nil: none is needed any more.
  private let request: @LoopActor () -> MetadataSubscription.Request?
  /// Handles a message; reading pauses meanwhile. An error ends the stream, and the next one starts at another node.
  private let take: @LoopActor (Message) async throws(MetadataError) -> Void
  /// Receives a stream's error; returns true if other nodes would repeat it.
  private let refused: @LoopActor (MetadataError) -> Bool
  private let channels: MetadataChannels
  private let logger: Logger
  private var turn: MetadataChannels.Turn
  private var task: Task<Void, Never>?
  private var subscription: MetadataSubscription?
  private(set) var isStopped = false
  /// The meta node being followed, if any.
  private(set) var followed: MetadataEndpoint?
  /// The last reported state of that node.
  var follower: MetadataFollower? { subscription?.follower }

  /// - Parameter refused: whether to stop, for an error that another node would repeat.
  init(
    _ channels: MetadataChannels, _ logger: Logger, request: @escaping @LoopActor () -> MetadataSubscription.Request?,
    refused: @escaping @LoopActor (MetadataError) -> Bool = { _ in false },
    take: @escaping @LoopActor (Message) async throws(MetadataError) -> Void
  ) {
    self.channels = channels
    self.logger = logger
    self.request = request
    self.refused = refused
    self.take = take
    turn = channels.firstTurn()
  }

  /// Starts; returns at once.
  func start() {
    guard task == nil, !isStopped else { return }
    task = LoopActor.start { [weak self] in
      while let self, !self.isStopped { await self.followOne() }
    }
  }

  func stop() {
    guard !isStopped else { return }
    isStopped = true
    task?.cancel()
    subscription?.cancel()
  }

  /// Leaves the current node; another one is next.
  func leave() { subscription?.cancel() }

  private func followOne() async {
    guard let request = request() else { return stop() }
    let endpoint = channels.endpoint(at: turn)
    let subscription = MetadataSubscription(request, on: channels.channel(endpoint))
    // The first message keeps the longer default if it is an image, or if the last node sent nothing: all may be slow.
    if turn.failures == 0, !request.wantsImage { subscription.silenceMilliseconds = Self.silenceMilliseconds }
    let stayUntil = Loop.now + Self.stayNanoseconds
    self.subscription = subscription
    followed = endpoint
    var heardOf = false
    var isRefused = false
    do throws(MetadataError) {
      while !isStopped, let message = try await subscription.next() {
        heardOf = true
        subscription.silenceMilliseconds = Self.silenceMilliseconds
        try await take(message)
        if let state = subscription.follower, state.leaderID == nil, state.heardAt > stayUntil {
          throw MetadataError.unavailable("it knows no leader, and may be cut off")
        }
      }
    } catch {
      if !isStopped {
        logger.info("following \(endpoint) ended: \(error)")
        isRefused = refused(error)
      }
    }
    subscription.cancel()
    self.subscription = nil
    followed = nil
    turn.ended(heardOf: heardOf)
    if isRefused { stop() }
    if !isStopped { try? await loopSleep(milliseconds: channels.backoffMilliseconds(turn)) }
  }
}
