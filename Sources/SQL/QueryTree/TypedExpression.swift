import MySQLValues
import SQLTree
import SQLTypes

/// An expression with resolved names and types.
package indirect enum TypedExpression: Hashable {
  case constant(StoredValue, SQLType)
  /// $n; its type is `unknown` until the context determines it.
  case parameter(Int, SQLType)
  /// A column of a range table entry; ids are unique in the statement, so there is no nesting level.
  case column(relation: Int, index: Int, SQLType)
  case call(Call)
  case aggregate(AggregateCall)
  case window(WindowCall)
  case and([TypedExpression])
  case or([TypedExpression])
  case not(TypedExpression)
  case isNull(TypedExpression, isNegated: Bool)
  case booleanTest(TypedExpression, BooleanTest)
  /// `IS [NOT] DISTINCT FROM`; `equality` is the operator `=` for the operands.
  case distinct(TypedExpression, TypedExpression, isNegated: Bool, equality: FunctionSignature)
  case nullIf(TypedExpression, TypedExpression, equality: FunctionSignature)
  case caseWhen([TypedBranch], otherwise: TypedExpression?, SQLType)
  case coalesce([TypedExpression], SQLType)
  case extreme(isGreatest: Bool, [TypedExpression], SQLType)
  /// `x IN (a, b, …)` if all have the same type, compared by `=`.
  case inList(TypedExpression, [TypedExpression], isNegated: Bool)
  /// `x op ANY | ALL (array)`.
  case quantified(FunctionSignature, isAll: Bool, TypedExpression, array: TypedExpression)
  case subquery(TypedSubquery)
  case array([TypedExpression], SQLType)
  case row([TypedExpression])
  /// The n-th element (from 1) of an array.
  case element(TypedExpression, index: TypedExpression, SQLType)
  /// The same value in another order.
  case collate(TypedExpression, TextCollation)
  /// `nextval('…')` of a known sequence.
  case nextValue(sequenceID: UInt32, site: CallSite = CallSite())

  /// A function or operator, with the arguments converted to its types.
  package struct Call: Hashable {
    package var signature: FunctionSignature
    package var arguments: [TypedExpression]
    package var type: SQLType
    /// MySQL's type of the result, if `type` does not say everything.
    package var declared: MySQLType?
    package let site = CallSite()

    package init(signature: FunctionSignature, arguments: [TypedExpression], type: SQLType, declared: MySQLType? = nil)
    {
      (self.signature, self.arguments, self.type) = (signature, arguments, type)
      self.declared = declared
    }
    /// Resolved types of the arguments, for implementations that need them.
    package var argumentTypes: [SQLType] { arguments.map(\.type) }
  }

  package struct AggregateCall: Hashable {
    package var signature: FunctionSignature
    package var arguments: [TypedExpression]
    package var isStar: Bool
    package var isDistinct: Bool
    package var orderBy: [SortKey]
    package var filter: TypedExpression?
    package var type: SQLType
    /// With DISTINCT: see `aggregateCollation`.
    package var collation: String?

    package init(
      signature: FunctionSignature, arguments: [TypedExpression], isStar: Bool, isDistinct: Bool, orderBy: [SortKey],
      filter: TypedExpression? = nil, type: SQLType, collation: String? = nil
    ) {
      (self.signature, self.arguments, self.isStar) = (signature, arguments, isStar)
      (self.isDistinct, self.orderBy, self.filter) = (isDistinct, orderBy, filter)
      (self.type, self.collation) = (type, collation)
    }
  }

  package struct WindowCall: Hashable {
    package var signature: FunctionSignature
    package var arguments: [TypedExpression]
    package var isStar: Bool
    package var filter: TypedExpression?
    package var partitionBy: [TypedExpression]
    package var orderBy: [SortKey]
    package var frame: TypedFrame?
    package var type: SQLType

    package init(
      signature: FunctionSignature, arguments: [TypedExpression], isStar: Bool, filter: TypedExpression? = nil,
      partitionBy: [TypedExpression], orderBy: [SortKey], frame: TypedFrame? = nil, type: SQLType
    ) {
      (self.signature, self.arguments, self.isStar) = (signature, arguments, isStar)
      (self.filter, self.partitionBy, self.orderBy) = (filter, partitionBy, orderBy)
      (self.frame, self.type) = (frame, type)
    }
  }

  package struct TypedBranch: Hashable {
    package var condition: TypedExpression
    package var result: TypedExpression

    package init(condition: TypedExpression, result: TypedExpression) {
      (self.condition, self.result) = (condition, result)
    }
  }

  package var type: SQLType {
    switch self {
    case .constant(_, let type), .parameter(_, let type), .column(_, _, let type): return type
    case .call(let call): return call.type
    case .aggregate(let call): return call.type
    case .window(let call): return call.type
    case .and, .or, .not, .isNull, .booleanTest, .distinct, .inList, .quantified: return .bool
    case .nullIf(let value, _, _): return value.type
    case .caseWhen(_, _, let type), .coalesce(_, let type), .extreme(_, _, let type), .array(_, let type): return type
    case .element(_, _, let type): return type
    case .subquery(let subquery): return subquery.type
    case .row(let items): return .record(of: items.enumerated().map { .init(name: "f\($0 + 1)", type: $1.type) })
    case .collate(let value, let collation): return value.type.with(collation: collation)
    case .nextValue: return .int8
    }
  }
}

package struct SortKey: Hashable {
  package var expression: TypedExpression
  package var isDescending: Bool
  package var nullsFirst: Bool
  /// The database's collation, for a text that has none.
  package var language: TextCollation?

  package init(expression: TypedExpression, isDescending: Bool, nullsFirst: Bool, language: TextCollation? = nil) {
    (self.expression, self.isDescending, self.nullsFirst) = (expression, isDescending, nullsFirst)
    self.language = language
  }

  package var type: SQLType { language.map(expression.type.with(collation:)) ?? expression.type }

  /// The same order for another expression.
  package func by(_ expression: TypedExpression) -> SortKey {
    var key = self
    key.expression = expression
    return key
  }
}

/// A window frame with typed offsets.
package struct TypedFrame: Hashable {
  package enum Bound: Hashable {
    case unboundedPreceding, preceding(TypedExpression), currentRow, following(TypedExpression), unboundedFollowing
  }
  package var unit: WindowFrame.Unit
  package var start: Bound
  package var end: Bound
  package var exclusion: WindowFrame.Exclusion
  /// Set if an offset has months.
  package var calendar: CalendarFrame?

  package init(unit: WindowFrame.Unit, start: Bound, end: Bound, exclusion: WindowFrame.Exclusion) {
    (self.unit, self.start, self.end) = (unit, start, end)
    self.exclusion = exclusion
  }
}

package struct TypedSubquery: Hashable {
  package enum Kind: Hashable {
    case exists
    case scalar
    case array(SQLType)
    /// `(a, b) op ANY | ALL (…)`: one operator per column.
    case compare([TypedExpression], [FunctionSignature], isAll: Bool)
  }
  package var kind: Kind
  package var query: Query
  /// Whether a scalar subquery calls a volatile function, possibly in an entry of its FROM.
  package var isVolatile = false
  package let site = CallSite()

  package init(kind: Kind, query: Query, isVolatile: Bool = false) {
    (self.kind, self.query, self.isVolatile) = (kind, query, isVolatile)
  }

  var type: SQLType {
    switch kind {
    case .exists, .compare: .bool
    case .scalar: query.columns.first?.type ?? .unknown
    case .array(let type): type
    }
  }
}

/// A query with resolved names and types.
package struct Query: Hashable {
  package indirect enum Body: Hashable {
    case select(Select)
    case values([[TypedExpression]])
    case setOperation(SelectStatement.SetOperation, isAll: Bool, left: Query, right: Query)
  }
  package struct Column: Hashable {
    package var name: String
    package var type: SQLType
    package var tableOID: UInt32 = 0
    package var columnNumber: Int = 0
    /// See `OutputColumn.mysqlType`.
    package var mysqlType: String?
    /// See `OutputColumn.declared`.
    package var declared: SQLType?
    /// See `Literals.isUntypedNull`.
    package var isUntypedNull = false
    /// See `NotNullResults`.
    package var isNotNull = false

    package init(
      name: String, type: SQLType, tableOID: UInt32 = 0, columnNumber: Int = 0, mysqlType: String? = nil,
      declared: SQLType? = nil, isUntypedNull: Bool = false, isNotNull: Bool = false
    ) {
      (self.name, self.type, self.tableOID) = (name, type, tableOID)
      (self.columnNumber, self.mysqlType, self.declared) = (columnNumber, mysqlType, declared)
      (self.isUntypedNull, self.isNotNull) = (isUntypedNull, isNotNull)
    }

    /// Drops what holds only for the first rows of a recursion.
    package mutating func forgetValues() { (isUntypedNull, isNotNull) = (false, false) }
  }
  package var commonTables: [CommonTableQuery] = []
  package var body: Body
  package var columns: [Column]
  /// For SELECT: its own expressions. For the others: columns of relation `outputRelation`.
  package var orderBy: [SortKey] = []
  package var limit: TypedExpression?
  package var offset: TypedExpression?
  /// The relation id by which `orderBy` of VALUES and set operations refers to the result columns.
  package var outputRelation: Int = 0
  /// Whether it is a MySQL view with ALGORITHM=TEMPTABLE.
  package var isTemptable = false

  package init(body: Body, columns: [Column], outputRelation: Int = 0) {
    (self.body, self.columns, self.outputRelation) = (body, columns, outputRelation)
  }

  /// The other fields seldom tell two queries apart, and `columns` would double the work.
  package func hash(into hasher: inout Hasher) { hasher.combine(body) }
}

/// A query in WITH.
package struct CommonTableQuery: Hashable {
  package var id: Int
  package var name: String
  package var query: Query
  package var isRecursive: Bool
  /// AS MATERIALIZED: outer conditions see only the rows of its result.
  package var isMaterialized = false
  /// The columns that the UNION of a recursion ignores when it looks for duplicates.
  package var uncomparedColumns: [Int] = []

  package init(
    id: Int, name: String, query: Query, isRecursive: Bool, isMaterialized: Bool = false, uncomparedColumns: [Int] = []
  ) {
    (self.id, self.name, self.query) = (id, name, query)
    (self.isRecursive, self.isMaterialized, self.uncomparedColumns) = (isRecursive, isMaterialized, uncomparedColumns)
  }
}

package struct Select: Hashable {
  package enum Distinct: Hashable { case no, all, on([TypedExpression]) }
  package var distinct: Distinct = .no
  /// One per column of the query.
  package var targets: [TypedExpression]
  package var from: [FromNode] = []
  package var condition: TypedExpression?
  package var groupBy: [TypedExpression] = []
  package var having: TypedExpression?
  package var hasAggregates = false
  package var hasWindows = false
  /// Whether SQLite must join FROM in its order.
  package var isOrdered = false
  /// The order into which the compute node brings the joined rows before groups, windows, DISTINCT and ORDER BY get them. It only
  /// decides ties, so a rule may drop it. Without groups and windows, it begins with ORDER BY.
  package var rowOrder: [SortKey] = []
  /// Whether a plan that reads an index in the order of ORDER BY may use `FirstKeys`.
  package var collectsFirstKeys = false

  package init(
    distinct: Distinct = .no, targets: [TypedExpression], from: [FromNode] = [], condition: TypedExpression? = nil,
    groupBy: [TypedExpression] = [], having: TypedExpression? = nil, hasAggregates: Bool = false,
    hasWindows: Bool = false, isOrdered: Bool = false
  ) {
    (self.distinct, self.targets, self.from) = (distinct, targets, from)
    (self.condition, self.groupBy, self.having) = (condition, groupBy, having)
    (self.hasAggregates, self.hasWindows, self.isOrdered) = (hasAggregates, hasWindows, isOrdered)
  }

  /// Whether rows are grouped, possibly into a single group.
  package var isGrouped: Bool { hasAggregates || !groupBy.isEmpty || having != nil }
}

/// A FROM entry; its relations are in the range table.
package indirect enum FromNode: Hashable {
  case relation(Int)
  case join(JoinedTable.Kind, FromNode, FromNode, condition: TypedExpression?)
}

extension TypedExpression.Call {
  /// Whether it converts its only argument to another type.
  package var isCast: Bool {
    signature.kind == .function && signature.name == type.entry?.name && arguments.count == 1 && !isRoutine
  }
}
