/// The results of the latest requests, limited to the last `resultsPerClient` per client, for the `maximumClients` most
/// recently active clients. Part of the image, and so the same on every replica at every index.
package struct RequestTable: Sendable, Equatable {
  package static let maximumClients = 1024
  package static let resultsPerClient = 1024
  /// Below feature level 2.
  package static let resultsPerClientAtLevel1 = 64
  /// The limit for a client's name, in bytes.
  package static let maximumClientLength = 64

  /// The record with the result of a request.
  package struct Result: Sendable, Equatable {
    package var sequence: UInt64
    package var index: UInt64
    package init(sequence: UInt64, index: UInt64) {
      self.sequence = sequence
      self.index = index
    }
  }

  package enum Lookup: Sendable, Equatable {
    case new
    /// A retry: the record with the result.
    case answered(index: UInt64)
    /// Too old to know whether it is a retry.
    case forgotten
  }

  package var clients: PersistentMap<String, RequestHistory> = [:]

  package init() {}

  /// - Parameter knownIndex: a record of the request can only be after this index; 0: unknown.
  package func lookup(_ request: RequestID, knownIndex: UInt64 = 0) -> Lookup {
    if let client = clients[request.client] {
      if let index = client.index(of: request.sequence) { return .answered(index: index) }
      if request.sequence <= client.forgottenTo { return .forgotten }
    }
    // The records of a removed client are older than the last record of every client that is kept.
    let mayBeRemoved =
      knownIndex > 0 && clients.count >= Self.maximumClients && clients.values.allSatisfy { $0.lastIndex > knownIndex }
    return mayBeRemoved ? .forgotten : .new
  }

  /// - Parameter kept: the number of results kept per client.
  package mutating func add(_ request: RequestID, index: UInt64, kept: Int = resultsPerClient) {
    clients[request.client, default: RequestHistory()].add(
      Result(sequence: request.sequence, index: index), kept: kept)
    // A record belongs to one client, so last indexes differ and every replica removes the same client.
    if clients.count > RequestTable.maximumClients,
      let silent = clients.min(by: { $0.value.lastIndex < $1.value.lastIndex })
    {
      clients[silent.key] = nil
    }
  }
}

/// The requests of one client.
///
/// The results are stored in short pieces, so that adding one is cheap even if an older image shares them.
package struct RequestHistory: Sendable, Equatable {
  private static let pieceLength = 32
  /// By sequence, ascending; no piece is empty. The boundaries have no meaning.
  private var pieces: [[RequestTable.Result]] = []
  private var count = 0
  /// Results up to this sequence are forgotten.
  package private(set) var forgottenTo: UInt64 = 0
  /// Its last record: the client inactive for longest is removed first.
  package private(set) var lastIndex: UInt64 = 0

  package init() {}

  /// Restores a stored history; results ascend by sequence.
  package init(_ results: [RequestTable.Result], forgottenTo: UInt64, lastIndex: UInt64) {
    for result in results { add(result, kept: .max) }
    self.forgottenTo = forgottenTo
    self.lastIndex = lastIndex
  }

  /// By sequence, ascending.
  package var results: [RequestTable.Result] { Array(pieces.joined()) }

  func index(of sequence: UInt64) -> UInt64? {
    // Retries usually concern recent requests.
    guard let piece = pieces.last(where: { $0[0].sequence <= sequence }) else { return nil }
    return piece.last { $0.sequence <= sequence }.flatMap { $0.sequence == sequence ? $0.index : nil }
  }

  mutating func add(_ result: RequestTable.Result, kept: Int) {
    let position = pieces.lastIndex { $0[0].sequence < result.sequence } ?? 0
    if position == pieces.count - 1, let last = pieces[position].last, last.sequence < result.sequence {
      if pieces[position].count < RequestHistory.pieceLength {
        pieces[position].append(result)
      } else {
        pieces.append([result])
      }
    } else if pieces.isEmpty {
      pieces.append([result])
    } else {
      let place = pieces[position].firstIndex { $0.sequence > result.sequence } ?? pieces[position].count
      pieces[position].insert(result, at: place)
    }
    count += 1
    lastIndex = result.index
    while count > kept {
      forgottenTo = max(forgottenTo, pieces[0].removeFirst().sequence)
      if pieces[0].isEmpty { pieces.removeFirst() }
      count -= 1
    }
  }

  package static func == (left: RequestHistory, right: RequestHistory) -> Bool {
    left.count == right.count && left.forgottenTo == right.forgottenTo && left.lastIndex == right.lastIndex
      && left.pieces.joined().elementsEqual(right.pieces.joined())
  }
}
