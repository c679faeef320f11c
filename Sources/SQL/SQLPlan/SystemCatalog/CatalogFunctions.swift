import Metadata
import SQLTypes

/// PostgreSQL's functions that read the catalog. The compute node registers each under its SQLite name (`pg_catalog_…`)
/// on the databases in which it runs statements, bound to the statement's image.
package enum CatalogFunctions {
  /// Their signatures, for `FunctionCatalog.standard`. See `FunctionTableReader` for the format.
  package static let signatures: [FunctionSignature] = (table.split(separator: "\n") + PrivilegeQuestion.signatures).map
  {
    FunctionTableReader.signature(.function, $0)
  }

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
    let isSQL = ["expr", "constraintdef", "indexdef", "viewdef", "triggerdef", "function_arguments"].contains(
      name.dropFirst("pg_catalog_get_".count))
    return isSQL ? text(value.textValue.map(catalog.withQualifiedTypes)) : value
  }

  private static let table = """
    pg_get_userbyid oid => name stable pg_catalog_get_userbyid
    acldefault char oid => aclitem[] stable pg_catalog_acldefault
    pg_catalog_records int4 any => text[] stable pg_catalog_records
    pg_table_is_visible oid => bool stable pg_catalog_table_is_visible
    pg_type_is_visible oid => bool stable 1
    pg_function_is_visible oid => bool stable pg_catalog_function_is_visible
    pg_operator_is_visible oid => bool stable 1
    pg_collation_is_visible oid => bool stable 1
    oidvectortypes oidvector => text stable pg_catalog_vector_types
    pg_relation_is_publishable regclass => bool stable 0
    pg_get_expr pg_node_tree oid => text stable pg_catalog_get_expr
    pg_get_expr pg_node_tree oid bool => text stable pg_catalog_get_expr
    pg_get_indexdef oid => text stable pg_catalog_get_indexdef
    pg_get_indexdef oid int4 bool => text stable pg_catalog_get_indexdef
    pg_get_constraintdef oid => text stable pg_catalog_get_constraintdef
    pg_get_constraintdef oid bool => text stable pg_catalog_get_constraintdef
    pg_get_viewdef text => text stable pg_catalog_get_viewdef
    pg_get_viewdef text bool => text stable pg_catalog_get_viewdef
    pg_get_viewdef oid => text stable pg_catalog_get_viewdef
    pg_get_viewdef oid bool => text stable pg_catalog_get_viewdef
    pg_get_viewdef oid int4 => text stable pg_catalog_get_viewdef
    pg_get_partkeydef oid => text stable pg_catalog_get_partkeydef
    pg_get_partition_constraintdef oid => text stable pg_catalog_get_partition_constraintdef
    pg_get_ruledef oid => text stable NULL
    pg_get_ruledef oid bool => text stable NULL
    pg_get_triggerdef oid => text stable pg_catalog_get_triggerdef
    pg_get_triggerdef oid bool => text stable pg_catalog_get_triggerdef
    pg_get_statisticsobjdef_columns oid => text stable NULL
    pg_get_function_result oid => text stable pg_catalog_get_function_result
    pg_get_function_arguments oid => text stable pg_catalog_get_function_arguments
    pg_get_function_identity_arguments oid => text stable pg_catalog_get_function_identity
    pg_get_functiondef oid => text stable pg_catalog_get_functiondef
    pg_get_function_sqlbody oid => text stable pg_catalog_get_function_sqlbody
    pg_get_serial_sequence text text => text stable pg_catalog_get_serial_sequence
    obj_description oid name => text stable pg_catalog_obj_description
    obj_description oid => text stable pg_catalog_obj_description
    col_description oid int4 => text stable pg_catalog_col_description
    shobj_description oid name => text stable pg_catalog_obj_description
    pg_encoding_to_char int4 => name stable pg_catalog_encoding_to_char
    pg_char_to_encoding name => int4 stable 6
    pg_client_encoding => name stable 'UTF8'
    getdatabaseencoding => name stable 'UTF8'
    pg_tablespace_location oid => text stable ''
    to_regclass text => regclass stable pg_catalog_to_regclass
    to_regtype text => regtype stable pg_catalog_to_regtype
    to_regnamespace text => regnamespace stable pg_catalog_to_regnamespace
    to_regrole text => regrole stable pg_catalog_to_regrole
    has_tablespace_privilege oid text => bool stable 1
    has_language_privilege oid text => bool stable 1
    row_security_active regclass => bool stable pg_catalog_row_security_active
    pg_reload_conf => bool volatile 1
    pg_is_other_temp_schema oid => bool stable 0
    pg_my_temp_schema => oid stable 0
    pg_index_column_has_property regclass int4 text => bool stable pg_catalog_index_column_has_property
    pg_postmaster_start_time => timestamptz stable pg_now()
    pg_stat_get_numscans oid => int8 stable 0
    pg_stat_reset_single_table_counters oid => void volatile ''
    pg_stat_reset => void volatile ''
    pg_blocking_pids int4 => int4[] volatile pg_blocking_pids
    pg_stat_statements_reset => void volatile pg_stat_statements_reset
    pg_is_wal_replay_paused => bool volatile 0
    pg_get_function_arg_default oid int4 => text stable NULL
    """

  private typealias Implementation = @Sendable (CatalogView, [StoredValue]) throws(SQLError) -> StoredValue

  private static func oid(_ arguments: [StoredValue], _ position: Int = 0) -> UInt32? {
    position < arguments.count ? arguments[position].integerValue.flatMap { UInt32(exactly: $0) } : nil
  }

  private static func text(_ value: String?) -> StoredValue { value.map { .text($0) } ?? .null }

  private static let implementations: [String: Implementation] = [
    "pg_catalog_vector_types": { view, arguments in
      let oids = arguments.first?.textValue?.split(separator: " ").compactMap { UInt32($0) }
      return text(oids?.map { view.image.described(SQLType(oid: $0)).displayName }.joined(separator: ", "))
    },
    "pg_catalog_get_userbyid": { view, arguments in text(oid(arguments).map(view.roleName)) },
    "pg_catalog_table_is_visible": { view, arguments in
      oid(arguments).map { view.relationName($0) == nil ? .null : .boolean(view.isVisible($0)) } ?? .null
    },
    "pg_catalog_obj_description": { view, arguments in
      let catalog = arguments.count > 1 ? arguments[1].textValue : nil
      return text(oid(arguments).flatMap { view.comment(on: $0, catalog: catalog) })
    },
    "pg_catalog_col_description": { view, arguments in
      let column = arguments.count > 1 ? Int(arguments[1].integerValue ?? 0) : 0
      return text(oid(arguments).flatMap { view.comment(on: $0, column: column) })
    },
    "pg_catalog_acldefault": { view, arguments throws(SQLError) in
      guard let kind = arguments.first?.textValue, let owner = oid(arguments, 1) else { return .null }
      return try AccessList.standard(kind, owner: owner, view)
    },
    "pg_catalog_records": { view, arguments throws(SQLError) in try RecordFunction.values(view, arguments) },

    "pg_catalog_get_expr": { view, arguments in
      text(arguments.first?.textValue.map { view.labelled(view.expression($0, of: oid(arguments, 1))) })
    },
    "pg_catalog_get_indexdef": { view, arguments in
      let column = arguments.count > 1 ? Int(arguments[1].integerValue ?? 0) : 0
      let isPretty = arguments.count > 2 && arguments[2] == .integer(1)
      return text(oid(arguments).flatMap { view.indexDefinition($0, column: column, isPretty: isPretty) })
    },
    "pg_catalog_get_constraintdef": { view, arguments in
      let isPretty = arguments.count > 1 && arguments[1] == .integer(1)
      return text(oid(arguments).flatMap { view.constraintDefinition($0, isPretty: isPretty) })
    },
    "pg_catalog_get_viewdef": { view, arguments throws(SQLError) in
      var id = oid(arguments)
      if let name = arguments.first?.textValue { id = try RelationNames.oid(name, view) }
      // The second argument is `true`, or the length of lines.
      let isPretty = arguments.count > 1 && arguments[1] != .integer(0)
      guard let id = id.map(ObjectID.init(rawValue:)) else { return .null }
      if let table = view.image.tables[id], let materialized = view.image.materializedViews[id] {
        return text(view.definition(of: materialized, table, isPretty: isPretty))
      }
      return text(view.image.views[id].map { view.definition(of: $0, isPretty: isPretty) })
    },
    "pg_catalog_get_partition_constraintdef": { view, arguments in
      text(oid(arguments).flatMap(view.partitionConstraint))
    },
    "pg_catalog_get_partkeydef": { view, arguments in text(oid(arguments).flatMap(view.partitionKeyDefinition)) },
    "pg_catalog_get_function_result": { view, arguments in
      text(view.routine(oid(arguments)).flatMap(view.result) ?? function(oid(arguments)).map { typeName($0.result) })
    },
    "pg_catalog_get_function_arguments": { view, arguments in parameters(oid(arguments), view, withDefaults: true) },
    "pg_catalog_get_function_identity": { view, arguments in parameters(oid(arguments), view, withDefaults: false) },
    "pg_catalog_get_functiondef": { view, arguments in text(view.routine(oid(arguments)).map(view.definition)) },
    "pg_catalog_get_function_sqlbody": { view, arguments in
      text(view.routine(oid(arguments)).flatMap { $0.traits["body"] == nil ? nil : $0.body })
    },
    "pg_catalog_function_is_visible": { view, arguments in
      .boolean(view.routine(oid(arguments)).map(view.isVisible) ?? true)
    },
    "pg_catalog_get_triggerdef": { view, arguments in
      text(oid(arguments).flatMap { view.triggerDefinition($0, isPretty: oid(arguments, 1) == 1) })
    },
    "pg_catalog_row_security_active": { view, arguments in
      .boolean(view.isRowSecurityActive(ObjectID(rawValue: oid(arguments) ?? 0)))
    },
    "pg_catalog_get_serial_sequence": { view, arguments throws(SQLError) in
      guard let table = arguments.first?.textValue, let column = arguments.last?.textValue else { return .null }
      let id = ObjectID(rawValue: try RelationNames.oid(table, view))
      guard let definition = view.image.tables[id], let number = definition.columnNumber(column) else {
        throw SQLError(.undefinedColumn, "column \"\(column)\" of relation \"\(table)\" does not exist")
      }
      return text(
        definition.columns[number - 1].sequenceID.flatMap { view.relationName($0.rawValue) }.map {
          CatalogView.quote($0.schema) + "." + CatalogView.quote($0.name)
        })
    },
    "pg_catalog_encoding_to_char": { _, arguments in
      text([0: "SQL_ASCII", 6: "UTF8"][arguments.first?.integerValue ?? -1] ?? "")
    },
    "pg_catalog_to_regclass": { view, arguments in
      arguments.first?.textValue.flatMap { try? RelationNames.oid($0, view) }.map { .oid($0) } ?? .null
    },
    "pg_catalog_to_regtype": { view, arguments in
      arguments.first?.textValue.flatMap { name in
        TypeTable.entry(name: name)?.oid ?? SQLType.named(name)?.oid ?? view.userType(named: name)?.oid
      }.map { .oid($0) }
        ?? .null
    },
    "pg_catalog_to_regnamespace": { view, arguments in
      arguments.first?.textValue.map(view.schemaOID).map { $0 == 0 ? .null : .oid($0) } ?? .null
    },
    "pg_catalog_to_regrole": { view, arguments in
      arguments.first?.textValue.flatMap { view.image.role(named: $0) }.map { .oid($0.id.rawValue) } ?? .null
    },

    "pg_sequence_last_value": { view, arguments in
      let sequence = oid(arguments).flatMap { view.image.sequences[ObjectID(rawValue: $0)] }
      return sequence?.lastReserved.map { .integer($0) } ?? .null
    },
    "pg_catalog_index_column_has_property": { _, arguments in
      .boolean(["asc", "orderable", "nulls_last", "returnable"].contains(arguments.last?.textValue ?? ""))
    },
    // Conversions between text and the reg… types: called by casts, not by name.
    "pg_catalog_regclass_in": { view, arguments throws(SQLError) in
      guard let name = arguments.first?.textValue else { return arguments.first ?? .null }
      return .oid(try RelationNames.oid(name, view))
    },
    "pg_catalog_regclass_out": { view, arguments in
      guard let oid = oid(arguments) else { return .null }
      return .text(oid == 0 ? "-" : view.displayName(oid) ?? String(oid))
    },
    "pg_catalog_regnamespace_out": { view, arguments in
      guard let oid = oid(arguments) else { return .null }
      let name = view.schemaName(ObjectID(rawValue: oid))
      return .text(oid == 0 ? "-" : name.isEmpty ? String(oid) : CatalogView.quote(name))
    },
    "pg_catalog_regrole_out": { view, arguments in
      guard let oid = oid(arguments) else { return .null }
      return .text(
        oid == 0 ? "-" : view.image.roles[ObjectID(rawValue: oid)].map { CatalogView.quote($0.name) } ?? String(oid))
    },
    "pg_catalog_regnamespace_in": { view, arguments throws(SQLError) in
      guard let name = arguments.first?.textValue else { return arguments.first ?? .null }
      if let oid = UInt32(name) { return .oid(oid) }
      let oid = view.schemaOID(named: name)
      guard oid != 0 else { throw SQLError(.invalidSchemaName, "schema \"\(name)\" does not exist") }
      return .oid(oid)
    },
    "pg_catalog_regrole_in": { view, arguments throws(SQLError) in
      guard let name = arguments.first?.textValue else { return arguments.first ?? .null }
      if let oid = UInt32(name) { return .oid(oid) }
      guard let role = view.image.role(named: name) else {
        throw SQLError(.undefinedObject, "role \"\(name)\" does not exist")
      }
      return .oid(role.id.rawValue)
    },
  ]

  private static func parameters(_ oid: UInt32?, _ view: CatalogView, withDefaults: Bool) -> StoredValue {
    text(
      view.routine(oid).map { view.arguments(of: $0, withDefaults: withDefaults) }
        ?? function(oid)?.arguments.map(typeName).joined(separator: ", "))
  }

  private static func function(_ oid: UInt32?) -> SystemFunction? { oid.flatMap(SystemFunctions.function) }

  private static func typeName(_ oid: UInt32) -> String { TypeTable.entry(oid: oid)?.displayName ?? "???" }
}

/// Relation names as text: `t`, `public.t`, `"My Table"`, or an oid.
package enum RelationNames {
  /// - Throws: 42P01 if there is no such relation, 42602 if the text is not a valid name.
  static func oid(_ text: String, _ view: CatalogView) throws(SQLError) -> UInt32 {
    if let oid = UInt32(text) { return oid }
    let parts = try parts(text)
    let found =
      parts.count == 1
      ? view.visibleRelationOID(parts[0])
      : view.relationOID(schema: parts[parts.count - 2], name: parts[parts.count - 1])
    guard let found else {
      throw SQLError(.undefinedTable, "relation \"\(parts.joined(separator: "."))\" does not exist")
    }
    return found
  }

  /// Splits at dots outside quotes and folds unquoted parts to lower case.
  package static func parts(_ text: String) throws(SQLError) -> [String] {
    var parts: [String] = []
    var current = ""
    var isQuoted = false
    var wasQuoted = false
    var rest = text.unicodeScalars[...]
    while let character = rest.popFirst() {
      if character == "\"" {
        if isQuoted, rest.first == "\"" {
          current.append("\"")
          rest.removeFirst()
        } else {
          isQuoted.toggle()
          wasQuoted = true
        }
      } else if character == ".", !isQuoted {
        parts.append(current)
        (current, wasQuoted) = ("", false)
      } else {
        current += isQuoted || !character.isASCII ? String(character) : String(character).lowercased()
      }
    }
    guard !isQuoted, wasQuoted || !current.isEmpty, parts.allSatisfy({ !$0.isEmpty }), parts.count < 3 else {
      throw SQLError(.invalidName, "invalid name syntax")
    }
    return parts + [current]
  }
}
