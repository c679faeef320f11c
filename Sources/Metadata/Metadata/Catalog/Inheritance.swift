/// INHERITS. Both tables have an option that names the other, so that plans for either notice a change.
package struct Inheritance {
  fileprivate let image: Image

  /// The tables from which a table inherits directly, in their order.
  package func parents(of id: ObjectID) -> [TableDefinition] { relatives(OptionName.parent, of: id) }

  /// The tables that inherit from it directly.
  package func children(of id: ObjectID) -> [TableDefinition] { relatives(OptionName.child, of: id) }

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

  /// See `OptionName.inheritedColumns`.
  package func inheritedColumns(of id: ObjectID) -> [Int] {
    (image.option(OptionName.inheritedColumns, of: id) ?? "").split(separator: " ").compactMap { Int($0) }
  }

  /// The checks that the table's children have too.
  package func inheritedChecks(of table: TableDefinition) -> [CheckDefinition] {
    table.checks.filter { image.option(OptionName.ownCheck + $0.name, of: table.id) == nil }
  }

  /// The commands that make a table the last parent of another, or end that.
  package func inheriting(_ child: ObjectID, from parent: ObjectID, _ isOn: Bool) -> [Command] {
    [(child, OptionName.parent, parent), (parent, OptionName.child, child)].flatMap { own, prefix, other -> [Command] in
      guard isOn else { return image.setting(prefix + "\(other)", of: own, to: nil) }
      let last =
        image.attachments[own]?.filter { $0.name.hasPrefix(prefix) }.compactMap { Int($0.option ?? "") }.max() ?? 0
      var option = Attachment(of: own, name: prefix + "\(other)", .option("\(last + 1)"))
      option.dependencies = [other]
      return [.attachment(.set(option))]
    }
  }

  private func relatives(_ prefix: String, of id: ObjectID) -> [TableDefinition] {
    (image.attachments[id] ?? []).filter { $0.option != nil && $0.name.hasPrefix(prefix) }
      .sorted { Int($0.option ?? "") ?? 0 < Int($1.option ?? "") ?? 0 }
      .compactMap { $0.dependencies.first.flatMap { image.tables[$0] } }
  }
}

extension Image {
  package var inheritance: Inheritance { Inheritance(image: self) }
}
