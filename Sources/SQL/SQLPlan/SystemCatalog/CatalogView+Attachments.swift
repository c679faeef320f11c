import Metadata
import SQLTree
import SQLTypes

// Triggers, policies and stored settings.
extension CatalogView {
  private var attachments: [Attachment] {
    image.allAttachments.filter { image.relation($0.parentID).map { isSeen($0.schemaID) } == true }
  }
  private static func optional(_ text: String, _ form: (String) -> String = { $0 }) -> StoredValue {
    text.isEmpty ? .null : .text(form(text))
  }
  private static func condition(_ text: String) -> StoredValue { optional(text) { "(\($0))" } }

  func triggerRows() -> [CatalogRow] {
    attachments.compactMap { attachment in
      guard let trigger = attachment.trigger, let table = image.asTable(attachment.parentID) else { return nil }
      let columns = trigger.columns.compactMap(table.columnNumber).map { "\(table.attributeNumber(ofColumn: $0))" }
      let arguments: [UInt8] = trigger.arguments.flatMap { $0.utf8 + [0] }
      return [
        "oid": .oid(attachment.id.rawValue), "tgrelid": .oid(table.id.rawValue), "tgname": .name(attachment.name),
        "tgfoid": .oid(trigger.functionID.rawValue),
        "tgtype": .oid(trigger.kind.rawValue), "tgenabled": .text(trigger.firing),
        "tgdeferrable": .boolean(trigger.isDeferrable), "tginitdeferred": .boolean(trigger.isDeferred),
        "tgnargs": .number(trigger.arguments.count), "tgattr": .text(columns.joined(separator: " ")),
        "tgargs": .blob(arguments),
        "tgqual": Self.condition(trigger.condition), "tgoldtable": Self.optional(trigger.oldTable),
        "tgnewtable": Self.optional(trigger.newTable),
      ]
    }
  }

  private func action(_ trigger: Trigger) -> String {
    "EXECUTE FUNCTION \(image.functions[trigger.functionID].map { name(of: $0) } ?? "")(\(trigger.arguments.map(Self.literal).joined(separator: ", ")))"
  }

  func triggerDefinition(_ oid: UInt32, isPretty: Bool) -> String? {
    guard let attachment = image.attachments.values.joined().first(where: { $0.id.rawValue == oid }),
      let trigger = attachment.trigger,
      let (schema, table) = relationName(attachment.parentID.rawValue)
    else { return nil }
    let events = trigger.kind.events.map {
      $0 == "UPDATE" && !trigger.columns.isEmpty
        ? "UPDATE OF " + trigger.columns.map(Self.quote).joined(separator: ", ") : $0
    }
    var words = [
      "CREATE \(trigger.isConstraint ? "CONSTRAINT " : "")TRIGGER", Self.quote(attachment.name), trigger.kind.timing,
      events.joined(separator: " OR "), "ON",
    ]
    words.append(
      (isPretty && isVisible(attachment.parentID.rawValue) ? "" : Self.quote(schema) + ".") + Self.quote(table))
    if trigger.isConstraint {
      words.append(
        "\(trigger.isDeferrable ? "" : "NOT ")DEFERRABLE INITIALLY \(trigger.isDeferred ? "DEFERRED" : "IMMEDIATE")")
    }
    let tables = [("OLD", trigger.oldTable), ("NEW", trigger.newTable)].filter { !$1.isEmpty }.map {
      "\($0) TABLE AS \(Self.quote($1))"
    }
    if !tables.isEmpty { words += ["REFERENCING"] + tables }
    words.append("FOR EACH " + trigger.kind.level)
    if !trigger.condition.isEmpty { words.append("WHEN (\(trigger.condition))") }
    return (words + [action(trigger)]).joined(separator: " ")
  }

  func informationTriggers() -> [CatalogRow] {
    var orders: [[String]: Int] = [:]
    return attachments.sorted { $0.name < $1.name }.flatMap { attachment -> [CatalogRow] in
      guard let trigger = attachment.trigger, let (schema, table) = relationName(attachment.parentID.rawValue) else {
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
          "action_condition": Self.condition(trigger.condition), "action_statement": .text(action(trigger)),
          "action_orientation": .text(trigger.kind.level),
          "action_timing": .text(trigger.kind.timing), "action_reference_old_table": Self.optional(trigger.oldTable),
          "action_reference_new_table": Self.optional(trigger.newTable),
        ]
      }
    }
  }

  func policyRows() -> [CatalogRow] {
    attachments.compactMap { attachment in
      guard let policy = attachment.policy else { return nil }
      let command = ["select": "r", "insert": "a", "update": "w", "delete": "d"][policy.command] ?? "*"
      return [
        "oid": .oid(attachment.id.rawValue), "polname": .name(attachment.name),
        "polrelid": .oid(attachment.parentID.rawValue), "polcmd": .text(command),
        "polpermissive": .boolean(policy.isPermissive),
        "polroles": Self.array(policy.roles.isEmpty ? ["0"] : policy.roles.map { "\($0)" }),
        "polqual": Self.optional(policy.condition), "polwithcheck": Self.optional(policy.check),
      ]
    }
  }

  func policiesView() -> [CatalogRow] {
    attachments.compactMap { attachment in
      guard let policy = attachment.policy, let (schema, table) = relationName(attachment.parentID.rawValue) else {
        return nil
      }
      return [
        "schemaname": .name(schema), "tablename": .name(table), "policyname": .name(attachment.name),
        "permissive": .text(policy.isPermissive ? "PERMISSIVE" : "RESTRICTIVE"),
        "roles": Self.array(policy.roles.isEmpty ? ["public"] : policy.roles.map { roleName($0.rawValue) }),
        "cmd": .text(policy.command.uppercased()),
        "qual": Self.condition(policy.condition), "with_check": Self.condition(policy.check),
      ]
    }
  }

  func isRowSecurityActive(_ id: ObjectID) -> Bool {
    guard let table = image.tables[id], image.option(OptionName.rowSecurity, of: id) != nil else { return false }
    return RoleStanding(image.role(named: session.user)?.id ?? id, image).isBound(by: table, image)
  }

  func storedSettings() -> [CatalogRow] {
    (Array(image.databases.keys) + image.roles.keys).sorted().filter { !image.settings(of: $0).isEmpty }.map {
      [
        image.roles[$0] == nil ? "setdatabase" : "setrole": .oid($0.rawValue),
        "setconfig": Self.list(image.settings(of: $0)),
      ]
    }
  }

  /// For each column of a view, whether UPDATE can set it without a trigger; nil if nothing can be written so.
  func writableColumns(of view: ViewDefinition) -> [Bool]? {
    let analyzer = Analyzer(
      planner: Planner(image: image, session: session, functions: .planning, parse: parse), text: nil)
    return (try? analyzer.lookThrough(view, .delete)).flatMap { $0.isView ? nil : $0.places.map { $0 != nil } }
  }

  func isWritable(_ view: ViewDefinition) -> Bool { writableColumns(of: view)?.contains(true) == true }

  func hasInsteadTrigger(_ view: ViewDefinition, _ event: Trigger.Kind) -> Bool {
    image.triggers(of: view.id).contains { $0.trigger?.kind.contains([.instead, event]) == true }
  }
}
