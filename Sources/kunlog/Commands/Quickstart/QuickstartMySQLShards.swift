import ArgumentParser
import Deployment

/// The options of a quick start for shards of MySQL servers.
struct QuickstartMySQLShards: ParsableArguments {
  @Flag(
    name: .customLong("mysql-shard"),
    help: """
      Also run a shard of MySQL servers, with the mysqld of MySQL 8.4 from the PATH. Repeat the flag for more such \
      shards. Those from earlier starts count too, and start again without the flag.
      """)
  var count: Int

  @Option(name: .customLong("mysql-servers"), help: "The number of servers in each shard that --mysql-shard adds.")
  var servers = 3

  func validate() throws {
    guard (1...7).contains(servers) else { throw ValidationError("--mysql-servers must be between 1 and 7.") }
  }

  /// The same options for a supervisor.
  var words: [String] { Array(repeating: "--mysql-shard", count: count) + ["--mysql-servers", "\(servers)"] }
}

/// `kunlog quickstart mysqld`: how the supervisor starts a MySQL server.
struct QuickstartServer: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "mysqld", abstract: "Become a MySQL server that ends with its parent process.", shouldDisplay: false)

  @Option(name: .long) var parent: Int32
  @Argument(parsing: .postTerminator) var command: [String]

  func run() throws {
    guard let program = command.first else { throw ValidationError("Name the program after '--'.") }
    try QuickstartMySQL.execute(program, arguments: Array(command.dropFirst()), parent: parent)
  }
}
