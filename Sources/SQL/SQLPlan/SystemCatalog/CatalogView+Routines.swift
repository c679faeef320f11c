import Metadata
import SQLTypes

// Users' functions and procedures.
extension CatalogView {
  static let proceduralLanguageOID: UInt32 = 13_600
  var routines: [FunctionDefinition] { image.functions.values.filter { isSeen($0.schemaID) }.sorted { $0.id < $1.id } }

  func routine(_ oid: UInt32?) -> FunctionDefinition? { oid.flatMap { image.functions[ObjectID(rawValue: $0)] } }

  func routineRows() -> [CatalogRow] {
    func oids(_ arguments: [FunctionDefinition.Argument]) -> [String] { arguments.map { "\($0.type.catalogOID)" } }
    return routines.map { function in
      let (all, traits) = (function.arguments, function.traits)
      var row: CatalogRow = [
        "oid": .oid(function.id.rawValue), "proname": .name(function.name),
        "pronamespace": .oid(function.schemaID.rawValue), "proowner": .oid(function.ownerID.rawValue),
        "prosecdef": .boolean(function.isSecurityDefiner), "proisstrict": .boolean(function.isStrict),
        "proretset": .boolean(function.returnsSet),
        "pronargs": .number(function.inputs.count), "proargtypes": .text(oids(function.inputs).joined(separator: " ")),
        "proacl": accessList(function.id),
      ]
      row["prolang"] = .oid(function.isProcedural ? Self.proceduralLanguageOID : 14)
      row["prokind"] = .text(function.isProcedure ? "p" : "f")
      row["procost"] = .real(traits["cost"].flatMap(Double.init) ?? 100)
      row["prorows"] = .real(traits["rows"].flatMap(Double.init) ?? (function.returnsSet ? 1000 : 0))
      row["proleakproof"] = .boolean(traits["leakproof"] == "true")
      row["provolatile"] = .text(String(function.volatility.rawValue.prefix(1)))
      row["proparallel"] = .text(String(traits["parallel"]?.prefix(1) ?? "u"))
      row["pronargdefaults"] = .number(all.count { $0.defaultExpression != nil })
      row["prorettype"] = .oid((function.result ?? .void).catalogOID)
      row["prosrc"] = .text(traits["body"] == nil ? function.body : "")
      if all.contains(where: { $0.mode != .in }) {
        row.add(["proallargtypes": Self.array(oids(all)), "proargmodes": Self.array(all.map(\.mode.rawValue))])
      }
      if all.contains(where: { !$0.name.isEmpty }) { row["proargnames"] = .text(ArrayText.text(all.map(\.name))) }
      row["proconfig"] = Self.list(function.settings)
      return row
    }
  }

  static func list(_ settings: [(name: String, value: String)]) -> StoredValue {
    settings.isEmpty ? .null : .text(ArrayText.text(settings.map { "\($0)=\($1)" }))
  }

  func informationRoutines() -> [CatalogRow] {
    routines.filter { isShown($0.id) }.map { function in
      let (database, schema) = (StoredValue.name(session.database), StoredValue.name(schemaName(function.schemaID)))
      var row: CatalogRow = [
        "specific_catalog": database, "specific_schema": schema,
        "specific_name": .name("\(function.name)_\(function.id)"), "routine_catalog": database,
        "routine_schema": schema, "routine_name": .name(function.name),
      ]
      if image.acts(sessionRole, as: function.ownerID) { row["routine_definition"] = .text(function.body) }
      row["routine_type"] = .text(function.isProcedure ? "PROCEDURE" : "FUNCTION")
      row["external_language"] = .text(function.isProcedural ? "PLPGSQL" : "SQL")
      if !function.isProcedure { row["data_type"] = .text(name(ofType: function.result ?? .void)) }
      return row
    }
  }

  func isVisible(_ function: FunctionDefinition) -> Bool { searchPath.contains(schemaName(function.schemaID)) }

  func name(of function: FunctionDefinition, isQualified: Bool = false) -> String {
    (isVisible(function) && !isQualified ? "" : Self.quote(schemaName(function.schemaID)) + ".")
      + Self.quote(function.name)
  }

  func name(ofType type: SQLType) -> String {
    if let relation = type.rowRelation {
      return (displayName(relation.rawValue) ?? "record") + (type.oid == SQLType.record.oid ? "" : "[]")
    }
    return UserTypeNames.name(type.oid, image, session) ?? type.displayName
  }

  func arguments(of function: FunctionDefinition, withDefaults: Bool) -> String {
    let modes: [FunctionDefinition.Mode: String] = [
      .in: function.isProcedure ? "IN " : "", .out: "OUT ", .both: "INOUT ", .variadic: "VARIADIC ",
    ]
    return function.arguments.compactMap { argument in
      modes[argument.mode].map {
        "\($0)\(declaration(argument))\(argument.defaultExpression.flatMap { withDefaults ? " DEFAULT " + RegisteredNames.text($0, self) : nil } ?? "")"
      }
    }.joined(separator: ", ")
  }

  private func declaration(_ argument: FunctionDefinition.Argument) -> String {
    (argument.name.isEmpty ? "" : Self.quote(argument.name) + " ") + name(ofType: argument.type)
  }

  func result(of function: FunctionDefinition) -> String? {
    if function.outputs.first?.mode == .table {
      return "TABLE(\(function.outputs.map(declaration).joined(separator: ", ")))"
    }
    return function.isProcedure ? nil : (function.returnsSet ? "SETOF " : "") + name(ofType: function.result ?? .void)
  }

  func definition(of function: FunctionDefinition) -> String {
    let (kind, traits) = (function.isProcedure ? "procedure" : "function", function.traits)
    var words: [String?] = [
      function.volatility == .volatile ? nil : function.volatility.rawValue,
      traits["parallel"].map { "parallel \($0)" },
    ]
    words += [
      function.isStrict ? "strict" : nil, function.isSecurityDefiner ? "security definer" : nil,
      traits["leakproof"] == "true" ? "leakproof" : nil,
    ]
    words += ["cost", "rows"].map { name in traits[name].map { "\(name) \($0)" } }
    var lines = [
      "CREATE OR REPLACE \(kind.uppercased()) \(name(of: function, isQualified: true))(\(arguments(of: function, withDefaults: true)))"
    ]
    lines += [
      result(of: function).map { " RETURNS \($0)" } ?? "", " LANGUAGE \(traits["language"] ?? "sql")",
      words.compactMap { $0.map { " \($0.uppercased())" } }.joined(),
    ]
    lines += function.settings.map { " SET \($0) TO \($0 == "search_path" && $1 != "\"\"" ? $1 : Self.literal($1))" }
    let tag = sequence(first: kind) { $0 + "x" }.first { !function.body.contains("$" + $0) } ?? kind
    lines.append(traits["body"] == nil ? "AS $\(tag)$\(function.body)$\(tag)$" : function.body)
    return lines.filter { !$0.isEmpty }.joined(separator: "\n") + "\n"
  }
}

extension SQLType {
  /// The type of a relation's rows has the relation's oid.
  var catalogOID: UInt32 { oid == SQLType.record.oid ? rowRelation?.rawValue ?? oid : oid }
}
