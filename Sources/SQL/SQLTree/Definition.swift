/// CREATE TABLE, plain, partitioned, or as a partition of another.
package struct CreateTableStatement: Sendable, Hashable {
  package var name: RelationName
  package var ifNotExists: Bool
  package var isTemporary = false
  package var isUnlogged = false
  package var columns: [ColumnDeclaration] = []
  package var constraints: [ConstraintDeclaration] = []
  package var onCommit = OnCommitAction.preserveRows
  package var likes: [LikeClause] = []
  /// INHERITS.
  package var parents: [RelationName] = []
  /// Names the first clause that is refused, such as OF.
  package var unsupported: String?
  package var partitionBy: PartitionClause?
  /// `PARTITION OF parent bound`.
  package var partitionOf: RelationName?
  package var bound: PartitionBoundDeclaration?
  /// WITH (…): `shard`, `tablegroup`, `shard_class`, `cold_after`.
  package var options: [DefinitionOption] = []
  package init(name: RelationName, ifNotExists: Bool = false) {
    self.name = name
    self.ifNotExists = ifNotExists
  }
}

package struct ColumnDeclaration: Sendable, Hashable {
  package var name: String
  /// nil only for a column with options in PARTITION OF.
  package var type: TypeName?
  package var constraints: [ConstraintDeclaration]
  package var collation: QualifiedName?
  package var location: SourceLocation
  package init(
    name: String, type: TypeName?, constraints: [ConstraintDeclaration] = [], collation: QualifiedName? = nil,
    location: SourceLocation = -1
  ) {
    self.name = name
    self.type = type
    self.constraints = constraints
    self.collation = collation
    self.location = location
  }
}

/// A constraint of a column or a table.
package struct ConstraintDeclaration: Sendable, Hashable {
  package enum Kind: Sendable, Hashable {
    case null, notNull
    /// NOT NULL as a constraint of the table.
    case notNullColumn(String)
    case defaultValue(Expression)
    case identity(isAlways: Bool, options: [DefinitionOption])
    /// `GENERATED ALWAYS AS (expression)`.
    case generated(Expression)
    /// The columns are empty if it belongs to a column.
    case primaryKey([String])
    case unique([String])
    case check(Expression)
    case foreignKey(ForeignKeyDeclaration)
    /// The index of an exclusion constraint; its name and table are empty.
    case exclusion(CreateIndexStatement)
    /// A property of a constraint, by name, that is always refused.
    case unsupported(String)
  }
  package var name: String?
  package var kind: Kind
  /// NOT VALID: rows that are there are not looked at.
  package var isNotValid = false
  /// NO INHERIT, of a check.
  package var isNoInherit = false
  /// Of a generated column that is not declared STORED.
  package var isVirtual = false
  /// USING INDEX, of a key, which names no columns then.
  package var indexName: String?
  /// DEFERRABLE of a primary key or unique constraint; foreign keys have their own.
  package var isDeferrable = false
  package var isInitiallyDeferred = false
  /// NULLS NOT DISTINCT.
  package var nullsAreEqual = false
  /// INCLUDE, of a key.
  package var includedColumns: [String] = []
  package var location: SourceLocation
  package init(name: String? = nil, kind: Kind, location: SourceLocation = -1) {
    self.name = name
    self.kind = kind
    self.location = location
  }
}

/// CREATE SCHEMA.
package struct CreateSchemaStatement: Sendable, Hashable {
  package var name: String
  package var ifNotExists: Bool
  /// AUTHORIZATION; nil: the user.
  package var owner: String?
  /// Statements that create objects in it.
  package var elements: [Statement] = []
  package init(name: String, ifNotExists: Bool, owner: String? = nil) {
    self.name = name
    self.ifNotExists = ifNotExists
    self.owner = owner
  }
}

/// CLUSTER and REINDEX.
package struct ReorganizeStatement: Sendable, Hashable {
  package enum Object: Sendable, Hashable {
    case table(RelationName), index(RelationName), schema(String)
    case database(String)
    /// All tables that were clustered before.
    case everything
  }
  /// The command's name.
  package var command: String
  package var object: Object
  /// CLUSTER table USING index.
  package var index: String?
  package var isConcurrent = false
  package init(command: String, object: Object, index: String? = nil) {
    self.command = command
    self.object = object
    self.index = index
  }
}

/// `PARTITION BY strategy (columns)`.
package struct PartitionClause: Sendable, Hashable {
  package enum Strategy: Sendable, Hashable { case hash, range, list }
  package enum Key: Sendable, Hashable { case column(String), expression(Expression) }
  package var strategy: Strategy
  package var keys: [Key]
  package var location: SourceLocation
  package init(strategy: Strategy, keys: [Key], location: SourceLocation = -1) {
    self.strategy = strategy
    self.keys = keys
    self.location = location
  }
}

/// `FOR VALUES …` or DEFAULT.
package enum PartitionBoundDeclaration: Sendable, Hashable {
  case hash(modulus: Int, remainder: Int, location: SourceLocation)
  case list([Expression], location: SourceLocation)
  case range(from: [RangeDatum], to: [RangeDatum], location: SourceLocation)
  case standard(location: SourceLocation)

  package enum RangeDatum: Sendable, Hashable { case minimum, maximum, value(Expression) }
}

package struct CreateIndexStatement: Sendable, Hashable {
  package enum Key: Sendable, Hashable { case column(String), expression(Expression) }
  package struct Part: Sendable, Hashable {
    package var key: Key
    package var isDescending: Bool
    package var nulls: SortItem.Nulls
    package var operatorClass: String?
    /// Empty without COLLATE.
    package var collation: QualifiedName = []
    package init(
      key: Key, isDescending: Bool = false, nulls: SortItem.Nulls = .byDirection, operatorClass: String? = nil
    ) {
      self.key = key
      self.isDescending = isDescending
      self.nulls = nulls
      self.operatorClass = operatorClass
    }
  }
  package var name: String?
  package var table: RelationName
  package var parts: [Part]
  package var isUnique: Bool
  package var ifNotExists: Bool
  package var isConcurrent = false
  package var method: String = "btree"
  package var including: [String] = []
  package var nullsAreEqual = false
  /// Of an exclusion constraint, for each part.
  package var operators: [String] = []
  /// WITH (…).
  package var options: [DefinitionOption] = []
  package var condition: Expression?
  package init(name: String?, table: RelationName, parts: [Part], isUnique: Bool, ifNotExists: Bool) {
    self.name = name
    self.table = table
    self.parts = parts
    self.isUnique = isUnique
    self.ifNotExists = ifNotExists
  }
}

package struct CreateSequenceStatement: Sendable, Hashable {
  package var name: RelationName
  package var ifNotExists: Bool
  package var options: [DefinitionOption]
  package var isTemporary = false
  package init(name: RelationName, ifNotExists: Bool, options: [DefinitionOption]) {
    self.name = name
    self.ifNotExists = ifNotExists
    self.options = options
  }
}

package struct CreateViewStatement: Sendable, Hashable {
  package var name: RelationName
  package var columnNames: [String]
  package var query: SelectStatement
  /// The text of the query as written, for the catalog.
  package var queryText: String
  /// With `check_option` for WITH CHECK OPTION.
  package var options: [DefinitionOption] = []
  package var orReplace: Bool
  package var isTemporary = false
  package init(name: RelationName, columnNames: [String], query: SelectStatement, queryText: String, orReplace: Bool) {
    self.name = name
    self.columnNames = columnNames
    self.query = query
    self.queryText = queryText
    self.orReplace = orReplace
  }
}
