/// INHERITS. Both tables have a property that names the other, so that plans for either notice a change.
package struct Inheritance {
  package enum Fact: Sendable, Hashable {
    /// On the child table. The position orders its parents.
    case parent(ObjectID, position: Int)
    /// On the parent table.
    case child(ObjectID, position: Int)
    /// The attribute numbers of the columns that a table has only because its parents have them.
    case inheritedColumns([Int])
    /// The name of a check that is NO INHERIT.
    case ownCheck(String)
  }

  private typealias Link = (table: ObjectID, position: Int)

  fileprivate let image: Image

  /// The tables from which a table inherits directly, in their order.
  package func parents(of id: ObjectID) -> [TableDefinition] { tables(parentLinks(of: id)) }

  /// The tables that inherit from it directly.
  package func children(of id: ObjectID) -> [TableDefinition] { tables(childLinks(of: id)) }

  /// All tables that inherit from it, each once and behind its parents among them.
  package func descendants(of id: ObjectID) -> [TableDefinition] {
    var (seen, reversed) = (Set<ObjectID>(), [TableDefinition]())
    func visit(_ id: ObjectID) {
      for child in children(of: id).reversed() where seen.insert(child.id).inserted {
        visit(child.id)
        reversed.append(child)
      }
    }
    visit(id)
    return reversed.reversed()
  }

  /// How many of a table's parents have the column.
  package func inheritanceCount(ofColumn name: String, in id: ObjectID) -> Int {
    parents(of: id).count { $0.columnNumber(name) != nil }
  }

  /// How many of a table's parents pass the check on.
  package func inheritanceCount(ofCheck name: String, in id: ObjectID) -> Int {
    parents(of: id).count { inheritedChecks(of: $0).contains { $0.name == name } }
  }

  /// Whether the table would have the column without its parents.
  package func isLocal(column name: String, of table: TableDefinition) -> Bool {
    guard inheritanceCount(ofColumn: name, in: table.id) > 0, let number = table.columnNumber(name) else { return true }
    return !inheritedColumns(of: table.id).contains(table.attributeNumber(ofColumn: number))
  }

  /// See `Fact.inheritedColumns`.
  package func inheritedColumns(of id: ObjectID) -> [Int] {
    image.properties(of: id).first {
      if case .inheritance(.inheritedColumns(let numbers)) = $0 { numbers } else { nil }
    } ?? []
  }

  /// The checks that the table's children have too.
  package func inheritedChecks(of table: TableDefinition) -> [CheckDefinition] {
    table.checks.filter { !image.properties(of: table.id).contains(.inheritance(.ownCheck($0.name))) }
  }

  /// The commands that make a table the last parent of another, or end that.
  package func inheriting(_ child: ObjectID, from parent: ObjectID, _ isOn: Bool) -> [Command] {
    func next(_ links: [Link]) -> Int { (links.map(\.position).max() ?? 0) &+ 1 }
    return image.properties(of: child).setting(
      .inheritance(.parent(parent, position: next(parentLinks(of: child)))), isOn)
      + image.properties(of: parent).setting(.inheritance(.child(child, position: next(childLinks(of: parent)))), isOn)
  }

  private func parentLinks(of id: ObjectID) -> [Link] {
    image.properties(of: id).all.compactMap {
      if case .inheritance(.parent(let id, let position)) = $0 { (id, position) } else { nil }
    }
  }

  private func childLinks(of id: ObjectID) -> [Link] {
    image.properties(of: id).all.compactMap {
      if case .inheritance(.child(let id, let position)) = $0 { (id, position) } else { nil }
    }
  }

  private func tables(_ links: [Link]) -> [TableDefinition] {
    links.sorted { $0.position < $1.position }.compactMap { image.tables[$0.table] }
  }
}

extension Image {
  package var inheritance: Inheritance { Inheritance(image: self) }
}
