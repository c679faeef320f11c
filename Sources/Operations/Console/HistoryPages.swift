import ArgumentParser
import EventLoop
import Foundation
import Metadata
import MetadataAudit
import MetadataClient
import Reports

/// What every page shows: who is logged in, where the log ends, and the slider.
struct HeadPage: Encodable {
  struct Moment: Encodable {
    var record: UInt64
    /// Of the slider, from 1; 0: before its first.
    var step: Int
    /// Of the last change up to it.
    var timeMilliseconds: Int64?
    var summary: String?
    var isVerified: Bool
  }

  var user: String
  var role: String
  var cluster: String
  var index: UInt64
  /// Set if no meta node with a leader has been heard for some time.
  var silentSeconds: UInt64?
  var steps: Int
  var lastChange: UInt64?
  var isLoading: Bool
  /// For the parameter `step` or `at`.
  var moment: Moment?

  @LoopActor
  init(_ request: ConsoleRequest, _ client: MetadataClient, _ timeline: Timeline) async throws {
    (user, role, cluster, index) = (request.name, request.role.rawValue, client.image.clusterName, client.image.index)
    (steps, lastChange, isLoading) = (timeline.steps.count, timeline.steps.last?.index, !timeline.isReady)
    if client.silenceMilliseconds > 3000 { silentSeconds = client.silenceMilliseconds / 1000 }
    var record: UInt64? = try request.number("at")
    if let step: Int = try request.number("step"), steps > 0 {
      record = timeline.steps[min(max(step, 1), steps) - 1].index
    }
    guard let record else { return }
    let count = timeline.count(through: record)
    let last = count > 0 && record <= timeline.reachedIndex ? timeline.steps[count - 1] : nil
    moment = Moment(
      record: record, step: count, timeMilliseconds: last.map { $0.timeMicroseconds / 1000 },
      summary: last.map {
        "\($0.events.compactMap(\.statement).first?.text.prefix(120) ?? $0.events[0].kind[...]), by \($0.principal)"
      }, isVerified: timeline.isVerified)
  }
}

struct RecordView: Encodable {
  struct Line: Encodable {
    var kind: String
    var text: String
    var objectKind: String?
    var objectId: String?
    var objectName: String?
  }

  private static let maximumLines = 50

  var record: UInt64
  var timeMilliseconds: Int64
  var principal: String
  var cause: UInt64?
  var notes: [UInt64]
  var statement: String?
  var hash: String
  var events: [Line]
  var moreEvents: Int
  /// The migrations that it plans or advances.
  var migrations: [UInt64]

  init(_ found: FoundRecord) {
    let whole = found.record
    (record, timeMilliseconds, principal, cause) = (
      whole.index, whole.timeMicroseconds / 1000, whole.principal, whole.cause
    )
    (notes, statement, hash) = (found.notes, found.statements, "\(whole.hash)")
    migrations = whole.events.compactMap {
      if case .migration(let event) = $0 { event.migrationID.rawValue } else { nil }
    }
    let shown = found.events.filter { whole.events[$0.ordinal].statement == nil }
    moreEvents = max(0, shown.count - Self.maximumLines)
    events = shown.prefix(Self.maximumLines).map {
      Line(
        kind: whole.events[$0.ordinal].kind, text: String($0.text.prefix(2000)), objectKind: $0.object?.kind.rawValue,
        objectId: $0.object?.id,
        objectName: $0.object?.name)
    }
    if whole.isUnproved {
      events.append(Line(kind: "Unproved", text: "An older version kept this record without a proof."))
    }
  }
}

/// The newest records that pass the filters of `kunlog log show`.
struct EventsPage: Encodable {
  static let length = 50

  var records: [RecordView] = []
  var hasMore = false
  /// What is wrong with the filters.
  var problem: String?

  @LoopActor
  init(_ request: ConsoleRequest, _ client: MetadataClient) async throws {
    var query = Self.query(through: try request.number("to") ?? request.number("at"))
    query.skipsRoutine = request["routine"] == nil
    do {
      let words = ["kind", "principal", "object", "since", "until"].compactMap { name in
        request[name].map { "--\(name)=\($0)" }
      }
      let filter = try LogFilter.parse(words)
      (query.selection, query.object) = (try filter.selection(), try filter.reference())
    } catch {
      problem = LogFilter.message(for: error)
      return
    }
    let (head, found) = try await client.search(query)
    (records, hasMore, problem) = (
      found.prefix(Self.length).map(RecordView.init), found.count > Self.length, head.notFound
    )
  }

  static func query(through index: UInt64?) -> HistoryQuery {
    var query = HistoryQuery()
    (query.to, query.isNewestFirst, query.withTexts, query.skipsRoutine, query.limit) = (
      index ?? .max, true, true, true, length + 1
    )
    return query
  }
}

/// What differs between two moments.
struct DifferencePage: Encodable {
  private static let length = 200

  var difference: ImageDiff
  var leftOut: Int

  init(from before: Image, to after: Image) {
    difference = ImageDiff(from: before, to: after)
    // The timeline's images do not have these.
    let passedOver = ["last reserved", "open transactions", "confirmed", "progress"]
    difference.changed = difference.changed.compactMap { change in
      var change = change
      change.fields.removeAll { passedOver.contains($0.name) }
      return change.fields.isEmpty || change.kind == "topic" ? nil : change
    }
    difference.added.removeAll { $0.kind == "topic" }
    difference.removed.removeAll { $0.kind == "topic" }
    // Functions are among the objects, and the page shows no operations.
    difference.places = []
    leftOut = [difference.added.count, difference.removed.count, difference.changed.count]
      .reduce(0) {
        $0 + max(0, $1 - Self.length)
      }
    (difference.added, difference.removed) = (
      Array(difference.added.prefix(Self.length)), Array(difference.removed.prefix(Self.length))
    )
    difference.changed = Array(difference.changed.prefix(Self.length))
  }
}

/// What a browser needs to check that a record belongs to the log.
struct ProofPage: Encodable {
  var record: UInt64
  var term: UInt64
  var hash: String
  /// nil if it holds a password or its verifier.
  var body: Data?
  var leaf: UInt64
  var path: [String]
  var count: UInt64
  var root: String

  @LoopActor
  init(_ request: ConsoleRequest, _ client: MetadataClient) async throws {
    let proof: RecordProof
    let index: UInt64 = try request.required("record")
    do throws(MetadataError) { proof = try await client.proof(of: index) } catch {
      guard case .compacted = error, client.image.permanent.firstIndex > 0 else { throw error }
      proof = try await client.proof(of: index, isPermanent: true)
    }
    (record, term, hash) = (proof.record.index, proof.record.term, "\(proof.record.hash)")
    body = proof.record.events.allSatisfy { $0.withoutSecrets == $0 } ? Data(proof.body) : nil
    (leaf, path, count, root) = (proof.leaf, proof.path.map(\.description), proof.head.count, "\(proof.head.root)")
  }
}
