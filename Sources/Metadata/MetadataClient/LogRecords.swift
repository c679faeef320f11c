import EventLoop
import Metadata

/// Where a consumer of records starts.
package enum RecordStart: Sendable, Hashable {
  /// With the first record.
  case beginning
  /// After the record with this index, usually the last acknowledged one (`ConsumerPosition`).
  case after(UInt64)
  /// After the client's current image.
  case present
}

extension MetadataClient {
  /// The records from a position on, each with the images before and after it:
  ///
  ///     for try await change in client.records(from: .after(position.index ?? 0)) {
  ///       …
  ///       try await position.acknowledge(change.after.index)
  ///     }
  ///
  /// Records arrive once and in order, from any meta node, and are checked against the hash chain. A step without a
  /// record replaces records that no meta node has any more, neither in its log nor in its archive: its events turn the
  /// image before into the one after. At most `bufferedSteps` are buffered for a slow consumer, the rest stays at the
  /// meta node. The sequence ends with the client or the consuming task; each iterator starts again from `start`.
  /// - Parameter filter: the records to return; images contain the others too. If neither images nor the other records
  ///   are needed, a filtered stream (`MetadataSubscription`) transfers less.
  /// - Throws: from the iterator: `refused` and similar errors if no meta node could serve it.
  package func records(
    from start: RecordStart = .present, filter: SubscriptionFilter = SubscriptionFilter(), bufferedSteps: Int = 256
  ) -> LogRecords {
    LogRecords(client: self, start: start, filter: filter, bufferedSteps: max(1, bufferedSteps))
  }
}

/// See `MetadataClient.records`.
package struct LogRecords: AsyncSequence, Sendable {
  package typealias Element = MetadataClient.Change
  package typealias Failure = MetadataError

  let client: MetadataClient
  let start: RecordStart
  let filter: SubscriptionFilter
  let bufferedSteps: Int

  package func makeAsyncIterator() -> Iterator { Iterator(records: self) }

  package struct Iterator: AsyncIteratorProtocol {
    fileprivate let records: LogRecords
    private var handle: Handle?

    fileprivate init(records: LogRecords) { self.records = records }

    package mutating func next() async throws(MetadataError) -> Element? { try await next(isolation: nil) }

    package mutating func next(isolation: isolated (any Actor)?) async throws(MetadataError) -> Element? {
      if handle == nil { handle = Handle(feed: await RecordFeed.begin(records)) }
      guard let feed = handle?.feed else { return nil }
      return try await feed.next()
    }

    /// Ends the feed when the last copy of the iterator is released.
    private final class Handle: Sendable {
      let feed: RecordFeed
      init(feed: RecordFeed) { self.feed = feed }
      deinit { LoopActor.post { [feed] in feed.stop() } }
    }
  }
}

/// One consumer's feed of the log.
@LoopActor
final class RecordFeed {
  private weak var client: MetadataClient?
  private let filter: SubscriptionFilter
  private let bufferedSteps: Int
  private var image: Image
  private var needsImage = false
  private var follower: LogFollower?
  /// Steps not yet taken by the consumer; the next one is at `first`.
  private var steps: [MetadataClient.Change] = []
  private var first = 0
  private var failure: MetadataError?
  private var isStopped = false
  private var consumer: UnsafeContinuation<Void, Never>?
  private var producer: UnsafeContinuation<Void, Never>?

  private init(_ records: LogRecords, _ image: Image) {
    client = records.client
    filter = records.filter
    bufferedSteps = records.bufferedSteps
    self.image = image
  }

  static func begin(_ records: LogRecords) async -> RecordFeed {
    let client = records.client
    client.start()
    await client.ready()
    do throws(MetadataError) {
      let feed = RecordFeed(records, try await startImage(records.start, client))
      feed.follow(client)
      return feed
    } catch {
      let feed = RecordFeed(records, client.image)
      if case .compacted = error {
        // No history goes back that far: start with the difference between nothing and the current image.
        feed.image = Image()
        feed.needsImage = true
        feed.follow(client)
      } else {
        feed.failure = error
      }
      return feed
    }
  }

  private static func startImage(_ start: RecordStart, _ client: MetadataClient) async throws(MetadataError) -> Image {
    switch start {
    case .present: return client.image
    case .beginning, .after(0): return Image()
    case .after(let index):
      try await client.wait(for: index)
      return client.image.index == index ? client.image : try await client.image(at: .index(index))
    }
  }

  private func follow(_ client: MetadataClient) {
    guard !client.isStopped else { return stop() }
    client.consumers[ObjectIdentifier(self)] = self
    let follower = LogFollower(
      client.channels, client.logger, request: { [weak self] in self?.request },
      refused: { [weak self] in self?.fails($0) ?? true },
      take: { [weak self] message throws(MetadataError) in try await self?.take(message) })
    self.follower = follower
    follower.start()
  }

  private var request: MetadataSubscription.Request? {
    guard !isStopped, let client else { return nil }
    var request = MetadataSubscription.Request()
    request.clusterID = client.configuration.clusterID ?? client.image.clusterID
    request.afterIndex = image.index
    (request.wantsImage, request.readsSecrets) = (needsImage, client.configuration.readsSecrets)
    // If the archive does not go back far enough, the first record reveals it: it does not continue the image.
    request.readsArchive = !needsImage
    return request
  }

  /// Whether the consumer must get the error.
  private func fails(_ error: MetadataError) -> Bool {
    guard case .refused = error else { return false }
    failure = error
    wakeConsumer()
    return true
  }

  private func take(_ message: MetadataSubscription.Message) async throws(MetadataError) {
    switch message {
    case .bookmark, .heartbeat, .summary: return
    case .record(let record):
      guard record.index > image.index else { return }
      guard record.continues(image) else {
        needsImage = true
        throw .malformed("record \(record.index), which does not follow \(image.index)")
      }
      let before = image
      image = image.applying(record)
      guard filter.passes(record, before: before) else { return }
      add(MetadataClient.Change(record: record, before: before, after: image))
    case .image(let new):
      guard new.index >= image.index else { throw .malformed("an image at \(new.index), before \(image.index)") }
      needsImage = false
      guard new.index > image.index else { return }
      let before = image
      image = new
      add(MetadataClient.Change(record: nil, before: before, after: new))
    }
    while steps.count - first >= bufferedSteps, !isStopped {
      await withUnsafeContinuation { producer = $0 }
    }
  }

  private func add(_ step: MetadataClient.Change) {
    steps.append(step)
    wakeConsumer()
  }

  /// The number of steps that wait for the consumer.
  var waitingSteps: Int { steps.count - first }

  /// The next step; nil at the end.
  func next() async throws(MetadataError) -> MetadataClient.Change? {
    while true {
      guard !Task.isCancelled else {
        stop()
        return nil
      }
      if first < steps.count { return takeFirst() }
      if let failure { throw failure }
      guard !isStopped else { return nil }
      await withTaskCancellationHandler {
        await withUnsafeContinuation { consumer = $0 }
      } onCancel: {
        LoopActor.post { self.wakeConsumer() }
      }
    }
  }

  private func takeFirst() -> MetadataClient.Change {
    let step = steps[first]
    first += 1
    if first == steps.count || first >= 64 {
      // Releases their images.
      steps.removeFirst(first)
      first = 0
    }
    if waitingSteps <= bufferedSteps / 2 {
      producer?.resume()
      producer = nil
    }
    return step
  }

  private func wakeConsumer() {
    consumer?.resume()
    consumer = nil
  }

  func stop() {
    guard !isStopped else { return }
    isStopped = true
    follower?.stop()
    client?.consumers[ObjectIdentifier(self)] = nil
    producer?.resume()
    producer = nil
    wakeConsumer()
  }
}
