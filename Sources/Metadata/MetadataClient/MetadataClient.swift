import EventLoop
import Logging
import Metadata
import MetadataWire
import RPC

/// A process's view of the metadata log: an image kept up to date by a subscription, and appends that find the leader.
///
/// The image only moves forward, record by record, each checked against the chain; it jumps over compacted records. If
/// the followed meta node fails or falls silent, the client continues at another one, without gaps or duplicates.
/// Everything runs on the loop; observers are called in the order added, before tasks that wait for an index resume.
@LoopActor
package final class MetadataClient {
  /// A change of the image.
  package struct Change: Sendable {
    /// nil if the image has jumped over compacted records, or has applied a summary.
    package var record: Record?
    package var before: Image
    package var after: Image
    /// Set if it has replaced records. Only observers `withOutcomes` get such changes.
    package var summary: OutcomeSummary?

    /// The record's events; for a jump, events that lead from the old image to the new one. Those are computed on
    /// demand: for a large catalog they are larger than the catalog.
    package var events: [Event] { record?.events ?? ImageTransition(from: before, to: after).events }
  }

  /// The options of a client.
  package struct Configuration: Sendable {
    /// Initial meta nodes; later also those in the image.
    package var endpoints: [MetadataEndpoint]
    package var tls: TLSConfiguration?
    /// The requester if a request names none: `compute 7`.
    package var principal: String
    /// Rejects the log of any other cluster.
    package var clusterID: ClusterID?
    /// How long an append is tried by default.
    package var appendTimeoutMilliseconds = 10_000
    /// How long a request for history or a proof is repeated while no meta node can serve it.
    package var historyPatienceMilliseconds = 5_000
    /// The file that keeps the known meta nodes, so that a later start finds the group even if none of the configured
    /// ones belongs to it any more; nil: none.
    package var endpointsFile: String?
    /// Set if the image need not have the decisions of others.
    package var summaryReader: OutcomeSummary.Reader?
    /// Whether it asks for the secrets of seals: to check passwords, or to keep a copy of the metadata.
    package var readsSecrets = false
    /// Whether it gets the verifiers in records of older versions, without which their hashes cannot be checked.
    package var readsOlderVerifiers = true
    package init(
      endpoints: [MetadataEndpoint], tls: TLSConfiguration? = nil, principal: String, clusterID: ClusterID? = nil
    ) {
      self.endpoints = endpoints
      self.tls = tls
      self.principal = principal
      self.clusterID = clusterID
    }
  }

  package let configuration: Configuration
  /// The result of all received records.
  package private(set) var image = Image()
  /// Whether the first image has arrived.
  package private(set) var isReady = false
  /// Why this program can no longer follow the log: the cluster was upgraded beyond it. The client has then stopped.
  package private(set) var outdated: String?
  /// Called once if that happens; the process should end.
  package var onOutdated: (@LoopActor (String) -> Void)?
  /// The meta node being followed, if any.
  package var followed: MetadataEndpoint? { log?.followed }
  /// The last reported state of that node, about once a second.
  package var follower: MetadataFollower? { log?.follower }
  /// When a meta node last sent something, on `Loop.now`'s clock; 0: never.
  private(set) var lastHeard: UInt64 = 0
  /// The same, without the bookmarks of nodes that know no leader.
  private var lastNews: UInt64 = 0

  /// How long this client, or the node that it follows, has heard nothing of a leader.
  package var silenceMilliseconds: UInt64 {
    max((Loop.now - min(lastNews, Loop.now)) / 1_000_000, follower?.contactMilliseconds ?? 0)
  }

  let channels: MetadataChannels
  let watch: LeaderWatch
  let openAppends: OpenAppends
  let logger: Logger
  /// Unique per client and start, so that its requests differ from all others.
  let requestClient: String
  var lastSequence: UInt64 = 0
  var appends = AppendGate()

  private var observers: [(withOutcomes: Bool, body: @LoopActor (Change) -> Void)] = []
  private var waiters = IndexWaiters()
  private var log: LogFollower?
  private(set) var isStopped = false
  private var readyWaiters: [UnsafeContinuation<Void, Never>] = []
  /// Consumers that read records at their own pace; they end with the client.
  var consumers: [ObjectIdentifier: RecordFeed] = [:]
  /// A meta node's records did not continue the image: start again with an image.
  private var needsImage = false

  package init(_ configuration: Configuration) {
    precondition(!configuration.endpoints.isEmpty, "a metadata client needs an endpoint")
    self.configuration = configuration
    channels = MetadataChannels(configuration)
    watch = LeaderWatch(channels)
    openAppends = OpenAppends(channels, watch)
    logger = Logger(label: "metadata")
    var random = SystemRandomNumberGenerator()
    requestClient =
      String(configuration.principal.prefix(32)) + "/" + String(random.next() as UInt64, radix: 16)
  }

  /// Starts to follow the log. Returns at once; see `ready`.
  package func start() {
    guard log == nil, !isStopped else { return }
    channels.refresh(image)
    let log = LogFollower(
      channels, logger, request: { [weak self] in self?.nextRequest },
      refused: { [weak self] error in
        guard case .outdated(let reason) = error else { return false }
        self?.end(outdated: reason)
        return true
      },
      take: { [weak self] message throws(MetadataError) in try self?.take(message) })
    self.log = log
    log.start()
  }

  /// Returns once the first image has arrived, or the client is stopped.
  package func ready() async {
    guard !isReady, !isStopped else { return }
    await withUnsafeContinuation { readyWaiters.append($0) }
  }

  /// Ends the subscription and everything that waits.
  package func stop() {
    guard !isStopped else { return }
    isStopped = true
    log?.stop()
    watch.stop()
    channels.close()
    waiters.failAll(.stopped)
    resumeReadyWaiters()
    for consumer in consumers.values { consumer.stop() }
    consumers = [:]
  }

  /// Calls the body after each change of the image, as long as the client lives.
  ///
  /// - Parameter withOutcomes: also after records that only concern the outcomes of transactions.
  package func observe(withOutcomes: Bool = true, _ body: @escaping @LoopActor (Change) -> Void) {
    observers.append((withOutcomes, body))
  }

  /// Returns once the image contains the record at the index, and all before it.
  package func wait(for index: UInt64, timeoutMilliseconds: Int = 10_000) async throws(MetadataError) {
    guard image.index < index else { return }
    guard !isStopped else { throw .stopped }
    try await waiters.wait(for: index, timeoutMilliseconds: timeoutMilliseconds) { [self] in self.image.index }
  }

  /// Returns once the image contains what was just appended. If the followed node has sent nothing new meanwhile, it
  /// may be cut off or removed from the group: the client switches to another one.
  func follow(to index: UInt64, timeoutMilliseconds: Int) async throws(MetadataError) {
    guard image.index < index else { return }
    let before = image.index
    let timer = LoopTimer(afterMilliseconds: RoundTrip.extend(Self.lagMilliseconds)) { [weak self] in
      guard let self, self.image.index == before, self.isReady else { return }
      self.log?.leave()
    }
    defer { timer.cancel() }
    try await wait(for: index, timeoutMilliseconds: timeoutMilliseconds)
  }

  private static let lagMilliseconds = 200

  // Following.

  private var nextRequest: MetadataSubscription.Request {
    var request = MetadataSubscription.Request()
    request.clusterID = configuration.clusterID
    request.afterIndex = image.index
    request.allowsImage = true
    request.wantsImage = !isReady || needsImage
    (request.summaryReader, request.readsSecrets) = (configuration.summaryReader, configuration.readsSecrets)
    return request
  }

  private func take(_ message: MetadataSubscription.Message) throws(MetadataError) {
    lastHeard = Loop.now
    switch message {
    case .heartbeat, .bookmark: if follower == nil || follower?.leaderID != nil { lastNews = lastHeard }
    case .record, .summary, .image: lastNews = lastHeard
    }
    switch message {
    case .heartbeat: break
    case .bookmark: becomeReady()
    case .record(let record):
      // The image already contains it, after a new one was requested.
      guard record.index > image.index else { return }
      guard record.continues(image) else {
        needsImage = true
        throw .malformed(
          "record \(record.index), which follows \(record.previousIndex) "
            + "with a hash other than the one known here at \(image.index)")
      }
      let new = image.applying(record)
      try checkLevel(of: new)
      move(to: new, by: record)
    case .summary(let summary):
      guard summary.continues(image) else {
        needsImage = true
        throw .malformed("a summary up to \(summary.index) that does not continue record \(image.index)")
      }
      let change = Change(record: nil, before: image, after: summary.applied(to: image), summary: summary)
      image = change.after
      for observer in observers where observer.withOutcomes { observer.body(change) }
      waiters.reached(image.index)
    case .image(let new):
      guard new.index >= image.index,
        configuration.clusterID == nil || new.clusterID == nil
          || new.clusterID == configuration.clusterID
      else { throw .malformed("an image at \(new.index) that does not continue the one at \(image.index)") }
      try checkLevel(of: new)
      needsImage = false
      if new.index > image.index || !isReady { move(to: new, by: nil) }
      becomeReady()
    }
  }

  private func checkLevel(of new: Image) throws(MetadataError) {
    let level = new.featureLevel
    guard level <= FeatureLevel.current else { throw .outdated(FeatureLevel.outdatedText(level)) }
    guard !FeatureLevel.isBetweenReleases(level) else { throw .outdated(FeatureLevel.betweenReleasesText(level)) }
  }

  private func end(outdated reason: String) {
    guard outdated == nil, !isStopped else { return }
    outdated = reason
    logger.error("the metadata log can no longer be followed: \(reason)")
    waiters.failAll(.outdated(reason))
    stop()
    onOutdated?(reason)
  }

  private func move(to new: Image, by record: Record?) {
    let before = image
    image = new
    if record?.events.contains(where: { $0.family == .nodes }) ?? true { channels.refresh(new) }
    let change = Change(record: record, before: before, after: new)
    // An abort also drops its transaction's definitions.
    let isOutcome = record?.isOnlyOutcomes == true && before.transactions.definitions.isEmpty
    for observer in observers where observer.withOutcomes || !isOutcome { observer.body(change) }
    waiters.reached(new.index)
  }

  private func becomeReady() {
    guard !isReady else { return }
    isReady = true
    resumeReadyWaiters()
  }

  private func resumeReadyWaiters() {
    let waiting = readyWaiters
    readyWaiters = []
    for waiter in waiting { waiter.resume() }
  }
}
