import MySQLValues
import SQLTree
import SQLTypes

/// A statement that defines objects. It commits the transaction before it.
package indirect enum MySQLDefinition: Sendable, Hashable {
  case createDatabase(String, ifNotExists: Bool, DatabaseOptions)
  case alterDatabase(String?, DatabaseOptions)
  case dropDatabase(String, ifExists: Bool)
  case createTable(Table)
  case alterTable(RelationName, ifExists: Bool, [Change])
  case renameTables(from: [RelationName], to: [RelationName])
  case dropTables([RelationName], ifExists: Bool, isTemporary: Bool)
  case truncate(RelationName)
  /// The empty definer is CURRENT_USER. ALTER VIEW keeps the ALGORITHM, the definer and the SQL SECURITY that it does not name.
  case createView(
    CreateViewStatement, ifNotExists: Bool, definer: String?, isInvoker: Bool?, isTemptable: Bool?, isAlter: Bool)
  case dropViews([RelationName], ifExists: Bool)
  case createProgram(MySQLProgram, orReplace: Bool, ifNotExists: Bool)
  case alterProgram(MySQLProgram)
  case dropProgram(MySQLProgram.Kind, RelationName, ifExists: Bool)
  case createUser(String, password: String?, ifNotExists: Bool)
  /// nil: the session's user.
  case setPassword(user: String?, String)
  /// With the users that IDENTIFIED BY makes. Its privileges have MySQL's names.
  case grant(GrantStatement, passwords: [ExactText: String])
  /// What means the same in both dialects.
  case common(Statement)

  package struct DatabaseOptions: Sendable, Hashable {
    package var collation = CollationClause()
    package var comment: String?
  }

  package struct Table: Sendable, Hashable {
    package var name: RelationName
    package var ifNotExists = false
    package var orReplace = false
    package var isTemporary = false
    /// The changes that build this table from an empty one.
    package var changes: [Change] = []
    package var partitioning: Partitioning?
    package var like: RelationName?
    package var query: SelectStatement?
    /// IGNORE or REPLACE before the query.
    package var ignores = false
    package var replaces = false
  }

  /// An expression that the catalog keeps, and its text for SHOW CREATE TABLE.
  package struct Written: Sendable, Hashable {
    package var expression: Expression
    package var text: String
    /// Set for a default that another table already has. NO_ZERO_DATE does not reject it.
    package var isCopied = false

    package init(expression: Expression, text: String) { (self.expression, self.text) = (expression, text) }

    /// Reads a default as SHOW CREATE TABLE prints it.
    package init(copying text: String) throws(SQLError) {
      var parser = try MySQLParser(text, mode: [])
      self = try parser.written()
      try parser.expectEnd()
      isCopied = true
    }
  }

  package struct Column: Sendable, Hashable {
    package enum Position: Sendable, Hashable { case first, after(String) }
    package var name: String
    package var type: MySQLType
    package var isNotNull = false
    package var defaultValue: Written?
    package var generation: Written?
    package var isAutoIncrement = false
    package var isInvisible = false
    /// It overrides the collation of `type`.
    package var collation = CollationClause()
    package var comment: String?
    package var position: Position?
    package var olderOrder: OlderOrder?

    /// How an older column compares its values.
    package enum OlderOrder: String, Sendable {
      /// A `_bin`, `_cs` or `uuid` column from before feature level 29, or of PostgreSQL's dialect.
      case bytewise
      /// See `TextCollation.former`.
      case unrevised

      /// Says so in a dump. Other servers skip it.
      package var mark: String { "/*!\(MySQLLexer.ownVersion) \(rawValue.uppercased()) */" }
    }

    package init(name: String, type: MySQLType) {
      self.name = name
      self.type = type
    }
  }

  package struct Key: Sendable, Hashable {
    package enum Kind: Sendable, Hashable { case primary, unique, plain, fulltext }
    package var kind: Kind
    package var name: String?
    package var parts: [CreateIndexStatement.Part]
    /// For each part, the length of the prefix that it names.
    package var lengths: [Int?]

    package init(_ kind: Kind, name: String? = nil, columns: [String] = []) {
      (self.kind, self.name) = (kind, name)
      parts = columns.map { .init(key: .column($0)) }
      lengths = columns.map { _ in nil }
    }
  }

  package indirect enum Change: Sendable, Hashable {
    case addColumn(Column)
    case changeColumn(String, Column)
    case renameColumn(String, to: String)
    case dropColumn(String)
    case setDefault(String, Written?)
    case addKey(Key)
    case renameKey(String, to: String)
    case dropKey(String)
    case addForeignKey(name: String?, ForeignKeyDeclaration)
    case addCheck(name: String?, Written)
    /// A check that stands at a column and has no name of its own.
    case addColumnCheck(String, Written)
    case dropConstraint(String)
    /// With IF EXISTS or IF NOT EXISTS.
    case ifPossible(Change)
    /// The default of new columns; with CONVERT TO also that of those that are there.
    case collation(CollationClause, converts: Bool)
    case autoIncrement(Int64)
    case comment(String)
    /// SHARD, TABLEGROUP and the other options of PostgreSQL's WITH (…).
    case option(DefinitionOption)
    case rename(RelationName)
    /// Only the first partitions of a table say how they are divided.
    case addPartitions([Partition], Subpartitioning? = nil)
    case dropPartitions([String], onlyRows: Bool)
    /// REORGANIZE PARTITION.
    case replacePartitions([String], [Partition])
    /// ADD PARTITION PARTITIONS, or COALESCE PARTITION with a negative number.
    case addHashPartitions(Int)
    /// ALGORITHM=COPY.
    case copyAlgorithm
    /// PARTITION BY; nil: REMOVE PARTITIONING.
    case repartition(Partitioning?)
  }

  package struct Partitioning: Sendable, Hashable {
    package var strategy: PartitionClause.Strategy
    /// Empty: those of the primary key.
    package var columns: [String] = []
    /// YEAR, TO_DAYS or UNIX_TIMESTAMP around the column.
    package var function: String?
    /// RANGE COLUMNS or LIST COLUMNS.
    package var hasColumns = false
    package var subpartitioning: Subpartitioning?
    package var partitions: [Partition] = []
  }

  /// Each partition is divided by a hash of these columns.
  package struct Subpartitioning: Sendable, Hashable {
    package var columns: [String]
    package var count: Int

    package init(columns: [String], count: Int) { (self.columns, self.count) = (columns, count) }
  }

  package struct Partition: Sendable, Hashable {
    package var name: String
    /// The upper bound or the list; nil is MAXVALUE. Empty: DEFAULT, or by hash.
    package var values: [Expression?] = []
    package var options: [DefinitionOption] = []
    /// Empty unless they have names.
    package var subpartitions: [Partition] = []
    package init(name: String) { self.name = name }
  }
}
