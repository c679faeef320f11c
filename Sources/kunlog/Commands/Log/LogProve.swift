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
    let earlier = try from.map(HeadFile.read)
    do { try await prove(client, earlier, wanted, isPermanent: false) } catch let error as MetadataError {
      // Routine records between the heads are pruned.
      guard case .compacted = error, client.image.permanent.firstIndex > 0,
        [earlier, wanted].allSatisfy({ $0 == nil || $0?.permanentCount != nil })
      else { throw error }
      let head = if let wanted { wanted } else { HeadFile(try await client.signedHead()) }
      try await prove(client, earlier, head, isPermanent: true)
    }
  }

  /// The file repeats the given heads, because one from before a restore names the cluster of that time.
  @LoopActor
  private func prove(_ client: MetadataClient, _ earlier: HeadFile?, _ wanted: HeadFile?, isPermanent: Bool)
    async throws
  {
    func count(_ head: HeadFile?) -> UInt64? { isPermanent ? head?.permanentCount : head?.count }
    if let index {
      let proof = try await client.proof(of: index, count: count(wanted), isPermanent: isPermanent)
      try Self.check(wanted, is: proof.head, isPermanent)
      if proof.record.holdsPassword {
        StandardStream.error.write("warning: \(LogHistory.passwordAdvice([index])). The proof contains it.\n")
      }
      var file = RecordProofFile(proof)
      (file.head, file.tree) = (wanted ?? file.head, isPermanent ? "permanent" : nil)
      StandardStream.output.write(JSONOutput.text(file) + "\n")
    } else if let earlier {
      let proof = try await client.consistency(from: count(earlier) ?? 0, to: count(wanted), isPermanent: isPermanent)
      try Self.check(earlier, is: proof.first, isPermanent)
      try Self.check(wanted, is: proof.second, isPermanent)
      var file = ConsistencyProofFile(proof)
      (file.first, file.second, file.tree) = (earlier, wanted ?? file.second, isPermanent ? "permanent" : nil)
      StandardStream.output.write(JSONOutput.text(file) + "\n")
    }
  }

  private static func check(_ wanted: HeadFile?, is head: LogHead, _ isPermanent: Bool) throws {
    guard let wanted, !(isPermanent ? wanted.hasPermanentRecords(of: head) : wanted.hasRecords(of: head)) else {
      return
    }
    throw LogDamaged(
      description: """
        The cluster's log does not match the given head: with \(head.count) records its root is \(head.root), \
        the head says \(isPermanent ? wanted.permanentRoot ?? "" : wanted.root). Either it belongs to another cluster, or the history was changed.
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
  /// `permanent` if the path is in that tree.
  var tree: String?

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
  /// `permanent` if the path is in that tree.
  var tree: String?

  init(_ proof: ConsistencyProof) {
    first = HeadFile(proof.first)
    second = HeadFile(proof.second)
    path = proof.path.map(\.description)
  }
}
