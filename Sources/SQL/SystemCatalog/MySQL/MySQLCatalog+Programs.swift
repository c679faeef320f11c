import Metadata
import MySQLParser
import MySQLValues

// `routines`, `mysql.proc`, `parameters`, `triggers` and `events`.
extension MySQLCatalog {
  func programRows(_ relation: String) -> [CatalogRow] {
    let attachments = relation == "triggers" ? objects.attachments : []
    let programs = objects.routines.compactMap { StoredProgram($0, image, attachments: attachments) }.filter {
      program in
      objects.reader.map {
        image.shows(program, to: $0)
          || image.privileges(of: $0, on: program.function.id).contains(.execute) && program.attachment == nil
      } ?? true
    }
    let routines = programs.filter { [.function, .procedure].contains($0.definition.kind) }.sorted {
      $0.function.name < $1.function.name
    }
    switch relation {
    case "routines": return routines.map(routineRow)
    case "proc": return routines.map(procRow)
    case "parameters": return routines.flatMap(parameterRows)
    case "events": return programs.filter { $0.definition.kind == .event }.map(eventRow)
    default: return triggerRows(programs.filter { $0.attachment != nil })
    }
  }

  /// - Parameter prefix: of the columns with its schema and its name.
  private func row(_ program: StoredProgram, _ prefix: String, _ more: CatalogRow) -> CatalogRow {
    var row: CatalogRow = [
      prefix + "_schema": .text(names.schemaName(program.function.schemaID)),
      prefix + "_name": .text(program.definition.name.name),
      "definer": .text(program.definer), "sql_mode": .text(program.definition.modeText),
      "character_set_client": .text("utf8mb4"),
      "collation_connection": .text((program.definition.collation ?? .standard).name),
      "database_collation": .text(
        (program.definition.databaseCollation ?? image.mysqlCollation(ofSchema: program.function.schemaID)).name),
    ]
    row.add(more)
    return row
  }

  private func body(_ program: StoredProgram) -> StoredValue {
    objects.reader.map { image.shows(program, to: $0) } == false ? .null : .text(program.definition.body ?? "")
  }

  private func describe(_ type: MySQLType?, in row: inout CatalogRow) {
    row.add(type.map(typeCells) ?? ["data_type": .text("")])
  }

  private func routineRow(_ program: StoredProgram) -> CatalogRow {
    let definition = program.definition
    var row = row(
      program, "routine",
      [
        "specific_name": .text(definition.name.name), "routine_type": .text(definition.kind.rawValue.uppercased()),
        "routine_body": .text("SQL"), "routine_definition": body(program), "parameter_style": .text("SQL"),
        "is_deterministic": .text(definition.isDeterministic == true ? "YES" : "NO"),
        "sql_data_access": .text(definition.access ?? "CONTAINS SQL"),
        "security_type": .text(definition.isInvoker == true ? "INVOKER" : "DEFINER"),
        "routine_comment": .text(definition.comment ?? ""),
      ])
    describe(definition.result, in: &row)
    return row
  }

  private func procRow(_ program: StoredProgram) -> CatalogRow {
    let (definition, routine) = (program.definition, routineRow(program))
    var row: CatalogRow = [
      "language": .text("SQL"), "param_list": .text(definition.parameterText),
      "aggregate": .text(definition.isAggregate ? "GROUP" : "NONE"),
      "returns": .text(definition.resultText ?? ""),
      "sql_data_access": .text((definition.access ?? "CONTAINS SQL").replacing(" ", with: "_")),
    ]
    let sources: KeyValuePairs = [
      "db": "routine_schema", "name": "routine_name", "type": "routine_type", "body": "routine_definition",
      "body_utf8": "routine_definition", "comment": "routine_comment", "db_collation": "database_collation",
    ]
    for (name, source) in sources { row[name] = routine[source] }
    return row + routine
  }

  /// A function's result has the position 0.
  private func parameterRows(_ program: StoredProgram) -> [CatalogRow] {
    let definition = program.definition
    return (0...definition.parameters.count).dropFirst(definition.result == nil ? 1 : 0).map { position in
      let parameter = position == 0 ? nil : definition.parameters[position - 1]
      var row = row(
        program, "specific",
        ["ordinal_position": .number(position), "routine_type": .text(definition.kind.rawValue.uppercased())])
      (row["parameter_mode"], row["parameter_name"]) = (
        parameter.map { .text($0.mode.uppercased()) }, parameter.map { .text($0.name) }
      )
      describe(parameter?.type ?? definition.result, in: &row)
      return row
    }
  }

  /// In the order in which they fire, which a dump keeps.
  private func triggerRows(_ programs: [StoredProgram]) -> [CatalogRow] {
    func key(_ program: StoredProgram) -> (String, Int, Int, Double) {
      let trigger = program.definition.trigger
      return (
        trigger?.table.name ?? "", ["insert", "update", "delete"].firstIndex(of: trigger?.event ?? "") ?? 0,
        trigger?.isBefore == true ? 0 : 1,
        program.attachment.flatMap(image.mysqlOrder) ?? 0
      )
    }
    return programs.sorted { key($0) < key($1) }.compactMap { program in
      guard let trigger = program.definition.trigger, let attachment = program.attachment else { return nil }
      let siblings = image.triggers(of: attachment.parentID).filter { $0.trigger?.kind == attachment.trigger?.kind }
      return row(
        program, "trigger",
        [
          "event_manipulation": .text(trigger.event.uppercased()), "event_object_table": .text(trigger.table.name),
          "event_object_schema": .text(
            names.schemaName(image.tables[attachment.parentID]?.schemaID ?? program.function.schemaID)),
          "action_order": .number((siblings.firstIndex(of: attachment) ?? 0) + 1), "action_statement": body(program),
          "action_orientation": .text("ROW"), "action_timing": .text(trigger.isBefore ? "BEFORE" : "AFTER"),
          "action_reference_old_row": .text("OLD"), "action_reference_new_row": .text("NEW"),
        ])
    }
  }

  private func eventRow(_ program: StoredProgram) -> CatalogRow {
    let (definition, schedule) = (program.definition, program.definition.schedule)
    var row = row(
      program, "event",
      [
        "time_zone": .text(program.function.mysqlTimeZone), "event_body": .text("SQL"),
        "event_definition": body(program),
        "event_type": .text(schedule?.every == nil ? "ONE TIME" : "RECURRING"), "originator": .integer(1),
        "status": .text(definition.isEnabled == false ? "DISABLED" : "ENABLED"),
        "event_comment": .text(definition.comment ?? ""),
        "on_completion": .text(definition.isPreserved == true ? "PRESERVE" : "NOT PRESERVE"),
      ])
    row[schedule?.every == nil ? "execute_at" : "starts"] = schedule?.startText.map(StoredValue.text)
    row["ends"] = schedule?.endText.map(StoredValue.text)
    if let count = schedule?.count {
      row.add(["interval_value": .text("\(count)"), "interval_field": .text(schedule?.unit.uppercased() ?? "")])
    }
    return row
  }
}
