import Metadata
import SQLPlan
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

  func routines() -> [CatalogRow] {
    objects.routines.filter { objects.isShown($0.id) }.map { function in
      let (database, schema) = (
        StoredValue.name(session.database), StoredValue.name(names.schemaName(function.schemaID))
      )
      var row: CatalogRow = [
        "specific_catalog": database, "specific_schema": schema,
        "specific_name": .name("\(function.name)_\(function.id)"), "routine_catalog": database,
        "routine_schema": schema, "routine_name": .name(function.name),
      ]
      if image.acts(objects.sessionRole, as: function.ownerID) { row["routine_definition"] = .text(function.body) }
      row["routine_type"] = .text(function.isProcedure ? "PROCEDURE" : "FUNCTION")
      row["external_language"] = .text(function.isProcedural ? "PLPGSQL" : "SQL")
      if !function.isProcedure { row["data_type"] = .text(names.name(ofType: function.result ?? .void)) }
      return row
    }
  }
}
