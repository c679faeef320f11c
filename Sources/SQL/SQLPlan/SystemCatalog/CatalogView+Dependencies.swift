import Metadata
import SQLTypes

/// `pg_depend`: what dumps need to restore objects in the right order.
extension CatalogView {
  private static let relationCatalog: UInt32 = 1259
  private static let defaultCatalog: UInt32 = 2604
  private static let ruleCatalog: UInt32 = 2618

  /// An object: its catalog, oid and column.
  private typealias Address = (catalog: UInt32, oid: UInt32, column: Int)

  /// - Parameter kind: `n` normal, `a` dropped with the other, `i` part of the other, `e` of an extension.
  private func row(_ object: Address, on other: Address, _ kind: String) -> CatalogRow {
    [
      "classid": .oid(object.catalog), "objid": .oid(object.oid), "objsubid": .number(object.column),
      "refclassid": .oid(other.catalog), "refobjid": .oid(other.oid), "refobjsubid": .number(other.column),
      "deptype": .text(kind),
    ]
  }

  func dependencies() -> [CatalogRow] {
    ownedSequences() + sequencesOfDefaults() + relationsOfViews() + partitions() + partsOfTypes() + typesOfExtensions()
      + typesOfRoutines()
      + relationsOfDomainsAndRoutines().map { user, relation in
        let catalog = image.types[user] == nil ? catalog(of: user) : Self.typeCatalog
        return row((catalog, user.rawValue, 0), on: (Self.relationCatalog, relation.rawValue, 0), "n")
      }
  }

  /// The relations, mostly sequences, that the defaults and checks of domains and the defaults of functions name.
  package func relationsOfDomainsAndRoutines() -> [(user: ObjectID, relation: ObjectID)] {
    var texts = routines.map { ($0.id, $0.arguments.compactMap(\.defaultExpression)) }
    for type in definedTypes {
      guard case .domain(let domain) = type.kind else { continue }
      texts.append((type.id, domain.constraints.map(\.expression) + [domain.defaultExpression ?? ""]))
    }
    return texts.flatMap { user, texts in
      Set(texts.flatMap { RegisteredNames.relations(in: $0, self) }).sorted().map { (user, ObjectID(rawValue: $0)) }
    }
  }

  private func typesOfRoutines() -> [CatalogRow] {
    routines.flatMap { function in
      function.typeObjects.filter { $0 >= .firstUser && image.exists($0) }.map {
        row((catalog(of: function.id), function.id.rawValue, 0), on: (catalog(of: $0), $0.rawValue, 0), "n")
      }
    }
  }

  /// A domain needs its base type, a composite type those of its fields.
  private func partsOfTypes() -> [CatalogRow] {
    definedTypes.flatMap { type in
      image.described(SQLType(oid: type.id.rawValue)).definition?.parts.compactMap(\.definition).map {
        row((Self.typeCatalog, type.id.rawValue, 0), on: (Self.typeCatalog, $0.type.oid, 0), "n")
      } ?? []
    }
  }

  /// Dumps leave these out: CREATE EXTENSION makes them.
  private func typesOfExtensions() -> [CatalogRow] {
    image.extensions.values.sorted { $0.id < $1.id }.compactMap { installed in
      SQLType.named(installed.name).map {
        row((Self.typeCatalog, $0.oid, 0), on: (Self.extensionCatalog, installed.id.rawValue, 0), "e")
      }
    }
  }

  private func partitions() -> [CatalogRow] {
    tables.compactMap { table in
      table.partition.map {
        row((Self.relationCatalog, table.id.rawValue, 0), on: (Self.relationCatalog, $0.parentID.rawValue, 0), "a")
      }
    }
      + indexes.compactMap { index in
        index.parentID.map {
          row((Self.relationCatalog, index.id.rawValue, 0), on: (Self.relationCatalog, $0.rawValue, 0), "P")
        }
      }
  }

  private func ownedSequences() -> [CatalogRow] {
    sequences.compactMap { sequence in
      guard let table = sequence.ownerTableID else { return nil }
      let owner = image.tables[table]
      let column = owner.flatMap { sequence.ownerColumn > 0 ? $0.columns[sequence.ownerColumn - 1] : nil }
      let number = owner?.attributeNumber(ofColumn: sequence.ownerColumn) ?? 0
      return row(
        (Self.relationCatalog, sequence.id.rawValue, 0), on: (Self.relationCatalog, table.rawValue, number),
        column?.identity != nil ? "i" : "a")
    }
  }

  /// Defaults that call a sequence: it must exist before them, and its owner before it.
  private func sequencesOfDefaults() -> [CatalogRow] {
    tables.flatMap { table in
      table.columns.enumerated().flatMap { position, column -> [CatalogRow] in
        guard column.identity == nil, let text = column.defaultExpression, let sequence = sequence(of: column, text)
        else { return [] }
        let object = (Self.defaultCatalog, Self.defaultOID(table, position + 1), 0)
        let number = table.attributeNumber(ofColumn: position + 1)
        return [
          row(object, on: (Self.relationCatalog, table.id.rawValue, number), "a"),
          row(object, on: (Self.relationCatalog, sequence, 0), "n"),
        ]
      }
    }
  }

  private func sequence(of column: ColumnDefinition, _ text: String) -> UInt32? {
    guard text.contains("::regclass") else { return nil }
    return RegisteredNames.relations(in: text, self).first ?? column.sequenceID?.rawValue
  }

  private func relationsOfViews() -> [CatalogRow] {
    views.flatMap { view in
      view.dependencies.map {
        row(
          (Self.ruleCatalog, view.id.rawValue + Self.constraintOffset, 0), on: (catalog(of: $0), $0.rawValue, 0),
          "n")
      }
    }
  }
}

/// Names of relations in the texts of definitions: `'orders_id_seq'::regclass`.
enum RegisteredNames {
  private static let suffix = "'::regclass"

  /// The relations that a text names.
  static func relations(in text: String, _ view: CatalogView) -> [UInt32] {
    var found: [UInt32] = []
    _ = rewrite(text, view) { found.append($0) }
    return found
  }

  /// The text with the names as they are found by the session's search path.
  static func text(_ text: String, _ view: CatalogView) -> String { rewrite(text, view) { _ in } }

  private static func rewrite(_ text: String, _ view: CatalogView, _ onRelation: (UInt32) -> Void) -> String {
    guard text.contains(suffix) else { return text }
    var result = ""
    var rest = text[...]
    while let end = rest.firstRange(of: suffix), let start = rest[..<end.lowerBound].lastIndex(of: "'") {
      let name = String(rest[start..<end.lowerBound].unicodeScalars.dropFirst())
      result += rest[..<start]
      let relation = try? RelationNames.parts(name)
      let oid = relation.flatMap { parts in
        parts.count > 1
          ? view.relationOID(schema: parts[parts.count - 2], name: parts[parts.count - 1])
          : view.visibleRelationOID(parts[0]) ?? view.relationOID(schema: "public", name: parts[0])
      }
      if let oid { onRelation(oid) }
      result += "'" + (oid.flatMap(view.displayName) ?? name) + suffix
      rest = rest[end.upperBound...]
    }
    return result + rest
  }
}
