import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// CREATE, ALTER and DROP DATABASE.
@LoopActor
struct DatabaseCommands {
  let session: ComputeSession

  /// Databases that PostgreSQL copies and that are empty.
  private static let emptyTemplates = ["template0", "template1"]

  func create(_ name: String, _ options: [DefinitionOption], text: String, _ scope: StatementScope)
    async throws(SQLError)
  {
    try refuseBlock("CREATE DATABASE")
    try checkMayCreate("create")
    var (owner, locales) = (session.roleID, [String: String]())
    var template: DatabaseDefinition?
    for option in options {
      let value = option.value.text
      let place = text.characterPosition(of: option.location)
      switch option.name {
      case "owner": owner = try session.definitions.owner(value)
      case "template": template = try self.template(named: value)
      case "encoding" where ["sql_ascii", "sqlascii", "0"].contains(value.lowercased()):
        session.report(
          .warning(
            .warning, "database \"\(name)\" gets the encoding UTF8, not SQL_ASCII",
            detail: "It rejects text that is not valid UTF-8, and counts characters instead of bytes."))
      case "encoding":
        guard ["utf8", "utf-8", "unicode", "6", ""].contains(value.lowercased()) else {
          throw SQLError(
            .featureNotSupported, "encoding \"\(value)\" is not supported", hint: "Use UTF8.", position: place)
        }
      case "locale", "lc_collate", "lc_ctype", "icu_locale": locales[option.name] = value
      case "locale_provider", "strategy", "tablespace": break
      case "connection_limit", "allow_connections", "is_template": warnUnlessDefault(option)
      default:
        throw SQLError(.syntaxError, "option \"\(option.name)\" not recognized", position: place)
      }
    }
    let inherited = session.image.properties(of: template?.id)
    let plain = ["C", "POSIX"]
    let classes = (locales["lc_ctype"] ?? locales["locale"] ?? inherited.characterClasses).flatMap {
      plain.contains($0) && session.image.featureLevel >= FeatureLevel.textSearch ? $0 : nil
    }
    let named: String? = locales["icu_locale"] ?? locales["lc_collate"] ?? locales["locale"]
    let order = (named ?? inherited.collate).flatMap { (name: String) -> String? in
      (plain + [""]).contains(String(name.prefix { $0 != "." })) ? nil : name
    }
    let language = order.flatMap {
      session.image.featureLevel >= FeatureLevel.applications ? Planner.collation($0, true) : nil
    }
    if let language { try session.state.planner().checkLevel(of: language) }
    let locale: [DatabaseLocale?] = [
      classes.map { .characterClasses($0) }, language == nil ? nil : order.map { .collate($0) },
      language.map { .collation($0.oid) },
    ]
    let creation =
      [.createDatabase(name: name, ownerID: owner)]
      + locale.compactMap { $0 }.flatMap { session.image.properties(of: nil).setting(.locale($0)) }
    if let template, let copy = DatabaseCopy(of: template, for: session) {
      guard classes == inherited.characterClasses, (language == nil ? nil : order) == inherited.collate else {
        throw SQLError(
          .invalidParameterValue, "the new locale is incompatible with that of template database \"\(template.name)\"",
          hint: "Omit the locale, or use template0 as the template.")
      }
      try await copy.run(creation, scope)
    } else {
      try await session.append(creation)
    }
    if language != nil, let order {
      if locales["icu_locale"] == nil, order != inherited.collate { session.report(.sortedByICU(order)) }
      if session.image.featureLevel < FeatureLevel.languageIndexes {
        session.report(
          .notice("no index speeds up the order of texts in database \"\(name)\", except with COLLATE \"C\""))
      }
    } else if let order {
      session.report(
        .warning(
          .warning, "text in database \"\(name)\" is ordered by code point, not as in \(order)",
          detail: "COLLATE on a column or an expression orders it as in a language."))
    }
  }

  /// These options have no effect. An error would stop the dumps and scripts that have them.
  private func warnUnlessDefault(_ option: DefinitionOption) {
    let (defaults, hint) =
      switch option.name {
      case "connection_limit": (["-1"], "Set the CONNECTION LIMIT of its roles instead.")
      case "allow_connections": (["true", "on", "1"], "Revoke CONNECT on the database instead.")
      default: (["false", "off", "0"], "The owner of a database can use it as a template without this option.")
      }
    guard option.value != .none, !defaults.contains(option.text.lowercased()) else { return }
    let name = option.name == "connection_limit" ? "CONNECTION LIMIT" : option.name.uppercased()
    session.report(.warning(.warning, "\(name) \(option.text) has no effect on a database", hint: hint))
  }

  private func checkMayCreate(_ verb: String) throws(SQLError) {
    guard session.isSuperuser || session.image.roles[session.roleID]?.canCreateDatabase == true else {
      throw SQLError(.insufficientPrivilege, "permission denied to \(verb) database")
    }
  }

  func alter(_ statement: AlterObjectStatement) async throws(SQLError) {
    let database = try named(statement.name.name)
    try session.catalog.checkOwner(database.ownerID, "database", database.name)
    let change: ObjectChange
    switch statement.change {
    case .owner(let role):
      try checkMayCreate("change owner of")
      change = .owner(try session.definitions.owner(role))
    case .name(let name):
      try checkMayCreate("rename")
      try checkUnused(database, "rename")
      change = .name(name)
    default: throw SQLError(.featureNotSupported, "this change of a database is not supported")
    }
    try await session.append([.alterObject(database.id, change)])
  }

  func named(_ name: String) throws(SQLError) -> DatabaseDefinition {
    guard let database = session.image.database(named: name) else {
      throw SQLError(.invalidCatalogName, "database \"\(name)\" does not exist")
    }
    return database
  }

  /// nil for the built-in templates.
  private func template(named name: String) throws(SQLError) -> DatabaseDefinition? {
    if let template = session.image.database(named: name) { return template }
    if Self.emptyTemplates.contains(name) || name.isEmpty { return nil }
    throw SQLError(.invalidCatalogName, "template database \"\(name)\" does not exist")
  }

  func drop(_ statement: DropStatement) async throws(SQLError) {
    let name = statement.names.first?.last ?? ""
    try refuseBlock("DROP DATABASE")
    guard let database = session.image.database(named: name) else {
      let message = "database \"\(name)\" does not exist"
      guard statement.ifExists else { throw SQLError(.invalidCatalogName, message) }
      return session.report(.skipped(.invalidCatalogName, message + ", skipping"))
    }
    try session.catalog.checkOwner(database.ownerID, "database", name)
    try checkUnused(database, "drop")
    try await session.append([.dropDatabase(database.id)])
  }

  private func checkUnused(_ database: DatabaseDefinition, _ verb: String) throws(SQLError) {
    guard database.id != session.databaseID else {
      throw SQLError(.objectInUse, "cannot \(verb) the currently open database")
    }
    let others = session.services.databaseSessions[database.id, default: 0]
    guard others == 0 else {
      throw SQLError(
        .objectInUse, "database \"\(database.name)\" is being accessed by other users",
        detail: others == 1
          ? "There is 1 other session using the database." : "There are \(others) other sessions using the database.")
    }
  }

  private func refuseBlock(_ command: String) throws(SQLError) {
    guard session.state.isInBlock else { return }
    throw SQLError(.activeSQLTransaction, "\(command) cannot run inside a transaction block")
  }
}

extension SQLNotice {
  static func sortedByICU(_ locale: String) -> SQLNotice {
    .warning(
      .warning, "locale \"\(locale)\" sorts by the rules of ICU, not of libc",
      detail: "Texts with spaces or punctuation may have another order.")
  }
}
