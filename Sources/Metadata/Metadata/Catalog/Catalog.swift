import SQLTypes

/// A database: a set of schemas. The first one is `postgres`.
package struct DatabaseDefinition: Sendable, Hashable {
  package var id: ObjectID
  package var name: String
  package var ownerID: ObjectID
  package init(id: ObjectID, name: String, ownerID: ObjectID) {
    self.id = id
    self.name = name
    self.ownerID = ownerID
  }
}

package struct SchemaDefinition: Sendable, Hashable {
  package var id: ObjectID
  package var name: String
  package var ownerID: ObjectID
  /// nil: the first database, `postgres`.
  package var databaseID: ObjectID?
  /// The session whose temporary objects it contains; nil for other schemas.
  package var session: SessionReference?
  package init(
    id: ObjectID, name: String, ownerID: ObjectID, databaseID: ObjectID? = nil, session: SessionReference? = nil
  ) {
    self.id = id
    self.name = name
    self.ownerID = ownerID
    self.databaseID = databaseID
    self.session = session
  }
}

/// A column. Other definitions name it by its position in the table from 1; see `TableDefinition.attributeNumber` for what
/// PostgreSQL's catalog shows.
package struct ColumnDefinition: Sendable, Hashable {
  package enum Identity: Sendable, Hashable { case always, byDefault }
  package var name: String
  package var type: SQLType
  package var isNotNull: Bool
  /// The default as SQL text, to be parsed again: `nextval('t_id_seq'::regclass)`.
  package var defaultExpression: String?
  package var identity: Identity?
  /// The sequence that provides its values, for serial and identity.
  package var sequenceID: ObjectID?
  /// What rows have in it that are older than the column (`pg_attribute.attmissingval`); nil: NULL.
  package var missingValue: StoredValue?
  /// GENERATED ALWAYS AS … STORED: `defaultExpression` is computed from the row's other columns, whenever these change.
  package var isGenerated = false
  /// Whether it is a float column that stores -0 with its sign. Those from before feature level 29 store 0.
  package var keepsNegativeZero = false
  package init(
    name: String, type: SQLType, isNotNull: Bool = false, defaultExpression: String? = nil, identity: Identity? = nil,
    sequenceID: ObjectID? = nil
  ) {
    self.name = name
    self.type = type
    self.isNotNull = isNotNull
    self.defaultExpression = defaultExpression
    self.identity = identity
    self.sequenceID = sequenceID
  }
}

/// CHECK: satisfied if the expression is true or null.
package struct CheckDefinition: Sendable, Hashable {
  package var name: String
  /// SQL text with the table's columns.
  package var expression: String
  /// The same in the storage engine's dialect, translated at the table's creation, and enforced by its tablets.
  package var storageExpression: String
  package init(name: String, expression: String, storageExpression: String) {
    self.name = name
    self.expression = expression
    self.storageExpression = storageExpression
  }
}

package enum PartitionStrategy: Sendable, Hashable { case hash, range, list }

/// How a partitioned table distributes its rows; the table itself has no tablet.
package struct Partitioning: Sendable, Hashable {
  package var strategy: PartitionStrategy
  /// Column numbers from 1.
  package var columns: [Int]
  /// If there are any, they are the key, and `columns` are those that they read. Since feature level 17.
  package var expressions: [IndexExpression]
  package init(strategy: PartitionStrategy, columns: [Int], expressions: [IndexExpression] = []) {
    (self.strategy, self.columns, self.expressions) = (strategy, columns, expressions)
  }
}

extension TableDefinition {
  /// The parts of the partition key: names of columns, or texts of expressions.
  package var partitionKey: [(text: String, type: SQLType, isColumn: Bool)] {
    guard let partitioning else { return [] }
    guard partitioning.expressions.isEmpty else {
      return partitioning.expressions.map { ($0.expression, $0.type, false) }
    }
    return partitioning.columns.filter { columns.indices.contains($0 - 1) }.map {
      (columns[$0 - 1].name, columns[$0 - 1].type, true)
    }
  }
}

/// The rows of its parent in a partition. Values are as stored (`StoredValue`), in the order of the key's columns.
package enum PartitionBound: Sendable, Hashable {
  case hash(modulus: Int, remainder: Int)
  case list([StoredValue])
  /// From inclusive, to exclusive.
  case range(from: [Datum], to: [Datum])
  /// DEFAULT: the rows that belong to no other partition.
  case standard

  package enum Datum: Sendable, Hashable { case minimum, value(StoredValue), maximum }
}

/// A partition's parent and bound.
package struct PartitionMembership: Sendable, Hashable {
  package var parentID: ObjectID
  package var bound: PartitionBound
  package init(parentID: ObjectID, bound: PartitionBound) {
    self.parentID = parentID
    self.bound = bound
  }
}

/// A table, a partitioned table, or a partition. Keys and unique constraints are indexes (`IndexDefinition.constraint`).
package struct TableDefinition: Sendable, Hashable {
  package var id: ObjectID
  package var schemaID: ObjectID
  package var name: String
  package var ownerID: ObjectID
  package var columns: [ColumnDefinition]
  package var checks: [CheckDefinition]
  package var partitioning: Partitioning?
  package var partition: PartitionMembership?
  /// WITH (…) options as written, for `\d+`: sorted by name.
  package var options: [String: String]
  /// Incremented by every change of the definition; an append can require a version.
  package var version: UInt64
  /// The record of the last change that its tablets must apply, such as a new column; 0: none.
  package var definitionIndex: UInt64 = 0
  /// Numbers of columns that were dropped, ascending. They are never used again.
  package var droppedAttributes: [Int] = []
  /// For each `IndexValue.number` from 1, the attribute of its hidden column, or 0. These attributes count as dropped, so only
  /// tablets and the planner see them.
  package var valueAttributes: [Int] = []
  /// A partition has `columns` in its parent's order. If it was declared in another order, these are their declared positions
  /// from 1. Columns beyond this list are at their declared positions.
  package var declaredPositions: [Int] = []
  /// What the latest changes of types do with values.
  package var conversions: [ColumnConversion] = []
  /// Rises when a new type of the split key leaves rows in the wrong pieces: see `Piece.keyVersion`. Since feature level 29.
  package var splitKeyVersion: UInt32 = 0
  /// Its rows, and those of partitions below it, must satisfy these.
  package var foreignKeys: [ForeignKeyDefinition] = []
  package init(
    id: ObjectID, schemaID: ObjectID, name: String, ownerID: ObjectID, columns: [ColumnDefinition],
    checks: [CheckDefinition] = [], partitioning: Partitioning? = nil, partition: PartitionMembership? = nil,
    options: [String: String] = [:], version: UInt64 = 1
  ) {
    self.id = id
    self.schemaID = schemaID
    self.name = name
    self.ownerID = ownerID
    self.columns = columns
    self.checks = checks
    self.partitioning = partitioning
    self.partition = partition
    self.options = options
    self.version = version
  }

  /// Options whose names begin so hold what only MySQL's dialect can declare.
  package static let mysqlOptionPrefix = "mysql."
  /// Set for MySQL's RANGE COLUMNS and LIST COLUMNS.
  package static let partitionColumnsOption = mysqlOptionPrefix + "columns"

  /// Column number (from 1) by name.
  package func columnNumber(_ name: String) -> Int? { columns.firstIndex { $0.name == name }.map { $0 + 1 } }
}

/// An index; on a partitioned table it is a template, with one index on each partition (`parentID`).
package struct IndexDefinition: Sendable, Hashable {
  package enum Constraint: Sendable, Hashable { case primaryKey, unique }
  package struct Part: Sendable, Hashable {
    /// Column number from 1; 0 for an expression.
    package var column: Int
    package var isDescending: Bool
    package var nullsFirst: Bool
    package var expression: IndexExpression?
    /// nil: the type's default.
    package var operatorClass: String?
    /// What COLLATE names, unless the key has that collation anyway. Since feature level 30.
    package var collation: TextCollation?
    /// Stands before the operator class of a trigram index that knows only ASCII letters.
    package static let asciiMark = "ascii "
    /// The operator class as SQL names it.
    package var shownOperatorClass: String? { operatorClass.map { String($0.trimmingPrefix(Self.asciiMark)) } }
    package init(
      column: Int, isDescending: Bool = false, nullsFirst: Bool = false, expression: IndexExpression? = nil,
      operatorClass: String? = nil
    ) {
      self.column = column
      self.isDescending = isDescending
      self.nullsFirst = nullsFirst
      self.expression = expression
      self.operatorClass = operatorClass
    }
  }
  package var id: ObjectID
  package var schemaID: ObjectID
  package var name: String
  package var tableID: ObjectID
  package var parts: [Part]
  package var isUnique: Bool
  /// Set if it implements a constraint of the same name.
  package var constraint: Constraint?
  /// The partitioned table's index to which this one belongs.
  package var parentID: ObjectID?
  package var options: IndexOptions
  package init(
    id: ObjectID, schemaID: ObjectID, name: String, tableID: ObjectID, parts: [Part], isUnique: Bool,
    constraint: Constraint? = nil, parentID: ObjectID? = nil, options: IndexOptions = IndexOptions()
  ) {
    self.id = id
    self.schemaID = schemaID
    self.name = name
    self.tableID = tableID
    self.parts = parts
    self.isUnique = isUnique
    self.constraint = constraint
    self.parentID = parentID
    self.options = options
  }
}

/// A sequence. Compute nodes reserve ranges of values in the log and hand them out from memory.
package struct SequenceDefinition: Sendable, Hashable {
  package var id: ObjectID
  package var schemaID: ObjectID
  package var name: String
  package var ownerID: ObjectID
  package var type: SQLType
  package var start: Int64
  package var increment: Int64
  package var minimum: Int64
  package var maximum: Int64
  package var cache: Int64
  package var isCycle: Bool
  /// The table whose column uses it, and with which it is dropped.
  package var ownerTableID: ObjectID?
  /// That column's number from 1; 0 if there is no table.
  package var ownerColumn: Int
  /// The last value reserved by a compute node; nil before the first.
  package var lastReserved: Int64?
  /// The start of the first reservation while `lastReserved` is nil: `start`, unless RESTART or setval changed it.
  package var resumesAt: Int64
  package init(
    id: ObjectID, schemaID: ObjectID, name: String, ownerID: ObjectID, type: SQLType, start: Int64, increment: Int64,
    minimum: Int64, maximum: Int64, cache: Int64 = 1, isCycle: Bool = false, ownerTableID: ObjectID? = nil,
    ownerColumn: Int = 0, lastReserved: Int64? = nil, resumesAt: Int64? = nil
  ) {
    self.id = id
    self.schemaID = schemaID
    self.name = name
    self.ownerID = ownerID
    self.type = type
    self.start = start
    self.increment = increment
    self.minimum = minimum
    self.maximum = maximum
    self.cache = cache
    self.isCycle = isCycle
    self.ownerTableID = ownerTableID
    self.ownerColumn = ownerColumn
    self.lastReserved = lastReserved
    self.resumesAt = resumesAt ?? start
  }
}

package struct ViewDefinition: Sendable, Hashable {
  package struct Column: Sendable, Hashable {
    package var name: String
    package var type: SQLType
    package init(name: String, type: SQLType) {
      self.name = name
      self.type = type
    }
  }
  package var id: ObjectID
  package var schemaID: ObjectID
  package var name: String
  package var ownerID: ObjectID
  /// The SELECT as text.
  package var query: String
  package var columns: [Column]
  /// Tables, views and sequences that it uses: they cannot be dropped without CASCADE.
  package var dependencies: [ObjectID]
  package init(
    id: ObjectID, schemaID: ObjectID, name: String, ownerID: ObjectID, query: String, columns: [Column],
    dependencies: [ObjectID]
  ) {
    self.id = id
    self.schemaID = schemaID
    self.name = name
    self.ownerID = ownerID
    self.query = query
    self.columns = columns
    self.dependencies = dependencies
  }
}

/// A role (user). Only a SCRAM verifier is stored, never a password.
package struct RoleDefinition: Sendable, Hashable {
  package var id: ObjectID
  package var name: String
  package var isSuperuser: Bool
  package var canLogin: Bool
  package var canCreateDatabase: Bool
  package var canCreateRole: Bool
  /// -1: no limit.
  package var connectionLimit: Int32
  /// See `RoleVerifier`; nil: cannot log in with a password.
  package var verifier: String?
  package init(
    id: ObjectID, name: String, isSuperuser: Bool = false, canLogin: Bool = true, canCreateDatabase: Bool = false,
    canCreateRole: Bool = false, connectionLimit: Int32 = -1, verifier: String? = nil
  ) {
    self.id = id
    self.name = name
    self.isSuperuser = isSuperuser
    self.canLogin = canLogin
    self.canCreateDatabase = canCreateDatabase
    self.canCreateRole = canCreateRole
    self.connectionLimit = connectionLimit
    self.verifier = verifier
  }
}
