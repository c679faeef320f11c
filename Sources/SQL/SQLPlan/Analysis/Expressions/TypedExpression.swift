import MySQLValues
import SQLTree
import SQLTypes

/// An expression with resolved names and types.
indirect enum TypedExpression: Hashable {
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
  struct Call: Hashable {
    var signature: FunctionSignature
    var arguments: [TypedExpression]
    var type: SQLType
    /// MySQL's type of the result, if `type` does not say everything.
    var declared: MySQLType?
    let site = CallSite()
    /// Resolved types of the arguments, for implementations that need them.
    var argumentTypes: [SQLType] { arguments.map(\.type) }
  }

  struct AggregateCall: Hashable {
    var signature: FunctionSignature
    var arguments: [TypedExpression]
    var isStar: Bool
    var isDistinct: Bool
    var orderBy: [SortKey]
    var filter: TypedExpression?
    var type: SQLType
    /// With DISTINCT: see `aggregateCollation`.
    var collation: String?
  }

  struct WindowCall: Hashable {
    var signature: FunctionSignature
    var arguments: [TypedExpression]
    var isStar: Bool
    var filter: TypedExpression?
    var partitionBy: [TypedExpression]
    var orderBy: [SortKey]
    var frame: TypedFrame?
    var type: SQLType
  }

  struct TypedBranch: Hashable {
    var condition: TypedExpression
    var result: TypedExpression
  }

  var type: SQLType {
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

struct SortKey: Hashable {
  var expression: TypedExpression
  var isDescending: Bool
  var nullsFirst: Bool
  /// The database's collation, for a text that has none.
  var language: TextCollation?

  var type: SQLType { language.map(expression.type.with(collation:)) ?? expression.type }

  /// The same order for another expression.
  func by(_ expression: TypedExpression) -> SortKey {
    var key = self
    key.expression = expression
    return key
  }
}

/// A window frame with typed offsets.
struct TypedFrame: Hashable {
  enum Bound: Hashable {
    case unboundedPreceding, preceding(TypedExpression), currentRow, following(TypedExpression), unboundedFollowing
  }
  var unit: WindowFrame.Unit
  var start: Bound
  var end: Bound
  var exclusion: WindowFrame.Exclusion
  /// Set if an offset has months.
  var calendar: CalendarFrame?
}

struct TypedSubquery: Hashable {
  enum Kind: Hashable {
    case exists
    case scalar
    case array(SQLType)
    /// `(a, b) op ANY | ALL (…)`: one operator per column.
    case compare([TypedExpression], [FunctionSignature], isAll: Bool)
  }
  var kind: Kind
  var query: Query
  /// Whether a scalar subquery calls a volatile function, possibly in an entry of its FROM.
  var isVolatile = false
  let site = CallSite()

  var type: SQLType {
    switch kind {
    case .exists, .compare: .bool
    case .scalar: query.columns.first?.type ?? .unknown
    case .array(let type): type
    }
  }
}

/// A query with resolved names and types.
struct Query: Hashable {
  indirect enum Body: Hashable {
    case select(Select)
    case values([[TypedExpression]])
    case setOperation(SelectStatement.SetOperation, isAll: Bool, left: Query, right: Query)
  }
  struct Column: Hashable {
    var name: String
    var type: SQLType
    var tableOID: UInt32 = 0
    var columnNumber: Int = 0
    /// See `OutputColumn.mysqlType`.
    var mysqlType: String?
    /// See `OutputColumn.declared`.
    var declared: SQLType?
    /// See `Literals.isUntypedNull`.
    var isUntypedNull = false
    /// See `NotNullResults`.
    var isNotNull = false

    /// Drops what holds only for the first rows of a recursion.
    mutating func forgetValues() { (isUntypedNull, isNotNull) = (false, false) }
  }
  var commonTables: [CommonTableQuery] = []
  var body: Body
  var columns: [Column]
  /// For SELECT: its own expressions. For the others: columns of relation `outputRelation`.
  var orderBy: [SortKey] = []
  var limit: TypedExpression?
  var offset: TypedExpression?
  /// The relation id by which `orderBy` of VALUES and set operations refers to the result columns.
  var outputRelation: Int = 0
  /// Whether it is a MySQL view with ALGORITHM=TEMPTABLE.
  var isTemptable = false

  /// The other fields seldom tell two queries apart, and `columns` would double the work.
  func hash(into hasher: inout Hasher) { hasher.combine(body) }
}

/// A query in WITH.
struct CommonTableQuery: Hashable {
  var id: Int
  var name: String
  var query: Query
  var isRecursive: Bool
  /// AS MATERIALIZED: outer conditions see only the rows of its result.
  var isMaterialized = false
  /// The columns that the UNION of a recursion ignores when it looks for duplicates.
  var uncomparedColumns: [Int] = []
}

struct Select: Hashable {
  enum Distinct: Hashable { case no, all, on([TypedExpression]) }
  var distinct: Distinct = .no
  /// One per column of the query.
  var targets: [TypedExpression]
  var from: [FromNode] = []
  var condition: TypedExpression?
  var groupBy: [TypedExpression] = []
  var having: TypedExpression?
  var hasAggregates = false
  var hasWindows = false
  /// Whether SQLite must join FROM in its order.
  var isOrdered = false
  /// The order into which the compute node brings the joined rows before groups, windows, DISTINCT and ORDER BY get them. It only
  /// decides ties, so a rule may drop it. Without groups and windows, it begins with ORDER BY.
  var rowOrder: [SortKey] = []
  /// Whether a plan that reads an index in the order of ORDER BY may use `FirstKeys`.
  var collectsFirstKeys = false

  /// Whether rows are grouped, possibly into a single group.
  var isGrouped: Bool { hasAggregates || !groupBy.isEmpty || having != nil }
}

/// A FROM entry; its relations are in the range table.
indirect enum FromNode: Hashable {
  case relation(Int)
  case join(JoinedTable.Kind, FromNode, FromNode, condition: TypedExpression?)
}

extension TypedExpression.Call {
  /// Whether it converts its only argument to another type.
  var isCast: Bool {
    signature.kind == .function && signature.name == type.entry?.name && arguments.count == 1 && !isRoutine
  }
}
