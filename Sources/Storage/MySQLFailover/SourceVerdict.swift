import StreamFormats

/// Whether a server can follow the primary with the data that it has.
enum SourceVerdict: Equatable {
  case follow
  case rebuild(reason: String)
  /// The server has transactions that the primary has written in this term and no longer has.
  case primaryHasLostData

  /// `server` must have been seen before `primary`. If it has a channel, that leads to this primary since this term.
  init(_ server: ServerFacts, primary: ServerFacts, term: UInt64) {
    let own = server.executed.union(server.channel?.received ?? GTIDSet())
    let isInTerm = server.channel != nil || server.historyTerm == term
    let known = isInTerm ? primary.executed.union(primary.committing) : primary.executed
    if isInTerm, !known.contains(own.part(of: primary.uuid.bytes)) {
      self = .primaryHasLostData
    } else if !known.contains(own) || !isInTerm && !Self.sharesHistory(server, primary) {
      self = .rebuild(reason: "it has transactions that the primary lacks")
    } else if !own.contains(primary.purged) {
      self = .rebuild(reason: "the primary no longer has the binlog that it needs")
    } else {
      self = .follow
    }
  }

  var reason: String? { if case .rebuild(let reason) = self { reason } else { nil } }

  /// A server that was rebuilt gives the GTIDs that it has lost to new transactions. So equal GTIDs prove nothing, unless the
  /// primary's history has the server's last term, and had those GTIDs when the next term began.
  private static func sharesHistory(_ server: ServerFacts, _ primary: ServerFacts) -> Bool {
    guard let last = server.historyTerm else { return true }
    guard primary.terms[last] != nil else { return false }
    let next = primary.terms.filter { $0.key > last }.min { $0.key < $1.key }
    return next?.value.earlier.contains(server.executed) ?? true
  }
}
