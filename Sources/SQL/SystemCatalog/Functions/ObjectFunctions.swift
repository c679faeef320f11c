import Metadata
import SQLPlanner
import SQLTypes

/// The catalog functions that find one object, or tell one fact about it. They return NULL for NULL.
struct ObjectFunctions {
  let view: CatalogView
  let arguments: [StoredValue]

  private typealias Body = @Sendable (ObjectFunctions) throws(SQLError) -> StoredValue?

  static let all: [String: CatalogFunctions.Implementation] = Dictionary(
    uniqueKeysWithValues: [visibility, lookups, facts].joined().map { name, body in
      let strict: CatalogFunctions.Implementation = { view, arguments throws(SQLError) in
        if arguments.contains(.null) { return .null }
        return try body(ObjectFunctions(view: view, arguments: arguments)) ?? .null
      }
      return ("pg_catalog_" + name, strict)
    })

  private var oid: UInt32 { UInt32(truncatingIfNeeded: arguments[0].integerValue ?? 0) }
  private var id: ObjectID { ObjectID(rawValue: oid) }
  private var text: String { arguments.last?.textValue ?? "" }
  private var catalog: PostgresCatalog { PostgresCatalog(view) }

  // MARK: Visibility

  private static let visibility: [String: Body] = [
    "type_is_visible": { $0.typeIsVisible.map(StoredValue.boolean) },
    "function_is_visible": { $0.userVisibility ?? SystemFunctions.function(oid: $0.oid).map { _ in .boolean(true) } },
    "operator_is_visible": { $0.userVisibility ?? PostgresCatalog.operatorsByOID[$0.oid].map { _ in .boolean(true) } },
    "collation_is_visible": { $0.userVisibility ?? $0.visibility(among: $0.catalog.collations()) },
    "opclass_is_visible": { $0.visibility(among: $0.catalog.operatorClasses()) },
    "opfamily_is_visible": { $0.visibility(among: $0.catalog.operatorFamilies()) },
    "ts_config_is_visible": { $0.userVisibility ?? $0.visibility(among: $0.catalog.searchConfigurations()) },
    "ts_dict_is_visible": { $0.visibility(among: $0.catalog.searchDictionaries()) },
    "ts_parser_is_visible": { $0.visibility(among: $0.catalog.searchParsers()) },
    "ts_template_is_visible": { $0.visibility(among: $0.catalog.searchTemplates()) },
  ]

  private var typeIsVisible: Bool? {
    if view.image.tables[id] != nil || view.image.views[id] != nil { return view.names.isVisible(oid) }
    guard let name = view.names.userTypeName(oid) else { return TypeTable.entry(oid: oid).map { _ in true } }
    return (try? RelationNames.parts(name))?.count == 1
  }

  /// Of a user's function, operator or collation, which one in an earlier schema may hide.
  private var userVisibility: StoredValue? {
    guard let own = view.names.routine(oid) else { return nil }
    let schemas = view.image.functions(named: own.name).filter { $0.key.argumentTypes == own.key.argumentTypes }.map {
      view.names.schemaName($0.schemaID)
    }
    return .boolean(view.names.searchPath.first(where: schemas.contains) == view.names.schemaName(own.schemaID))
  }

  private func visibility(among rows: [CatalogRow]) -> StoredValue? {
    rows.first { $0["oid"] == .oid(oid) }.map { row in
      let schema = row.names.first { $0.hasSuffix("namespace") }.flatMap { row[$0] }
      return .boolean(view.names.searchPath.contains { schema == .oid(view.names.schemaOID(named: $0)) })
    }
  }

  // MARK: Lookups by name

  private static let lookups: [String: Body] = [
    "to_regclass": { call throws(SQLError) in
      let name = try call.nameParts().map(Quoting.name).joined(separator: ".")
      return (try? RelationNames.oid(name, call.view.names)).map(StoredValue.oid)
    },
    "to_regnamespace": { call throws(SQLError) in
      let oid = call.view.names.schemaOID(named: try call.nameParts(atMost: 1)[0])
      return oid == 0 ? nil : .oid(oid)
    },
    "to_regrole": { call throws(SQLError) in
      call.view.image.role(named: try call.nameParts(atMost: 1)[0]).map { .oid($0.id.rawValue) }
    },
    "to_regproc": { call throws(SQLError) in
      call.function(try call.nameParts().map(Quoting.name).joined(separator: "."), as: .regproc)
    },
    "to_regprocedure": { call throws(SQLError) in
      guard call.text.contains("(") else { throw SQLError(.invalidTextRepresentation, "expected a left parenthesis") }
      try call.view.planner.checkSchemas(namedIn: call.text, as: .regprocedure)
      return call.function(call.text, as: .regprocedure)
    },
    "to_regtype": { call throws(SQLError) in try call.view.planner.typeOID(named: call.text).map(StoredValue.oid) },
  ]

  private func nameParts(atMost count: Int = 3) throws(SQLError) -> [String] {
    var isQuoted = false
    let words = text.split {
      if $0 == "\"" { isQuoted.toggle() }
      return !isQuoted && $0.isWhitespace
    }
    let parts = try RelationNames.parts(words.joined())
    guard parts.count <= count, zip(words, words.dropFirst()).allSatisfy({ $0.last == "." || $1.first == "." }) else {
      throw SQLError(.invalidName, "invalid name syntax")
    }
    try view.names.checkUsage(of: parts.dropLast().last.flatMap(view.image.schema))
    return parts
  }

  private func function(_ name: String, as type: SQLType) -> StoredValue? {
    (try? view.planner.functionOID(named: name, as: type)).map(StoredValue.oid)
  }

  // MARK: Facts

  private static let facts: [String: Body] = [
    "client_encoding": { .text($0.view.session.settings["client_encoding"] ?? "UTF8") },
    "char_to_encoding": { .number(Encodings.number(of: $0.text) ?? -1) },
    "encoding_to_char": { .text(Encodings.all.dropFirst(Int($0.oid)).first?.name ?? "") },
    "encoding_max_length": { Encodings.all.dropFirst(Int($0.oid)).first.map { .number($0.characterBytes) } },
    "start_time": { .integer($0.view.nodeStartMicroseconds) },
    "my_temp_schema": { .oid($0.view.temporarySchema?.rawValue ?? 0) },
    "is_other_temp_schema": {
      .boolean($0.view.image.schemas[$0.id]?.session != nil && $0.id != $0.view.temporarySchema)
    },
    "row_security_active": { .boolean($0.view.isRowSecurityActive($0.id)) },
    "filenode": { $0.classRow?["relfilenode"].flatMap { $0 == .oid(0) ? nil : $0 } },
    "is_publishable": { call in
      call.classRow.map {
        .boolean(
          call.id >= .firstUser && $0["relpersistence"] == .text("p") && ["r", "p"].contains($0["relkind"]?.textValue))
      }
    },
    "partition_root": { PartitionNode($0.id, $0.view.image)?.lineage.last.map { .oid($0.id.rawValue) } },
    "index_column_has_property": { $0.indexColumnProperty.map(StoredValue.boolean) },
  ]

  private var classRow: CatalogRow? {
    var narrow = view
    narrow.only = [id]
    return PostgresCatalog(narrow).classes().first { $0["oid"] == .oid(oid) }
  }

  private var indexColumnProperty: Bool? {
    guard let index = view.image.indexes[id], let column = arguments[1].integerValue, column >= 1,
      column <= index.parts.count + index.options.includedColumns.count
    else { return nil }
    let (part, method) = (index.parts.dropFirst(Int(column) - 1).first, index.options.method)
    let isTree = method == "btree"
    switch text.lowercased() {
    case "asc": return part.map { isTree && !$0.isDescending }
    case "desc": return part.map { isTree && $0.isDescending }
    case "nulls_first": return part.map { isTree && $0.nullsFirst }
    case "nulls_last": return part.map { isTree && !$0.nullsFirst }
    case "orderable": return isTree && part != nil
    case "distance_orderable": return false
    case "returnable": return ["btree", "gist", "spgist"].contains(method)
    case "search_array": return part.map { _ in isTree }
    case "search_nulls": return part.map { _ in method != "hash" && method != "gin" }
    default: return nil
    }
  }
}
