import Metadata

/// Names for the ids in events: from the current image, and from creations in the records read so far.
package struct ObjectNames: Sendable, EventNames {
  var image: Image
  private var learned: [ObjectID: String] = [:]
  private var tables: [TabletID: ObjectID] = [:]
  private var roles: [ObjectID: RoleDefinition] = [:]
  /// By record: the roles that it alters, as they were before. An event has only the result.
  private var formerRoles: [UInt64: [ObjectID: RoleDefinition]] = [:]

  package init(_ image: Image) { self.image = image }

  package mutating func learn(_ record: Record) {
    for event in record.events {
      switch event {
      case .databaseCreated(let database), .databaseAltered(let database): learned[database.id] = database.name
      case .schemaCreated(let schema): learned[schema.id] = schema.name
      case .tableCreated(let table): learned[table.id] = table.name
      case .indexCreated(let index): learned[index.id] = index.name
      case .sequenceCreated(let sequence): learned[sequence.id] = sequence.name
      case .viewCreated(let view): learned[view.id] = view.name
      case .roleCreated(let role): (learned[role.id], roles[role.id]) = (role.name, role)
      case .roleAltered(let role):
        let former = roles.updateValue(role, forKey: role.id)
        if formerRoles[record.index]?[role.id] == nil {
          formerRoles[record.index, default: [:]][role.id] =
            former ?? (record.index > image.index ? image.role(role.id) : nil)
        }
      case .function(.created(let function)): learned[function.id] = function.signature
      case .type(.created(let type)): learned[type.id] = type.name
      case .type(.extensionCreated(let installed)): learned[installed.id] = installed.name
      case .attachment(.set(let part)) where part.isObject: learned[part.id] = "\(part.kind) \(part.name)"
      case .tabletCreated(let tablet): tables[tablet.id] = tablet.tableID
      default: break
      }
    }
  }

  /// A role as it was before a record altered it; nil if the records read so far do not show that.
  func role(_ id: ObjectID, before record: Record) -> RoleDefinition? { formerRoles[record.index]?[id] }

  /// `name (id)`, or just the id.
  package subscript(id: ObjectID) -> String {
    let place = learned[id] ?? image.relation(id)?.name ?? image.schemas[id]?.name ?? image.databases[id]?.name
    let other = image.functions[id]?.signature ?? image.types[id]?.name ?? image.extensions[id]?.name
    let name = place ?? image.role(id)?.name ?? other
    return name.map { "\($0) (\(id))" } ?? "\(id)"
  }

  /// `node name (id)`.
  package subscript(id: NodeID) -> String { image.nodes[id].map { "\($0.name) (\(id))" } ?? "\(id)" }

  /// `tablet id of table`.
  package subscript(id: TabletID) -> String {
    (tables[id] ?? image.tablets[id]?.tableID).map { "\(id) of \(self[$0])" } ?? "\(id)"
  }
}
