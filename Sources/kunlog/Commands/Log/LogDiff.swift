import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import Reports

/// `kunlog log diff`: the differences between two moments.
struct LogDiff: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "diff",
    abstract: "Show what differs in the metadata between two moments: objects added, removed, changed.",
    discussion: "A moment is the number (index) of a metadata log record, or a time: \(AuditTime.help).")

  @OptionGroup var options: HistoryOptions

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @Argument(help: "The earlier record number or time.")
  var from: Moment

  @Argument(help: "The later record number or time (default: now).")
  var to: Moment?

  @LoopActor
  func run() async throws {
    let source = try await options.open()
    defer { source.close() }
    let (before, after) = (try await source.image(at: from).image, try await source.image(at: to).image)
    var diff = ImageDiff(from: before, to: after)
    var statements: [ImageDiff.StatedChange] = []
    for record in try await source.permanentRecords(after: before.index, through: after.index) {
      for statement in record.statements {
        statements.append(
          ImageDiff.StatedChange(
            index: record.index, principal: statement.principal, statement: statement.text,
            milliseconds: max(0, record.timeMicroseconds - statement.startedMicroseconds) / 1000))
      }
    }
    diff.statements = statements
    guard !json else { return StandardStream.output.write(JSONOutput.text(diff) + "\n") }
    let lines = statements.map { "  \($0.index)  by \($0.principal), \($0.milliseconds) ms: \($0.statement)" }
    StandardStream.output.write(
      ([diff.text] + (lines.isEmpty ? [] : ["statements:"] + lines)).joined(separator: "\n") + "\n")
  }
}
