import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import MetadataLog
import MetadataService

/// `kunlog log replay`: rebuilds the state from the records alone.
struct LogReplayCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "replay",
    abstract: "Rebuild the metadata by replaying the log, and compare the result with the live metadata.",
    discussion: """
      The command reads all records from a meta node, including archived ones, checks their hash chain, and \
      applies them in order. It writes the result as a snapshot file. The exit status is 1 if the result differs \
      from the meta node's state. If routine records are pruned, it compares only the definitions. With an export as \
      --data, it compares nothing.
      """)

  @OptionGroup var options: HistoryOptions

  @Option(name: .long, help: "Directory for the snapshot file, which is named <index>.snapshot.")
  var into: String

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @LoopActor
  func run() async throws {
    let source = try await options.open()
    defer { source.close() }
    let (image, count, difference) = try await replay(source)
    let path = into + "/\(image.index).snapshot"
    do {
      try FileSystem.createDirectory(into)
      var writer = ImageSnapshot.Writer(image)
      try FileSystem.write(path, syncedEveryBytes: 1 << 20) { try writer.next() }
    } catch { throw CommandFailure(description: "\(error)") }
    if json {
      StandardStream.output.write(
        JSONOutput.text(
          Report(file: path, index: image.index, records: count, isEqual: difference == nil, difference: difference))
          + "\n")
    } else {
      StandardStream.output.write("\(count) records, to \(image.index), in \(path)\n")
      guard case .cluster = source else { return }
      StandardStream.output.write(
        difference.map { "It is NOT the state that the meta nodes have: \($0)\n" } ?? "It equals the live state.\n")
    }
    if difference != nil { throw ExitCode(1) }
  }

  @LoopActor
  private func replay(_ source: HistorySource) async throws -> (image: Image, count: Int, difference: String?) {
    guard case .cluster(let client, let cluster) = source else {
      var count = 0
      try await source.read(from: nil) { _ in
        count += 1
        return true
      }
      return (try await source.image(at: nil).image, count, nil)
    }
    let (live, bar) = (client.image, ProgressBar("records"))
    defer { bar.finish() }
    var (image, count, isWhole) = (Image(), 0, true)
    try await LogHistory.readWithChronicle(client, tls: try cluster.tls(), from: nil, isQuiet: true) { record in
      guard record.index <= live.index else { return false }
      isWhole = isWhole && record.continues(image)
      guard isWhole || count > 0 else {
        throw CommandFailure(
          description: "The archives do not reach back to the first record: the oldest one kept is \(record.index).")
      }
      if isWhole { image.apply(record) } else { image.applyPermanent(record) }
      count += 1
      bar.update(fraction: Double(record.index) / Double(max(1, live.index)), count: count)
      return true
    }
    return (image, count, isWhole ? ImageDifference.text(image, live) : ImageDifference.textOfDefinitions(image, live))
  }

  private struct Report: Encodable {
    var file: String
    var index: UInt64
    var records: Int
    var isEqual: Bool
    var difference: String?

    enum CodingKeys: String, CodingKey {
      case file, index, records, difference
      case isEqual = "is_equal"
    }
  }
}
