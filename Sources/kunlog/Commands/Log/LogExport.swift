import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import MetadataWire
import ProtocolMetadata
import Reports

/// `kunlog log export`: exports the history as SQL tables or as lines of JSON.
struct LogExport: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export", abstract: "Export the metadata log: as a signed file, an SQLite database or JSON lines.",
    discussion: """
      With only a FILE, it writes all permanent records and a signed head. The other log commands read that file \
      offline, as --data FILE. With --sqlite or --jsonl, only newer records are appended to an earlier export.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(
    name: .long,
    help: """
      Write to this SQLite database. It gets the tables 'records', 'events', 'objects' and 'event_objects', and views \
      over them.
      """)
  var sqlite: String?

  @Flag(name: .long, help: "Write each record as one line of JSON, into FILE or to standard output.")
  var jsonl = false

  @Option(name: .long, help: "The number (index) of the last record to include (default: the newest record).")
  var to: UInt64?

  @Argument(help: "The signed file, or the file for --jsonl.")
  var file: String?

  private var isSigned: Bool { !jsonl && sqlite == nil && file != nil }

  func validate() throws {
    guard jsonl != (sqlite != nil) || isSigned else {
      throw ValidationError("Specify either --sqlite FILE or --jsonl [FILE], or only a FILE for a signed export.")
    }
    guard to == nil || !isSigned else {
      throw ValidationError("A signed export ends with the newest record: omit --to.")
    }
    guard sqlite == nil || file == nil else {
      throw ValidationError("--sqlite already names the file: omit '\(file!)'.")
    }
    guard to != 0 else { throw ValidationError("The log's indexes begin with 1.") }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    if isSigned, let file { return try await writeSigned(to: file, client) }
    let image = client.image
    if let to { try Moment.index(to).check(present: image.index) }
    let end = to ?? image.index
    let path = sqlite ?? file
    let target: any ExportTarget =
      try sqlite.map { try SQLiteExport($0, image) } ?? file.map { try LineExport(path: $0) } ?? LineExport()
    let last = target.last
    if let last, last.index > image.index {
      throw foreign(path!, "it ends at index \(last.index), the log at \(image.index)")
    }
    let progress = ProgressBar("records")
    let start = Loop.now
    var (records, events, reached) = (0, 0, last?.index ?? 0)
    var isContinued = false
    do {
      try await LogHistory.readBoth(client, tls: try cluster.tls(), from: last?.index) { record, logged in
        if let last, record.index <= last.index {
          guard record.index == last.index, "\(record.hash)" == last.hash else {
            throw foreign(path!, "record \(record.index) differs")
          }
          isContinued = true
          return true
        }
        if let last, records == 0, !isContinued,
          record.previousIndex != last.index || "\(record.previousHash)" != last.hash
        {
          throw foreign(path!, "the log continues record \(record.previousIndex), the file ends with \(last.index)")
        }
        guard record.index <= end else { return false }
        try target.add(record, body: logged.holdsPassword ? nil : try RecordBody(logged).encoded())
        (records, events, reached) = (records + 1, events + record.events.count, record.index)
        if path != nil, end > last?.index ?? 0 {
          let begin = last?.index ?? 0
          progress.update(fraction: Double(record.index - begin) / Double(end - begin), count: records)
        }
        return true
      }
      progress.finish()
      try target.finish()
    } catch {
      progress.finish()
      target.abandon()
      throw error
    }
    guard let path else { return }
    let seconds = Double((Loop.now - start) / 1_000_000) / 1000
    StandardStream.output.write(
      "\(records) records with \(events) events in \(seconds) s: \(path) reaches index \(reached)\n")
  }

  @LoopActor
  private func writeSigned(to path: String, _ client: MetadataClient) async throws {
    guard !FileSystem.exists(path) else { throw CommandFailure(description: "\(path) exists. Name a new file.") }
    try FileSystem.atomicReplace(
      path, try HistoryExport.bytes(of: try await client.chronicleParts(.with { $0.isExport = true })))
    let export = try HistoryExport(path: path)
    LogHistory.warn(ofPasswordsIn: export.records.filter(\.holdsPassword).map(\.index))
    print("\(export.records.count) permanent records: \(path) reaches index \(export.head.head.recordIndex)")
  }

  private func foreign(_ path: String, _ reason: String) -> CommandFailure {
    CommandFailure(
      description: "\(path) is the export of another log (\(reason)): of another cluster, or of this one before it was "
        + "restored from a backup. Choose another file.")
  }
}

/// The destination of an export.
@LoopActor
protocol ExportTarget: AnyObject {
  /// The last record from an earlier export; nil for a new file.
  var last: (index: UInt64, hash: String)? { get }
  /// - Parameter body: the bytes from which its hash follows; nil if they hold a password.
  func add(_ record: Record, body: [UInt8]?) throws
  /// Makes everything durable.
  func finish() throws
  /// Keeps the complete records after an error.
  func abandon()
}
