import Metadata
import StreamFormats

/// What was seen on a MySQL server at one time.
package struct ServerFacts: Sendable, Equatable {
  package enum Content: Sendable, Equatable {
    /// No database but MySQL's own.
    case pristine
    /// Only Kunlog's database, without the shard's row: the first primary is creating it, or has died meanwhile.
    case unfinished
    /// The row of `_kunlog.shard`.
    case shard(ClusterID, ShardID, term: UInt64)
    /// Databases of users, and no such row.
    case foreign(databases: [String])
    /// A statement or a clone has locked Kunlog's tables.
    case locked
  }

  /// A row of `_kunlog.terms`, which a primary adds in its first write.
  package struct TermStart: Sendable, Equatable {
    package var primary: ServerUUID
    /// All that the primary had before.
    package var earlier: GTIDSet
    package init(primary: ServerUUID, earlier: GTIDSet) { (self.primary, self.earlier) = (primary, earlier) }
  }

  /// The server's replication from a source.
  package struct Channel: Sendable, Equatable {
    package var source: MySQLReplication.Server
    /// It is connected or connecting.
    package var isReceiving = false
    package var isConnecting = false
    package var isApplying = false
    /// The complete transactions of the relay log.
    package var received = GTIDSet()
    package var receiveError: String?
    package var applyError: ApplyError?
    package var lagSeconds: UInt64 = 0
    package init(source: MySQLReplication.Server) { self.source = source }
  }

  package struct ApplyError: Sendable, Equatable {
    /// Objects and rows that are missing or exist already, other columns, unknown XA branches, a damaged relay log.
    private static let lasting: Set<UInt32> = [
      1007, 1008, 1032, 1049, 1050, 1051, 1054, 1060, 1061, 1062, 1091, 1146, 1396, 1397, 1440, 1594, 1677, 1872, 13121,
      13124, 13146,
    ]

    package var number: UInt32
    package var text: String
    package init(number: UInt32, text: String) { (self.number, self.text) = (number, text) }

    /// Another try cannot help. Other errors, such as a full disk or a lock timeout, are no reason for a clone.
    var isLasting: Bool { Self.lasting.contains(number) }
  }

  /// The source's side of semi-synchronous replication.
  package enum Semisync: Sendable, Equatable {
    case off
    /// Commits wait for that many replicas, before they become visible and for any time.
    case on(acknowledgements: Int)
    /// It is on, but may fall back or has done so.
    case weakened
  }

  package enum Clone: Sendable, Equatable {
    /// It copies, or the server has not yet restarted with the copy.
    case running
    /// The last one. `began` is empty if there was none.
    case ended(began: String, isComplete: Bool)
  }

  package var uuid: ServerUUID
  package var content = Content.pristine
  /// At least the last. Of a source also the own server's last term, and the one after it.
  package var terms: [UInt64: TermStart] = [:]
  package var executed = GTIDSet()
  /// In the binlog, but not yet committed: they wait for acknowledgements.
  package var committing = GTIDSet()
  /// No longer in the binlog.
  package var purged = GTIDSet()
  /// `read_only` is off.
  package var isWritable = false
  /// `super_read_only` is on.
  package var isReadOnly = true
  /// A wrapper has writing sessions.
  package var hasWriters = false
  package var semisync = Semisync.off
  /// The connected replicas that acknowledge.
  package var replicas = 0
  package var channel: Channel?
  package var clone = Clone.ended(began: "", isComplete: false)

  package init(uuid: ServerUUID) { self.uuid = uuid }

  /// nil: it is blank, or its row cannot be read.
  package var historyTerm: UInt64? { if case .shard(_, _, let term) = content { term } else { nil } }

  /// How far its log reaches.
  package var vote: Vote {
    let term = historyTerm ?? 0
    // Statements such as FLUSH take GTIDs even on a read-only replica, and must not outweigh the primary's.
    let all = executed.union(committing)
    let counted = terms[term].map { all.part(of: $0.primary.bytes) } ?? all
    return Vote(historyTerm: term, transactions: counted.count)
  }
}
