import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree
import SQLTypes

/// Keeps two names with the same first 63 bytes from referring to one object. An option of the object records its whole name.
@LoopActor
struct WholeNames {
  private typealias Option = (objectID: ObjectID, name: String)

  let backend: MySQLBackend
  let parsed: ParsedMySQL
  private var session: ComputeSession { backend.session }

  /// Throws 1059 if a name leads only to objects that were declared with another name.
  func check() throws(SQLError) {
    for name in parsed.longNames {
      let declared = options(for: name).map { recorded($0) ?? name.whole }
      // An alias or a column's new name often begins with the name of the column beside it.
      let accepted = if case .other = name.kind { parsed.longNames.map(\.whole) } else { [name.whole] }
      guard let other = declared.first,
        !declared.contains(where: { whole in accepted.contains { $0.lowercased() == whole.lowercased() } })
      else { continue }
      throw SQLError(
        mysql: 1059, "Identifier name '\(name.whole)' is too long: its first 63 bytes are those of '\(other)'")
    }
  }

  /// Runs the statement, and records the whole names of the objects that it has named.
  func recording(_ text: String, _ run: () async throws(SQLError) -> Void) async throws(SQLError) {
    let names = parsed.longNames.filter(\.isNew)
    guard !names.isEmpty, session.image.featureLevel >= FeatureLevel.mysqlTables else { return try await run() }
    // The whole name of an older object stays unknown.
    let older = names.flatMap(options).filter { recorded($0) == nil }
    try await run()
    let commands = names.flatMap { name in
      let new = options(for: name).filter { option in !older.contains { $0 == option } }
      for option in new where isTemporary(option.objectID) {
        backend.temporaryWholeNames[option.objectID, default: [:]][option.name] = name.whole
      }
      return new.filter { !isTemporary($0.objectID) }
        .flatMap { session.image.properties(of: $0.objectID).setting(option: $0.name, to: name.whole) }
    }
    guard !commands.isEmpty else { return }
    try await backend.asStatement(usesTables: false) { () throws(SQLError) in
      try await session.atomically { () throws(SQLError) in
        try await session.state.stating(text) { () throws(SQLError) in try await session.append(commands) }
      }
    }
  }

  private func recorded(_ option: Option) -> String? {
    backend.temporaryWholeNames[option.objectID]?[option.name]
      ?? session.image.properties(of: option.objectID).option(option.name)
  }

  private func isTemporary(_ id: ObjectID) -> Bool { session.image.tables[id] != nil && !session.image.isShared(id) }

  /// The options of the objects to which the truncated name can refer.
  private func options(for name: LongName) -> [Option] {
    let stored = CharacterLength.name(name.whole)
    let (noun, ids): (String, [ObjectID]) =
      switch name.kind {
      case .database: ("object", session.image.schema(named: stored).map { [$0.id] } ?? [])
      case .relation(let schema): ("object", objects(RelationName(schema: schema, name: stored), whole: name.whole))
      case .partition: ("partition", partitions(stored))
      case .other: ("column", tables(withColumn: stored, isNew: name.isNew))
      }
    func option(_ noun: String) -> String { "\(ObjectProperties.wholeNamePrefix)\(noun) \(stored.lowercased())" }
    guard case .other = name.kind, ids.isEmpty, !name.isNew else { return ids.map { ($0, option(noun)) } }
    return programs(.function, RelationName(name: stored)).map { ($0, option("object")) }
  }

  private func objects(_ name: RelationName, whole: String) -> [ObjectID] {
    let tables = (try? session.catalog.relation(name)).map { [$0.id] } ?? []
    let kind: MySQLProgram.Kind
    switch parsed.statement {
    case .definition(.createProgram(let program, _, _)), .definition(.alterProgram(let program)): kind = program.kind
    case .definition(.dropProgram(let dropped, _, _)): kind = dropped
    case .program: return tables + programs(.procedure, name)
    case .show: return []
    default: return tables
    }
    // The program's own name comes first.
    let own = parsed.longNames.first { if case .relation = $0.kind { true } else { false } }
    guard own?.whole == whole, parsed.relations.first?.name == name.name else {
      return tables + programs(.procedure, name)
    }
    return programs(kind, name)
  }

  private func partitions(_ name: String) -> [ObjectID] {
    parsed.relations.compactMap { try? session.catalog.relation($0).id }.flatMap(session.image.partitions(of:))
      .filter { MySQLTable.name(ofPartition: $0) == name }.map(\.id)
  }

  private func programs(_ kind: MySQLProgram.Kind, _ name: RelationName) -> [ObjectID] {
    let schema = (name.schema ?? backend.variables.database).flatMap { session.image.schema(named: $0) }
    return session.image.functions(named: MySQLProgram.functionName(kind, name.name)).filter {
      $0.schemaID == schema?.id && (kind != .function && kind != .procedure || $0.isProcedure == (kind == .procedure))
    }.map(\.id)
  }

  /// A new column belongs to the statement's first table.
  private func tables(withColumn name: String, isNew: Bool) -> [ObjectID] {
    parsed.relations.prefix(isNew ? 1 : .max).compactMap { try? session.catalog.relation($0).id }.filter { id in
      session.image.asTable(id).flatMap { MySQLTable($0, session.image).column(named: name) } != nil
    }
  }
}
