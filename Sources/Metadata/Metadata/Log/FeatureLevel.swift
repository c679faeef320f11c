import SQLTypes

/// Gates event types: a cluster's level is raised only when every process supports the events of the new level.
package enum FeatureLevel {
  /// The newest level implemented by this program.
  package static let newest: UInt32 = 29
  /// The level that this process supports: the newest, unless it was told to behave like an older program.
  ///
  /// Unsafe: set by a process's main function before other threads exist, and only read afterwards.
  nonisolated(unsafe) package static var current: UInt32 = newest
  /// The message of a program that is too old for its cluster.
  package static func outdatedText(_ level: UInt32) -> String {
    "the cluster is at feature level \(level), this program understands \(current): run a newer version of kunlog"
  }
  /// Notes; results of a client's last 1024 requests instead of 64.
  package static let notes: UInt32 = 2
  /// Transactions over several shards, managers' epochs, migrations, privileges, materialized views, functions, schema
  /// changes in steps.
  package static let coordination: UInt32 = 3
  /// Tables that are kept on the same shard (`TableGroup`).
  package static let tableGroups: UInt32 = 3
  /// Tables with a copy on every shard (`MirrorTable`).
  package static let mirrorTables: UInt32 = 3
  /// Shards for cold data, and tables assigned to them (`ShardClass`).
  package static let shardClasses: UInt32 = 3
  /// Clusters restored from a backup (`ClusterRestored`).
  package static let restoration: UInt32 = 3
  /// Queries that lock the rows they return (`RowLock`).
  package static let rowLocks: UInt32 = 4
  /// Indexes over expressions, partial ones, operator classes, INCLUDE (`IndexOptions`).
  package static let indexOptions: UInt32 = 4
  /// Comments, further databases, temporary schemas.
  package static let comments: UInt32 = 4
  /// Records are leaves of a tree (`RecordTree`), starting with the one that raises the level.
  package static let recordTree: UInt32 = 3
  /// Definitions that change: ALTER TABLE and its like.
  package static let alterations: UInt32 = 4
  /// Types that users define, and extensions (`TypeEvent`).
  package static let userTypes: UInt32 = 4
  /// Collations of columns and domains (`TextCollation`).
  package static let collations: UInt32 = 5
  /// What MySQL's clients need: verifiers, options of tables, functions on storage nodes.
  package static let mysql: UInt32 = 5
  /// Privileges that compute nodes check, and their scopes (`PrivilegeScope`).
  package static let privileges: UInt32 = 5
  /// Functions with traits; triggers, policies and options (`Attachment`).
  package static let routines: UInt32 = 6
  /// Grantors, privileges on types, more default privileges, predefined roles, NOINHERIT, changes of databases.
  package static let grantors: UInt32 = 7
  /// Changes of a column's type that carry their session (`RecordedSession`), also for columns of foreign keys.
  package static let conversionSessions: UInt32 = 8
  /// Unique constraints that are checked later (`Deferral`).
  package static let deferrableKeys: UInt32 = 9
  /// Primary keys that are checked later; INCLUDE in constraints.
  package static let keyOptions: UInt32 = 10
  /// Storage nodes compute a `NumericFormula`.
  package static let numericFormulas: UInt32 = 11
  /// Commits that wait for more followers than a majority (`Fullsync`).
  package static let fullsync: UInt32 = 12
  /// Storage nodes compact tablets and compress snapshots.
  package static let compaction: UInt32 = 12
  /// Tables that join or leave a table group.
  package static let regrouping: UInt32 = 12
  /// Tables with several tablets (`Piece`); moves that give way to definitions.
  package static let pieces: UInt32 = 13
  /// Followers serve reads, and all parts of a transaction are logged with one time.
  package static let followerReads: UInt32 = 14
  /// Text search and its indexes (`IndexOptions.hasTypedKeys`); stored programs of MySQL's dialect; exclusion constraints, NULLS NOT
  /// DISTINCT, aggregates of users, foreign keys of partitions; the types of `MoreTypesTable`.
  package static let textSearch: UInt32 = 15

  /// MySQL's collations by weights and its whole `bigint unsigned`; inheritance, rules; operators, casts and collations of users.
  package static let applications: UInt32 = 15
  /// Publications, replication slots and imports.
  package static let streams: UInt32 = 16
  /// Compute nodes with several loops (`NodeEvent.loopsSet`). Shards of this level also take a commit in a series of requests.
  package static let loops: UInt32 = 17
  /// Loops of compute nodes have epochs (`EpochTable`), and shards keep the outcomes of commits until they are acknowledged.
  package static let epochs: UInt32 = 18
  /// Compute nodes send the new texts of stored expressions at a rename (`TableAction.replaceExpression`).
  package static let replacedExpressions: UInt32 = 19
  /// The range of a partition can grow downwards, as after MySQL's DROP PARTITION.
  package static let widenedPartitions: UInt32 = 22
  /// In MySQL's new tables, `_bin` and `_cs` collations and UUIDs have MariaDB's order, and a range partition takes NULL.
  package static let mysqlOrders: UInt32 = 23
  /// MySQL's new columns get revised collations (`TextCollation.revised`), and texts are read as UUIDs by MariaDB's rules.
  package static let revisedColumns: UInt32 = 24
  /// Loops tell each other about explicit values of AUTO_INCREMENT columns.
  package static let announcedCounters: UInt32 = 24
  /// MySQL's invisible columns, generated columns that read others, defaults that read columns,
  /// subpartitions, lists of several columns, and ranges of `_ci` texts.
  package static let mysqlTables: UInt32 = 25
  /// The catalog records the whole names that MySQL's dialect has truncated.
  package static let wholeNames: UInt32 = 23
  /// A transaction can create a database, as CREATE DATABASE … TEMPLATE does.
  package static let databaseCopies: UInt32 = 23
  /// RANGE frames with offsets of months, and over intervals and times with time zones.
  package static let rangeFrames: UInt32 = 23
  /// Partitions whose columns have another order than their parent's.
  package static let reorderedPartitions: UInt32 = 24
  /// Triggers that are enabled or disabled for single partitions.
  package static let partitionTriggers: UInt32 = 24
  /// Rules from before level 23 stay what they are in dumps and copies of databases (`Trigger.Kind.formerRule`).
  package static let markedRules: UInt32 = 24
  /// `anyrange` and the like in users' functions.
  package static let polymorphicRanges: UInt32 = 23
  /// Compute nodes test the CHECK constraints that tablets cannot evaluate.
  package static let computedChecks: UInt32 = 24
  /// CREATE STATISTICS.
  package static let statisticsObjects: UInt32 = 23
  /// The functions of the extension `fuzzystrmatch`.
  package static let fuzzyMatching: UInt32 = 23
  /// Foreign keys, as parts of tables.
  package static let foreignKeys: UInt32 = 4
  /// Definitions that take effect with the commit of a transaction (`TransactionDefinitions`).
  package static let transactionalDefinitions: UInt32 = 4
  /// Indexes and generated columns that call routines (`IndexValue`).
  package static let computedValues: UInt32 = 19
  /// Read leases grow with the round trip. An older program would not wait them out after a restart.
  package static let longLeases: UInt32 = 18
  /// Properties and publications have events of their own (`Attachment.Topic`).
  package static let typedProperties: UInt32 = 19
  /// OWNED BY and SET DEFAULT together make a column serial.
  package static let linkedSerials: UInt32 = 19
  /// Global indexes, pieces by any column, automatic mirrors, and decisions that only their participants receive.
  package static let scaling: UInt32 = 20
  /// Global indexes include the columns that measured queries read.
  package static let coveringEntries: UInt32 = 21
  /// Imports record their proofs, and bring roles along.
  package static let importProofs: UInt32 = 21
  /// MySQL's new columns keep to their character sets, and `bit(64)` has all its bits.
  package static let exactColumns: UInt32 = 21
  /// Shards log each change with its statement and its table's definition.
  package static let orderedChanges: UInt32 = 21
  /// Global indexes on expressions, and for every kind of unique index.
  package static let computedEntries: UInt32 = 21
  /// MySQL's MATCH ranks rows, its JSON functions read `\u0000`, and its new checks and generated columns name their level.
  package static let mysqlExpressions: UInt32 = 22
  /// More of MySQL's functions, and MariaDB's rules for fractions of seconds, JSON texts and regular expressions.
  package static let mysqlFunctions: UInt32 = 24
  /// MySQL's dialect can round fractions of seconds, and its new `timestamp` columns have MariaDB's range.
  package static let mysqlDates: UInt32 = 25
  /// MySQL's columns refuse `0000-02-29`.
  package static let commonYearZero: UInt32 = 26
  /// MySQL's functions have no leap day in the year 0, and two invalid dates compare by their fields.
  package static let mysqlCalendar: UInt32 = 27
  /// MySQL's functions of XML, dynamic columns and encryption; its regular expressions are run by PCRE2.
  package static let rareFunctions: UInt32 = 25
  /// Casts between `integer` and `oid` wrap around; SIMILAR patterns and web searches are read as in PostgreSQL.
  package static let revisedFunctions: UInt32 = 22
  /// More of PostgreSQL's functions and operators; `to_char` and a few others follow PostgreSQL for unusual arguments.
  package static let moreFunctions: UInt32 = 24
  /// New unique keys compare composite values and numeric ranges by value (`Spellings`).
  package static let keysByValue: UInt32 = 23
  /// MySQL's snapshot of a piece hides the rows whose keys its transaction has written in another piece.
  package static let displacedRows: UInt32 = 27
  /// Shards report the locks that their logs lack, and coordinators check them before a decision.
  package static let unloggedLocks: UInt32 = 28
  /// Shards run `mysql_note`, and report its warnings.
  package static let notedErrors: UInt32 = 28
  /// MySQL's stored programs can be aggregates, and have OUT parameters of functions, TYPE OF, rows and loops over cursors.
  package static let extendedPrograms: UInt32 = 25
  /// Floats keep -0, `bpchar` keeps its blanks, arrays of `regclass` follow renames, and more operations follow collations.
  package static let exactValues: UInt32 = 24
  /// `citext` and `pg_trgm` follow LC_CTYPE; `jsonb` and ANY follow collations; the functions on `citext` ignore letter case.
  package static let exactLocales: UInt32 = 25
  /// New functions have the same collations whether or not they are inlined.
  package static let inlinedCollations: UInt32 = 26
  /// `xid8` is a type of its own, and no longer stands for bigint.
  package static let transactionIDs: UInt32 = 28
  /// Compute nodes test the new checks that print an array of `regclass` or a similar type.
  package static let namesInChecks: UInt32 = 28
  /// Aggregates with DISTINCT compare texts by their collation.
  package static let collatedAggregates: UInt32 = 21
  /// MySQL's queries have CYCLE, and DISTINCT over several arguments follows the collation of each.
  package static let mysqlQueries: UInt32 = 25
  /// MySQL's new views keep `collation_connection`. In them and in new defaults, USER() and VERSION() give MySQL's answers.
  package static let mysqlViews: UInt32 = 26
  /// MySQL's casts, user variables and JSON_UNQUOTE have MariaDB's collations, and literals can be in latin1.
  package static let castCollations: UInt32 = 27
  /// MySQL's columns give way to casts of a wider character set, programs keep their connection's and database's collations, and JSON has bits in Base64.
  package static let characterSets: UInt32 = 28
  /// MySQL's new views list the columns of USING and NATURAL in MySQL's order.
  package static let joinColumnOrder: UInt32 = 21
  /// Shards of MySQL servers (`MySQLReplication`), and a default class for new tables.
  package static let mysqlShards: UInt32 = 29
}

extension Image {
  /// `ColumnDefinition.keepsNegativeZero` for a new column of this type.
  package func keepsNegativeZero(_ type: SQLType) -> Bool {
    featureLevel >= FeatureLevel.exactValues && described(type).sqliteColumnType == "REAL"
  }

  /// The collation, or the one that stands for it below its feature level.
  package func available(_ collation: TextCollation) -> TextCollation {
    if featureLevel >= FeatureLevel.revisedColumns { return collation }
    if featureLevel < FeatureLevel.mysqlOrders, collation.isFoldedWithCase { return .binary }
    return collation.isFolded && featureLevel < FeatureLevel.applications ? .folded : collation.former
  }
}
