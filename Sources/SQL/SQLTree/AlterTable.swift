/// ALTER TABLE name action, …
package struct AlterTableStatement: Sendable, Hashable {
  package var name: RelationName
  package var ifExists: Bool
  /// SET (…).
  package var set: [DefinitionOption] = []
  /// RESET (…), without values.
  package var reset: [DefinitionOption] = []
  /// It is ALTER INDEX with only `set` and `reset`.
  package var setsIndexOptions = false
  /// All else that it does, in order.
  package var actions: [AlterTableAction] = []
  package init(name: RelationName, ifExists: Bool) {
    self.name = name
    self.ifExists = ifExists
  }
}

/// One thing that ALTER TABLE does.
package enum AlterTableAction: Sendable, Hashable {
  case addColumn(ColumnDeclaration, ifNotExists: Bool)
  case dropColumn(String, ifExists: Bool, isCascade: Bool)
  /// nil: DROP DEFAULT.
  case setDefault(String, Expression?)
  case setNotNull(String, Bool)
  /// DROP EXPRESSION of a generated column.
  case dropExpression(String, ifExists: Bool)
  /// ALTER COLUMN … TYPE … USING …
  case setType(String, TypeName, collation: QualifiedName?, using: Expression?)
  case addIdentity(String, isAlways: Bool, options: [DefinitionOption])
  /// nil: GENERATED is not said. The options are those of ALTER SEQUENCE.
  case setIdentity(String, isAlways: Bool?, options: [DefinitionOption])
  case dropIdentity(String, ifExists: Bool)
  case addConstraint(ConstraintDeclaration)
  case dropConstraint(String, ifExists: Bool, isCascade: Bool)
  case validateConstraint(String)
  /// ALTER CONSTRAINT.
  case alterConstraint(String, isDeferrable: Bool, isInitiallyDeferred: Bool)
  case attachPartition(RelationName, PartitionBoundDeclaration)
  case detachPartition(RelationName)
  /// INHERIT, or NO INHERIT.
  case inherit(RelationName, Bool)
  /// ALTER INDEX … ATTACH PARTITION.
  case attachIndex(RelationName)
  /// What concerns PostgreSQL's storage or planner only.
  case withoutEffect
  case clusterOn
  /// SET LOGGED and SET UNLOGGED.
  case setLogged(Bool)
  /// As `pg_class.relreplident`, with the name of the index for `i`.
  case replicaIdentity(String, index: String)
  /// Refused by all who read it, by name.
  case unsupported(String)
}

/// ALTER … RENAME, SET SCHEMA, OWNER TO.
package struct AlterObjectStatement: Sendable, Hashable {
  package enum Kind: String, Sendable, Hashable {
    case table, index, sequence, view, schema, database
    case materializedView = "materialized view"
  }
  package enum Change: Sendable, Hashable {
    case name(String)
    case columnName(String, to: String)
    case constraintName(String, to: String)
    case schema(String)
    case owner(String)
  }
  package var kind: Kind
  /// Of a schema or database only `name` counts.
  package var name: RelationName
  package var ifExists: Bool
  package var change: Change
  package init(kind: Kind, name: RelationName, ifExists: Bool, change: Change) {
    self.kind = kind
    self.name = name
    self.ifExists = ifExists
    self.change = change
  }
}
