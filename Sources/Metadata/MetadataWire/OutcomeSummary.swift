import Metadata
import ProtocolMetadata
import SwiftProtobuf
import WireFormat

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
    // By hand, because the generated code takes four times as long, for each subscriber.
    var writer = FieldWriter(capacity: 1000 + recordBytes.count)
    writer.integer(1, previousIndex)
    writer.hash(2, previousHash)
    writer.integer(3, index)
    writer.hash(4, hash)
    writer.nested(5, expectedBytes: 500) { fields in
      fields.integer(1, tree.firstIndex)
      fields.integer(2, tree.count)
      for peak in tree.peaks { fields.hash(3, peak) }
      fields.integer(4, UInt64(bitPattern: tree.latestTimeMicroseconds))
      fields.integer(5, tree.olderCount)
      for node in tree.bridge { fields.hash(6, node) }
    }
    writer.nested(6, expectedBytes: 200, write(transactions:))
    writer.array(7, recordBytes)
    return writer.bytes
  }

  /// An `ImageTransactions` without definitions, which no summary has.
  private func write(transactions part: inout FieldWriter) {
    for (id, open) in transactions.open.sorted(by: { $0.key < $1.key }) {
      part.nested(1) { fields in
        fields.nested(1) { decision in
          decision.transactionID(1, id)
          decision.integer(2, open.outcome == .commit ? 1 : 2)
          decision.shards(3, open.participants)
        }
        fields.integer(2, open.index)
      }
    }
    for (node, history) in transactions.coordinators.sorted(by: { $0.key < $1.key }) {
      part.nested(2) { fields in
        fields.integer(1, node.rawValue)
        fields.integer(2, history.incarnation)
        fields.transactionID(
          3,
          GlobalTransactionID(
            coordinator: node, incarnation: history.settledIncarnation, sequence: history.settledSequence))
        for range in history.ranges {
          fields.nested(4) { bounds in
            bounds.integer(1, range.incarnation)
            bounds.integer(2, range.first)
            bounds.integer(3, range.last)
          }
        }
      }
    }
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

extension FieldWriter {
  fileprivate mutating func hash(_ field: UInt64, _ hash: RecordHash) {
    nested(field) { content in hash.withBytes { content.append($0) } }
  }
}
