import Metadata
import SQLTypes

/// Names for the ids in events, and what events have changed: from the current image, and from the records read so far.
package struct ObjectNames: Sendable, EventNames {
  var image: Image
  /// Whether the image is of the same moment as what is described. Events are older than the image.
  var isImageExact = true
  private var learned: [ObjectID: String] = [:]
  private var tables: [TabletID: ObjectID] = [:]
  /// The latest definition of each object that has not been dropped.
  private var definitions: [ObjectID: CatalogObject] = [:]
  /// By record: what it changes about each object. An event has only the result.
  private var changes: [UInt64: [ObjectID: String]] = [:]
  private var lastIndex: UInt64 = 0

  package init(_ image: Image) { self.image = image }

  /// Instead of `learn`, for a record that defines nothing.
  mutating func pass(_ index: UInt64) {
    // A reader has gone back, so the definitions are newer than this record.
    if index <= lastIndex { definitions = [:] }
    (lastIndex, isImageExact) = (index, false)
  }

  package mutating func learn(_ record: Record) {
    pass(record.index)
    guard !record.isRoutine else { return }
    var formers: [ObjectID: CatalogObject] = [:]
    for event in record.events {
      if case .tabletCreated(let tablet) = event { tables[tablet.id] = tablet.tableID }
      if case .attachment(let change) = event { learn(change) }
      if case .object(let id)? = event.endedObject {
        if learned[id] == nil, let object = definition(id) { learnName(of: object) }
        definitions[id] = nil
      }
      guard let object = event.catalogObject ?? alteredTable(event) else { continue }
      if formers[object.id] == nil, let former = definition(object.id) { formers[object.id] = former }
      if learned[object.id] == nil { learnName(of: object) }
      definitions[object.id] = object
    }
    for (id, former) in formers {
      guard let object = definitions[id], object != former else { continue }
      let text = CatalogEventText(self).changes(from: former, to: object)
      if !text.isEmpty { changes[record.index, default: [:]][id] = text }
    }
  }

  private mutating func learnName(of object: CatalogObject) {
    learned[object.id] = name(of: object)
    if case .type(let type) = object { learned[type.arrayID] = type.name + "[]" }
  }

  /// `AttachmentDropped` has only an id.
  private mutating func learn(_ change: AttachmentChange) {
    var attachment = image.attachments[change.parentID]?.first { $0.id == change.id }
    if definitions[change.id] == nil, lastIndex > image.index {
      definitions[change.id] = attachment.flatMap(CatalogObject.init)
    }
    if case .set(let new) = change { attachment = new }
    let title = attachment.map(CatalogEventText(self).title)
    if let title { learned[change.id] = title }
  }

  /// The object before the event that is being learned; nil if the records read so far do not show that.
  private func definition(_ id: ObjectID) -> CatalogObject? {
    definitions[id] ?? (lastIndex > image.index ? CatalogObject.find(id, in: image) : nil)
  }

  /// The result of an event that has only a part of a table's definition.
  private func alteredTable(_ event: Event) -> CatalogObject? {
    if case .tableOptionsChanged(let id, let options) = event, case .table(var table)? = definition(id) {
      table.options = options
      return .table(table)
    }
    guard case .columnDefaultChanged(let id, let column, let expression) = event,
      case .table(var table)? = definition(id),
      table.columns.indices.contains(column - 1)
    else { return nil }
    table.columns[column - 1].defaultExpression = expression
    return .table(table)
  }

  /// What a record has changed about an object; nil if the records read so far do not show that.
  func changes(of id: ObjectID, in record: Record) -> String? { changes[record.index]?[id] }

  /// `name (id)`, or just the id.
  package subscript(id: ObjectID) -> String {
    (learned[id] ?? CatalogObject.find(id, in: image).map(name(of:))).map { "\($0) (\(id))" } ?? "\(id)"
  }

  /// `node name (id)`.
  package subscript(id: NodeID) -> String { image.nodes[id].map { "\($0.name) (\(id))" } ?? "\(id)" }

  /// `tablet id of table`.
  package subscript(id: TabletID) -> String {
    (tables[id] ?? image.tablets[id]?.tableID).map { "\(id) of \(self[$0])" } ?? "\(id)"
  }

  // MARK: Names in descriptions

  private func latest(_ id: ObjectID) -> CatalogObject? { definitions[id] ?? CatalogObject.find(id, in: image) }

  /// The name, or else the id.
  func name(_ id: ObjectID) -> String { latest(id).map(name(of:)) ?? learned[id] ?? "\(id)" }

  /// With its schema, if that is known.
  func qualified(_ id: ObjectID) -> String { (latest(id)?.schemaID.map { name($0) + "." } ?? "") + name(id) }

  /// That of a function includes the types of its arguments.
  func name(of object: CatalogObject) -> String {
    guard case .function(let function) = object else { return object.name }
    return "\(function.name)(\(function.inputs.map { name(ofType: $0.type) }.joined(separator: ", ")))"
  }

  func name(ofType type: SQLType) -> String {
    if let relation = type.rowRelation { return qualified(relation) + (type.oid == SQLType.record.oid ? "" : "[]") }
    guard type.oid >= SQLType.firstUserOID else { return type.displayName }
    let described = image.described(type)
    return described.entry == nil ? name(ObjectID(rawValue: type.oid)) : described.displayName
  }

  /// The name of the column at a position from 1. Dropping a column shifts the positions, so events keep the number.
  func column(at position: Int, of id: ObjectID) -> String {
    (isImageExact ? image.tables[id]?.names(of: [position]).first : nil) ?? "column \(position)"
  }

  /// The name of a column, or else its attribute number.
  func column(attribute: Int, of id: ObjectID) -> String {
    image.asTable(id).flatMap { table in table.column(ofAttribute: attribute).flatMap { table.names(of: [$0]).first } }
      ?? "\(attribute)"
  }
}
