import EventLoop
import Execution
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
  fileprivate struct Shape {
    /// The definition that its rows have in the log.
    var written: TableDefinition
    /// The same with the names that the filters use. The transaction may have renamed columns after it wrote the rows.
    var filtered: TableDefinition
    var relation: LogicalMessage
    var targetID: UInt32
    /// For each column that is sent: its attribute number in `written`.
    var columns: [(attribute: Int, type: SQLType, isKey: Bool)]
    var sendsWholeRows: Bool
    /// The conditions for each published action, of which one must hold. An empty one always does.
    var filters: [Publication.Action: [String]]
  }

  private let session: ComputeSession
  private let options: ReplicationCommand.Options
  private let encoding: ClientEncoding
  private let filter: RowFilter
  /// nil for tables that are not published. They hold for the catalog of `image`.
  private var shapes: [ObjectID: Shape?] = [:]
  private var image = Image()
  private var context = ConversionContext.standard
  /// The last description of each table that the client has got.
  private var described: [UInt32: LogicalMessage] = [:]

  init(_ session: ComputeSession, _ options: ReplicationCommand.Options, encoding: ClientEncoding) {
    (self.session, self.options, self.encoding, filter) = (session, options, encoding, RowFilter(session))
  }

  /// Call it first for each commit.
  func begin(_ commit: CommitMerger.Commit) throws(SQLError) -> [LogicalMessage] {
    if !commit.image.hasCatalog(of: image) { (shapes, image, context) = ([:], commit.image, session.conversionContext) }
    var (messages, targets): ([LogicalMessage], [UInt32]) = ([], [])
    for table in commit.truncated.compactMap({ image.tables[$0] }) {
      guard let shape = try shape(of: table), shape.filters[.truncate] != nil, !targets.contains(shape.targetID),
        image.leaves(of: ObjectID(rawValue: shape.targetID)).allSatisfy({ commit.truncated.contains($0.id) })
      else { continue }
      messages += description(shape)
      targets.append(shape.targetID)
    }
    return targets.isEmpty ? [] : messages + [.truncate(targets)]
  }

  func messages(_ piece: ShardTail.Piece, from shard: ShardID, in commit: CommitMerger.Commit) async throws(SQLError)
    -> [LogicalMessage]
  {
    // All copies of a mirror table have the same changes.
    guard let tablet = image.tablets[TabletID(rawValue: piece.tabletID)], !tablet.isMirror || tablet.shardID == shard,
      let written = piece.definition.isEmpty
        ? commit.writtenImage.tables[tablet.tableID] : try? TableDefinition(encoded: Array(piece.definition)),
      let shape = try shape(of: written)
    else { return [] }
    var messages: [LogicalMessage] = []
    for change in try RowChange.all(Array(piece.changes), of: written) where !change.onlyFillsIndexValues(of: written) {
      if let message = try await message(change, shape) { messages.append(message) }
    }
    return messages.isEmpty ? [] : description(shape) + messages
  }

  private func message(_ change: RowChange, _ shape: Shape) async throws(SQLError) -> LogicalMessage? {
    guard let filters = shape.filters[change.old == nil ? .insert : change.new == nil ? .delete : .update] else {
      return nil
    }
    var (old, new) = (change.old, change.new)
    // A row that enters or leaves the filter is inserted or deleted.
    if !filters.contains("") {
      if let row = old, try await !filter.admits(row, of: shape.filtered, filters) { old = nil }
      if let row = new, try await !filter.admits(row, of: shape.filtered, filters) { new = nil }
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
    guard described.updateValue(shape.relation, forKey: shape.targetID) != shape.relation else { return [] }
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

  private func shape(of written: TableDefinition) throws(SQLError) -> Shape? {
    if let known = shapes[written.id], known?.written.version ?? written.version == written.version,
      known?.written.definitionIndex ?? written.definitionIndex == written.definitionIndex
    {
      return known
    }
    let shape = try makeShape(of: written)
    shapes[written.id] = .some(shape)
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
    return shape(written, leaf, as: target, listed, filters.mapValues { $0.isEmpty ? [""] : $0 }, publications)
  }

  private func shape(
    _ written: TableDefinition, _ leaf: TableDefinition, as target: TableDefinition, _ listed: [Int],
    _ filters: [Publication.Action: [String]], _ publications: Publications
  ) -> Shape {
    let key = publications.identityIndex(of: leaf.id)?.parts.map { leaf.attributeNumber(ofColumn: $0.column) }
    var (columns, named): ([(attribute: Int, type: SQLType, isKey: Bool)], [LogicalMessage.Column]) = ([], [])
    for (place, column) in target.columns.enumerated() where !column.isGenerated {
      guard listed.isEmpty || listed.contains(target.attributeNumber(ofColumn: place + 1)) else { continue }
      // A partition may have its columns in another order. And the transaction may have added some later.
      let attribute = leaf.columnNumber(column.name).map { leaf.attributeNumber(ofColumn: $0) } ?? 0
      guard attribute > 0, let position = written.column(ofAttribute: attribute) else { continue }
      let (type, isKey) = (image.described(written.columns[position - 1].type), key?.contains(attribute) ?? true)
      columns.append((attribute, type, isKey))
      named.append(.init(name: column.name, isKey: isKey, typeID: type.oid, modifier: type.modifier))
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
    return Shape(
      written: written, filtered: filtered, relation: relation, targetID: target.id.rawValue, columns: columns,
      sendsWholeRows: key == nil,
      filters: filters)
  }
}
