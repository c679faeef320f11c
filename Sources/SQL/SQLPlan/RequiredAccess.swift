import Metadata

/// What a statement does with a relation that it names. Plans only record it: each execution checks it against the
/// privileges of that moment.
package struct RequiredAccess: Sendable, Hashable {
  package var relation: ObjectID
  /// The owner of the view through which it is used; nil: the session's role.
  package var viewOwner: ObjectID?
  package var privileges: Privileges
  /// By attribute number. These are enough without the privileges on the whole relation.
  var columns: [Int: Privileges] = [:]

  /// Whether privileges on columns allow it.
  package func isMetByColumns(for role: ObjectID, _ image: Image) -> Bool {
    image.privileges(of: role, onAnyColumnOf: relation).contains(privileges)
      && columns.allSatisfy { image.privileges(of: role, on: relation, scope: .column(attribute: $0)).contains($1) }
  }
}

extension Analyzer {
  /// Begins to record what the statement does with an entry of the range table.
  func guardAccess(to entry: Int, _ relation: ObjectID, _ privileges: Privileges) {
    accessPlaces[entry] = dependencies.access.count
    dependencies.access.append(RequiredAccess(relation: relation, viewOwner: viewOwner, privileges: privileges))
  }

  /// - Parameter columns: indexes from 0.
  func require(_ privilege: Privileges, on entry: Int, columns: [Int] = []) {
    guard let place = accessPlaces[entry] else { return }
    let table = planner.image.tables[dependencies.access[place].relation]
    require(privilege, at: place, attributes: columns.map { table?.attributeNumber(ofColumn: $0 + 1) ?? $0 + 1 })
  }

  func require(_ privilege: Privileges, at place: Int, attributes: [Int]) {
    dependencies.access[place].privileges.formUnion(privilege)
    for attribute in attributes { dependencies.access[place].columns[attribute, default: []].formUnion(privilege) }
  }

  @discardableResult
  func requireReading(_ columns: [Scope.Column]) -> [Scope.Column] {
    for column in columns where clause != .generation {
      if let (place, attribute) = column.access { require(.select, at: place, attributes: [attribute]) }
      if case .column(let entry, let index, _) = column.expression { require(.select, on: entry, columns: [index]) }
    }
    return columns
  }
}
