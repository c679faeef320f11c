import SQLTypes

/// Gates events and features: a cluster's level is raised only when every process supports the new level.
///
/// Each release has one level, and all features since the last release share the next number.
package enum FeatureLevel {
  /// The levels that releases have had, ascending. Levels 1 and 2 came before the first release.
  package static let released: [UInt32] = [1, 2, 3, 7, 17, 29]
  /// The newest level implemented by this program.
  package static let newest: UInt32 = 30
  /// The level that this process supports: the newest, unless it was told to behave like an older program.
  ///
  /// Unsafe: set by a process's main function before other threads exist, and only read afterwards.
  nonisolated(unsafe) package static var current: UInt32 = newest

  /// The highest level of a program that does not exceed the number; at least 1.
  package static func roundedDown(_ number: UInt32) -> UInt32 {
    number >= newest ? newest : released.last(where: { $0 <= number }) ?? 1
  }

  /// Whether a cluster at this level has only a part of a release's features. This program replays such records, but does not
  /// serve a cluster that is still at such a level.
  package static func isBetweenReleases(_ level: UInt32) -> Bool {
    level > 0 && level < newest && !released.contains(level)
  }

  /// The message for a cluster whose level is between releases.
  package static func betweenReleasesText(_ level: UInt32) -> String {
    "the cluster is at feature level \(level), which no release has: start all nodes with release 11a5c3b, and run its "
      + "`kunlog cluster upgrade`, before you use this version"
  }

  /// The message of a program that is too old for its cluster.
  package static func outdatedText(_ level: UInt32) -> String {
    "the cluster is at feature level \(level), this program understands \(current): run a newer version of kunlog"
  }

  /// Notes; results of a client's last 1024 requests instead of 64.
  package static let notes: UInt32 = 2

  // MARK: Release f831f23

  /// Transactions over several shards, managers' epochs, migrations, privileges, materialized views, schema changes in steps.
  package static let coordination: UInt32 = 3
  /// Table groups, mirror tables and shard classes.
  package static let placement: UInt32 = 3
  /// Clusters restored from a backup (`ClusterRestored`).
  package static let restoration: UInt32 = 3
  /// Records are leaves of a tree (`RecordTree`), starting with the one that raises the level.
  package static let recordTree: UInt32 = 3

  // MARK: Release a3b5e6f

  /// ALTER, foreign keys, index options, comments, databases, users' types, collations, and DDL in transactions.
  package static let definitions: UInt32 = 7
  /// Queries that lock the rows they return (`RowLock`).
  package static let rowLocks: UInt32 = 7
  /// What MySQL's clients need: verifiers, options of tables, functions on storage nodes.
  package static let mysql: UInt32 = 7
  /// Privileges that compute nodes check, their scopes and grantors; predefined roles.
  package static let privileges: UInt32 = 7
  /// Functions with traits; triggers, policies and options (`Attachment`).
  package static let routines: UInt32 = 7

  // MARK: Release 8a7a929

  /// Inheritance, rules, users' operators and casts; MySQL's collations by weights and its whole `bigint unsigned`.
  package static let applications: UInt32 = 17
  /// Text search, MySQL's stored programs, exclusion constraints, users' aggregates, and the types of `MoreTypesTable`.
  package static let textSearch: UInt32 = 17
  /// Keys with DEFERRABLE, INCLUDE or NULLS NOT DISTINCT.
  package static let keyOptions: UInt32 = 17
  /// Changes of a column's type that carry their session (`RecordedSession`).
  package static let conversionSessions: UInt32 = 17
  /// Storage nodes compute a `NumericFormula`.
  package static let numericFormulas: UInt32 = 17
  /// Commits that wait for more followers than a majority (`Fullsync`).
  package static let fullsync: UInt32 = 17
  /// Storage nodes compact tablets and compress snapshots.
  package static let compaction: UInt32 = 17
  /// Tables with several tablets (`Piece`); tables that join or leave a table group.
  package static let pieces: UInt32 = 17
  /// Followers serve reads, and all parts of a transaction are logged with one time.
  package static let followerReads: UInt32 = 17
  /// Publications, replication slots and imports.
  package static let streams: UInt32 = 17
  /// Compute nodes with several loops. Shards also take a commit in a series of requests.
  package static let loops: UInt32 = 17

  // MARK: Release 11a5c3b

  /// Loops have epochs (`EpochTable`), and shards keep the outcomes of commits until they are acknowledged.
  package static let epochs: UInt32 = 29
  /// Read leases grow with the round trip. An older program would not wait them out after a restart.
  package static let longLeases: UInt32 = 29
  /// Shards report the locks that their logs lack, and coordinators check them before a decision.
  package static let unloggedLocks: UInt32 = 29
  /// Global indexes, pieces by any column, automatic mirrors, and decisions that only their participants receive.
  package static let scaling: UInt32 = 29
  /// Shards log each change with its statement and its table's definition; unlogged tables.
  package static let orderedChanges: UInt32 = 29
  /// Imports record their proofs, and bring roles along.
  package static let importProofs: UInt32 = 29
  /// Properties and publications have events of their own (`Attachment.Topic`).
  package static let typedProperties: UInt32 = 29
  /// Compute nodes send the new texts of stored expressions at a rename (`TableAction.replaceExpression`).
  package static let replacedExpressions: UInt32 = 29
  /// Indexes, generated columns and checks that only compute nodes can evaluate.
  package static let computedValues: UInt32 = 29
  /// Copies of databases, CREATE STATISTICS, marked rules, and partitions that differ from their parent or grow downwards.
  package static let moreDefinitions: UInt32 = 29
  /// More of PostgreSQL's functions, and corrected results of older ones: see `FunctionGeneration`.
  package static let revisedFunctions: UInt32 = 29
  /// Floats keep -0, `bpchar` keeps its blanks, and new unique keys compare composite values and ranges by value.
  package static let exactValues: UInt32 = 29
  /// MySQL's new tables have MariaDB's collations, character sets and ranges, invisible columns and subpartitions.
  package static let mysqlTables: UInt32 = 29
  /// More of MySQL's functions and queries, and MariaDB's rules for dates, JSON, casts and regular expressions.
  package static let mysqlFunctions: UInt32 = 29
  /// MySQL's new views and stored programs keep their collations; stored aggregates, row variables and cursor loops.
  package static let mysqlPrograms: UInt32 = 29
  /// Shards of MySQL servers (`MySQLReplication`), and a default class for new tables.
  package static let mysqlShards: UInt32 = 29

  // MARK: Unreleased

  /// Key tables for indexes of ranges, and for partial GIN and GiST indexes.
  package static let extendedKeys: UInt32 = 30
  /// Indexes keep their COLLATE clauses, and have a second B-tree in the order of a language.
  package static let languageIndexes: UInt32 = 30
  /// A query that hides its transaction's latest changes sees their rows as of its snapshot, even if the writes saw newer ones.
  package static let hiddenWrites: UInt32 = 30
  /// Other roles need a grant to use a new schema.
  package static let closedSchemas: UInt32 = 30
  /// Tablets are synced at checkpoints and have checksums, a shard's snapshot is a manifest, and indexes are built in place.
  package static let durableTablets: UInt32 = 30
  /// Records have digests of their requests and seal their secrets; permanent records have a tree; heads are signed.
  package static let audits: UInt32 = 30
  /// Shards check the reads of a SERIALIZABLE transaction against the oldest snapshot that it has read.
  package static let changingSnapshots: UInt32 = 30
  /// A request to a shard names only the innermost open savepoint.
  package static let innermostSavepoints: UInt32 = 30
  /// The SQL and the catalogs of PostgreSQL 16 to 18.
  package static let postgreSQL18: UInt32 = 30
}

extension Image {
  /// Whether a setting lists the object as one that keeps its behavior from before an upgrade.
  package func isListed(_ id: ObjectID, in setting: String) -> Bool {
    // The ids ascend, so a binary search reads only a few of them.
    guard var rest = settings[setting]?[...].utf8 else { return false }
    while !rest.isEmpty {
      let middle = rest.index(rest.startIndex, offsetBy: rest.count / 2)
      let start = rest[..<middle].lastIndex(of: UInt8(ascii: ",")).map { rest.index(after: $0) } ?? rest.startIndex
      let end = rest[middle...].firstIndex(of: UInt8(ascii: ",")) ?? rest.endIndex
      let found = UInt32(Substring(rest[start..<end])) ?? 0
      if found == id.rawValue { return true }
      rest = found < id.rawValue ? rest[end...].dropFirst() : rest[..<start].dropLast()
    }
    return false
  }

  /// `ColumnDefinition.keepsNegativeZero` for a new column of this type.
  package func keepsNegativeZero(_ type: SQLType) -> Bool {
    featureLevel >= FeatureLevel.exactValues && described(type).sqliteColumnType == "REAL"
  }

  /// The collation, or the one that stands for it below its feature level.
  package func available(_ collation: TextCollation) -> TextCollation {
    if featureLevel >= FeatureLevel.mysqlTables { return collation }
    if collation.isFoldedWithCase { return .binary }
    return collation.isFolded && featureLevel < FeatureLevel.applications ? .folded : collation.former
  }
}
