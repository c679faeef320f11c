import EventLoop
import Execution
import RowStreams
import SQLTypes
import StreamFormats

/// Orders the changes of one transaction to several tablets. The logs keep only the order within each tablet. A row that moves
/// between partitions or pieces must leave before it arrives, or a subscriber's unique index would refuse it. Without
/// an order between tablets, that cannot be assured if several of them delete rows after inserting some.
@LoopActor
final class PieceOrder {
  /// The messages of one piece that are left to send.
  private struct Block {
    let tablet: UInt64
    var messages: ArraySlice<EncodedMessage>
    /// Where they are instead, and the rank of the first.
    var stored: (range: Range<Int>, rank: UInt8)?

    var rank: UInt8 { stored?.rank ?? messages.first?.rank ?? 0 }
  }

  /// What does not fit waits in a temporary file.
  private var roomBytes = 4 << 20
  private let file: SpillFile
  private var blocks: [Block] = []
  /// The places of each tablet's blocks.
  private var queues: [ArraySlice<Int>] = []
  /// The number of deletes that each tablet has left to send.
  private var deletes: [UInt64: Int] = [:]
  /// Changes before and after a new description of their table must keep their order.
  private var isAltered = false

  init(_ thread: WorkerThread) { file = SpillFile(thread, contents: "the changes of a large transaction") }

  func add(_ messages: [LogicalMessage], of piece: ShardTail.Piece) async throws(SQLError) {
    if !piece.definition.isEmpty, !exchange(&isAltered, with: true), !blocks.isEmpty {
      queues = [ArraySlice(blocks.indices)]
    }
    guard !messages.isEmpty else { return }
    var block = Block(tablet: piece.tabletID, messages: messages.map(EncodedMessage.init)[...])
    deletes[block.tablet, default: 0] += block.messages.count(where: \.isDelete)
    roomBytes -= piece.changes.count
    if roomBytes < 0 { try await store(&block) }
    if let place = queues.lastIndex(where: { isAltered || blocks[$0[$0.startIndex]].tablet == block.tablet }) {
      queues[place].append(blocks.count)
    } else {
      queues.append([blocks.count])
    }
    blocks.append(block)
  }

  /// Once all pieces are added: the next messages, or nil. Of the next changes of all tablets, deletes come first, then updates.
  func next() async throws(SQLError) -> ArraySlice<EncodedMessage>? {
    let heads = queues.compactMap(\.first)
    guard let place = heads.indices.min(by: { priority(heads[$0]) < priority(heads[$1]) }) else { return nil }
    let head = heads[place]
    if let range = blocks[head].stored.take()?.range {
      let bytes = try await file.read(range)
      blocks[head].messages = EncodedMessage.unpacked(bytes)[...]
    }
    let rank = blocks[head].rank
    let taken = queues.count == 1 ? blocks[head].messages : blocks[head].messages.prefix { $0.rank == rank }
    deletes[blocks[head].tablet, default: 0] -= taken.count(where: \.isDelete)
    blocks[head].messages = blocks[head].messages.dropFirst(taken.count)
    if blocks[head].messages.isEmpty {
      blocks[head].messages = []
      queues[place].removeFirst()
      if queues[place].isEmpty { queues.remove(at: place) }
    }
    return taken
  }

  /// Among equal ranks, a tablet with a delete to come goes first: the other's insert may be the arrival of that row.
  private func priority(_ place: Int) -> (UInt8, Int) {
    (blocks[place].rank, deletes[blocks[place].tablet] == 0 ? 1 : 0)
  }

  private func store(_ block: inout Block) async throws(SQLError) {
    let range = try await file.append(EncodedMessage.packed(block.messages))
    block.stored = (range, block.rank)
    block.messages = []
  }
}

/// A message as the client gets it.
struct EncodedMessage {
  /// Lower ranks are sent first.
  fileprivate let rank: UInt8
  let bytes: ArraySlice<UInt8>

  var isChange: Bool { rank > 0 }
  fileprivate var isDelete: Bool { rank == 1 }
}

extension EncodedMessage {
  init(_ message: LogicalMessage) {
    bytes = message.bytes[...]
    switch message {
    case .begin, .commit, .relation, .type, .origin: rank = 0
    case .truncate, .delete: rank = 1
    case .update: rank = 2
    case .insert: rank = 3
    }
  }

  /// For each message its rank, its length in four bytes, and its bytes.
  fileprivate static func packed(_ messages: ArraySlice<EncodedMessage>) -> [UInt8] {
    var packed: [UInt8] = []
    for message in messages {
      packed.append(message.rank)
      withUnsafeBytes(of: UInt32(message.bytes.count).bigEndian) { packed += $0 }
      packed += message.bytes
    }
    return packed
  }

  fileprivate static func unpacked(_ packed: [UInt8]) -> [EncodedMessage] {
    var (messages, rest) = ([EncodedMessage](), packed[...])
    while let rank = rest.popFirst() {
      let count = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      messages.append(EncodedMessage(rank: rank, bytes: rest.dropFirst(4).prefix(count)))
      rest = rest.dropFirst(4 + count)
    }
    return messages
  }
}
