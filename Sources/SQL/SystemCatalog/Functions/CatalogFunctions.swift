import Metadata
import SQLPlanner
import SQLTypes

/// PostgreSQL's functions that read the catalog. The compute node registers each under its SQLite name (`pg_catalog_…`)
/// on the databases in which it runs statements, bound to the statement's image.
package enum CatalogFunctions {
  /// Their names in SQLite; each accepts any number of arguments.
  package static let sqliteNames: [String] =
    implementations.keys.sorted() + PrivilegeQuestion.allCases.map(\.sqliteName)

  /// Calls one of them.
  /// - Parameter name: its SQLite name.
  /// - Throws: PostgreSQL's error for the arguments.
  package static func evaluate(
    _ name: String, _ arguments: [StoredValue], in catalog: CatalogView
  ) throws(SQLError) -> StoredValue {
    guard let implementation = implementations[name] else {
      if let question = PrivilegeQuestion.allCases.first(where: { $0.sqliteName == name }) {
        return try question.answer(arguments, catalog)
      }
      throw SQLError(.internalError, "unknown catalog function \(name)")
    }
    let value = try implementation(catalog, arguments)
    let isSQL = [
      "expr", "constraintdef", "indexdef", "viewdef", "triggerdef", "ruledef", "partkeydef", "function_arguments",
    ]
    .contains(
      name.dropFirst("pg_catalog_get_".count))
    return isSQL ? text(value.textValue.map(DefinitionText(catalog).withQualifiedTypes)) : value
  }

  typealias Implementation = @Sendable (CatalogView, [StoredValue]) throws(SQLError) -> StoredValue

  private static func oid(_ arguments: [StoredValue], _ position: Int = 0) -> UInt32? {
    position < arguments.count ? arguments[position].integerValue.flatMap { UInt32(exactly: $0) } : nil
  }

  private static func text(_ value: String?) -> StoredValue { value.map { .text($0) } ?? .null }

  private static let implementations = ofDefinitions.merging(ObjectFunctions.all) { own, _ in own }

  private static let ofDefinitions: [String: Implementation] = [
    "pg_catalog_vector_types": { view, arguments in
      let oids = arguments.first?.textValue?.split(separator: " ").compactMap { UInt32($0) }
      return text(oids?.map { view.image.described(SQLType(oid: $0)).displayName }.joined(separator: ", "))
    },
    "pg_catalog_get_userbyid": { view, arguments in text(oid(arguments).map(view.names.roleName)) },
    "pg_catalog_table_is_visible": { view, arguments in
      oid(arguments).map { view.names.relationName($0) == nil ? .null : .boolean(view.names.isVisible($0)) } ?? .null
    },
    "pg_catalog_obj_description": { view, arguments in
      let catalog = arguments.count > 1 ? arguments[1].textValue : nil
      return text(oid(arguments).flatMap { CatalogComments(view).comment(on: $0, catalog: catalog) })
    },
    "pg_catalog_col_description": { view, arguments in
      let column = arguments.count > 1 ? Int(arguments[1].integerValue ?? 0) : 0
      return text(oid(arguments).flatMap { CatalogComments(view).comment(on: $0, column: column) })
    },
    "pg_catalog_acldefault": { view, arguments throws(SQLError) in
      guard let kind = arguments.first?.textValue, let owner = oid(arguments, 1) else { return .null }
      return try AccessList.standard(kind, owner: owner, view)
    },
    "pg_catalog_records": { view, arguments throws(SQLError) in try RecordFunction.values(view, arguments) },

    "pg_catalog_identity_index": { view, arguments in
      oid(arguments).flatMap { view.publications.identityIndex(of: ObjectID(rawValue: $0)) }.map {
        .oid($0.id.rawValue)
      } ?? .null
    },
    "pg_catalog_get_expr": { view, arguments in
      text(
        arguments.first?.textValue.map {
          DefinitionText(view).labelled(DefinitionText(view).expression($0, of: oid(arguments, 1)))
        })
    },
    "pg_catalog_get_indexdef": { view, arguments in
      let column = arguments.count > 1 ? Int(arguments[1].integerValue ?? 0) : 0
      let isPretty = arguments.count > 2 && arguments[2] == .integer(1)
      return text(
        oid(arguments).flatMap { DefinitionText(view).indexDefinition($0, column: column, isPretty: isPretty) })
    },
    "pg_catalog_get_constraintdef": { view, arguments in
      let isPretty = arguments.count > 1 && arguments[1] == .integer(1)
      return text(oid(arguments).flatMap { DefinitionText(view).constraintDefinition($0, isPretty: isPretty) })
    },
    "pg_catalog_get_viewdef": { view, arguments throws(SQLError) in
      var id = oid(arguments)
      if let name = arguments.first?.textValue { id = try RelationNames.oid(name, view.names) }
      // The second argument is `true`, or the length of lines.
      let isPretty = arguments.count > 1 && arguments[1] != .integer(0)
      guard let id = id.map(ObjectID.init(rawValue:)) else { return .null }
      if let table = view.image.tables[id], let materialized = view.image.materializedViews[id] {
        return text(DefinitionText(view).definition(of: materialized, table, isPretty: isPretty))
      }
      return text(view.image.views[id].map { DefinitionText(view).definition(of: $0, isPretty: isPretty) })
    },
    "pg_catalog_get_partition_constraintdef": { view, arguments in
      text(oid(arguments).flatMap(PartitioningText(view.names).partitionConstraint))
    },
    "pg_catalog_get_partkeydef": { view, arguments in
      text(
        oid(arguments).flatMap(PartitioningText(view.names).partitionKeyDefinition).map(
          DefinitionText(view).withQualifiedTypes))
    },
    "pg_catalog_get_function_result": { view, arguments in
      text(
        view.names.routine(oid(arguments)).flatMap(DefinitionText(view).result)
          ?? function(oid(arguments)).map { typeName($0.result) })
    },
    "pg_catalog_get_function_arguments": { view, arguments in parameters(oid(arguments), view, withDefaults: true) },
    "pg_catalog_get_function_identity": { view, arguments in parameters(oid(arguments), view, withDefaults: false) },
    "pg_catalog_get_argument_default": { view, arguments in
      let all = view.names.routine(oid(arguments))?.arguments ?? []
      let argument = zip(all, Int64(1)...).first { $1 == arguments[1].integerValue }?.0
      return text(argument?.defaultExpression.map { RegisteredNames.text($0, view.names) })
    },
    "pg_catalog_get_functiondef": { view, arguments in
      text(view.names.routine(oid(arguments)).map(DefinitionText(view).definition))
    },
    "pg_catalog_get_function_sqlbody": { view, arguments in
      text(view.names.routine(oid(arguments)).flatMap { $0.traits["body"] == nil ? nil : $0.body })
    },
    "pg_catalog_get_ruledef": { view, arguments in
      text(
        view.attachments.first { $0.id.rawValue == oid(arguments) }.flatMap(DefinitionText(view).definition(ofRule:)))
    },
    "pg_catalog_statistics_definition": { view, arguments in text(StatisticsEntry(oid(arguments), view)?.definition) },
    "pg_catalog_statistics_keys": { view, arguments in text(StatisticsEntry(oid(arguments), view)?.keys) },
    "pg_catalog_statistics_expressions": { view, arguments in
      StatisticsEntry(oid(arguments), view)?.expressions ?? .null
    },
    "pg_catalog_statistics_is_visible": { view, arguments in
      StatisticsEntry(oid(arguments), view).map { .boolean($0.isVisible) } ?? .null
    },
    "pg_catalog_get_triggerdef": { view, arguments in
      text(oid(arguments).flatMap { DefinitionText(view).triggerDefinition($0, isPretty: oid(arguments, 1) == 1) })
    },
    "pg_catalog_get_serial_sequence": { view, arguments throws(SQLError) in
      guard let table = arguments.first?.textValue, let column = arguments.last?.textValue else { return .null }
      let id = ObjectID(rawValue: try RelationNames.oid(table, view.names))
      guard let definition = view.image.tables[id], let number = definition.columnNumber(column) else {
        throw SQLError.missingColumn(column, of: table)
      }
      let owned = view.image.sequences(ownedBy: id).filter { $0.ownerColumn == number }.map(\.id)
      let sequence = owned.first { $0 == definition.columns[number - 1].sequenceID } ?? owned.min()
      return text(
        sequence.flatMap { view.names.relationName($0.rawValue) }.map {
          Quoting.name($0.schema) + "." + Quoting.name($0.name)
        })
    },
    "pg_catalog_parse_ident": { _, arguments throws(SQLError) in
      guard var name = arguments[0].textValue, !arguments.contains(.null) else { return .null }
      var isQuoted = false
      let known = name.prefix {
        if $0 == "\"" { isQuoted.toggle() }
        return isQuoted || $0.isLetter || $0.isNumber || $0.isWhitespace || "\"._$".contains($0)
      }
      if arguments.last == .boolean(false) { name = String(known) }
      guard known.count == name.count, let parts = try? RelationNames.parts(name), !parts.contains("") else {
        throw SQLError(.invalidParameterValue, "string is not a valid identifier: \"\(name)\"")
      }
      return .text(ArrayText.text(parts))
    },

    "pg_sequence_last_value": { view, arguments in
      let sequence = oid(arguments).flatMap { view.image.sequences[ObjectID(rawValue: $0)] }
      return sequence?.lastReserved.map { .integer($0) } ?? .null
    },
    // Conversions between text and the reg… types: called by casts, not by name.
    "pg_catalog_regclass_in": { view, arguments throws(SQLError) in
      guard let name = arguments.first?.textValue else { return arguments.first ?? .null }
      return .oid(try RelationNames.oid(name, view.names))
    },
    PlannerFunctions.configurationInput: { view, arguments throws(SQLError) in
      guard let name = arguments.first?.textValue else { return .null }
      if let oid = UInt32(name) ?? view.names.searchConfiguration(named: name)?.id.rawValue { return .oid(oid) }
      return .oid(try SearchLanguage.named(name).oid)
    },
    "pg_catalog_regclass_out": { view, arguments in
      guard let oid = oid(arguments) else { return .null }
      return .text(oid == 0 ? "-" : view.names.displayName(oid) ?? String(oid))
    },
    "pg_catalog_regnamespace_out": { view, arguments in
      guard let oid = oid(arguments) else { return .null }
      let name = view.names.schemaName(ObjectID(rawValue: oid))
      return .text(oid == 0 ? "-" : name.isEmpty ? String(oid) : Quoting.name(name))
    },
    "pg_catalog_regrole_out": { view, arguments in
      guard let oid = oid(arguments) else { return .null }
      return .text(
        oid == 0 ? "-" : view.image.roles[ObjectID(rawValue: oid)].map { Quoting.name($0.name) } ?? String(oid))
    },
    "pg_catalog_regnamespace_in": { view, arguments throws(SQLError) in
      guard let name = arguments.first?.textValue else { return arguments.first ?? .null }
      if let oid = UInt32(name) { return .oid(oid) }
      let oid = view.names.schemaOID(named: name)
      guard oid != 0 else { throw SQLError.missingSchema(name) }
      return .oid(oid)
    },
    "pg_catalog_regrole_in": { view, arguments throws(SQLError) in
      guard let name = arguments.first?.textValue else { return arguments.first ?? .null }
      if let oid = UInt32(name) { return .oid(oid) }
      guard let role = view.image.role(named: name) else {
        throw SQLError.missingRole(name)
      }
      return .oid(role.id.rawValue)
    },
  ]

  private static func parameters(_ oid: UInt32?, _ view: CatalogView, withDefaults: Bool) -> StoredValue {
    text(
      view.names.routine(oid).map { DefinitionText(view).arguments(of: $0, withDefaults: withDefaults) }
        ?? function(oid)?.arguments.map(typeName).joined(separator: ", "))
  }

  private static func function(_ oid: UInt32?) -> SystemFunction? { oid.flatMap(SystemFunctions.function) }

  private static func typeName(_ oid: UInt32) -> String { TypeTable.entry(oid: oid)?.displayName ?? "???" }
}
