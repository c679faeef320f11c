import EventLoop
import Execution
import LocalSQL
import Metadata
import MetadataAudit
import MetadataClient
import Reports
import SystemCatalog

/// A table, partition or piece on a shard. Sizes and loads are known only of the present.
struct TabletView: Encodable {
  var tablet: UInt64
  var tableId: UInt32
  var table: String
  var shards: [UInt32]
  var bound: String?
  var isMoving: Bool
  var sizeBytes: UInt64?
  var perSecond: Double?

  @LoopActor
  init(_ definition: TabletDefinition, _ image: Image, _ watch: ClusterWatch?) {
    (tablet, tableId, table) = (
      definition.id.rawValue, definition.tableID.rawValue, image.relationName(definition.tableID)
    )
    (shards, bound) = (
      definition.holders.map(\.rawValue), definition.piece == nil ? nil : image.boundText(of: definition)
    )
    isMoving = image.migrations.open(of: definition.id) != nil
    let use = watch?.use(of: definition.id, on: definition.shardID)
    (sizeBytes, perSecond) = (use?.sizeBytes, use?.perSecond)
  }
}

struct ClusterPage: Encodable {
  struct Shard: Encodable {
    var id: UInt32
    var isDraining: Bool
    var sizeBytes: UInt64?
    var freeBytes: UInt64?
    /// The largest and the busiest, then the newest.
    var tablets: [TabletView]
  }

  private static let tabletsShown = 6

  var report: ClusterReport
  var advice: [String]
  var shards: [Shard]
  var tables: Int
  var moves: Int

  @LoopActor
  init(_ image: Image, _ watch: ClusterWatch?) {
    let report = watch?.report ?? ClusterReport(past: image)
    advice = report.nodes.compactMap { node in
      node.failure.map { "\(node.name) has failed: \($0). \(report.isPast ? "" : report.advice(for: node) ?? "")" }
    }
    (self.report, tables, moves) = (
      report, image.tables.count, image.migrations.open.count + image.schemaChanges.open.count
    )
    let newest = Self.newestTablets(image)
    shards = image.shards.values.sorted { $0.id < $1.id }.map { shard in
      let (usage, new) = (watch?.usages[shard.id]?.usage, newest[shard.id] ?? [])
      let notable = (watch?.notable[shard.id] ?? []).filter { image.tablets[$0]?.isHeld(by: shard.id) == true }
      let shown = notable + new.filter { !notable.contains($0) }.prefix(max(2, Self.tabletsShown - notable.count))
      return Shard(
        id: shard.id.rawValue, isDraining: shard.isDraining, sizeBytes: usage?.sizeBytes,
        freeBytes: usage?.fullest?.space.freeBytes,
        tablets: shown.compactMap { image.tablets[$0] }.map { TabletView($0, image, watch) })
    }
  }

  /// A few for each shard, usually without looking at all.
  private static func newestTablets(_ image: Image) -> [ShardID: [TabletID]] {
    var (found, missing) = ([ShardID: [TabletID]](), image.tabletCounts.values.reduce(0) { $0 + min($1, tabletsShown) })
    let recent = (1..<max(1, image.nextTabletID.rawValue)).suffix(500).reversed().map(TabletID.init)
    func take(_ ids: [TabletID]) {
      for id in ids where missing > 0 {
        guard let shard = image.tablets[id]?.shardID, found[shard]?.count ?? 0 < tabletsShown else { continue }
        found[shard, default: []].append(id)
        missing -= 1
      }
    }
    take(recent)
    if missing > 0, let oldest = recent.last { take(image.tablets.keys.filter { $0 < oldest }) }
    return found
  }
}

/// The objects of one kind, the newest first.
struct ObjectsPage: Encodable {
  struct Row: Encodable {
    var id: String
    var name: String
    var detail: String
    var shards: [UInt32] = []
    var sizeBytes: UInt64?
    var perSecond: Double?
  }

  private static let length = 50

  var counts: [String: Int]
  var total: Int
  var rows: [Row]

  @LoopActor
  init(_ request: ConsoleRequest, _ image: Image, _ watch: ClusterWatch?) throws {
    let (kind, search) = (try request.kind(), request["search"]?.lowercased())
    let offset: Int = try request.number("offset") ?? 0
    counts = Dictionary(uniqueKeysWithValues: ObjectKind.allCases.map { ($0.rawValue, image.count($0)) })
    let ids = image.ids(of: kind, containing: search)
    total = ids.count
    rows = ids.dropFirst(offset).prefix(Self.length).compactMap { image.description(of: kind, $0) }.map { object in
      let fields = object.fields.filter { !["name", "schema", "last reserved"].contains($0.name) && !$0.value.isEmpty }
      var row = Row(
        id: object.id, name: object.name,
        detail: fields.prefix(3).map { "\($0.name): \($0.value.prefix(60))" }.joined(separator: " · "))
      guard kind == .table, let table = UInt32(object.id).flatMap({ image.tables[ObjectID(rawValue: $0)] }) else {
        return row
      }
      let tablets = image.leaves(of: table.id).flatMap { image.tablets(of: $0.id) }
      let uses = tablets.compactMap { watch?.use(of: $0.id, on: $0.shardID) }
      row.detail = table.columns.prefix(8).map(\.name).joined(separator: ", ") + (table.columns.count > 8 ? ", …" : "")
      row.shards = Set(tablets.flatMap(\.holders)).sorted().map(\.rawValue)
      if !uses.isEmpty { row.sizeBytes = uses.reduce(0) { $0 + $1.sizeBytes } }
      if uses.contains(where: { $0.perSecond != nil }) { row.perSecond = uses.reduce(0) { $0 + ($1.perSecond ?? 0) } }
      return row
    }
  }
}

/// One object at a moment, with its whole history: also what happened to it afterwards.
struct ObjectPage: Encodable {
  var name: String
  /// nil: it does not exist at that moment.
  var fields: [ObjectDescription.Field]?
  var definition: String?
  var tablets: [TabletView] = []
  var tabletCount = 0
  var shards: [UInt32]
  var createdAt: UInt64?
  var droppedAt: UInt64?
  var history: [RecordView] = []
  var hasMore = false
  var historyProblem: String?

  @LoopActor
  init(_ request: ConsoleRequest, _ image: Image, _ watch: ClusterWatch?, _ client: MetadataClient) async throws {
    let (kind, id) = (try request.kind(), request["id"] ?? "")
    let object = image.description(of: kind, id)
    (name, fields) = (object?.name ?? id, object?.fields.filter { $0.name != "last reserved" && !$0.value.isEmpty })
    shards = image.shards.values.filter { !$0.isDraining }.map(\.id.rawValue).sorted()
    if object != nil, case .object(let objectID)? = ObjectIdentity(kind, id) {
      let parent =
        image.indexes[objectID]?.tableID ?? image.attachments.first { $0.value.contains { $0.id == objectID } }?.key
      let database = image.containers(of: parent ?? objectID).last.flatMap { image.databases[$0] }
      definition = database.map { SchemaScript(image, database: $0, parse: CatalogText.parse).text(of: objectID) }
      let all = kind == .table ? image.leaves(of: objectID).flatMap { image.tablets(of: $0.id) } : []
      (tablets, tabletCount) = (all.prefix(100).map { TabletView($0, image, watch) }, all.count)
    }
    var query = EventsPage.query(through: nil)
    query.object = ObjectReference(kind, schema: "", name: kind == .cluster ? "cluster" : id)
    do {
      let (head, found) = try await client.search(query)
      (history, hasMore) = (found.prefix(EventsPage.length).map(RecordView.init), found.count > EventsPage.length)
      (createdAt, droppedAt, historyProblem) = (head.lives.last?.createdAt, head.lives.last?.droppedAt, head.notFound)
      if object == nil {
        name = found.flatMap(\.events).compactMap(\.object).first { $0.id == id && $0.kind == kind }?.name ?? id
      }
    } catch { historyProblem = "\(error)" }
  }
}

extension ConsoleRequest {
  fileprivate func kind() throws(ConsoleRefusal) -> ObjectKind {
    guard let kind = ObjectKind(rawValue: self["kind"] ?? "table") else {
      throw ConsoleRefusal(400, "There is no such kind of object.")
    }
    return kind
  }
}

extension Image {
  /// The ids of a kind's objects, the newest first, without describing the many.
  ///
  /// - Parameter search: a part of the name, in lower case.
  fileprivate func ids(of kind: ObjectKind, containing search: String?) -> [String] {
    func matches(_ name: @autoclosure () -> String) -> Bool { search.map { name().lowercased().contains($0) } ?? true }
    func relations(_ ids: [ObjectID]) -> [String] {
      ids.filter { matches(relationName($0)) }.sorted(by: >).map(\.description)
    }
    return switch kind {
    case .table: relations(Array(tables.keys))
    case .index: relations(Array(indexes.keys))
    case .sequence: relations(Array(sequences.keys))
    case .view: relations(Array(views.keys))
    default: descriptions(kind).filter { matches($0.name) }.map(\.id).reversed()
    }
  }
}
