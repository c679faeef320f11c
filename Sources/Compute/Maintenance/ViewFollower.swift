import EventLoop
import Execution
import FoundationEssentials
import LocalSQL
import Metadata
import PreparedStatements
import ProtocolStorage
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel
import TableLocking

/// Follows the shards' logs for one continuous view, and replaces the rows that their changes concern.
///
/// It locks the view and reads the tables after it has taken the logs' positions. So it may see later changes early, but
/// misses none, and it does no harm if two run at once.
@LoopActor
final class ViewFollower {
  enum Work { case none, parts, whole }

  private struct Changes {
    var positions: [ShardID: Kunlog_Storage_V1_ChangePosition] = [:]
    /// By source; nil if any row may have changed.
    var touched: [Int: (values: Set<StoredValue>, keys: Set<StoredValue>)]? = [:]
  }

  private static let valuesPerStatement = 500
  /// How long the last `catchUp` has waited for locks.
  private(set) var waitedNanoseconds: UInt64 = 0
  private let session: ComputeSession
  private let view: TableDefinition
  private let definition: MaterializedViewDefinition
  private let query: SelectStatement
  private let plan: ContinuousPlan
  private let tablets: [[TabletTarget]]
  private var positions: [ShardID: Kunlog_Storage_V1_ChangePosition] = [:]

  init?(_ id: ObjectID, _ session: ComputeSession) throws {
    let image = session.image
    guard let view = image.tables[id], let definition = image.materializedViews[id],
      case .select(let query)? = try CatalogText.parse(definition.query).first?.statement
    else { return nil }
    (self.session, self.view, self.definition, self.query) = (session, view, definition, query)
    plan = try session.state.alterationPlanner(image).continuousPlan(query)
    tablets = plan.sources.map { PartitionTree($0.table.id, image: image).leaves }
    session.admission.filledView = id
  }

  var isCurrent: Bool {
    let image = session.image
    return plan.dependencies.hold(in: image) && image.materializedViews[view.id] == definition
      && image.tables[view.id] == view
      && tablets == plan.sources.map { PartitionTree($0.table.id, image: image).leaves }
  }

  func hasAll() async -> Bool {
    guard let changes = try? await changes() else { return false }
    return isCurrent && changes.touched?.isEmpty == true
      && changes.positions.values.allSatisfy { $0.logFrom == $0.index }
  }

  func catchUp() async throws -> Work {
    let changes = try await changes()
    let isBounded =
      changes.touched?.allSatisfy { plan.sources[$0].anchor != nil && ($1.keys.isEmpty || plan.sources[$0].key != nil) }
      == true
    let work: Work = changes.touched?.isEmpty == true ? .none : isBounded ? .parts : .whole
    waitedNanoseconds = 0
    if work != .none {
      let start = Loop.now
      session.transactions.beginImplicitly()
      // All at once, so that it holds nothing while it waits: no client must lose a deadlock to it.
      try await session.lockCommands.take(
        [TableLock(view.id, .rowExclusive)] + plan.dependencies.access.map { TableLock($0.relation, .accessShare) })
      try await session.writer.lock(table: view.id)
      waitedNanoseconds = Loop.now - start
      if work == .whole { try await replace() }
      for (place, touched) in changes.touched ?? [:] where work == .parts {
        try await replace(plan.sources[place], touched.values, keys: touched.keys)
      }
      try await session.commitImplicitTransaction()
    }
    positions = changes.positions
    return work
  }

  private func changes() async throws -> Changes {
    var changes = Changes()
    let (all, known) = (
      tablets.indices.flatMap { place in tablets[place].map { (place: place, tablet: $0) } }, positions
    )
    for (shard, watched) in Dictionary(grouping: all, by: \.tablet.shardID) {
      var request = Kunlog_Storage_V1_TouchedRequest()
      request.after = known[shard] ?? .init()
      request.watches = watched.map { place, tablet in
        // Without a primary key, a hidden one comes first.
        let (source, key) = (plan.sources[place], session.image.rowKey(of: tablet.tableID))
        let table = session.image.tables[tablet.tableID] ?? source.table
        return .with {
          ($0.tabletID, $0.column, $0.keyColumn) = (
            tablet.tabletID.rawValue, UInt32(table.attributeNumber(ofColumn: source.column + 1) - (key == nil ? 0 : 1)),
            UInt32(key.map { table.attributeNumber(ofColumn: $0.parts[0].column) - 1 } ?? 0)
          )
        }
      }
      guard let answer = await session.services.shards.touched(request, on: shard) else {
        throw SQLError(.connectionFailure, "shard \(shard) has no leader that answers")
      }
      changes.positions[shard] = answer.position
      if answer.touched.isEmpty { changes.touched = nil }
      for (watch, found) in zip(watched, answer.touched) where found != .init() {
        try changes.touched?[watch.place, default: ([], [])].values.formUnion(found.values.map(Self.value))
        try changes.touched?[watch.place, default: ([], [])].keys.formUnion(found.keys.map(Self.value))
      }
    }
    return changes
  }

  private nonisolated static func value(_ bytes: Data) throws -> StoredValue {
    var reader = RowReader(Array(bytes))
    return try reader.next()
  }

  // MARK: Statements

  private func replace(_ source: ContinuousPlan.Source, _ given: Set<StoredValue>, keys: Set<StoredValue>) async throws
  {
    guard let anchor = source.anchor else { return }
    var values = given.union(try await follow(source.table, from: source.key ?? 0, to: source.column, keys))
    for hop in source.hops {
      values = try await follow(hop.table, from: hop.from, to: hop.to, values.subtracting([.null]))
    }
    for part in Self.parts(values) {
      try await replace(where: Self.test([view.columns[anchor.place].name], part), Self.test(anchor.name, part), part)
    }
  }

  private func replace(
    where old: SQLTree.Expression? = nil, _ new: SQLTree.Expression? = nil, _ values: [StoredValue] = []
  ) async throws {
    var (delete, query) = (DeleteStatement(table: name(of: view)), query)
    delete.condition = old
    if let new, case .select(var core) = query.body {
      core.condition = core.condition.map { .and([$0, new], location: -1) } ?? new
      query.body = .select(core)
    }
    _ = try await run(.delete(delete), values)
    _ = try await run(.insert(InsertStatement(table: name(of: view), source: .query(query))), values)
  }

  private func follow(_ table: TableDefinition, from: Int, to: Int, _ values: Set<StoredValue>) async throws -> Set<
    StoredValue
  > {
    var found: Set<StoredValue> = []
    for part in Self.parts(values) {
      var core = SelectCore(targets: [
        SelectTarget(expression: .column([table.columns[to].name], isStar: false, location: -1))
      ])
      (core.distinct, core.from, core.condition) = (
        .all, [.table(name(of: table), alias: nil)], Self.test([table.columns[from].name], part)
      )
      guard case .rows(let rows) = try await run(.select(SelectStatement(body: .select(core))), part) else { continue }
      while let batch = try await rows.nextBatch(maximumRows: session.services.batches.sliceRows) {
        found.formUnion(batch.values)
      }
    }
    return found
  }

  private func run(_ tree: Statement, _ values: [StoredValue]) async throws -> StatementResult {
    try await session.execute(
      PreparedCommand(text: "REFRESH MATERIALIZED VIEW \(view.name)", tree: tree, isInner: true), parameters: values,
      endsTransaction: false)
  }

  private func name(of table: TableDefinition) -> RelationName {
    RelationName(schema: session.image.schemas[table.schemaID]?.name, name: table.name)
  }

  /// NULL is a part of its own.
  private static func parts(_ values: Set<StoredValue>) -> [[StoredValue]] {
    let all = Array(values.subtracting([.null]))
    return stride(from: 0, to: all.count, by: valuesPerStatement).map { Array(all[$0...].prefix(valuesPerStatement)) }
      + (values.contains(.null) ? [[]] : [])
  }

  private static func test(_ name: QualifiedName, _ part: [StoredValue]) -> SQLTree.Expression {
    let column = SQLTree.Expression.column(name, isStar: false, location: -1)
    return part.isEmpty
      ? .isNull(column, isNegated: false, location: -1)
      : .inList(column, part.indices.map { .parameter($0 + 1, location: -1) }, isNegated: false, location: -1)
  }
}
