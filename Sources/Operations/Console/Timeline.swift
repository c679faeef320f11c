import EventLoop
import Metadata
import MetadataAudit
import MetadataClient

/// The images of the past, for the console's slider. It keeps the records that have changed definitions, routes or nodes, and an image
/// after every few; those share most of their memory. So its images lack open transactions, notes and the positions of sequences.
@LoopActor
final class Timeline {
  struct Step {
    var index: UInt64
    var timeMicroseconds: Int64
    var principal: String
    var events: [Event]
    /// The tables of the migrations that it plans. A later image may lack their tablets.
    var movedTables: [UInt64: String] = [:]
  }

  private static let stepsPerImage = 64
  /// Earlier moments come from the meta nodes.
  private static let maximumSteps = 200_000
  private static let families = EventFamily.allCases.filter { $0 != .transactions && $0 != .notes }

  private let client: MetadataClient
  private(set) var steps: [Step] = []
  /// Before step 0, 64, 128, …
  private var images: [Image] = []
  private var newest = Image()
  /// It has all steps up to this record.
  private(set) var reachedIndex: UInt64 = 0
  private(set) var isReady = false
  /// false once it has used an image that the meta nodes could not verify.
  private(set) var isVerified = true
  private var isLoading = false
  /// What has come while it loads; nil if that has a gap.
  private var arrived: [Record]?
  private var fetched: Image?

  init(_ client: MetadataClient) {
    self.client = client
    client.observe { [weak self] change in
      guard let self else { return }
      guard let record = change.record else { return (isReady, arrived) = (false, nil) }
      guard isReady else { return record.isRoutine ? () : arrived?.append(record) ?? () }
      if !record.isRoutine { add(record.shown) }
      reachedIndex = max(reachedIndex, record.index)
    }
  }

  /// Loads the history in the background, unless it has it.
  func start() {
    guard !isReady, !isLoading else { return }
    isLoading = true
    LoopActor.start { [self] in
      if (try? await load()) == nil { try? await loopSleep(milliseconds: 1000) }
      (isLoading, arrived) = (false, nil)
    }
  }

  private func load() async throws {
    (steps, images, newest, reachedIndex, arrived) = ([], [], Image(), 0, [])
    let present = client.image.index
    var query = HistoryQuery()
    query.to = 0
    let head = try await client.search(query).head
    if !head.isComplete {
      (newest, isVerified) = try await client.auditedImage(at: .index(head.firstImageIndex))
      reachedIndex = newest.index
    }
    (query.skipsRoutine, query.selection.kinds) = (true, Set(Self.families.map(\.rawValue)))
    (query.from, query.to) = (reachedIndex + 1, present)
    try await client.search(query) { found in
      for one in found { add(one.record) }
      // Let requests in.
      try await loopSleep(milliseconds: 0)
    }
    guard let arrived else { return }
    for record in arrived { add(record.shown) }
    (reachedIndex, isReady) = (max(reachedIndex, client.image.index), true)
  }

  private func add(_ record: Record) {
    let events = record.events.filter { Self.families.contains($0.family) }
    guard !events.isEmpty, record.index > reachedIndex else { return }
    if steps.count >= Self.maximumSteps {
      steps.removeFirst(100 * Self.stepsPerImage)
      images.removeFirst(100)
    }
    if steps.count % Self.stepsPerImage == 0 { images.append(newest) }
    steps.append(
      Step(index: record.index, timeMicroseconds: record.timeMicroseconds, principal: record.principal, events: events))
    for event in events { newest.apply(event, at: record.index) }
    for case .migration(.planned(let plan)) in events {
      steps[steps.count - 1].movedTables[plan.id.rawValue] = newest.tableName(of: plan)
    }
    (newest.index, reachedIndex) = (record.index, record.index)
  }

  /// The number of steps up to a record.
  func count(through index: UInt64) -> Int {
    var (low, high) = (0, steps.count)
    while low < high {
      let middle = (low + high) / 2
      if steps[middle].index <= index { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// nil if the record is not loaded.
  func step(at index: UInt64) -> Step? { steps[..<count(through: index)].last.flatMap { $0.index == index ? $0 : nil } }

  /// - Parameter index: nil: the present.
  func image(at index: UInt64?) async throws -> Image {
    guard let index, index != client.image.index else { return client.image }
    guard index < client.image.index else {
      throw ConsoleRefusal(404, "Record \(index) is still to come: the log ends at \(client.image.index).")
    }
    guard index <= reachedIndex, let first = images.first, index >= first.index else { return try await fetch(index) }
    let count = count(through: index)
    let place = min(count / Self.stepsPerImage, images.count - 1)
    var image = images[place]
    for step in steps[(place * Self.stepsPerImage)..<count] {
      for event in step.events { image.apply(event, at: step.index) }
    }
    image.index = index
    return image
  }

  private func fetch(_ index: UInt64) async throws -> Image {
    if let fetched, fetched.index == index { return fetched }
    do throws(MetadataError) {
      var (image, isProved) = try await client.auditedImage(at: .index(index), allowsPruned: true)
      image.index = index
      (fetched, isVerified) = (image, isVerified && isProved)
      return image
    } catch {
      if case .compacted(let reason) = error {
        throw ConsoleRefusal(404, "Record \(index) is no longer kept: \(reason).")
      }
      throw error
    }
  }
}
