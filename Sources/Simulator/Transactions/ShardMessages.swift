import Coordination
import Metadata
import TransactionModel

/// The value of a cell: an account, a mark set by one session, or a list to which transactions append.
enum Cell: Equatable {
  case balance(Int64)
  case mark(UInt8)
  case list([UInt32])
}

/// A transaction's change to one cell.
enum CellChange: Equatable {
  case add(Int64)
  /// One of few values, so that it often changes nothing.
  case set(UInt8)
  case append(UInt32)
  /// SELECT FOR UPDATE.
  case lock
}

typealias CellWrite = (cell: Int, change: CellChange)

/// The cells and their locations. Clients name a cell by its number. Shards get it with its tablet (`placed`), which a split changes.
enum Cells {
  static let shardCount = 3
  static let tableCount = shardCount * 2
  /// A slot is the least share of a table that a piece can hold.
  static let slotCount = tableCount * maximumPieces
  static let maximumPieces = 4
  private static let tabletShift = 20
  /// Accounts have the lowest numbers; marks start here.
  static let firstMark = 500
  static let marksPerSession = 2
  /// Accounts are numbered below this.
  static let accountCount = 24
  static let firstList = 1_000
  static let initialBalance: Int64 = 100
  static let total = Int64(accountCount) * initialBalance

  static func number(_ cell: Int) -> Int { cell & (1 << tabletShift - 1) }
  static func table(_ cell: Int) -> Int { number(cell) % tableCount }
  static func slot(_ cell: Int) -> Int { number(cell) % slotCount }
  static func placed(_ cell: Int, in tablet: Int) -> Int { tablet << tabletShift | number(cell) }
  /// The tablet of a placed cell.
  static func tablet(_ cell: Int) -> Int { cell >> tabletShift }
  /// Whether a tablet of the cell's table holds it.
  static func belongs(_ cell: Int, to piece: Piece?) -> Bool {
    piece?.holds(hash: UInt64(slot(cell) / tableCount)) ?? true
  }
  /// The shard on which a table is created.
  static func home(_ table: Int) -> Int { table * shardCount / tableCount }
  static func initial(_ cell: Int) -> Cell {
    number(cell) < firstMark ? .balance(initialBalance) : number(cell) < firstList ? .mark(0) : .list([])
  }

  /// The tablet of each slot; none before the tables exist.
  static func routes(_ image: Image) -> [TabletDefinition] {
    let tables = (0..<tableCount).map { table in
      image.relationNames[RelationKey(schemaID: WellKnown.publicSchema, name: "t\(table)")].map(image.tablets) ?? []
    }
    return (0..<slotCount).compactMap { slot in tables[table(slot)].first { belongs(slot, to: $0.piece) } }
  }

  static func tabletID(_ tablet: Int) -> TabletID { TabletID(rawValue: UInt64(tablet + 1)) }
  static func tablet(_ id: TabletID) -> Int { Int(id.rawValue) - 1 }
  static func shard(_ id: ShardID) -> Int { Int(id.rawValue) - 1 }
}

/// A request to one replica of a shard. As on a connection, it arrives once or not at all, and only while the same
/// process runs.
struct ShardCall {
  enum Body {
    case execute(ShardStatement)
    case commit(TransactionName)
    /// Asks for the outcome of a request that commits. If it has not committed yet, it never will.
    case cancelCommit(TransactionName)
    case prepare(TransactionName, Preparation)
    case finish(TransactionName, GlobalTransactionID, TransactionOutcome, index: UInt64)
    case rollback(TransactionName)
    case hold([UInt8])
    /// Asks for the clock.
    case clock(proposes: Bool)
    case list(onlyBlocking: Bool)
    case move(MoveCall)
    /// Read a chunk of a snapshot's rows.
    case readRows(MigrationID, token: [UInt8], number: Int)
    /// Read the log's changes to the tablet after an entry; `from`: where reading must start.
    case readChanges(MigrationID, after: UInt64, from: UInt64)
  }
  var caller: UInt8
  var callerLife: UInt32
  var number: UInt32
  var shard: UInt8
  var replica: UInt8
  var replicaLife: UInt32
  var body: Body
  var clock: Timestamp
}

/// The first phase of a commit over several shards.
struct Preparation {
  var id: GlobalTransactionID
  var participants: [ShardID]
  /// The shard must still have the locks for which no write stands.
  var keepsLocks: Bool
}

/// The part of a transaction that one shard runs: reads of cells at one moment, one write, or ROLLBACK TO.
struct ShardStatement {
  /// nil: the read is its own transaction.
  var name: TransactionName?
  var header: TransactionMachine.Header
  var isolation: Isolation
  /// The number of its call. Later requests have higher ones.
  var sequence: UInt32 = 0
  var reads: [Int] = []
  var write: CellWrite?
  /// The transaction commits, or prepares, after the write.
  var commits = false
  var preparation: Preparation?
  /// The epochs of the tablets' routes, and the metadata index of the plan.
  var epochs: [Int: UInt64] = [:]
  var metadataIndex: UInt64
  var readAt: Timestamp?
  /// The term of the leader that was asked for `readAt`.
  var askedTerm: UInt64?
  /// It fails if a tablet has a commit after `readAt`.
  var isGuess = false
  /// The tablets that are read as the shard had them before they moved.
  var former: Set<Int> = []
  /// From an older compute node: the moment of a snapshot over several shards, and the epochs of all tablets read from it.
  var snapshot: (hold: [UInt8], decisionIndex: UInt64, epochs: [Int: UInt64])?
}

/// A replica's answer.
struct ShardAnswer {
  enum Failure {
    case deadlock
    /// SQLSTATE 40001.
    case serialization
    /// The transaction is unknown.
    case lost
    case busy
  }
  enum Body {
    /// The leading replica, if known.
    case notLeader(Int?)
    case cells([Cell])
    /// 0: nothing was written.
    case committed(UInt64)
    /// The leader was deposed while it committed a request.
    case inDoubt
    case prepared
    case nothingWritten
    case finished
    case held(UInt64)
    /// The answer to a question for the clock.
    case term(UInt64)
    case report(ShardTransactions)
    case failed(Failure)
    case done
    /// A tablet has moved or changed: replan with metadata at least this new.
    case staleRoute(UInt64)
    case moved(MigrationDriver.StepResult)
    case moveFailed(MigrationDriver.FailureKind, String)
    case rows(SimulatedShard.MovedRows)
    /// The changes up to an entry; `last`: the log's last entry.
    case changes(SimulatedShard.MovedChanges, last: UInt64)
  }
  var life: UInt32
  var number: UInt32
  var body: Body
  var clock: Timestamp
}

/// A step of a migration, requested by a manager.
struct MoveCall {
  var id: MigrationID
  var attempt: UInt32
  var step: MigrationDriver.Step
  var metadataIndex: UInt64
}

/// Takes the answer of a shard.
typealias ShardReply = (ShardAnswer.Body) -> Void
