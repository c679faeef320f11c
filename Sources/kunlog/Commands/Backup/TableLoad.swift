import CommandSupport
import Definitions
import Imports
import Metadata
import SQLCatalog
import SQLTypes
import SystemCatalog

/// Creates and fills the selected tables in the target database, in one transaction. Its calls block.
struct TableLoad {
  /// The roles to which ALTER DEFAULT PRIVILEGES gives privileges on what this session creates.
  private static let defaultGrantees = """
    SELECT DISTINCT CASE a.grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(a.grantee)) END
    FROM pg_default_acl d, aclexplode(d.defaclacl) a
    WHERE pg_get_userbyid(d.defaclrole) = current_user AND a.grantee <> d.defaclrole
    """

  private let selection: TableSelection
  private let target: RestoreConnection
  private let plan: TableSelection.Plan
  private let acceptsChanges: Bool
  /// false if the target is PostgreSQL.
  let isKunlog: Bool

  /// Refuses a target that cannot take the tables. Changes nothing.
  init(_ selection: TableSelection, into target: RestoreConnection, acceptsChanges: Bool = false) throws {
    self.acceptsChanges = acceptsChanges
    isKunlog = try !target.run("SELECT 1 WHERE version() LIKE '%Kunlog%'").isEmpty
    (self.selection, self.target) = (isKunlog ? selection : selection.forPostgreSQL, target)
    plan = try self.selection.plan { try !target.run($0).isEmpty }
    if let taken = plan.taken.first {
      throw CommandFailure(description: "The target has \(taken). A restore overwrites nothing: name another --schema.")
    }
    guard plan.lacking.isEmpty else {
      throw CommandFailure(
        description: "The restore needs what the target lacks: \(plan.lacking.joined(separator: ", ")). "
          + "Create that first, or restore a missing table too with another --table. Nothing was changed.")
    }
  }

  /// Returns the names and ids that `splitTables` have in the target.
  func run(from source: RestoreConnection, locating splitTables: [TableDefinition]) throws -> [PieceRestore.Table] {
    var splits: [PieceRestore.Table] = []
    do {
      try load(from: source)
      for table in splitTables.compactMap({ selection.image.tables[$0.id] }) {
        let name = selection.image.sqlName(of: table)
        let oid = try target.run("SELECT \(Quoting.literal(name))::regclass::oid").first.flatMap { UInt32($0) }
        splits.append(.init(name: name, targetID: ObjectID(rawValue: oid ?? 0), backupID: table.id))
      }
    } catch let failure as ImportFailure {
      throw CommandFailure(description: "Nothing was restored: \(failure)")
    }
    try target.run("COMMIT")
    for note in plan.notes { StandardStream.error.write(note + "\n") }
    return splits
  }

  private func load(from source: RestoreConnection) throws {
    var selection = selection
    for check in try selection.markViolatedChecks(hasRows: { try !source.run($0).isEmpty }) {
      try accept(
        "the backup's rows violate check \(check), whose function was replaced.", remedy: "add the check as NOT VALID")
    }
    let script = selection.script(for: plan)
    let hasDefaults = try !target.run("SELECT 1 FROM pg_default_acl").isEmpty
    let grantees = hasDefaults ? try target.run(Self.defaultGrantees) : []
    do {
      try begin(with: script.beforeRows)
    } catch let failure as ImportFailure where !selection.pinnedTablets.isEmpty {
      // SQL cannot ask whether a shard exists and takes tables. A failure with another cause occurs again.
      try target.run("ROLLBACK")
      try begin(with: selection.unpinned.script(for: plan).beforeRows)
      StandardStream.error.write("warning: the target chooses the tables' shards: \(failure)\n")
    }
    for statement in selection.revocations(from: grantees) { try target.run(statement) }
    // A deferred check would forbid ALTER TABLE after the rows.
    try target.run("SET CONSTRAINTS ALL IMMEDIATE")
    let enablings = try disableInheritedTriggers()
    for table in copiedTables { try copyRows(of: table, from: source) }
    StandardStream.error.write("adding constraints and triggers\n")
    for statement in enablings { try target.run(statement) }
    for statement in script.foreignKeys { try addForeignKey(statement) }
    for statement in script.afterRows { try target.run(statement) }
    for view in script.refreshedViews { try refresh(view, comparingWith: source) }
  }

  private func copyRows(of table: TableDefinition, from source: RestoreConnection) throws {
    let name = selection.image.sqlName(of: table)
    let isVerbatim =
      try isKunlog && !hasNewRules(for: table, since: source) && RowTransfer.isVerbatimAccepted(for: name, by: target)
    let columns = table.columns.filter { isVerbatim || !$0.isGenerated }.map { Quoting.name($0.name) }
    let transfer = RowTransfer(
      table: name, columns: columns, isPartitioned: table.partitioning != nil, isVerbatim: isVerbatim)
    let count = try withDefaultSearchPath {
      try transfer.run(from: source, to: target) { StandardStream.error.write("\(name): \($0) rows so far\n") }
    }
    StandardStream.error.write("\(name): \(count) \(count == 1 ? "row" : "rows")\n")
    // The target reads values with its own definitions of types, and ordinary COPY computes generated columns again.
    let suspects = table.columns.filter { $0.isGenerated || $0.type.oid >= SQLType.firstUserOID }
    guard !suspects.isEmpty, try rowsDiffer(of: table, from: source) else { return }
    try accept(
      "rows of \(name) get other values in the target. A generation expression gives another result now, or a type has "
        + "changed. Check the columns \(suspects.map(\.name).joined(separator: ", ")).", remedy: "keep the new values")
  }

  /// SQL can fill a materialized view only from its query.
  private func refresh(_ view: TableDefinition, comparingWith source: RestoreConnection) throws {
    let name = selection.image.sqlName(of: view)
    // Policies must filter the owner's rows as in any refresh, instead of raising an error.
    try target.run("SET LOCAL row_security = on")
    _ = try withDefaultSearchPath { try target.run("REFRESH MATERIALIZED VIEW \(name)") }
    guard try rowsDiffer(of: view, from: source) else { return }
    try accept(
      "materialized view \(name) is refreshed from the target's tables, and gets other rows than it has in the backup.",
      remedy: "keep the refreshed rows")
  }

  /// For statements that call users' functions, whose bodies may name objects without a schema.
  private func withDefaultSearchPath<Value>(_ body: () throws -> Value) throws -> Value {
    try target.run("RESET search_path")
    let value = try body()
    try target.run("SET search_path = ''")
    return value
  }

  /// The tables that COPY names. PostgreSQL has another hash function, so it must choose each row's hash partition itself.
  private var copiedTables: [TableDefinition] {
    let image = selection.image
    let hashed = Set(selection.tables.filter { !isKunlog && $0.partitioning?.strategy == .hash }.map(\.id))
    return selection.tables.filter { table in
      if let root = image.ancestry(of: table).last(where: { hashed.contains($0.id) }) { return root.id == table.id }
      return table.partitioning == nil && image.materializedViews[table.id] == nil
    }
  }

  /// Whether the target's domains or parent tables have a rule that the backup lacks, which VERBATIM must not bypass.
  private func hasNewRules(for table: TableDefinition, since source: RestoreConnection) throws -> Bool {
    let oid = Quoting.literal(selection.image.sqlName(of: table)) + "::regclass"
    // A domain that this restore has created has the backup's checks, but may print them differently.
    let created = selection.createdTypes(in: plan).map { " AND id <> to_regtype(\(Quoting.literal($0)))::oid" }
    let rules = """
      WITH RECURSIVE used (id) AS (
        SELECT atttypid FROM pg_attribute WHERE attrelid = \(oid)
        UNION SELECT coalesce(atttypid, nullif(typbasetype, 0), nullif(typelem, 0))
        FROM used JOIN pg_type t ON t.oid = id LEFT JOIN pg_attribute ON attrelid = typrelid)
      SELECT format_type(id, NULL) || ' ' || pg_get_constraintdef(c.oid)
      FROM used JOIN pg_constraint c ON contypid = id AND id <> 0\(created.joined())
      UNION ALL SELECT format_type(id, NULL) || ' NOT NULL' FROM used JOIN pg_type t ON t.oid = id AND typnotnull
      UNION ALL SELECT attname || ' AS ' || pg_get_expr(adbin, adrelid)
      FROM pg_inherits JOIN pg_attribute ON attrelid = inhparent JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
      WHERE inhrelid = \(oid) AND attgenerated = 's'
      """
    return try !Set(target.run(rules)).isSubset(of: source.run(rules))
  }

  private func rowsDiffer(of table: TableDefinition, from source: RestoreConnection) throws -> Bool {
    // JSON also has the names of a composite value's fields.
    let values = table.columns.map {
      selection.image.described($0.type).hasFields ? "to_json(\(Quoting.name($0.name)))" : Quoting.name($0.name)
    }
    let name = selection.image.sqlName(of: table)
    let query = "SELECT \(values.joined(separator: ", ")) FROM \(table.partitioning == nil ? "ONLY " : "")\(name)"
    return try source.checksum(of: query) != target.checksum(of: query)
  }

  private func addForeignKey(_ statement: String) throws {
    try target.run("SAVEPOINT foreign_key")
    do { try target.run(statement) } catch let failure as ImportFailure {
      // If only the validation has failed, then the key can be added without it.
      do {
        try target.run("ROLLBACK TO foreign_key")
        try target.run(statement + " NOT VALID")
      } catch { throw failure }
      try accept("a foreign key is not valid: \(failure)", remedy: "add the key as NOT VALID")
    }
    try target.run("RELEASE foreign_key")
  }

  private func accept(_ change: String, remedy: String) throws {
    guard acceptsChanges else { throw ImportFailure("\(change)\nTo \(remedy), pass --accept-changes.") }
    StandardStream.error.write("warning: \(change)\n")
  }

  private func begin(with statements: [String]) throws {
    for statement in ["BEGIN ISOLATION LEVEL READ COMMITTED"] + statements { try target.run(statement) }
  }

  /// The triggers of an existing table would fire for the rows of its new partition. Returns what enables them again.
  private func disableInheritedTriggers() throws -> [String] {
    var enablings: [String] = []
    for table in selection.existingAncestors {
      let relation = Quoting.literal(table) + "::regclass"
      let names = try target.run(
        "SELECT tgname FROM pg_trigger WHERE tgrelid = \(relation) AND NOT tgisinternal AND tgenabled IN ('O', 'A')")
      for name in names {
        // Other partitions may have their own states.
        let states = try target.run(
          """
          SELECT format('ALTER TABLE %s %s TRIGGER %I', relid::text, CASE tgenabled WHEN 'D' THEN 'DISABLE'
            WHEN 'R' THEN 'ENABLE REPLICA' WHEN 'A' THEN 'ENABLE ALWAYS' ELSE 'ENABLE' END, tgname)
          FROM pg_partition_tree(\(relation)) JOIN pg_trigger ON tgrelid = relid::oid WHERE tgname = \(Quoting.literal(name)) ORDER BY level
          """)
        enablings = states + enablings
        try target.run("ALTER TABLE \(table) DISABLE TRIGGER \(Quoting.name(name))")
      }
    }
    return enablings
  }
}

extension SQLType {
  fileprivate var hasFields: Bool { withoutDomain.composite != nil || withoutDomain.elementType?.hasFields == true }
}
