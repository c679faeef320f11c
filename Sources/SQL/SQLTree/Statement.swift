/// One SQL statement. What PostgreSQL's grammar accepts but Kunlog does not support is `unsupported`.
package indirect enum Statement: Sendable, Hashable {
  case select(SelectStatement)
  case insert(InsertStatement)
  case update(UpdateStatement)
  case delete(DeleteStatement)
  case merge(MergeStatement)
  case call(FunctionCall)
  /// DO.
  case block(String)
  case routine(RoutineStatement)
  case attachment(AttachmentStatement)
  case publication(PublicationStatement)
  case statistics(StatisticsStatement)
  /// ALTER ROLE, ALTER DATABASE or (without both) ALTER SYSTEM, with a SET or RESET.
  case storeSetting(role: String?, database: String?, Statement)
  case listen(String)
  /// nil: all channels.
  case unlisten(String?)
  case notify(String, payload: String)
  case createTable(CreateTableStatement)
  case alterTable(AlterTableStatement)
  case alterObject(AlterObjectStatement)
  case createIndex(CreateIndexStatement)
  case createSequence(CreateSequenceStatement)
  case alterSequence(RelationName, ifExists: Bool, options: [DefinitionOption])
  case createView(CreateViewStatement)
  case createSchema(CreateSchemaStatement)
  case createDatabase(name: String, options: [DefinitionOption])
  case createTableAs(CreateTableAsStatement)
  /// REFRESH MATERIALIZED VIEW; not filled: WITH NO DATA.
  case refresh(RelationName, isFilled: Bool)
  case type(TypeStatement)
  case createExtension(CreateExtensionStatement)
  case comment(CommentStatement)
  case drop(DropStatement)
  case truncate([RelationName], restartIdentity: Bool, isCascade: Bool)
  case createRole(name: String, isUser: Bool, options: [DefinitionOption])
  case alterRole(name: String, options: [DefinitionOption])
  case grant(GrantStatement)
  case dropOwned(by: [String], isCascade: Bool)
  case reassignOwned(by: [String], to: String)
  case dropRole(names: [String], ifExists: Bool)
  case copy(CopyStatement)
  case explain(Statement, options: [DefinitionOption])
  case transaction(TransactionStatement)
  /// `SET [LOCAL] name = values`; an empty list of values is `TO DEFAULT`.
  case set(name: String, values: [Expression], isLocal: Bool)
  case reset(name: String)
  /// `SET TRANSACTION …` or `SET SESSION CHARACTERISTICS AS TRANSACTION …`, with the options of BEGIN.
  case setTransaction([DefinitionOption], isSession: Bool)
  case resetAll
  case show(name: String)
  /// PREPARE name (types) AS statement.
  case prepare(name: String, types: [TypeName], statement: Statement)
  case execute(name: String, parameters: [Expression])
  /// DEALLOCATE name, or ALL if nil.
  case deallocate(name: String?)
  case cursor(CursorStatement)
  /// DISCARD ALL | PLANS | SEQUENCES | TEMP, lower case.
  case discard(String)
  /// LOCK TABLE; the mode as PostgreSQL numbers them, from 1 (ACCESS SHARE) to 8 (ACCESS EXCLUSIVE).
  case lockTables([RelationName], mode: Int, isNoWait: Bool)
  case reorganize(ReorganizeStatement)
  /// No names stand for all tables.
  case analyze([RelationName])
  case vacuum([RelationName], isFull: Bool, analyzes: Bool)
  /// CHECKPOINT or LOAD, by the command tag. They have nothing to do.
  case maintenance(String)
  /// An unsupported statement: its PostgreSQL name ("ALTER TABLE"), for SQLSTATE 0A000.
  case unsupported(String, location: SourceLocation)
}

/// A parsed statement and its position in the text.
package struct ParsedStatementText: Sendable, Hashable {
  package var statement: Statement
  /// UTF-8 byte offset and length within the text; locations in the tree are relative to the start of the text.
  package var startByte: Int
  package var lengthBytes: Int
  package init(statement: Statement, startByte: Int, lengthBytes: Int) {
    self.statement = statement
    self.startByte = startByte
    self.lengthBytes = lengthBytes
  }
}

/// `name = value` in WITH (…), role, sequence, COPY and EXPLAIN options; names in lower case.
package struct DefinitionOption: Sendable, Hashable {
  package enum Value: Sendable, Hashable {
    case none
    case string(String)
    case integer(Int64)
    case decimal(String)
    case boolean(Bool)
    case name(QualifiedName)
    case names([String])
    case star
  }
  package var name: String
  package var value: Value
  package var location: SourceLocation
  package init(name: String, value: Value, location: SourceLocation = -1) {
    self.name = name
    self.value = value
    self.location = location
  }
}

package struct InsertStatement: Sendable, Hashable {
  package enum Overriding: Sendable, Hashable { case none, userValue, systemValue }
  package enum Source: Sendable, Hashable { case defaultValues, query(SelectStatement) }
  package var with: WithClause?
  package var table: RelationName
  package var alias: String?
  package var columns: [AssignmentTarget]
  package var overriding: Overriding = .none
  package var source: Source
  package var onConflict: OnConflict?
  /// nil in PostgreSQL's dialect.
  package var mysql: MySQLMode?
  /// REPLACE: the row takes the place of those with the same keys.
  package var replaces = false
  /// CREATE TABLE AS: the table has got its types from the source.
  package var fillsNewTable = false
  package var returning: [SelectTarget] = []
  package var rowAliases = RowAliases()
  package init(table: RelationName, alias: String? = nil, columns: [AssignmentTarget] = [], source: Source) {
    self.table = table
    self.alias = alias
    self.columns = columns
    self.source = source
  }
}

/// RETURNING WITH (OLD AS old, NEW AS new).
package struct RowAliases: Sendable, Hashable {
  package var old: String?
  package var new: String?
  package init() {}
}

/// An assigned column and its location; with `indirection` only a part of it is assigned.
package struct AssignmentTarget: Sendable, Hashable {
  package var column: String
  package var indirection: [Indirection]
  package var location: SourceLocation
  package init(column: String, indirection: [Indirection] = [], location: SourceLocation = -1) {
    self.column = column
    self.indirection = indirection
    self.location = location
  }
}

/// One `column = value`, or `(a, b) = (source)` with several targets.
package struct Assignment: Sendable, Hashable {
  package var targets: [AssignmentTarget]
  package var value: Expression
  package init(targets: [AssignmentTarget], value: Expression) {
    self.targets = targets
    self.value = value
  }
}

package struct OnConflict: Sendable, Hashable {
  package enum Target: Sendable, Hashable {
    case none
    case columns([Expression], condition: Expression?)
    case constraint(String)
  }
  package enum Action: Sendable, Hashable { case nothing, update([Assignment], condition: Expression?) }
  package var target: Target
  package var action: Action
  package var location: SourceLocation
  package init(target: Target, action: Action, location: SourceLocation = -1) {
    self.target = target
    self.action = action
    self.location = location
  }
}

package struct UpdateStatement: Sendable, Hashable {
  package var with: WithClause?
  package var table: RelationName
  package var alias: String?
  package var assignments: [Assignment]
  package var from: [FromItem] = []
  package var mysql: MySQLModification?
  package var condition: Expression?
  package var returning: [SelectTarget] = []
  package var rowAliases = RowAliases()
  package init(table: RelationName, alias: String? = nil, assignments: [Assignment]) {
    self.table = table
    self.alias = alias
    self.assignments = assignments
  }
}

package struct DeleteStatement: Sendable, Hashable {
  package var with: WithClause?
  package var table: RelationName
  package var alias: String?
  package var using: [FromItem] = []
  package var mysql: MySQLModification?
  package var condition: Expression?
  package var returning: [SelectTarget] = []
  package var rowAliases = RowAliases()
  package init(table: RelationName, alias: String? = nil) {
    self.table = table
    self.alias = alias
  }
}

package struct TransactionStatement: Sendable, Hashable {
  package enum Kind: Sendable, Hashable {
    case begin, commit, rollback
    case savepoint(String), release(String), rollbackTo(String)
    case prepare(String), commitPrepared(String), rollbackPrepared(String)
    /// SET CONSTRAINTS; no names: ALL.
    case setConstraints([RelationName], isDeferred: Bool)
  }
  package var kind: Kind
  /// BEGIN written as START TRANSACTION, which is also the command tag.
  package var isStart = false
  /// `ISOLATION LEVEL …` as "transaction_isolation", "transaction_read_only", "transaction_deferrable".
  package var options: [DefinitionOption]
  package var isChained: Bool
  package init(kind: Kind, options: [DefinitionOption] = [], isChained: Bool = false) {
    self.kind = kind
    self.options = options
    self.isChained = isChained
  }
}

package struct CopyStatement: Sendable, Hashable {
  package enum Source: Sendable, Hashable { case table(RelationName, columns: [String]), query(Statement) }
  package enum Endpoint: Sendable, Hashable { case client, file(String), program(String) }
  package var source: Source
  package var isFrom: Bool
  package var endpoint: Endpoint
  package var options: [DefinitionOption]
  package var condition: Expression?
  package init(
    source: Source, isFrom: Bool, endpoint: Endpoint, options: [DefinitionOption], condition: Expression? = nil
  ) {
    self.source = source
    self.isFrom = isFrom
    self.endpoint = endpoint
    self.options = options
    self.condition = condition
  }
}

package struct DropStatement: Sendable, Hashable {
  package enum Kind: Sendable, Hashable {
    case table, index, sequence, view, schema, database, materializedView, type, domain, installedExtension
    case other(String)
  }
  package var kind: Kind
  package var names: [QualifiedName]
  package var ifExists: Bool
  package var isCascade: Bool
  package init(kind: Kind, names: [QualifiedName], ifExists: Bool, isCascade: Bool) {
    self.kind = kind
    self.names = names
    self.ifExists = ifExists
    self.isCascade = isCascade
  }
}

extension Statement {
  /// The expression of a SELECT that has nothing else.
  package var onlyExpression: Expression? {
    guard case .select(let select) = self, case .select(let core) = select.body, core.targets.count == 1,
      case var bare = SelectStatement(body: .select(SelectCore(targets: core.targets)))
    else { return nil }
    bare.mysql = select.mysql
    return select == bare ? core.targets[0].expression : nil
  }

  /// The table or view whose rows it changes.
  package var writtenRelation: RelationName? {
    switch self {
    case .insert(let insert): insert.table
    case .update(let update): update.table
    case .delete(let delete): delete.table
    case .merge(let merge): merge.table
    case .copy(let copy): if copy.isFrom, case .table(let table, _) = copy.source { table } else { nil }
    default: nil
    }
  }
}
