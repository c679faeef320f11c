import Metadata
import SQLPlanner
import SQLTypes

// Triggers, rules, policies and stored settings.
extension PostgresCatalog {
  func triggerRows() -> [CatalogRow] {
    objects.attachments.compactMap { part in
      let clone = image.clonedTrigger(part)
      let attachment = clone?.trigger ?? part
      guard let trigger = attachment.trigger, attachment.rule == nil, let table = image.asTable(part.parentID)
      else { return nil }
      let columns = trigger.columns.compactMap(table.columnNumber).map { "\(table.attributeNumber(ofColumn: $0))" }
      let arguments: [UInt8] = trigger.arguments.flatMap { $0.utf8 + [0] }
      return [
        "oid": .oid(part.id.rawValue), "tgrelid": .oid(table.id.rawValue), "tgname": .name(attachment.name),
        "tgfoid": .oid(trigger.functionID.rawValue), "tgparentid": .oid(clone?.parent.rawValue ?? 0),
        "tgtype": .oid(trigger.kind.rawValue), "tgenabled": .text(trigger.firing),
        "tgdeferrable": .boolean(trigger.isDeferrable), "tginitdeferred": .boolean(trigger.isDeferred),
        "tgnargs": .number(trigger.arguments.count), "tgattr": .text(columns.joined(separator: " ")),
        "tgargs": .blob(arguments),
        "tgqual": CatalogRow.condition(trigger.condition), "tgoldtable": CatalogRow.optional(trigger.oldTable),
        "tgnewtable": CatalogRow.optional(trigger.newTable),
      ]
    }
  }

  func ruleRows() -> [CatalogRow] {
    objects.attachments.compactMap { attachment in
      guard let rule = attachment.rule else { return nil }
      return [
        "oid": .oid(attachment.id.rawValue), "rulename": .name(attachment.name),
        "ev_class": .oid(attachment.parentID.rawValue),
        "ev_type": .text(rule.kind.contains(.update) ? "2" : rule.kind.contains(.insert) ? "3" : "4"),
        "ev_enabled": .text(rule.firing), "is_instead": .boolean(rule.kind.contains(.instead)),
      ]
    }
  }

  func rulesView() -> [CatalogRow] {
    objects.attachments.compactMap { attachment in
      guard let text = DefinitionText(objects).definition(ofRule: attachment),
        let (schema, table) = names.relationName(attachment.parentID.rawValue)
      else { return nil }
      return [
        "schemaname": .name(schema), "tablename": .name(table), "rulename": .name(attachment.name),
        "definition": .text(text),
      ]
    }
  }

  func policyRows() -> [CatalogRow] {
    objects.attachments.compactMap { attachment in
      guard let policy = attachment.policy else { return nil }
      let command = ["select": "r", "insert": "a", "update": "w", "delete": "d"][policy.command] ?? "*"
      return [
        "oid": .oid(attachment.id.rawValue), "polname": .name(attachment.name),
        "polrelid": .oid(attachment.parentID.rawValue), "polcmd": .text(command),
        "polpermissive": .boolean(policy.isPermissive),
        "polroles": CatalogRow.array(policy.roles.isEmpty ? ["0"] : policy.roles.map { "\($0)" }),
        "polqual": CatalogRow.optional(policy.condition), "polwithcheck": CatalogRow.optional(policy.check),
      ]
    }
  }

  func policiesView() -> [CatalogRow] {
    objects.attachments.compactMap { attachment in
      guard let policy = attachment.policy, let (schema, table) = names.relationName(attachment.parentID.rawValue)
      else {
        return nil
      }
      return [
        "schemaname": .name(schema), "tablename": .name(table), "policyname": .name(attachment.name),
        "permissive": .text(policy.isPermissive ? "PERMISSIVE" : "RESTRICTIVE"),
        "roles": CatalogRow.array(policy.roles.isEmpty ? ["public"] : policy.roles.map { names.roleName($0.rawValue) }),
        "cmd": .text(policy.command.uppercased()),
        "qual": CatalogRow.condition(policy.condition), "with_check": CatalogRow.condition(policy.check),
      ]
    }
  }

  func storedSettings() -> [CatalogRow] {
    (Array(image.databases.keys) + image.roles.keys).sorted().filter { !image.properties(of: $0).settings.isEmpty }.map
    {
      [
        image.roles[$0] == nil ? "setdatabase" : "setrole": .oid($0.rawValue),
        "setconfig": CatalogRow.list(image.properties(of: $0).settings),
      ]
    }
  }
}

extension Image {
  /// PostgreSQL shows `Property.triggerFiring` as the partition's clone of a trigger or of another clone. nil for other attachments.
  func clonedTrigger(_ part: Attachment) -> (trigger: Attachment, parent: ObjectID)? {
    guard case .triggerFiring(let id, _)? = part.property,
      let trigger = triggers(of: part.parentID).first(where: { $0.id == id })
    else { return nil }
    let above = sequence(first: part.parentID) { self.tables[$0]?.partition?.parentID }.dropFirst()
    return (trigger, above.flatMap { attachments[$0] ?? [] }.first { $0.property?.name == part.name }?.id ?? id)
  }
}
