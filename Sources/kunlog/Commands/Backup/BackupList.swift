import ArgumentParser
import Backup
import CommandSupport
import Coordination
import EventLoop
import MetadataAudit
import ProtocolStorage

/// `kunlog backup list`.
struct BackupList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "List the backups, and the time range that each can restore.",
    discussion: "A backup whose archive has a gap gets one line for each range.")

  @OptionGroup var place: RepositoryOptions
  @OptionGroup var unused: UnusedDataOption
  @Flag(name: .long, help: "Read only the ends of each archive. This is faster on remote storage, but finds no gaps.")
  var quick = false
  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  private struct Listed: Encodable {
    var from: String
    var until: String
    /// The first and the last metadata index; empty if only a time can name a moment of the range.
    var indexes: [UInt64]
    var shards: Int
    var bytes: UInt64
    /// The MySQL shards whose rows it lacks; nil: none.
    var leftOutShards: [UInt32]?

    enum CodingKeys: String, CodingKey {
      case from, until, indexes, shards, bytes
      case leftOutShards = "left_out_shards"
    }

    /// - Parameter steps: the backup's first, and any later ones.
    init(_ range: RestorableRanges.Range, steps: [BackupStep]) {
      let (base, leftOut) = (steps[0], LeftOutShards(steps.flatMap(\.leftOutShards)))
      leftOutShards = leftOut.isEmpty ? nil : leftOut.numbers
      (from, until) = (AuditTime.text(range.from.time), AuditTime.text(range.until.time))
      indexes = range.from.index <= range.until.index ? [range.from.index, range.until.index] : []
      (shards, bytes) = (base.shards.count, base.pieces.reduce(0) { $0 + $1.sizeBytes })
    }
  }

  func run() async throws {
    let repository = try place.open()
    let listed = try quick ? ends(repository) : ranges(repository)
    let lacksShards = listed.contains { $0.leftOutShards != nil }
    var table = TextTable(header: ["from", "until", "indexes", "shards", "size"] + (lacksShards ? ["left out"] : []))
    for row in listed {
      table.add(
        [
          row.from, row.until, row.indexes.map(String.init).joined(separator: " to "), "\(row.shards)",
          ByteText.size(row.bytes),
        ] + (lacksShards ? [row.leftOutShards.map { LeftOutShards($0).description } ?? ""] : []))
    }
    print(json ? JSONOutput.text(listed) : table.text)
  }

  private func ends(_ repository: Repository) throws -> [Listed] {
    try repository.backups().map { backup in
      let base = try repository.step(of: backup, at: backup.first)
      let last = try repository.step(of: backup, at: backup.last)
      return Listed(.init(base, last), steps: [base, last])
    }
  }

  private func ranges(_ repository: Repository) throws -> [Listed] {
    let backups = try repository.backups()
    return zip(backups, try repository.intactChains(of: backups)).flatMap { backup, steps -> [Listed] in
      func warn(_ text: String) {
        StandardStream.error.write("warning: backup of \(AuditTime.text(backup.first)): \(text)\n")
      }
      let isCutOff = steps.last?.time != backup.last
      if isCutOff { warn("files are missing or damaged; 'kunlog backup verify' names them.") }
      do {
        let found = try RestorableRanges(steps, repository)
        for period in found.clocks.periods { warn("\(period). Restore moments near that with --index.") }
        var ranges = found.ranges
        // An index stands for the moment before the next record, which is in the lost part.
        if isCutOff, !ranges.isEmpty { ranges[ranges.count - 1].until.index -= 1 }
        return ranges.map { Listed($0, steps: steps) }
      } catch {
        warn("it is left out, but moments before the damage may still be restored. \(error)")
        return []
      }
    }
  }
}
