import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient

/// `kunlog table`: tables according to the metadata.
struct TableCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "table", abstract: "List, move, split, merge and recover tables.",
    subcommands: [TableList.self, TableShow.self, TableMove.self, TableSplit.self, TableMerge.self, TableRecover.self])
}

/// `kunlog table list`.
struct TableList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "List tables and partitions with their shards and tablets (the units in which rows are stored and moved)."
  )

  @OptionGroup var cluster: ClusterOptions

  @OptionGroup var moment: MomentOptions

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  private struct Document: Encodable {
    var index: UInt64
    var tables: [TableSummary]
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    let image = try await moment.image(client, cluster)
    let tables = image.tableSummaries
    StandardStream.output.write(
      (json ? JSONOutput.text(Document(index: image.index, tables: tables)) : Self.text(tables)) + "\n")
  }

  static func text(_ tables: [TableSummary]) -> String {
    guard !tables.isEmpty else { return "no tables" }
    var text = TextTable(header: [
      "id", "name", "kind", "owner", "columns", "indexes", "tablets", "shards", "group", "class", "database",
    ])
    for table in tables {
      text.add([
        "\(table.id)", table.name, table.kind, table.owner, "\(table.columns)", "\(table.indexes)",
        "\(table.tablets.count)", table.shards.map(String.init).joined(separator: ", "),
        table.group ?? "", table.shardClass ?? "", table.database ?? "",
      ])
    }
    return text.text
  }
}

/// `kunlog table show`.
struct TableShow: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "show",
    abstract: """
      Show a table: columns, keys, indexes, sequences, partitions, and tablets (the units in which rows are stored and \
      moved).
      """)

  @OptionGroup var cluster: ClusterOptions

  @OptionGroup var moment: MomentOptions

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @Argument(help: "The table: [[DATABASE.]SCHEMA.]NAME, or its id.")
  var table: String

  func validate() throws { _ = try ObjectReference(tableArgument: table) }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    let details = try await moment.image(client, cluster).requireTableDetails(table, isPast: moment.at != nil)
    StandardStream.output.write((json ? JSONOutput.text(details) : Self.text(details)) + "\n")
  }

  static func text(_ details: TableDetails) -> String {
    var lines = ["table \(details.table.name) (\(details.table.id)), last changed at index \(details.changedAt)"]
    for field in details.table.fields where !["schema", "name"].contains(field.name) {
      lines.append("  \(field.name): \(field.value)")
    }
    func value(_ object: ObjectDescription, _ name: String) -> String {
      object.fields.first { $0.name == name }?.value ?? ""
    }
    for index in details.indexes {
      lines.append("  \(value(index, "kind")) \(value(index, "name")): \(value(index, "columns"))")
    }
    for sequence in details.sequences {
      lines.append("  sequence \(value(sequence, "name")): last reserved \(value(sequence, "last reserved"))")
    }
    for partition in details.partitions {
      lines.append("  partition \(partition.name): \(value(partition, "bound"))")
    }
    for tablet in details.tablets { lines.append("  " + ShardShow.text(tablet)) }
    return lines.joined(separator: "\n")
  }
}

extension ObjectReference {
  /// Reads a table's name or id from the command line.
  init(tableArgument: String) throws {
    do throws(Malformed) { try self.init(table: tableArgument) } catch { throw ValidationError(error.description) }
  }
}

extension Image {
  /// Finds a table by name or id.
  func requireTableDetails(_ table: String, isPast: Bool = false) throws -> TableDetails {
    let reference = try ObjectReference(tableArgument: table)
    if let details = tableDetails(reference) { return details }
    let near = tablesLike(reference)
    throw CommandFailure(
      description: "There is no \(reference)" + (isPast ? " at index \(index)." : ".")
        + (near.isEmpty ? "" : " Did you mean \(near.joined(separator: ", "))?"))
  }
}
