import EventLoop
import Metadata
import MetadataClient
import SQLTypes
import StorageModel

/// The catalogs of the retention period, in which `kunlog.as_of` looks up past privileges.
///
/// A change counts from its arrival here, on the loop's clock, so that no wrong clock of a meta node can backdate a GRANT.
@LoopActor
final class PastCatalogs {
  private static let maximumChanges = 100_000
  /// The meta nodes compute the catalogs before older changes.
  private static let keptImages = 32
  private static let fetchedImages = 4
  /// The arrival of a record that took longer says nothing about its time.
  private static let delayMicroseconds: UInt64 = 2_000_000
  private static var now: Int64 { Int64(Loop.now / 1000) }

  private let client: MetadataClient
  /// With the metadata before each.
  private var changes: ArraySlice<(time: Int64, index: UInt64, image: Image?)> = []
  /// `changes` has all from this time on.
  private var completeSince = PastCatalogs.now
  /// No role has been created or altered from this time on.
  private var sameRolesSince = PastCatalogs.now
  private var fetched: [(moment: HistoryMoment, image: Image)] = []

  init(_ client: MetadataClient) { self.client = client }

  func note(_ change: MetadataClient.Change) {
    guard change.record?.events.contains(where: \.mayChangeAccess) != false else { return }
    let now = Self.now
    if change.record?.events.contains(where: \.definesRole) != false { sameRolesSince = now }
    guard let record = change.record,
      (Loop.wallClockMicroseconds() - record.timeMicroseconds).magnitude < Self.delayMicroseconds
    else { return (changes, completeSince) = ([], now) }
    changes.append((now, change.before.index, change.before))
    if changes.count > Self.keptImages { changes[changes.endIndex - Self.keptImages - 1].image = nil }
    let oldest = now - Int64(Retention(change.after).seconds) * 1_000_000
    while let first = changes.first, first.time < oldest || changes.count > Self.maximumChanges {
      completeSince = changes.removeFirst().time
    }
  }

  func isKnownSuperuser(_ role: ObjectID, since time: Int64) -> Bool {
    // The bootstrap role cannot lose the attribute.
    role == WellKnown.firstRole
      || client.image.roles[role]?.isSuperuser == true && Self.onLoopClock(time) >= sameRolesSince
  }

  private static func onLoopClock(_ time: Int64) -> Int64 { time - Loop.wallClockMicroseconds() + now }

  /// See `MetadataAccess.catalog(at:)`.
  func catalog(at time: Int64) async throws(SQLError) -> Image {
    guard let state = state(at: time) else { return try await fetch(.time(microseconds: time)) }
    if let image = state.image { return image }
    return try await fetch(.index(state.index))
  }

  func kept(at time: Int64) -> Image? { state(at: time)?.image }

  /// nil if the changes since that time are unknown.
  private func state(at time: Int64) -> (index: UInt64, image: Image?)? {
    let moment = Self.onLoopClock(time)
    guard moment >= completeSince else { return nil }
    let next = changes.reversed().prefix { $0.time > moment }.last
    return next.map { ($0.index, $0.image) } ?? (client.image.index, client.image)
  }

  private func fetch(_ moment: HistoryMoment) async throws(SQLError) -> Image {
    if let known = fetched.first(where: { $0.moment == moment }) { return known.image }
    do throws(MetadataError) {
      let image = try await client.auditedImage(at: moment, timeoutMilliseconds: 10_000).image
      fetched = fetched.suffix(Self.fetchedImages - 1) + [(moment, image)]
      return image
    } catch {
      switch error {
      case .compacted(let reason), .refused(let reason), .inFuture(let reason):
        throw SQLError(
          .snapshotTooOld, "snapshot too old",
          detail: "The privileges of that moment are unknown: \(reason).",
          hint: "Read a later moment.")
      default: throw error.sqlError
      }
    }
  }
}

extension Event {
  fileprivate var mayChangeAccess: Bool {
    switch self {
    case .sequenceReserved, .sequenceValueSet, .commentChanged: false
    default: family == .catalog || family == .roles
    }
  }

  fileprivate var definesRole: Bool {
    if case .privilege = self { false } else { family == .roles }
  }
}
