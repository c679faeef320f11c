import StreamFormats

/// Orders the changes of one transaction to several tablets. The logs keep only the order within each tablet. A row that moves
/// between partitions or pieces must leave before it arrives, or a subscriber's unique index would refuse it.
struct PieceOrder {
  /// More than this is sent without regard to what follows.
  private static let limitBytes = 4 << 20

  private var queues: [(tablet: UInt64, messages: ArraySlice<LogicalMessage>)] = []
  private var bytes = 0
  /// Changes before and after a new description of their table must keep their order.
  private var isAltered = false

  var isFull: Bool { bytes > Self.limitBytes }

  mutating func add(_ messages: [LogicalMessage], of piece: ShardTail.Piece) {
    bytes += piece.changes.count
    isAltered = isAltered || !piece.definition.isEmpty
    guard !messages.isEmpty else { return }
    if queues.last?.tablet == piece.tabletID {
      queues[queues.count - 1].messages += messages
    } else {
      queues.append((piece.tabletID, messages[...]))
    }
  }

  /// Of the next changes of all tablets, deletes come first, then updates.
  mutating func take() -> [LogicalMessage] {
    defer { self = PieceOrder() }
    var ordered: [LogicalMessage] = []
    guard queues.count > 1, !isAltered else { return queues.flatMap(\.messages) }
    while let rank = queues.compactMap({ $0.messages.first?.rank }).min(),
      let place = queues.firstIndex(where: { $0.messages.first?.rank == rank })
    {
      while let message = queues[place].messages.first, message.rank <= rank {
        ordered.append(queues[place].messages.removeFirst())
        if !message.isChange { break }
      }
    }
    return ordered
  }
}

extension LogicalMessage {
  var isChange: Bool { rank > 0 }

  fileprivate var rank: Int {
    switch self {
    case .begin, .commit, .relation, .type, .origin: 0
    case .truncate, .delete: 1
    case .update: 2
    case .insert: 3
    }
  }
}
