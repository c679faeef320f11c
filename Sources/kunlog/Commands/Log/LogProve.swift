import ArgumentParser
import CommandSupport
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient

/// `kunlog log prove`: a proof that a third party can verify.
struct LogProve: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prove",
    abstract: "Prove that a record is in the log, or that no record has changed since 'kunlog log head' was run.",
    discussion: """
      'kunlog log prove 1234 --head head.json' proves that record 1234 was in the log when head.json was saved.
      'kunlog log prove --from head.json' proves that the records that existed when head.json was saved are unchanged.
      The proof goes to standard output, as JSON. examples/verify-proof.py checks it, and needs only Python.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The record's number (index) in the metadata log.")
  var index: UInt64?

  @Option(
    name: .long,
    help: """
      A file saved from 'kunlog log head --json'. The proof then refers to the log as it was when that file was saved \
      (default: the current log).
      """
  )
  var head: String?

  @Option(
    name: .long,
    help: """
      File saved earlier from 'kunlog log head --json': prove that the log has only been appended to since then.
      """)
  var from: String?

  func validate() throws {
    guard (index == nil) != (from == nil) else {
      throw ValidationError("Specify what to prove: the index of a record, or an earlier head (--from FILE).")
    }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    let wanted = try head.map(HeadFile.read)
    if let index {
      let proof = try await client.proof(of: index, count: wanted?.count)
      try Self.check(wanted, is: proof.head)
      if proof.record.holdsPassword {
        StandardStream.error.write("warning: \(LogHistory.passwordAdvice([index])). The proof contains it.\n")
      }
      // A head from before a restore names the cluster of that time.
      var file = RecordProofFile(proof)
      file.head = wanted ?? file.head
      StandardStream.output.write(JSONOutput.text(file) + "\n")
    } else if let from {
      let earlier = try HeadFile.read(from)
      let proof = try await client.consistency(from: earlier.count, to: wanted?.count)
      try Self.check(earlier, is: proof.first)
      try Self.check(wanted, is: proof.second)
      var file = ConsistencyProofFile(proof)
      (file.first, file.second) = (earlier, wanted ?? file.second)
      StandardStream.output.write(JSONOutput.text(file) + "\n")
    }
  }

  private static func check(_ wanted: HeadFile?, is head: LogHead) throws {
    guard let wanted, !wanted.hasRecords(of: head) else { return }
    throw LogDamaged(
      description: """
        The cluster's log does not match the given head: with \(wanted.count) records its root is \(head.root), \
        the head says \(wanted.root). Either it belongs to another cluster, or the history was changed.
        """)
  }
}

/// A `RecordProof` as JSON.
struct RecordProofFile: Codable {
  struct SealedRecord: Codable {
    var index: UInt64
    var term: UInt64
    var hash: String
    /// The logged bytes (`RecordBody` in record.proto), in base64.
    var body: Data
  }
  var head: HeadFile
  var record: SealedRecord
  var leaf: UInt64
  var path: [String]

  init(_ proof: RecordProof) {
    head = HeadFile(proof.head)
    record = SealedRecord(
      index: proof.record.index, term: proof.record.term, hash: proof.record.hash.description, body: Data(proof.body))
    leaf = proof.leaf
    path = proof.path.map(\.description)
  }
}

/// A `ConsistencyProof` as JSON.
struct ConsistencyProofFile: Codable {
  var first: HeadFile
  var second: HeadFile
  var path: [String]

  init(_ proof: ConsistencyProof) {
    first = HeadFile(proof.first)
    second = HeadFile(proof.second)
    path = proof.path.map(\.description)
  }
}
