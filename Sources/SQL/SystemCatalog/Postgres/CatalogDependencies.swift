import Metadata
import SQLPlanner
import SQLTypes

/// `pg_depend`: what dumps need to restore objects in the right order.
package struct CatalogDependencies: CatalogPart {
  let objects: CatalogView
  package init(_ objects: CatalogView) { self.objects = objects }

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
    ownedSequences() + sequencesOfDefaults() + relationsOfViews() + partitions() + partsOfTypes() + partsOfExtensions()
      + typesOfRoutines() + parentsAndRules() + columnsOfStatistics() + needsOfDefinitions() + functionsOfTables()
      + clonedTriggers() + indexesOfConstraints()
      + relationsOfDomainsAndRoutines().map { user, relation in
        let catalog = image.types[user] == nil ? objects.catalog(of: user) : CatalogOID.typeCatalog
        return row((catalog, user.rawValue, 0), on: (CatalogOID.relationCatalog, relation.rawValue, 0), "n")
      }
  }

  /// The relations, mostly sequences, that the defaults and checks of domains and the defaults of functions name.
  private func relationsOfDomainsAndRoutines() -> [(user: ObjectID, relation: ObjectID)] {
    var texts = objects.routines.map { ($0.id, $0.arguments.compactMap(\.defaultExpression)) }
    for type in objects.definedTypes {
      guard case .domain(let domain) = type.kind else { continue }
      texts.append((type.id, domain.constraints.map(\.expression) + [domain.defaultExpression ?? ""]))
    }
    return texts.flatMap { user, texts in
      Set(texts.flatMap { RegisteredNames.relations(in: $0, names) }).sorted().map { (user, ObjectID(rawValue: $0)) }
    }
  }

  /// What the queries of materialized views and stored expressions need, where a dump would not create it first anyway.
  private func needsOfDefinitions() -> [CatalogRow] {
    func references(_ texts: [String], on table: TableDefinition) -> [StoredReferences] {
      // Users' functions and row types have their schemas.
      texts.filter { $0.contains(".") && !$0.hasPrefix("nextval(") }.compactMap {
        objects.planner.references(of: $0, on: table, rows: [table.name])
      }
    }
    func needs(_ texts: [String], _ columns: [ColumnDefinition]) -> [ObjectID] {
      let none = ObjectID(rawValue: 0)
      let table = TableDefinition(id: none, schemaID: none, name: "", ownerID: none, columns: columns)
      return references(texts, on: table).flatMap {
        $0.objects.union($0.rowTypes).union(
          $0.constants.filter { image.types[$0] != nil || image.functions[$0] != nil })
      }
    }
    var all = objects.routines.map { ($0.id, needs($0.arguments.compactMap(\.defaultExpression), [])) }
    for type in objects.definedTypes {
      guard case .domain(let domain) = type.kind else { continue }
      let value = ColumnDefinition(name: "value", type: image.described(domain.base))
      all.append((type.id, needs(domain.constraints.map(\.expression) + [domain.defaultExpression ?? ""], [value])))
    }
    for table in objects.tables {
      let texts = table.columns.compactMap(\.defaultExpression) + table.checks.map(\.expression)
      all.append(
        (table.id, image.materializedViews[table.id]?.dependencies ?? references(texts, on: table).flatMap(\.rowTypes)))
    }
    return all.flatMap { user, needed in
      // pg_dump cannot break a cycle of these.
      Set(needed).filter { $0 != user && image.functions[$0]?.typeObjects.contains(user) != true }.sorted().map {
        row((objects.catalog(of: user), user.rawValue, 0), on: (objects.catalog(of: $0), $0.rawValue, 0), "n")
      }
    }
  }

  /// The functions that defaults and checks call. A dump creates functions before tables anyway, unless a function needs a table.
  private func functionsOfTables() -> [CatalogRow] {
    guard objects.routines.contains(where: { ($0.bodyObjects + $0.typeObjects).contains { image.relation($0) != nil } })
    else { return [] }
    func rows(_ object: Address, _ text: String?, _ table: TableDefinition) -> [CatalogRow] {
      guard let text, text.contains("."),
        let references = objects.planner.references(of: text, on: table, rows: [table.name])
      else { return [] }
      return references.neededFunctions.sorted().map { row(object, on: (objects.catalog(of: $0), $0.rawValue, 0), "n") }
    }
    var all: [CatalogRow] = []
    for table in objects.tables {
      for (place, column) in table.columns.enumerated() {
        all += rows(
          (CatalogOID.defaultCatalog, CatalogOID.columnDefault(table, place + 1), 0), column.defaultExpression, table)
      }
      for (place, check) in table.checks.enumerated() {
        all += rows((CatalogOID.constraintCatalog, CatalogOID.check(table, place), 0), check.expression, table)
      }
    }
    return all
  }

  private func typesOfRoutines() -> [CatalogRow] {
    objects.functions.flatMap { function in
      (function.typeObjects + function.bodyObjects).filter { $0 >= .firstUser && image.exists($0) }.map {
        row(
          (objects.catalog(of: function.id), function.id.rawValue, 0), on: (objects.catalog(of: $0), $0.rawValue, 0),
          "n")
      }
    }
  }

  /// A domain needs its base type, a composite type those of its fields.
  private func partsOfTypes() -> [CatalogRow] {
    objects.definedTypes.flatMap { type in
      image.described(SQLType(oid: type.id.rawValue)).definition?.parts.compactMap(\.definition).map {
        row((CatalogOID.typeCatalog, type.id.rawValue, 0), on: (CatalogOID.typeCatalog, $0.type.oid, 0), "n")
      } ?? []
    }
  }

  /// Dumps leave these out: CREATE EXTENSION makes them.
  private func partsOfExtensions() -> [CatalogRow] {
    PostgresCatalog(objects).unaccent.flatMap { installed in
      [(3600, SearchLanguage.unaccentOID), (3764, PostgresCatalog.unaccentTemplate)].map {
        row(($0, $1, 0), on: (CatalogOID.extensionCatalog, installed.id.rawValue, 0), "e")
      }
    } + typesOfExtensions()
  }

  private func typesOfExtensions() -> [CatalogRow] {
    image.extensions.values.sorted { $0.id < $1.id }.flatMap { installed in
      TypeTable.entries.filter { $0.elementOID == 0 && image.belongs(SQLType(oid: $0.oid), to: installed) }.map {
        row((CatalogOID.typeCatalog, $0.oid, 0), on: (CatalogOID.extensionCatalog, installed.id.rawValue, 0), "e")
      }
    }
  }

  private func parentsAndRules() -> [CatalogRow] {
    objects.attachments.filter { if case .inheritance(.parent) = $0.property { true } else { $0.rule != nil } }.flatMap
    { part in
      let object =
        part.rule == nil
        ? (CatalogOID.relationCatalog, part.parentID.rawValue, 0) : (CatalogOID.ruleCatalog, part.id.rawValue, 0)
      return Set(part.dependencies).sorted().map { row(object, on: (objects.catalog(of: $0), $0.rawValue, 0), "n") }
    }
  }

  private func indexesOfConstraints() -> [CatalogRow] {
    objects.indexes.filter(\.isConstraint).map {
      row(
        (CatalogOID.relationCatalog, $0.id.rawValue, 0),
        on: (CatalogOID.constraintCatalog, CatalogOID.constraint(of: $0), 0), "i")
    }
      + objects.indexes.filter(\.isConstraint).compactMap { index in
        index.parentID.flatMap { image.indexes[$0] }.flatMap { $0.isConstraint ? $0 : nil }.map {
          row(
            (CatalogOID.constraintCatalog, CatalogOID.constraint(of: index), 0),
            on: (CatalogOID.constraintCatalog, CatalogOID.constraint(of: $0), 0), "P")
        }
      }
      + objects.foreignKeys.compactMap { _, key in
        image.index(for: key).map {
          row(
            (CatalogOID.constraintCatalog, key.id.rawValue, 0), on: (CatalogOID.relationCatalog, $0.id.rawValue, 0), "n"
          )
        }
      }
  }

  private func clonedTriggers() -> [CatalogRow] {
    objects.attachments.compactMap { part in
      image.clonedTrigger(part).map {
        row(
          (CatalogOID.triggerCatalog, part.id.rawValue, 0), on: (CatalogOID.triggerCatalog, $0.parent.rawValue, 0), "P")
      }
    }
  }

  private func columnsOfStatistics() -> [CatalogRow] {
    objects.attachments.flatMap { part -> [CatalogRow] in
      guard part.statisticsObject != nil, let table = image.tables[part.parentID] else { return [] }
      return Set(part.columns.compactMap(table.columnNumber)).sorted().map {
        row(
          (CatalogOID.statisticsCatalog, part.id.rawValue, 0),
          on: (CatalogOID.relationCatalog, table.id.rawValue, table.attributeNumber(ofColumn: $0)), "a")
      }
    }
  }

  private func partitions() -> [CatalogRow] {
    objects.tables.compactMap { table in
      table.partition.map {
        row(
          (CatalogOID.relationCatalog, table.id.rawValue, 0), on: (CatalogOID.relationCatalog, $0.parentID.rawValue, 0),
          "a")
      }
    }
      + objects.indexes.compactMap { index in
        index.parentID.map {
          row((CatalogOID.relationCatalog, index.id.rawValue, 0), on: (CatalogOID.relationCatalog, $0.rawValue, 0), "P")
        }
      }
  }

  private func ownedSequences() -> [CatalogRow] {
    objects.sequences.compactMap { sequence in
      guard let table = sequence.ownerTableID else { return nil }
      let owner = image.tables[table]
      let column = owner.flatMap { sequence.ownerColumn > 0 ? $0.columns[sequence.ownerColumn - 1] : nil }
      let number = owner?.attributeNumber(ofColumn: sequence.ownerColumn) ?? 0
      return row(
        (CatalogOID.relationCatalog, sequence.id.rawValue, 0), on: (CatalogOID.relationCatalog, table.rawValue, number),
        column?.identity != nil ? "i" : "a")
    }
  }

  /// Defaults that call a sequence: it must exist before them, and its owner before it.
  private func sequencesOfDefaults() -> [CatalogRow] {
    objects.tables.flatMap { table in
      table.columns.enumerated().flatMap { position, column -> [CatalogRow] in
        guard column.identity == nil, let text = column.defaultExpression, let sequence = sequence(of: column, text)
        else { return [] }
        let object = (CatalogOID.defaultCatalog, CatalogOID.columnDefault(table, position + 1), 0)
        let number = table.attributeNumber(ofColumn: position + 1)
        return [
          row(object, on: (CatalogOID.relationCatalog, table.id.rawValue, number), "a"),
          row(object, on: (CatalogOID.relationCatalog, sequence, 0), "n"),
        ]
      }
    }
  }

  private func sequence(of column: ColumnDefinition, _ text: String) -> UInt32? {
    guard text.contains("::regclass") else { return nil }
    return RegisteredNames.relations(in: text, names).first ?? column.sequenceID?.rawValue
  }

  private func relationsOfViews() -> [CatalogRow] {
    objects.views.flatMap { view in
      view.dependencies.map {
        row(
          (CatalogOID.ruleCatalog, view.id.rawValue + CatalogOID.constraintOffset, 0),
          on: (objects.catalog(of: $0), $0.rawValue, 0),
          "n")
      }
    }
  }
}
