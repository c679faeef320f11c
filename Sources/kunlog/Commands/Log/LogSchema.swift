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
      The output is for loading with psql: into an empty database, or with --all into an empty cluster. It omits rows, \
      passwords and current values of sequences. docs/guides/audit.md lists further limits.
      """)

  @OptionGroup var options: HistoryOptions
  @OptionGroup var moment: MomentOptions

  @Option(name: .long, help: "The database.")
  var database = "postgres"

  @Flag(
    name: .long, help: "Print all databases, with their own settings and privileges, and the settings of ALTER SYSTEM.")
  var all = false

  @Flag(name: .long, help: "Omit roles, owners and privileges.")
  var noOwner = false

  func validate() throws {
    if all, database != "postgres" { throw ValidationError("--all cannot be combined with --database.") }
  }

  @LoopActor
  func run() async throws {
    let source = try await options.open()
    defer { source.close() }
    let image = try await source.image(at: moment.at).image
    let script = try all ? clusterScript(image) : databaseScript(image)
    StandardStream.output.write("-- The definitions at index \(image.index) of the metadata log.\n\n" + script)
  }

  private func clusterScript(_ image: Image) throws -> String {
    if let name = image.databases.values.map(\.name).filter({ $0.utf8.contains(10) || $0.utf8.contains(13) }).min() {
      throw CommandFailure(
        description:
          "psql cannot connect to database \(name.debugDescription), whose name has a line break. Use --database.")
    }
    return SchemaScript.text(ofCluster: image, withRoles: !noOwner, parse: CatalogText.parse)
  }

  private func databaseScript(_ image: Image) throws -> String {
    guard let found = image.databases.values.first(where: { $0.name == database }) else {
      let known = image.databases.values.map(\.name).sorted().joined(separator: ", ")
      throw CommandFailure(
        description: "There is no database \(database) at index \(image.index). There are: \(known).")
    }
    return SchemaScript(image, database: found, parse: CatalogText.parse).text(withRoles: !noOwner)
  }
}
