import ArgumentParser
import CommandSupport
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient
import SQLTypes

/// `kunlog log head`: the value that an auditor records.
struct LogHeadCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "head",
    abstract: """
      Print the metadata log's head: a hash of all records so far, which an auditor can save to detect tampering.
      """,
    discussion: """
      Later, 'kunlog log prove' can prove that a record was in the log when this hash was saved, or that the log has \
      only been appended to since then. examples/verify-proof.py checks such a proof without Kunlog.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "Print the hash that the log had when it contained this many records.")
  var count: UInt64?

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    let head = try await client.head(count: count)
    StandardStream.output.write(json ? HeadFile(head).json + "\n" : Self.text(head))
  }

  static func text(_ head: LogHead) -> String {
    """
    cluster     \(ByteaText.hexadecimal(head.clusterID.rawValue))
    records     \(head.count), from record \(head.firstIndex) on
    last record \(head.recordIndex)
    chain hash  \(head.chainHash)
    root        \(head.root)

    """
  }
}

/// A head as JSON.
struct HeadFile: Codable, Equatable {
  var clusterID: String
  var count: UInt64
  var recordIndex: UInt64
  var chainHash: String
  var root: String
  var firstIndex: UInt64

  enum CodingKeys: String, CodingKey {
    case clusterID = "cluster_id"
    case count
    case recordIndex = "record_index"
    case chainHash = "chain_hash"
    case root
    case firstIndex = "first_index"
  }

  init(_ head: LogHead) {
    clusterID = ByteaText.hexadecimal(head.clusterID.rawValue)
    count = head.count
    recordIndex = head.recordIndex
    chainHash = head.chainHash.description
    root = head.root.description
    firstIndex = head.firstIndex
  }

  /// Whether both stand for the same records. A restored cluster has another id and continues the log.
  func hasRecords(of head: LogHead) -> Bool {
    var other = HeadFile(head)
    other.clusterID = clusterID
    return self == other
  }

  /// Reads a file written by `kunlog log head --json`.
  static func read(_ path: String) throws -> HeadFile {
    do {
      return try JSONDecoder().decode(HeadFile.self, from: Data(try FileSystem.read(path)))
    } catch let error as FileError {
      throw ValidationError("\(error)")
    } catch { throw ValidationError("\(path) is not a head as written by 'kunlog log head --json'.") }
  }

  var json: String { JSONOutput.text(self) }
}
