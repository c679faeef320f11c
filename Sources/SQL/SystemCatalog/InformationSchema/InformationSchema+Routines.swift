import Metadata
import SQLPlanner
import SQLTypes

// Triggers, functions and procedures.
extension InformationSchema {
  func triggers() -> [CatalogRow] {
    var orders: [[String]: Int] = [:]
    return objects.attachments.sorted { $0.name < $1.name }.flatMap { attachment -> [CatalogRow] in
      guard let trigger = attachment.trigger, attachment.rule == nil,
        let (schema, table) = names.relationName(attachment.parentID.rawValue)
      else {
        return []
      }
      return trigger.kind.subtracting(.truncate).events.map { event in
        let key = [schema, table, event, trigger.kind.level, trigger.kind.timing]
        orders[key, default: 0] += 1
        return [
          "trigger_catalog": .name(session.database), "trigger_schema": .name(schema),
          "trigger_name": .name(attachment.name), "event_manipulation": .text(event),
          "event_object_catalog": .name(session.database), "event_object_schema": .name(schema),
          "event_object_table": .name(table), "action_order": .number(orders[key, default: 0]),
          "action_condition": CatalogRow.condition(trigger.condition),
          "action_statement": .text(DefinitionText(objects).action(trigger)),
          "action_orientation": .text(trigger.kind.level),
          "action_timing": .text(trigger.kind.timing),
          "action_reference_old_table": CatalogRow.optional(trigger.oldTable),
          "action_reference_new_table": CatalogRow.optional(trigger.newTable),
        ]
      }
    }
  }

  func triggeredColumns() -> [CatalogRow] {
    objects.attachments.flatMap { attachment -> [CatalogRow] in
      guard let trigger = attachment.trigger, let table = image.relation(attachment.parentID) else { return [] }
      return trigger.columns.filter { objects.isShown($0, of: table.id) }.map {
        naming("trigger", table.schemaID, attachment.name) + [
          "event_object_catalog": database, "event_object_schema": .name(names.schemaName(table.schemaID)),
          "event_object_table": .name(table.name), "event_object_column": .name($0),
        ]
      }
    }
  }

  var shownRoutines: [FunctionDefinition] { objects.routines.filter { objects.isShown($0.id) } }

  func naming(_ function: FunctionDefinition) -> CatalogRow {
    naming("routine", function.schemaID, function.name) + naming("specific", function.schemaID, function.specificName)
  }

  func parameters() -> [CatalogRow] {
    shownRoutines.flatMap { function in
      zip(1..., function.arguments).map { number, argument in
        var row: CatalogRow = [
          "ordinal_position": .number(number), "parameter_name": CatalogRow.optional(argument.name),
          "is_result": .yes(false), "as_locator": .yes(false), "dtd_identifier": .name("\(number)"),
        ]
        row["parameter_mode"] = .text((argument.isInput ? "IN" : "") + (argument.isOutput ? "OUT" : ""))
        if let text = argument.defaultExpression, owns(function.id) {
          row["parameter_default"] = .text(RegisteredNames.text(text, names))
        }
        return row + naming("specific", function.schemaID, function.specificName)
          + dataType(image.described(argument.type))
      }
    }
  }

  func routines() -> [CatalogRow] {
    shownRoutines.map { function in
      var row = naming(function) + ["max_dynamic_result_sets": .integer(0)]
      if image.acts(objects.sessionRole, as: function.ownerID) { row["routine_definition"] = .text(function.body) }
      row["routine_type"] = .text(function.isProcedure ? "PROCEDURE" : "FUNCTION")
      row["external_language"] = .text(function.isProcedural ? "PLPGSQL" : "SQL")
      guard !function.isProcedure else { return row }
      return row + dataType(image.described(function.result ?? .void), prefix: "type_udt") + [
        "dtd_identifier": .name("0")
      ]
    }
  }
}

extension FunctionDefinition {
  /// Tells overloaded routines apart.
  var specificName: String { "\(name)_\(id)" }
}
