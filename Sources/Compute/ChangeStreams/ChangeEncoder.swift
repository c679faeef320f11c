import EventLoop
import Execution
import LocalSQL
import Metadata
import MetadataWire
import PostgresWire
import SQLTypes
import SessionModel
import StreamFormats

/// Turns logged row changes into the messages of `pgoutput`, as a stream's publications ask for them.
@LoopActor
final class ChangeEncoder {
  /// How the changes of a table with one definition are sent.
  struct Shape {
    /// Tells it from the other shapes of the stream.
    fileprivate let number: Int
    /// The definition that its rows have in the log, with the catalog's names.
    let written: TableDefinition
    let uniqueKeys: [UniqueKey]
    fileprivate let relation: LogicalMessage
    let targetID: UInt32
    /// For each column that is sent: its attribute number in `written`.
    fileprivate let columns: [(attribute: Int, type: SQLType, isKey: Bool)]
    fileprivate let sendsWholeRows: Bool
    /// The published actions, each with its row filter.
    fileprivate let filters: [Publication.Action: RowExpressions.Query?]
  }

  private struct ShapeKey: Hashable {
    var table: ObjectID
    var definitionIndex: UInt64
    var definition: [UInt8]
  }

  private let session: ComputeSession
  private let options: ReplicationCommand.Options
  private let encoding: ClientEncoding
  private(set) var expressions: RowExpressions
  /// nil for tables that are not published. They hold for the catalog of `image`.
  private var shapes: [ShapeKey: Shape?] = [:]
  private var shapeCount = 0
  private var image = Image()
  private var context = ConversionContext.standard
  /// The last description of each table that the client has got.
  private var described: [UInt32: (shape: Int, relation: LogicalMessage)] = [:]

  /// - Parameter session: must be idle.
  init(_ session: ComputeSession, _ options: ReplicationCommand.Options, encoding: ClientEncoding) {
    (self.session, self.options, self.encoding, expressions) = (session, options, encoding, RowExpressions(session))
  }

  /// Sets the catalog with which the next changes were made.
  func use(_ catalog: Image) {
    guard !catalog.hasCatalog(of: image) else { return }
    (shapes, image, expressions) = ([:], catalog, RowExpressions(session))
    context = CatalogNames(image: image, session: session.state.info).conversion(
      transactionTimeMicroseconds: 0, formats: session.state.formats)
  }

  func messages(truncating tables: [ObjectID], restartsIdentity: Bool, cascades: @autoclosure () -> Bool)
    throws(SQLError) -> [LogicalMessage]
  {
    var (messages, targets): ([LogicalMessage], [UInt32]) = ([], [])
    for table in tables.compactMap({ image.tables[$0] }) {
      guard let shape = try makeShape(of: table), shape.filters[.truncate] != nil, !targets.contains(shape.targetID),
        image.leaves(of: ObjectID(rawValue: shape.targetID)).allSatisfy({ tables.contains($0.id) })
      else { continue }
      messages += description(shape)
      targets.append(shape.targetID)
    }
    return targets.isEmpty
      ? [] : messages + [.truncate(targets, restartsIdentity: restartsIdentity, cascades: cascades())]
  }

  func messages(_ change: RowChange, _ part: ChangeOrder.Part = .whole, _ shape: Shape) async throws(SQLError)
    -> [LogicalMessage]
  {
    guard part != .whole || !change.onlyFillsComputedValues(of: shape.written),
      let message = try await message(change, part, shape)
    else { return [] }
    return description(shape) + [message]
  }

  private func message(_ change: RowChange, _ part: ChangeOrder.Part, _ shape: Shape) async throws(SQLError)
    -> LogicalMessage?
  {
    guard let filter = shape.filters[change.action] else { return nil }
    var (old, new) = (part == .insertion ? nil : change.old, part == .deletion ? nil : change.new)
    // A row that enters or leaves the filter is inserted or deleted.
    if let filter {
      if let row = old, try await expressions.values(filter, of: row) == nil { old = nil }
      if let row = new, try await expressions.values(filter, of: row) == nil { new = nil }
    }
    guard let old else {
      return try new.map { (row) throws(SQLError) in .insert(shape.targetID, try values(row, shape)) }
    }
    func oldRow() throws(SQLError) -> LogicalMessage.OldRow {
      .init(isWhole: shape.sendsWholeRows, try values(old, shape, onlyKey: !shape.sendsWholeRows))
    }
    guard let new else { return .delete(shape.targetID, try oldRow()) }
    let changesKey = shape.columns.contains { $0.isKey && old[$0.attribute - 1] != new[$0.attribute - 1] }
    return .update(shape.targetID, old: shape.sendsWholeRows || changesKey ? try oldRow() : nil, try values(new, shape))
  }

  private func values(_ row: [StoredValue], _ shape: Shape, onlyKey: Bool = false) throws(SQLError) -> [LogicalMessage
    .Value]
  {
    try shape.columns.map { (column) throws(SQLError) in
      guard column.isKey || !onlyKey, case let value = row[column.attribute - 1], !value.isNull else { return .null }
      var bytes: [UInt8] = []
      if options.isBinary {
        try WireValue.appendBinary(value, column.type, context, to: &bytes)
        return .binary(bytes)
      }
      try WireValue.appendText(value, column.type, context, to: &bytes)
      if encoding.isConverted { try encoding.encode(&bytes, from: 0) }
      return .text(bytes)
    }
  }

  /// What the client must be told before changes of the table.
  private func description(_ shape: Shape) -> [LogicalMessage] {
    guard described[shape.targetID]?.shape != shape.number,
      described.updateValue((shape.number, shape.relation), forKey: shape.targetID)?.relation != shape.relation
    else { return [] }
    let types = shape.columns.compactMap { column -> LogicalMessage? in
      guard column.type.oid >= 10_000 else { return nil }
      let base = column.type.base
      guard let type = image.types[ObjectID(rawValue: (base.elementType ?? base).oid)] else {
        return .type(column.type.oid, schema: base.oid < 10_000 ? "" : "public", name: base.entry?.name ?? "")
      }
      return .type(
        column.type.oid, schema: image.schemas[type.schemaID]?.name ?? "", name: (base.isArray ? "_" : "") + type.name)
    }
    return types + [shape.relation]
  }

  // MARK: Shapes

  /// nil if the changes are not published.
  func shape(of source: LoggedTransaction.Source, in commit: CommitMerger.Commit) throws(SQLError) -> Shape? {
    // All copies of a mirror table have the same changes.
    guard let tablet = image.tablets[source.tablet], !tablet.isMirror || tablet.shardID == source.shard,
      let stored = commit.writtenImage.tables[tablet.tableID]
    else { return nil }
    let key = ShapeKey(table: stored.id, definitionIndex: stored.definitionIndex, definition: source.definition)
    if let known = shapes[key] { return known }
    guard let written = source.definition.isEmpty ? stored : try? TableDefinition(encoded: source.definition) else {
      throw .lostChanges("a logged definition of table \"\(stored.name)\" is damaged")
    }
    let shape = try makeShape(of: written)
    shapes[key] = .some(shape)
    return shape
  }

  private func makeShape(of written: TableDefinition) throws(SQLError) -> Shape? {
    let publications = Publications(of: session.databaseID, image)
    guard let leaf = image.tables[written.id] else { return nil }
    let found = options.publications.compactMap { publications[$0] }.compactMap { publication in
      publications.target(of: leaf, in: publication).map {
        (actions: publication.publication?.actions ?? [], table: $0.table, membership: $0.membership)
      }
    }
    // The topmost of the partitioned tables that publications name.
    guard let target = found.map(\.table).max(by: { image.family(of: $0.id).count < image.family(of: $1.id).count })
    else {
      return nil
    }
    let lists = Set(found.filter { $0.table.id == target.id }.map(\.membership.attributes))
    guard lists.count == 1, let listed = lists.first else {
      throw SQLError(
        .featureNotSupported, "cannot use different column lists for table \"\(target.name)\" in different publications"
      )
    }
    var filters: [Publication.Action: [String]] = [:]
    for (actions, table, membership) in found {
      for action in actions { filters[action, default: []] += table.id == target.id ? [membership.filter] : [] }
    }
    return shape(written, leaf, as: target, listed, filters, publications)
  }

  private func shape(
    _ written: TableDefinition, _ leaf: TableDefinition, as target: TableDefinition, _ listed: [Int],
    _ filters: [Publication.Action: [String]], _ publications: Publications
  ) -> Shape {
    let key = publications.identityIndex(of: leaf.id)?.parts.map { leaf.attributeNumber(ofColumn: $0.column) }
    var (columns, named): ([(attribute: Int, type: SQLType, isKey: Bool)], [LogicalMessage.Column]) = ([], [])
    for (place, column) in zip(target.declaredOrder, target.declaredColumns) where !column.isGenerated {
      guard listed.isEmpty || listed.contains(target.attributeNumber(ofColumn: place + 1)) else { continue }
      // A partition may have its columns in another order. Below feature level 29, `leaf` is as of the commit.
      let attribute = leaf.columnNumber(column.name).map { leaf.attributeNumber(ofColumn: $0) } ?? 0
      guard attribute > 0, let position = written.column(ofAttribute: attribute) else { continue }
      let (type, isKey) = (image.described(written.columns[position - 1].type), key?.contains(attribute) ?? true)
      columns.append((attribute, type, isKey))
      named.append(.init(name: column.name, isKey: isKey, typeID: type.forClients.oid, modifier: type.typmod))
    }
    let identity = key == nil ? ReplicaIdentity.full : publications.identity(of: leaf.id)
    let relation = LogicalMessage.relation(
      target.id.rawValue, schema: image.schemas[target.schemaID]?.name ?? "", name: target.name,
      identity: identity.letter.utf8.first ?? 0, named)
    var filtered = written
    filtered.name = target.name
    for place in written.columns.indices {
      let position = leaf.column(ofAttribute: written.attributeNumber(ofColumn: place + 1))
      filtered.columns[place].name = position.map { leaf.columns[$0 - 1].name } ?? "_kunlog_dropped_\(place)"
    }
    shapeCount += 1
    return Shape(
      number: shapeCount, written: filtered,
      uniqueKeys: image.indexes(of: leaf.id).filter(\.isAlwaysUnique).compactMap {
        UniqueKey($0, of: leaf, written: filtered, image)
      },
      relation: relation, targetID: target.id.rawValue, columns: columns, sendsWholeRows: key == nil,
      filters: filters.mapValues {
        $0.isEmpty || $0.contains("") ? nil : RowExpressions.Query([], of: filtered, whereAny: $0)
      })
  }
}
