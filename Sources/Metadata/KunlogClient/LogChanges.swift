import Metadata
import MetadataClient
import MetadataWire

/// See `LogClient.changes(after:)`. It ends when the client is closed or the task is cancelled.
public struct LogChanges: AsyncSequence, Sendable {
  let records: LogRecords
  /// Stays connected while this is used.
  let client: LogClient

  /// Each iterator starts at the same record.
  public func makeAsyncIterator() -> Iterator { Iterator(records: records.makeAsyncIterator(), client: client) }

  /// Reads ahead by up to 256 changes.
  public struct Iterator: AsyncIteratorProtocol {
    var records: LogRecords.Iterator
    let client: LogClient

    /// Waits for the next change; nil at the end.
    public mutating func next() async throws(LogError) -> LogChange? { try await next(isolation: nil) }

    /// The same, without leaving the caller's actor.
    public mutating func next(isolation: isolated (any Actor)?) async throws(LogError) -> LogChange? {
      do throws(MetadataError) { return try await records.next(isolation: isolation).map(LogChange.init) } catch {
        throw LogError(error)
      }
    }
  }
}

/// One record. If the meta nodes no longer keep the next records, one change stands for all of them.
public struct LogChange: Sendable {
  let change: MetadataClient.Change

  /// The record's place in the log. Indexes rise, with gaps.
  public var index: UInt64 { change.after.index }
  /// The metadata without this change.
  public var before: ClusterImage { ClusterImage(change.before) }
  /// The metadata with it.
  public var after: ClusterImage { ClusterImage(change.after) }
  /// What has happened, in order.
  public var events: [LogEvent] { change.events.map(LogEvent.init) }
  /// Who asked for it; nil if it stands for several records.
  public var principal: String? { change.record?.principal }
  /// When it was recorded, in microseconds since 1970; nil likewise.
  public var timeMicroseconds: Int64? { change.record?.timeMicroseconds }

  /// `before` is nil for a new tablet, `after` for a dropped one.
  public var routeChanges: [(before: Route?, after: Route?)] {
    let named = change.record?.events.compactMap { event -> TabletID? in
      switch event {
      case .tabletCreated(let tablet): tablet.id
      case .tabletDropped(let id): id
      case .migration(.routed(let route)): route.tabletID
      default: nil
      }
    }
    let tablets = Set(named ?? Array(change.before.tablets.keys) + change.after.tablets.keys)
    return tablets.sorted().map { (before.route($0), after.route($0)) }.filter { $0.0?.epoch != $0.1?.epoch }
  }
}

/// One fact of a record.
public struct LogEvent: Sendable {
  let event: Event

  /// `TableCreated`, `TabletRouted`, …
  public var kind: String { event.kind }
  /// `catalog`, `migrations`, …
  public var family: String { event.family.rawValue }
  /// As an `Event` of event.proto.
  public var json: String { (try? (event.masked ?? event).json()) ?? "{}" }
}
