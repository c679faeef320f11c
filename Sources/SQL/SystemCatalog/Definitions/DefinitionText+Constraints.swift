import Metadata
import SQLPlanner
import SQLTypes

// Keys, checks and foreign keys.
extension DefinitionText {
  /// `pg_get_constraintdef`: `PRIMARY KEY (id)`, `CHECK ((n > 0))`, or pretty-printed `CHECK (n > 0)`.
  func constraintDefinition(_ oid: UInt32, isPretty: Bool = false) -> String? {
    if let index = keyIndex(ofConstraint: oid), let table = image.tables[index.tableID] {
      let word =
        index.constraint == .primaryKey
        ? "PRIMARY KEY " : index.options.nullsAreEqual ? "UNIQUE NULLS NOT DISTINCT " : "UNIQUE "
      let deferral = index.options.deferral.map {
        $0 == .initiallyDeferred ? " DEFERRABLE INITIALLY DEFERRED" : " DEFERRABLE"
      }
      guard !index.options.isExclusion else {
        return "EXCLUDE " + clauses(of: index, table, isPretty: isPretty, asConstraint: true) + (deferral ?? "")
      }
      let included = index.options.includedColumns
      return word + Quoting.columnList(index.parts.map(\.column), of: table)
        + (included.isEmpty ? "" : " INCLUDE " + Quoting.columnList(included, of: table)) + (deferral ?? "")
    }
    guard let (table, check) = check(ofConstraint: oid) else {
      return domainCheck(oid, isPretty: isPretty) ?? foreignKeyDefinition(oid) ?? notNull(oid)
    }
    let text =
      "CHECK (\(condition(check.expression, of: table, isPretty: isPretty)))"
      + (image.properties(of: table.id).contains(.inheritance(.ownCheck(check.name))) ? " NO INHERIT" : "")
    return objects.image.isValidated(check, of: table) ? text : text + " NOT VALID"
  }

  private func notNull(_ oid: UInt32) -> String? {
    guard (CatalogOID.firstNotNull..<0x8000_0000).contains(oid) else { return nil }
    let ids = stride(
      from: (oid - CatalogOID.firstNotNull) >> 11, to: image.nextObjectID.rawValue, by: Int(CatalogOID.notNullTables))
    let columns = ids.compactMap { image.tables[ObjectID(rawValue: $0)]?.definition(ofAttribute: Int(oid & 0x7ff)) }
    return columns.first(where: \.isNotNull).map { "NOT NULL " + Quoting.name($0.name) }
  }

  /// The index of a constraint.
  private func keyIndex(ofConstraint oid: UInt32) -> IndexDefinition? {
    guard oid >= CatalogOID.constraintOffset else { return nil }
    return image.indexes[ObjectID(rawValue: oid - CatalogOID.constraintOffset)].flatMap {
      $0.isConstraint ? $0 : nil
    }
  }

  private func domainCheck(_ oid: UInt32, isPretty: Bool) -> String? {
    guard let place = CatalogOID.placeOfCheck(oid) else { return nil }
    for id in stride(from: place.table, to: image.nextObjectID.rawValue, by: Int(CatalogOID.checkedTables)) {
      guard let values = image.types[ObjectID(rawValue: id)]?.domainAsTable, place.position < values.checks.count
      else { continue }
      let text = condition(values.checks[place.position].expression, of: values, isPretty: isPretty)
      return "CHECK (\(Self.withValueKeyword(text)))"
    }
    return nil
  }

  /// The name `value` in capital letters, except in literals.
  static func withValueKeyword(_ text: String) -> String {
    text.split(separator: "'", omittingEmptySubsequences: false).enumerated().map { number, piece -> String in
      guard number.isMultiple(of: 2) else { return String(piece) }
      var words = ""
      var word = ""
      for character in String(piece) + " " {
        if character.isLetter || character.isNumber || character == "_" {
          word.append(character)
          continue
        }
        words += (word == "value" ? "VALUE" : word) + String(character)
        word = ""
      }
      return String(words.dropLast())
    }.joined(separator: "'")
  }

  private func check(ofConstraint oid: UInt32) -> (TableDefinition, CheckDefinition)? {
    guard let place = CatalogOID.placeOfCheck(oid) else { return nil }
    // The oid has only the low bits of the table's, so several tables may match.
    for id in stride(from: place.table, to: image.nextObjectID.rawValue, by: Int(CatalogOID.checkedTables)) {
      guard let table = image.tables[ObjectID(rawValue: id)], place.position < table.checks.count else { continue }
      return (table, table.checks[place.position])
    }
    return nil
  }

  /// `FOREIGN KEY (a) REFERENCES t(id) ON DELETE CASCADE`.
  func foreignKeyDefinition(_ oid: UInt32) -> String? {
    let id = ObjectID(rawValue: oid)
    guard let table = image.tableOfForeignKey[id].flatMap({ image.tables[$0] }),
      let key = table.foreignKeys.first(where: { $0.id == id }), let other = image.tables[key.referencedTableID]
    else { return nil }
    var text = "FOREIGN KEY \(Quoting.columnList(key.columns, of: table)) REFERENCES "
    text += (names.displayName(other.id.rawValue) ?? other.name) + Quoting.columnList(key.referencedColumns, of: other)
    if key.options.isMatchFull { text += " MATCH FULL" }
    if key.options.onUpdate != .noAction { text += " ON UPDATE \(key.options.onUpdate.words)" }
    if key.options.onDelete != .noAction { text += " ON DELETE \(key.options.onDelete.words)" }
    if !key.setColumns.isEmpty { text += " " + Quoting.columnList(key.setColumns, of: table) }
    if key.options.isDeferrable { text += " DEFERRABLE" }
    if key.options.isInitiallyDeferred { text += " INITIALLY DEFERRED" }
    if !key.options.isValidated { text += " NOT VALID" }
    return text
  }
}

extension TypeDefinition {
  /// A table with the domain's checks, whose only column is the value; nil for other types.
  var domainAsTable: TableDefinition? {
    guard case .domain(let domain) = kind else { return nil }
    var table = TableDefinition(
      id: id, schemaID: schemaID, name: name, ownerID: ownerID,
      columns: [ColumnDefinition(name: "value", type: domain.base)])
    table.checks = domain.constraints.map {
      CheckDefinition(name: $0.name, expression: $0.expression, storageExpression: "")
    }
    return table
  }
}
