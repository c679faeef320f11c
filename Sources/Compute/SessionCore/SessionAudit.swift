import AuditFiles
import EventLoop
import Logging
import Metadata
import Plans
import PreparedStatements
import SQLCatalog
import SQLTree
import SQLTypes
import Settings

/// Writes a session's lines of the access audit. A statement's line is written before the statement runs.
@LoopActor
package struct SessionAudit {
  fileprivate typealias Members = [(name: String, value: Logger.Metadata.Value)]

  let session: SessionState
  let rules: AuditRules
  let trail: AuditTrail

  package func loggedIn() { if rules.recordsLogins { add("login", []) } }

  /// A statement of MySQL's protocol begins.
  package func begin(_ text: String, template: String, parameters: () -> [String]) {
    session.auditState.statement = AuditedStatement(
      text: text, template: template, parameters: rules.recordsParameters ? parameters() : [])
    session.auditState.hasParts = true
  }

  /// The session begins a statement.
  func begin(_ command: PreparedCommand, _ parameters: [StoredValue]) {
    guard !session.auditState.hasParts else {
      if session.activity.parts == nil, let kind = command.tree?.auditClass { runs(kind, nil) }
      return
    }
    let values = zip(rules.recordsParameters ? parameters : [], command.parameterTypes).map {
      TypeOutput.text($0, as: $1, context: session.conversionContext) ?? "NULL"
    }
    session.auditState.statement = AuditedStatement(text: command.wholeText, parameters: values)
    runs(command)
  }

  /// For statements without a plan; others are ignored.
  package func runs(_ command: PreparedCommand) {
    if let kind = command.tree?.auditClass { runs(kind, command.wholeText) }
  }

  package func truncates(_ tables: [ObjectID], _ text: String) {
    record(
      .init(kind: .write, command: "TRUNCATE", substatement: substatement(text), written: tables),
      tables.map { RequiredAccess(relation: $0, privileges: [.delete, .truncate]) })
  }

  package func runs(_ kind: AuditRules.Class, _ text: String?) {
    record(.init(kind: kind, substatement: substatement(text)), [])
  }

  /// A plan is about to run.
  ///
  /// - Parameter text: nil for a step of the running statement.
  package func runs(_ analyzed: AnalyzedStatement, _ text: String?) {
    let image = session.image
    let access = analyzed.dependencies.access.filter {
      image.tables[$0.relation].map { !$0.isEntryTable }
        ?? (image.views[$0.relation] != nil || SystemRelations.of(.v18).relation(oid: $0.relation.rawValue) != nil)
    }
    let written = Set(access.filter(\.isWrite).map(\.relation)).sorted()
    guard text != nil || !written.isEmpty else { return }
    let read = Set(access.filter { $0.privileges.contains(.select) }.map(\.relation)).sorted()
    let kind: AuditRules.Class = analyzed.command == .call ? .function : written.isEmpty ? .read : .write
    let called = analyzed.dependencies.called.filter { image.functions[$0] != nil }.sorted()
    record(
      .init(
        kind: kind, command: analyzed.commandName, substatement: substatement(text), read: read, written: written,
        called: called), access)
  }

  /// The client, or a routine that may catch the error, is told that it lacks a privilege.
  ///
  /// - Parameter text: nil: the statement that has last begun.
  package func refused(_ message: String, in text: String? = nil, isInRoutine: Bool = false) {
    guard exchange(&session.auditState.statement.refusal, with: isInRoutine ? message : nil) != message else { return }
    let statement = PasswordMask.shown(text ?? session.auditState.statement.text)
    add("refusal", [("error", .string(message)), ("statement", .string(AuditedStatement.cut(statement)))])
  }

  private func substatement(_ text: String?) -> ExactText? {
    let statement = session.auditState.statement
    return text.flatMap { $0.isEmpty || $0 == statement.text || $0 == statement.template ? nil : ExactText($0) }
  }

  private func record(_ use: AuditedStatement.Use, _ access: [RequiredAccess]) {
    let image = session.image
    guard rules.selects(use, access, in: image), session.auditState.statement.add(use) else { return }
    var members: Members = [("class", .string(use.kind.rawValue))]
    if let command = use.command { members.append(("command", .string(command))) }
    for (name, objects) in [("read", use.read), ("written", use.written), ("called", use.called)]
    where !objects.isEmpty {
      members.append((name, .array(objects.map { .string(Self.name(of: $0, in: image)) })))
    }
    // A query cannot set a password, so no words in it may hide it.
    let isQuery = use.command != nil && use.substatement == nil && session.activity.command?.kind != .other
    let (text, parameters) = session.auditState.statement.shown(isQuery: isQuery)
    members.append(("statement", .string(text)))
    if let inner = use.substatement?.text {
      members.append(
        ("substatement", .string(AuditedStatement.cut(use.command == nil ? PasswordMask.shown(inner) : inner))))
    }
    if !parameters.isEmpty { members.append(("parameters", .array(parameters.map { .string($0) }))) }
    add("statement", members)
  }

  private static func name(of id: ObjectID, in image: Image) -> String {
    if let system = SystemRelations.of(.v18).relation(oid: id.rawValue) { return "\(system.schema).\(system.name)" }
    let found = image.relation(id).map { ($0.schemaID, $0.name) } ?? image.functions[id].map { ($0.schemaID, $0.name) }
    return found.map { "\(image.schemas[$0]?.name ?? "").\($1)" } ?? "\(id)"
  }

  private func add(_ event: String, _ members: Members) {
    var head = Members(event, of: session.client, user: session.login.name, database: session.database)
    if session.user != session.login.name { head.append(("role", .string(session.user))) }
    trail.add(head + members)
  }
}

extension ExecutionServices {
  /// Writes a line if the cluster, the database or the role has `log_connections`.
  package func auditFailedLogin(of client: any SessionClient, user: String, database: String, _ error: SQLError) {
    let image = metadata.image
    let objects = [image.database(named: database)?.id, image.role(named: user)?.id].compactMap(\.self)
    guard image.storedSetting(AuditRules.loginsName, of: objects).flatMap(SettingDefinition.boolean) == true else {
      return
    }
    // Anybody can send these.
    let (user, database, message) = (user.prefix(300), database.prefix(300), error.message.prefix(300))
    let head = SessionAudit.Members("failed login", of: client, user: String(user), database: String(database))
    auditTrail?.add(head + [("error", .string(String(message)))])
  }
}

extension SessionAudit.Members {
  @LoopActor fileprivate init(_ event: String, of client: (any SessionClient)?, user: String, database: String) {
    self = [
      ("event", .string(event)), ("client", .string(client?.peerAddress ?? "")),
      ("pid", .stringConvertible(Int(client?.processID ?? 0))), ("user", .string(user)),
      ("database", .string(database)),
    ]
  }
}
