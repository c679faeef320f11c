import ArgumentParser
import CommandSupport
import EventLoop
import Execution
import LocalSQL
import Metadata
import SystemCatalog

/// `kunlog log schema`.
struct LogSchema: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "schema", abstract: "Print the current or a past schema of a database as DDL.",
    discussion: """
      The output is for loading into an empty database with psql. It omits rows, passwords, current values of \
      sequences and MySQL-only attributes. docs/guides/audit.md lists further limits.
      """)

  @OptionGroup var cluster: ClusterOptions
  @OptionGroup var moment: MomentOptions

  @Option(name: .long, help: "The database.")
  var database = "postgres"

  @Flag(name: .long, help: "Omit roles, owners and privileges.")
  var noOwner = false

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    let image = try await moment.image(client, cluster)
    guard let found = image.databases.values.first(where: { $0.name == database }) else {
      let known = image.databases.values.map(\.name).sorted().joined(separator: ", ")
      throw CommandFailure(
        description: "There is no database \(database) at index \(image.index). There are: \(known).")
    }
    let script = SchemaScript(image, database: found, parse: CatalogText.parse)
    StandardStream.output.write(
      "-- The definitions at index \(image.index) of the metadata log.\n\n" + script.text(withRoles: !noOwner))
  }
}
