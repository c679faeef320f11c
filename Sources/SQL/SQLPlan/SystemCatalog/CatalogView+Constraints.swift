import Metadata
import SQLTypes

// pg_index, pg_constraint, and the definitions that psql displays.
extension CatalogView {
  func indexRows() -> [CatalogRow] {
    indexes.compactMap { index in
      guard let table = image.tables[index.tableID] else { return nil }
      let types = index.parts.map { $0.expression?.type ?? table.columns[$0.column - 1].type }
      let expressions = index.parts.compactMap(\.expression)
      let numbers =
        index.parts.map { $0.expression == nil ? table.attributeNumber(ofColumn: $0.column) : 0 }
        + index.options.includedColumns.map { table.attributeNumber(ofColumn: $0) }
      let options = index.parts.map { ($0.isDescending ? 1 : 0) + ($0.nullsFirst ? 2 : 0) }
      return [
        "indexrelid": .oid(index.id.rawValue), "indrelid": .oid(index.tableID.rawValue),
        "indnatts": .number(numbers.count),
        "indnkeyatts": .number(index.parts.count), "indisunique": .boolean(index.isUnique),
        "indisprimary": .boolean(index.constraint == .primaryKey), "indimmediate": .boolean(true),
        "indisvalid": .boolean(true), "indisready": .boolean(true), "indislive": .boolean(true),
        "indkey": .text(numbers.map(String.init).joined(separator: " ")),
        "indcollation": .text(types.map { String(Self.collation(of: $0)) }.joined(separator: " ")),
        "indclass": .text(
          zip(index.parts, types).map {
            String(SystemOperatorClass.oid($0.operatorClass, index.options.method, of: $1))
          }.joined(separator: " ")),
        "indoption": .text(options.map(String.init).joined(separator: " ")),
        "indexprs": expressions.isEmpty ? .null : .text(expressions.map(\.shown).joined(separator: ", ")),
        "indpred": index.options.condition.map { .text("(\($0.expression))") } ?? .null,
      ]
    }
  }

  func constraints() -> [CatalogRow] {
    var rows: [CatalogRow] = indexes.compactMap { index in
      guard let constraint = index.constraint else { return nil }
      var row = constraintRow(
        oid: Self.constraintOID(of: index), name: index.name, schema: index.schemaID.rawValue,
        kind: constraint == .primaryKey ? "p" : "u", table: index.tableID.rawValue,
        columns: index.parts.map { image.tables[index.tableID]?.attributeNumber(ofColumn: $0.column) ?? $0.column })
      row["conindid"] = .oid(index.id.rawValue)
      row["connoinherit"] = .boolean(true)
      if let parent = index.parentID {
        row["conparentid"] = .oid(parent.rawValue + Self.constraintOffset)
        row["conislocal"] = .boolean(false)
        row["coninhcount"] = .integer(1)
      }
      return row
    }
    for table in tables {
      for (position, check) in table.checks.enumerated() {
        var row = constraintRow(
          oid: Self.checkOID(table, position), name: check.name, schema: table.schemaID.rawValue, kind: "c",
          table: table.id.rawValue, columns: columns(of: check, table))
        row["conbin"] = .text(check.expression)
        row["convalidated"] = .boolean(isValidated(check, of: table))
        rows.append(row)
      }
    }
    return rows + foreignKeyRows() + domainChecks()
  }

  /// The checks of domains; they belong to no relation.
  private func domainChecks() -> [CatalogRow] {
    guard only == nil else { return [] }
    return definedTypes.flatMap { type in
      type.domainChecks.enumerated().map { position, check in
        var row = constraintRow(
          oid: Self.checkOID(type.id, position), name: check.name, schema: type.schemaID.rawValue, kind: "c", table: 0,
          columns: [])
        row["contypid"] = .oid(type.id.rawValue)
        row["conbin"] = .text(check.expression)
        return row
      }
    }
  }

  private func constraintRow(oid: UInt32, name: String, schema: UInt32, kind: String, table: UInt32, columns: [Int])
    -> CatalogRow
  {
    [
      "oid": .oid(oid), "conname": .name(name), "connamespace": .oid(schema), "contype": .text(kind),
      "convalidated": .boolean(true), "conrelid": .oid(table), "confupdtype": .text(" "), "confdeltype": .text(" "),
      "confmatchtype": .text(" "), "conislocal": .boolean(true),
      "conkey": columns.isEmpty ? .null : Self.array(columns.map(String.init)),
    ]
  }

  /// `pg_get_constraintdef`: `PRIMARY KEY (id)`, `CHECK ((n > 0))`, or pretty-printed `CHECK (n > 0)`.
  func constraintDefinition(_ oid: UInt32, isPretty: Bool = false) -> String? {
    if let index = keyIndex(ofConstraint: oid), let table = image.tables[index.tableID] {
      let word = index.constraint == .primaryKey ? "PRIMARY KEY " : "UNIQUE "
      return word + columnList(index.parts.map(\.column), of: table)
    }
    guard let (table, check) = check(ofConstraint: oid) else {
      return domainCheck(oid, isPretty: isPretty) ?? foreignKeyDefinition(oid)
    }
    let text = "CHECK (\(condition(check.expression, of: table, isPretty: isPretty)))"
    return isValidated(check, of: table) ? text : text + " NOT VALID"
  }

  private func isValidated(_ check: CheckDefinition, of table: TableDefinition) -> Bool {
    guard image.option(OptionName.notValid + check.name, of: table.id) == nil else { return false }
    return table.partition.flatMap { image.tables[$0.parentID] }.map { isValidated(check, of: $0) } ?? true
  }

  /// The index of a primary key or unique constraint.
  private func keyIndex(ofConstraint oid: UInt32) -> IndexDefinition? {
    guard oid >= Self.constraintOffset else { return nil }
    return image.indexes[ObjectID(rawValue: oid - Self.constraintOffset)].flatMap { $0.constraint == nil ? nil : $0 }
  }

  private func domainCheck(_ oid: UInt32, isPretty: Bool) -> String? {
    guard let place = Self.placeOfCheck(oid) else { return nil }
    for id in stride(from: place.table, to: image.nextObjectID.rawValue, by: Int(Self.checkedTables)) {
      guard let type = image.types[ObjectID(rawValue: id)], case .domain(let domain) = type.kind,
        place.position < domain.constraints.count
      else { continue }
      // As if the value were a column.
      let values = TableDefinition(
        id: type.id, schemaID: type.schemaID, name: type.name, ownerID: type.ownerID,
        columns: [ColumnDefinition(name: "value", type: domain.base)])
      let text = condition(domain.constraints[place.position].expression, of: values, isPretty: isPretty)
      return "CHECK (\(Self.withValueKeyword(text)))"
    }
    return nil
  }

  /// The name `value` in capital letters, except in literals.
  private static func withValueKeyword(_ text: String) -> String {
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
    guard let place = Self.placeOfCheck(oid) else { return nil }
    // The oid has only the low bits of the table's, so several tables may match.
    for id in stride(from: place.table, to: image.nextObjectID.rawValue, by: Int(Self.checkedTables)) {
      guard let table = image.tables[ObjectID(rawValue: id)], place.position < table.checks.count else { continue }
      return (table, table.checks[place.position])
    }
    return nil
  }

  /// An expression without its outer parentheses.
  static func withoutParentheses(_ expression: String) -> String {
    var bytes = Array(expression.utf8)[...]
    while bytes.first == UInt8(ascii: "("), bytes.last == UInt8(ascii: ")") {
      var depth = 0
      var quote: UInt8?
      var closing = bytes.startIndex
      for (place, byte) in zip(bytes.indices, bytes) {
        if let open = quote {
          if byte == open { quote = nil }
          continue
        }
        switch byte {
        case UInt8(ascii: "'"), UInt8(ascii: "\""): quote = byte
        case UInt8(ascii: "("): depth += 1
        case UInt8(ascii: ")"): depth -= 1
        default: break
        }
        if depth == 0 {
          closing = place
          break
        }
      }
      guard closing == bytes.index(before: bytes.endIndex) else { break }
      bytes = bytes.dropFirst().dropLast()
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// `pg_get_partkeydef`: `HASH (id)`.
  func partitionKeyDefinition(_ oid: UInt32) -> String? {
    guard let table = image.tables[ObjectID(rawValue: oid)], let partitioning = table.partitioning else { return nil }
    let word =
      switch partitioning.strategy {
      case .hash: "HASH"
      case .range: "RANGE"
      case .list: "LIST"
      }
    return word + " " + columnList(partitioning.columns, of: table)
  }

  /// `pg_get_expr(relpartbound, oid)`: `FOR VALUES WITH (modulus 4, remainder 0)`.
  func partitionBoundText(_ table: TableDefinition) -> String? {
    guard let membership = table.partition, let parent = image.tables[membership.parentID] else { return nil }
    let types = (parent.partitioning?.columns ?? []).map { parent.columns[$0 - 1].type }
    switch membership.bound {
    case .standard: return "DEFAULT"
    case .hash(let modulus, let remainder): return "FOR VALUES WITH (modulus \(modulus), remainder \(remainder))"
    case .list(let values):
      return "FOR VALUES IN (" + values.map { boundLiteral($0, types.first) }.joined(separator: ", ") + ")"
    case .range(let from, let to):
      return "FOR VALUES FROM (\(boundList(from, types))) TO (\(boundList(to, types)))"
    }
  }

  private func boundList(_ data: [PartitionBound.Datum], _ types: [SQLType]) -> String {
    data.enumerated().map { position, datum in
      switch datum {
      case .minimum: "MINVALUE"
      case .maximum: "MAXVALUE"
      case .value(let value): boundLiteral(value, position < types.count ? types[position] : nil)
      }
    }.joined(separator: ", ")
  }

  func boundLiteral(_ value: StoredValue, _ type: SQLType?) -> String {
    guard !value.isNull else { return "NULL" }
    let type = type ?? .text
    guard type.oid != SQLType.bool.oid else { return value == .boolean(false) ? "false" : "true" }
    let text = self.text(of: value, type)
    // NaN and Infinity need quotes.
    let isNumber = TypeTable.entry(oid: type.oid)?.category == .numeric && text.last?.isNumber == true
    return isNumber ? text : Self.literal(text)
  }
}

extension TypeDefinition {
  fileprivate var domainChecks: [DomainForm.Constraint] {
    if case .domain(let domain) = kind { domain.constraints } else { [] }
  }
}
