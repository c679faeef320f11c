import Metadata
import SQLTypes

/// What `import check` has found.
package struct ImportFinding: Sendable, Equatable {
  /// Whether the import cannot work; otherwise it is only worth knowing.
  package var isObstacle: Bool
  package var text: String

  static func obstacle(_ text: String) -> Self { Self(isObstacle: true, text: text) }
  static func note(_ text: String) -> Self { Self(isObstacle: false, text: text) }
  static func failure(_ text: String) -> Self { obstacle("The import would fail at \(text).") }

  /// Takes a step that changes nothing.
  static func ifFailing(_ subject: String, _ step: () throws -> Void) -> Self? {
    do { try step() } catch { return failure("\(subject): \((error as? SQLError)?.message ?? "\(error)")") }
    return nil
  }

  /// Looks at the source, and changes nothing. Blocks.
  package static func all(of plan: ImportPlan, readsRows: Bool) throws -> (
    findings: [ImportFinding], tables: Int, sizeBytes: UInt64
  ) {
    let sources = try Sources(plan, Sockets())
    var (result, tables) = (try all(of: plan, sources), try sources.reader.tables(plan))
    result.findings += try sources.primary.missingPrivileges(plan, tables)
    if readsRows { result.findings += ValueLimit.findings(in: tables, of: sources.reader) }
    do { result.findings += try sources.reader.definitions(plan, tables).unsupportedSyntax() } catch {
      result.findings.append(failure("reading the definitions: \(error)"))
    }
    return result
  }

  static func all(of plan: ImportPlan, _ sources: Sources) throws -> (
    findings: [ImportFinding], tables: Int, sizeBytes: UInt64
  ) {
    let tables = try sources.reader.tables(plan)
    var findings = try sources.reader.findings(plan)
    for name in plan.tables where !tables.contains(where: { $0.isNamed(by: [name]) }) {
      findings.append(.obstacle("The source has no table \(name) with rows that this user can see."))
    }
    if !plan.dumpFolder.isEmpty {
      guard case let address = sources.reader.address, address.dialect == .mysql else {
        throw ImportFailure("--dump is for MySQL sources")
      }
      findings += try DumpFolder(plan.dumpFolder).obstacles(to: tables, of: address.database)
    }
    if tables.isEmpty, plan.tables.isEmpty {
      findings.append(.obstacle("The source has no tables that this user can see."))
    }
    for table in tables where table.key.isEmpty {
      findings.append(.note("The \(table.text) has no key, so each update or delete of it reads the whole table."))
    }
    if !plan.keepsOwners {
      findings.append(.note("All objects will belong to \(plan.owner), who also becomes each definer."))
    }
    return (findings, tables.count, tables.reduce(0) { $0 + $1.sizeBytes })
  }
}

/// The connections to the source of an import.
struct Sources {
  /// Has the application's writes.
  let primary: any Database
  /// Gives the snapshot and the log. That is MySQL's standby; PostgreSQL's has no slots, so it only helps the primary.
  let reader: any Database

  init(_ plan: ImportPlan, _ sockets: Sockets) throws {
    let address = try ServerAddress(url: plan.source).withPassword(from: plan.passwordFile)
    primary = try address.connect(sockets)
    guard !plan.standby.isEmpty else {
      reader = primary
      return
    }
    let standby = try ServerAddress(url: plan.standby).withPassword(from: plan.passwordFile)
    guard standby.dialect == address.dialect, standby.database == address.database else {
      throw ImportFailure("the URL of --standby must name the same kind of server and the same database as the source")
    }
    reader = try primary.reader(withStandby: standby)
  }
}

extension ImportedTable {
  /// An empty list names all tables.
  func isNamed(by names: [String]) -> Bool {
    names.isEmpty || names.contains(name) || names.contains("\(schema).\(name)")
  }
}
