import Metadata
import SQLTypes

/// Where definitions go: an import's database in the cluster, or the scratch database of a rehearsal.
final class Destination {
  let plan: ImportPlan
  let home: ImportHome
  let login: ImportControl.Login
  let sockets: Sockets
  let isRehearsal: Bool
  /// Only a rehearsal shows them.
  private(set) var findings: [ImportFinding] = []

  init(
    _ plan: ImportPlan, _ home: ImportHome, _ login: ImportControl.Login, _ sockets: Sockets, isRehearsal: Bool = false
  ) {
    (self.plan, self.home, self.login, self.sockets, self.isRehearsal) = (plan, home, login, sockets, isRehearsal)
  }

  /// A connection to the database in PostgreSQL's dialect.
  func connect() throws -> PostgresDatabase { try PostgresDatabase(home.stream, sockets) }

  /// A rehearsal has a stand-in for each role, so it gives no real role a privilege and takes no name.
  func name(ofRole role: String) -> String {
    isRehearsal && !role.hasPrefix("pg_") ? "\(plan.ownName)_\(String(role.utf8.fnvHash, radix: 16))" : role
  }

  func quoted(role: String) -> String { name(ofRole: role).quoted(with: "\"") }

  func note(_ text: String) { if !findings.contains(.note(text)) { findings.append(.note(text)) } }

  /// Runs a step that the import needs. A rehearsal records its failure, and goes on.
  func require(_ subject: String, _ step: () throws -> Void) throws {
    do { try ImportFailure.about(subject, step) } catch let failure as ImportFailure {
      guard isRehearsal, failure.remedy != .retry else { throw failure }
      // A table that has failed is missing for all that depends on it.
      if failure.cause == .missingObject, findings.contains(where: \.isObstacle) { return }
      let finding = ImportFinding.failure("\(failure)")
      if !findings.contains(finding) { findings.append(finding) }
    }
  }

  /// Runs a step that the import leaves out if the cluster refuses it.
  func attempt(_ subject: String, _ step: () throws -> Void) throws {
    do { try step() } catch let failure as ImportFailure {
      guard failure.remedy != .retry else { throw failure }
      note("The import leaves out \(subject): \(failure).")
    }
  }

  /// Stores a `name=value` of pg_db_role_setting.
  func store(setting: String, for object: String, called subject: String, in cluster: any Database) throws {
    let name = String(setting.prefix { $0 != "=" })
    var values = [String(setting.drop { $0 != "=" }.dropFirst())]
    if name == "search_path", case let schemas = SQLTokens(values[0]).names, !schemas.isEmpty { values = schemas }
    let list = values.map { cluster.literal($0) }.joined(separator: ", ")
    try attempt("the setting \(name) of \(subject)") {
      try cluster.run("ALTER \(object) SET \(cluster.quoted(name)) = \(list)")
    }
  }
}
