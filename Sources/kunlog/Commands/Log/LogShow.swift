import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import RPC
import Reports

/// `kunlog log show`: the records between two indexes, as one document.
struct LogShow: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "show", abstract: "Print the records of the metadata log, oldest first.")

  @OptionGroup var options: HistoryOptions

  @OptionGroup var filter: LogFilter

  @Option(
    name: .long,
    help: "The number (index) of the first record to include (default: the oldest record that is still stored).")
  var from: UInt64?

  @Option(name: .long, help: "The number (index) of the last record to include (default: the newest record).")
  var to: UInt64?

  @Option(name: .long, help: "Print at most this many records: the oldest, or with --reverse the newest.")
  var limit: Int?

  @Flag(name: .long, help: "Newest first.")
  var reverse = false

  @Flag(name: .long, help: "Keep printing new records as they are committed.")
  var follow = false

  @Flag(name: .long, help: "One JSON document on standard output: {\"records\": [...]}.")
  var json = false

  func validate() throws {
    if follow, json || reverse || to != nil {
      throw ValidationError(
        "--follow cannot be combined with --reverse, --to or --json (kunlog log tail --json writes a document per "
          + "record).")
    }
    if let from, let to, from > to { throw ValidationError("--from \(from) is after --to \(to).") }
    if let limit, limit < 1 { throw ValidationError("--limit must be at least 1.") }
  }

  @LoopActor
  func run() async throws {
    let source = try await options.open()
    defer { source.close() }
    if let from { try Moment.index(from).check(present: source.lastIndex) }
    let image = source.names
    var names = ObjectNames(image)
    var selection = try filter.selection(image)
    var printer = RecordPrinter(json: json)
    var kept: [Record] = []
    var last = source.lastIndex
    try await source.read(from: filter.needsHistory ? nil : from) { record in
      if let to, record.index > to { return false }
      last = max(last, record.index)
      names.learn(record)
      guard let record = selection.take(record), record.index >= from ?? 0 else { return true }
      guard reverse else {
        printer.show(record, names)
        return printer.count < limit ?? .max
      }
      kept.append(record)
      // Keeps up to twice the limit, so that it is rarely shifted.
      if let limit, kept.count >= 2 * limit { kept.removeFirst(kept.count - limit) }
      return true
    }
    for record in kept.reversed().prefix(limit ?? .max) { printer.show(record, names) }
    if follow, case .cluster(let client, _) = source, printer.count < limit ?? .max {
      return try await LogHistory.follow(client, after: last) { record in
        names.learn(record)
        if let record = selection.take(record) { printer.show(record, names) }
        return printer.count < limit ?? .max
      }
    }
    printer.end()
    if let object = selection.object, object.lives.isEmpty { throw CommandFailure(description: object.notFound) }
  }
}

/// Prints records one after another, for humans or as one JSON document.
struct RecordPrinter {
  let json: Bool
  private(set) var count = 0

  init(json: Bool) { self.json = json }

  mutating func show(_ record: Record, _ names: ObjectNames) {
    if json {
      StandardStream.output.write((count == 0 ? "{\"records\": [\n" : ",\n") + RecordJSON.text(record))
    } else {
      StandardStream.output.write(RecordText.text(record, names) + "\n")
    }
    count += 1
  }

  func end() {
    if json { StandardStream.output.write(count == 0 ? "{\"records\": []}\n" : "\n]}\n") }
  }
}
