import MySQLClient
import MySQLFailover

/// Checks servers before they become a shard. It changes nothing on them.
package enum ServerCheck {
  /// A clone needs these to be the same on both sides.
  private static let sharedVariables = ["innodb_page_size", "character_set_server", "collation_server"]

  /// All that is lacking, and how to mend it. It blocks.
  package static func problems(of addresses: [MySQLAddress]) -> [String] {
    var problems = problems(ofAddresses: addresses)
    var setups: [(server: String, setup: ServerSetup)] = []
    for address in addresses where !setups.contains(where: { $0.server == address.text }) {
      do {
        let session = try ServerSession(address, silenceSeconds: 10)
        let setup = try ServerSetup(session)
        setups.append((address.text, setup))
        problems += setup.faults.map { "\(address.text): \($0)" }
        guard setup.isReadable else { continue }
        problems += try contentProblems(session).map { "\(address.text): \($0)" }
      } catch {
        problems.append("\(address.text): cannot check it as user \(address.user): \(error)")
      }
    }
    return problems + self.problems(between: setups)
  }

  /// What the URLs alone show.
  package static func problems(ofAddresses addresses: [MySQLAddress]) -> [String] {
    guard let first = addresses.first else { return ["a shard needs at least one server"] }
    var problems: [String] = []
    for (place, address) in addresses.enumerated().dropFirst() {
      if addresses[..<place].contains(where: { $0.text == address.text }) {
        problems.append("\(address.text) is named twice")
      } else if address.user != first.user || address.password ?? "" != first.password ?? "" {
        problems.append(
          "\(address.text): its user or password differs from that of \(first.text); "
            + "the servers log in to each other, so give all the same account")
      }
    }
    if addresses.contains(where: { $0.password?.utf8.count ?? 0 > ServerRequirements.passwordLimitBytes }) {
      problems.append(
        "the password has more than \(ServerRequirements.passwordLimitBytes) bytes, "
          + "which MySQL's replication does not allow; choose a shorter one")
    }
    for address in addresses where addresses.count > 1 && address.host.contains(":") {
      problems.append("\(address.text): MySQL cannot clone from an IPv6 address; give the host's name instead")
    }
    if let local = addresses.first(where: \.isLoopback), let far = addresses.first(where: { !$0.isLoopback }) {
      problems.append("\(local.text): the server at \(far.text) may not reach it there; name its host's own address")
    }
    return problems
  }

  /// What must differ between servers, and what must not.
  package static func problems(between setups: [(server: String, setup: ServerSetup)]) -> [String] {
    var problems: [String] = []
    let setups = setups.filter { $0.setup.versionFault == nil }
    for (place, (server, setup)) in setups.enumerated().dropFirst() {
      func twin(_ name: String) -> String? {
        setups[..<place].first { $0.setup.variables[name] == setup.variables[name] }?.server
      }
      if let other = twin("server_uuid") {
        problems.append(
          "\(server): it has the server_uuid of \(other); if it is a copy of that server, "
            + "remove auto.cnf from its data directory and restart it")
      }
      if let other = twin("server_id") {
        problems.append("\(server): it has the server_id of \(other); give each server its own in my.cnf")
      }
      for name in sharedVariables where setup.variables[name] != setups[0].setup.variables[name] {
        problems.append("\(server): its \(name) differs from that of \(setups[0].server), which prevents clones")
      }
    }
    return problems
  }

  private static func contentProblems(_ session: ServerSession) throws(MySQLFailure) -> [String] {
    var problems: [String] = []
    switch try session.content() {
    case .pristine: break
    case .shard(_, let shard, _):
      return ["it is or was a server of shard \(shard) of a Kunlog cluster; give it a new data directory"]
    case .unfinished, .locked:
      problems.append("it has the database _kunlog of another shard; give it a new data directory")
    case .foreign(let databases):
      problems.append(
        "it has databases (\(databases.joined(separator: ", "))); a shard needs servers without any. "
          + "Use new servers, and bring the data in with kunlog import")
    }
    if let channel = try session.channel() {
      problems.append("it replicates from \(channel.source); run STOP REPLICA and RESET REPLICA ALL there")
    }
    let readers = try session.column(
      "SELECT host FROM performance_schema.processlist WHERE command LIKE 'Binlog Dump%'")
    return problems + readers.map { "\($0) reads its binlog, which the shard resets; stop that reader until then" }
  }
}
