import Metadata
import ProtocolMetadata
import SwiftProtobuf

/// Replaces consecutive records that hold only outcomes of transactions, so that a node does no work for each decision in which it has
/// no part.
///
/// An image that has applied summaries lacks the open decisions of other shards, and the results of the replaced requests. All else
/// is exact.
package struct OutcomeSummary: Sendable {
  /// Whose summary it is.
  package enum Reader: Sendable, Equatable {
    /// Learns its own decisions from the answers to its requests.
    case coordinator
    case replica(of: ShardID)

    package var shard: ShardID? { if case .replica(let shard) = self { shard } else { nil } }
  }

  /// A record's index and hash.
  package typealias Position = (index: UInt64, hash: RecordHash)

  private static let recordHeadBytes = 24

  package let index: UInt64
  private let hash: RecordHash
  private let previousIndex: UInt64
  private let previousHash: RecordHash
  private let tree: RecordTree
  /// All coordinators; the reader's new open decisions; and every open decision that is past.
  private let transactions: TransactionTable
  /// The replaced records, or none. Storage nodes store them without decoding them, for `kunlog meta rebuild`.
  private var recordBytes: [UInt8] = [] { didSet { received = nil } }
  /// The bytes that it was decoded from, which every storage node stores.
  private var received: [UInt8]?

  package init(after previous: Position, through last: Position, tree: RecordTree, transactions: TransactionTable) {
    (previousIndex, previousHash) = previous
    (index, hash) = last
    (self.tree, self.transactions) = (tree, transactions)
  }

  package func continues(_ image: Image) -> Bool {
    previousIndex == image.index && previousHash == image.hash && index > previousIndex
  }

  package func applied(to before: Image) -> Image {
    var image = before
    (image.index, image.hash, image.tree) = (index, hash, tree)
    image.transactions.coordinators = transactions.coordinators
    // A past decision is resolved, unless the summary lists it.
    for id in before.transactions.open.keys where transactions.isPast(id) { image.transactions.open[id] = nil }
    for (id, decision) in transactions.open { image.transactions.open[id] = decision }
    return image
  }

  // MARK: The replaced records

  package mutating func attachRecord(index: UInt64, term: UInt64, body: [UInt8]) {
    withUnsafeBytes(of: (index.littleEndian, term.littleEndian, UInt64(body.count).littleEndian)) { recordBytes += $0 }
    recordBytes += body
  }

  package var attachedRecords: [(index: UInt64, term: UInt64, body: [UInt8])] {
    var records: [(index: UInt64, term: UInt64, body: [UInt8])] = []
    var rest = recordBytes[...]
    func takeNumber() -> UInt64 { (0..<8).reduce(0) { $0 | UInt64(rest.removeFirst()) << (8 * $1) } }
    while rest.count >= Self.recordHeadBytes {
      let (index, term, length) = (takeNumber(), takeNumber(), Int(clamping: takeNumber()))
      records.append((index, term, Array(rest.prefix(length))))
      rest = rest.dropFirst(length)
    }
    return records
  }

  // MARK: Protobuf

  package func encoded() throws -> [UInt8] {
    if let received { return received }
    var wire = Kunlog_Metadata_V1_OutcomeSummary()
    (wire.previousIndex, wire.index, wire.tree) = (previousIndex, index, tree.wire)
    wire.previousHash = previousHash.withBytes { .init($0) }
    wire.hash = hash.withBytes { .init($0) }
    wire.transactions = transactions.wireParts(openPerPart: TransactionTable.maximumOpen)
    wire.records = .init(recordBytes)
    return try wire.serializedBytes()
  }

  package init(decoding bytes: [UInt8]) throws(WireError) {
    guard let wire = try? Kunlog_Metadata_V1_OutcomeSummary(serializedBytes: bytes),
      let previous = RecordHash([UInt8](wire.previousHash)), let last = RecordHash([UInt8](wire.hash))
    else { throw .malformed("a summary of outcomes") }
    var table = TransactionTable()
    for part in wire.transactions { try table.add(part) }
    let tree = try RecordTree(wire: wire.tree)
    self.init(after: (wire.previousIndex, previous), through: (wire.index, last), tree: tree, transactions: table)
    recordBytes = [UInt8](wire.records)
    received = bytes
  }
}
