import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel
import Settings

/// Statements about the triggers, policies and options of a table or view.
@LoopActor
struct AttachmentCommands {
  let session: ComputeSession
  private var planner: Planner { session.state.alterationPlanner(session.image) }
  private static let viewOptions = ["check_option", "security_barrier", "security_invoker"]

  func run(_ statement: AttachmentStatement, text: String) async throws(SQLError) {
    if case .drop(let kind, let name, ifExists: true)? = statement.actions.first,
      try session.catalog.optionalRelation(statement.relation).flatMap({
        session.image.attachment(kind, named: name, of: $0.id)
      }) == nil
    {
      return session.report(
        .notice("\(kind) \"\(name)\" for relation \"\(statement.relation.name)\" does not exist, skipping"))
    }
    let relation = try session.catalog.relation(statement.relation, text: text)
    guard let table = session.image.asTable(relation.id), session.image.materializedViews[table.id] == nil else {
      throw SQLError(.wrongObjectType, "\"\(relation.name)\" is not a table or view")
    }
    if case .createTrigger(_, let trigger)? = statement.actions.first, !trigger.orReplace {
      try session.catalog.check(.trigger, on: table.id)
    } else {
      try session.catalog.checkOwner(of: relation)
    }
    var commands: [Command] = []
    for action in statement.actions {
      commands += try self.commands(action, on: table, isOnly: !statement.relation.includesDescendants, text: text)
    }
    if !commands.isEmpty { try await session.append(commands) }
  }

  private func commands(_ action: AttachmentStatement.Action, on table: TableDefinition, isOnly: Bool, text: String)
    throws(SQLError)
    -> [Command]
  {
    let (image, isView) = (session.image, session.image.views[table.id] != nil)
    func known(_ kind: String, _ name: String) throws(SQLError) -> Attachment {
      if let found = image.attachment(kind, named: name, of: table.id) { return found }
      throw SQLError(.undefinedObject, "\(kind) \"\(name)\" for table \"\(table.name)\" does not exist")
    }
    switch action {
    case .policy where isView, .rowSecurity where isView, .viewOptions where !isView, .viewDefault where !isView:
      throw SQLError(.wrongObjectType, "\"\(table.name)\" is not a \(isView ? "table" : "view")")
    case .createTrigger(let name, let given):
      let trigger = try trigger(name, given, on: table, isView: isView)
      // OR REPLACE enables it again.
      return [.attachment(.set(trigger))] + partitionCommands(setting: "O", of: trigger, from: table, isOnly: false)
    case .createRule(let name, let given): return [.attachment(.set(try rule(name, given, on: table, isView: isView)))]
    case .policy(let name, let command, let isPermissive, let roles, let condition, let check):
      var attachment =
        if let command {
          Attachment(of: table.id, name: name, .policy(Policy(command: command, isPermissive: isPermissive)))
        } else { try known("policy", name) }
      try change(&attachment, roles: roles, condition: condition, check: check, on: table)
      return [.attachment(.set(attachment))]
    case .drop(let kind, let name, _): return [.attachment(.drop(try known(kind, name).id, parentID: table.id))]
    case .rename(let kind, let name, let new):
      var attachment = try known(kind, name)
      attachment.name = new
      return [.attachment(.set(attachment))]
    case .comment(let kind, let name, let text):
      return [.setComment(Comment(objectID: try known(kind, name).id, subject: .object, text: text))]
    case .firing(let name, let firing):
      let triggers = image.triggers(of: table.id).filter { $0.rule == nil && $0.name == name ?? $0.name }
      if let name, triggers.isEmpty { _ = try known("trigger", name) }
      return triggers.flatMap { trigger in
        (trigger.parentID == table.id ? [.attachment(.set(trigger.with(firing: firing)))] : [])
          + partitionCommands(setting: firing, of: trigger, from: table, isOnly: isOnly)
      }
    case .ruleFiring(let name, let firing):
      guard !isView else { throw SQLError(.wrongObjectType, "\"\(table.name)\" is not a table") }
      return [.attachment(.set(try known("rule", name).with(firing: firing)))]
    case .references(let areChecked):
      let hasKeys = !image.foreignKeys(of: table.id).isEmpty || !image.references(to: table.id).isEmpty
      guard session.isSuperuser || !hasKeys else {
        throw SQLError(
          .insufficientPrivilege, "permission denied: the triggers of foreign keys are system triggers",
          hint: "Write TRIGGER USER.")
      }
      return image.family(of: table.id).flatMap {
        image.properties(of: $0.id).setting(.uncheckedReferences, !areChecked && hasKeys)
      }
    case .rowSecurity(let isForced, let isOn):
      return image.properties(of: table.id).setting(.rowSecurity(isForced ? .forced : .enabled), isOn)
    case .viewOptions(let options, resets: true):
      return options.filter { Self.viewOptions.contains($0.name) }.flatMap {
        image.properties(of: table.id).setting(option: $0.name, to: nil)
      }
    case .viewOptions(let options, _): return try self.options(options, ofView: table.id, keepsOthers: true)
    case .viewDefault(let column, let value):
      guard let number = table.columnNumber(column) else {
        throw SQLError.missingColumn(column, of: table.name)
      }
      let stored = try value.map { (value) throws(SQLError) in
        try planner.normalizedDefault(value, column: column, type: table.columns[number - 1].type, text: text)
      }
      return image.properties(of: table.id).setting(
        .viewDefault(column: column, expression: stored ?? ""), stored != nil)
    }
  }

  /// Gives a row trigger this state in the table and, without ONLY, in the partitions below it.
  private func partitionCommands(
    setting firing: String, of trigger: Attachment, from table: TableDefinition, isOnly: Bool
  ) -> [Command] {
    guard trigger.trigger?.kind.contains(.row) == true else { return [] }
    let image = session.image
    let family = image.family(of: table.id)
    let changed = Set(isOnly ? [table.id] : family.map(\.id))
    func state(in id: ObjectID) -> String? {
      changed.contains(id) ? firing : image.triggers(of: id).first { $0.id == trigger.id }?.trigger?.firing
    }
    let commands = family.flatMap { member -> [Command] in
      guard member.id != trigger.parentID, let parent = member.partition?.parentID, let own = state(in: member.id)
      else { return [] }
      return image.properties(of: member.id).setting(.triggerFiring(trigger.id, own), own != state(in: parent))
    }
    guard image.featureLevel < FeatureLevel.moreDefinitions, !commands.isEmpty else { return commands }
    let warning = SQLError(
      SQLState(rawValue: "01000"),
      "trigger \"\(trigger.name)\" has one state for all partitions below feature level \(FeatureLevel.moreDefinitions)"
    )
    session.report(SQLNotice(severity: .warning, fields: warning))
    return []
  }

  private func rule(_ name: String, _ given: AttachmentStatement.Rule, on table: TableDefinition, isView: Bool)
    throws(SQLError) -> Attachment
  {
    try session.requireLevel(FeatureLevel.applications, for: "CREATE RULE")
    let event: Trigger.Kind = ["INSERT": .insert, "UPDATE": .update][given.event] ?? .delete
    var rule = Trigger([.row, .rule, event, given.isInstead ? .instead : []], functionID: table.id)
    let others = (session.image.attachments[table.id] ?? []).filter { $0.name != name }.compactMap(\.rule).filter {
      $0.kind.contains(event)
    }
    let isReplaced = (others + [rule]).contains { $0.kind.contains(.instead) && $0.condition.isEmpty }
    guard !isView || given.isInstead && given.condition.isEmpty || isReplaced && !others.isEmpty else {
      throw SQLError(
        .featureNotSupported, "this rule on a view is not supported",
        hint: "The first rule for \(given.event) must be DO INSTEAD, without a condition.")
    }
    guard event != .insert || others.allSatisfy({ $0.kind.contains(.instead) == given.isInstead }) else {
      throw SQLError(
        .featureNotSupported, "rules with ALSO beside rules with INSTEAD are not supported for INSERT",
        hint: "Use a trigger.")
    }
    let known = given.orReplace ? session.image.attachment("rule", named: name, of: table.id) : nil
    if given.runsForEachRow || known?.rule?.kind.contains(.formerRule) == true {
      try session.requireLevel(FeatureLevel.moreDefinitions, for: "a rule that runs for each row")
      rule.kind.insert(.formerRule)
    }
    let rows = rule.kind.rowNames
    let condition = try planner.condition(given.condition, on: table, rows: rows)
    let statements = try given.statements.map { (text) throws(SQLError) in
      try planner.ruleStatement(text, on: table, rows: rows)
    }
    (rule.condition, rule.arguments) = (condition.text, statements.map(\.text))
    var attachment = Attachment(of: table.id, name: name, .trigger(rule))
    attachment.columns = condition.columns + statements.flatMap(\.columns)
    attachment.dependencies = condition.dependencies + statements.flatMap(\.dependencies)
    if let known { attachment.id = known.id }
    if event == .insert, !given.isInstead, !session.image.isFormerRule(attachment.id, rule) {
      warnOfVolatileDefault(readBy: attachment, of: table)
    }
    return attachment
  }

  /// The rule may come from the dump of a version that gave it the stored value.
  private func warnOfVolatileDefault(readBy rule: Attachment, of table: TableDefinition) {
    guard let column = table.columns.first(where: { rule.columns.contains($0.name) && planner.hasVolatileDefault($0) })
    else { return }
    let warning = SQLError(
      SQLState(rawValue: "01000"), "rule \"\(rule.name)\" computes the default of column \"\(column.name)\" again",
      detail: "As in PostgreSQL, the rule then gets another value than the inserted row.",
      hint: "To read the stored value, use a trigger, or write \(AttachmentStatement.Rule.eachRowMark) after DO.")
    session.report(SQLNotice(severity: .warning, fields: warning))
  }

  /// - Parameter id: nil for the view that the same request creates.
  func options(_ options: [DefinitionOption], ofView id: ObjectID?, keepsOthers: Bool) throws(SQLError) -> [Command] {
    var values: [String: String] = [:]
    for option in options {
      guard Self.viewOptions.contains(option.name) else {
        throw SQLError(.invalidParameterValue, "unrecognized parameter \"\(option.name)\"")
      }
      values[option.name] =
        option.name == "check_option"
        ? ["local", "cascaded"].first { $0 == option.text.lowercased() }
        : SettingDefinition.boolean(option.text)?.description
      guard values[option.name] != nil else {
        throw SQLError(.invalidParameterValue, "invalid value for option \"\(option.name)\": \(option.text)")
      }
    }
    return Self.viewOptions.filter { !keepsOthers || values[$0] != nil }.flatMap {
      session.image.properties(of: id).setting(option: $0, to: values[$0])
    }
  }

  private func change(
    _ attachment: inout Attachment, roles: [String], condition: String, check: String, on table: TableDefinition
  ) throws(SQLError) {
    guard var policy = attachment.policy else { return }
    guard
      policy.command == "insert" ? condition.isEmpty : check.isEmpty || !["select", "delete"].contains(policy.command)
    else {
      throw SQLError(
        .syntaxError,
        "a policy for \(policy.command.uppercased()) cannot have \(policy.command == "insert" ? "USING" : "WITH CHECK")"
      )
    }
    if !roles.isEmpty {
      policy.roles = roles.contains("public") ? [] : try roles.map(RoleCommands(session: session).grantee).map(\.id)
    }
    func resolved(_ given: String, or stored: String) throws(SQLError) -> (
      text: String, columns: [String], dependencies: [ObjectID]
    ) {
      let (planner, text) = given.isEmpty ? (planner.forStoredText, stored) : (planner, given)
      return try planner.condition(text, on: table, rows: [table.name])
    }
    let (using, checked) = (try resolved(condition, or: policy.condition), try resolved(check, or: policy.check))
    (policy.condition, policy.check) = (using.text, checked.text)
    (attachment.content, attachment.columns, attachment.dependencies) = (
      .policy(policy), using.columns + checked.columns, using.dependencies + checked.dependencies + policy.roles
    )
  }

  private func trigger(_ name: String, _ given: AttachmentStatement.Trigger, on table: TableDefinition, isView: Bool)
    throws(SQLError) -> Attachment
  {
    let (kind, hasTables) = (Trigger.Kind(rawValue: given.type), !(given.oldTable + given.newTable).isEmpty)
    let builtIn = Trigger.builtIns[given.function.last ?? ""].map(ObjectID.init(rawValue:))
    let function = builtIn == nil ? try planner.routine(.init(given.function, types: [], kind: "function")) : nil
    let faults: [(Bool, SQLState, String)] = [
      (
        isView
          ? kind.contains(.row) && !kind.contains(.instead) || kind.contains(.truncate) || hasTables
          : kind.contains(.instead), .wrongObjectType,
        "\"\(table.name)\" is a \(isView ? "view" : "table"), which cannot have such a trigger"
      ),
      (kind.contains([.row, .truncate]), .featureNotSupported, "TRUNCATE FOR EACH ROW triggers are not supported"),
      (
        kind.contains(.instead) && !(kind.contains(.row) && given.condition.isEmpty && given.columns.isEmpty),
        .featureNotSupported, "INSTEAD OF triggers must be FOR EACH ROW, without WHEN and columns"
      ),
      (
        hasTables
          && (kind.events.count > 1 || kind.contains(.truncate) || !given.columns.isEmpty
            || kind.contains(.row) && (table.partition != nil || table.partitioning != nil)),
        .featureNotSupported,
        "transition tables need a trigger for one event without columns, and on partitions one for statements"
      ),
      (
        hasTables && (kind.contains(.before) || given.oldTable == given.newTable), .invalidObjectDefinition,
        "transition tables need an AFTER trigger, and different names"
      ),
      (
        function != nil && function?.result != .trigger, .invalidObjectDefinition,
        "function \(function?.name ?? "") must return type trigger"
      ),
      (
        given.columns.contains { table.columnNumber($0) == nil }, .undefinedColumn,
        "UPDATE OF names a column that relation \"\(table.name)\" does not have"
      ),
    ]
    if let (_, state, message) = faults.first(where: \.0) { throw SQLError(state, message) }
    if let function { try session.catalog.check(.execute, on: function.id) }
    let condition = try planner.condition(given.condition, on: table, rows: kind.rowNames)
    var trigger = Trigger(kind, functionID: function?.id ?? builtIn ?? table.id)
    (trigger.arguments, trigger.columns, trigger.condition, trigger.oldTable, trigger.newTable) = (
      given.arguments, given.columns, condition.text, given.oldTable, given.newTable
    )
    (trigger.isConstraint, trigger.isDeferrable, trigger.isDeferred) = (
      given.isConstraint, given.isDeferrable, given.isDeferred
    )
    var attachment = Attachment(of: table.id, name: name, .trigger(trigger))
    (attachment.columns, attachment.dependencies) = (
      given.columns + condition.columns
        + (builtIn == nil ? [] : given.arguments.filter { table.columnNumber($0) != nil }),
      [function?.id].compactMap { $0 } + condition.dependencies
    )
    if given.orReplace, let known = session.image.attachment("trigger", named: name, of: table.id) {
      attachment.id = known.id
    }
    return attachment
  }
}
