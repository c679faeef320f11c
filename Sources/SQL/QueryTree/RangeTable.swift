import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// The entries of FROM, with ids that are unique in a statement.
package struct RangeTable {
  /// Hidden columns by which rows are locked and changed: the tablet's id, and the key of a table without a primary key.
  package static let tabletColumn = "_kunlog_tablet"
  package static let rowColumn = "_kunlog_row_id"

  package struct Column: Hashable {
    package var name: String
    package var type: SQLType
    package var isNotNull = false

    package init(name: String, type: SQLType, isNotNull: Bool = false) {
      (self.name, self.type, self.isNotNull) = (name, type, isNotNull)
    }
  }
  package indirect enum Source {
    case table(TableDefinition)
    case virtual(VirtualRelation)
    case subquery(Query)
    /// An entry of WITH, by its id.
    case commonTable(Int)
    case setFunction(SetFunction)
    /// Several functions row by row, the shorter ones padded with nulls; then the row number, if requested.
    case lockstep([SetFunction])
    /// A function in FROM that returns one row.
    case single([TypedExpression])
    /// A table whose rows the compute node asks for by these values: an index into `LookupPlan.lookups`, and the fetched columns.
    case lookup(Int, columns: [Int], arguments: [TypedExpression])
    /// The `excluded` row of ON CONFLICT.
    case excluded
  }
  /// Never changed once it is in a table, so copies of the table share it. A struct would take nine retains for each look at it.
  package final class Entry {
    package fileprivate(set) var name: String
    package fileprivate(set) var columns: [Column]
    package fileprivate(set) var source: Source
    /// Whether a subquery uses columns of its neighbours in FROM.
    package fileprivate(set) var isLateral = false
    /// Whether shards run the subquery, so that it is an input of the compute node.
    package fileprivate(set) var isIsland = false
    /// Whether all rows of the subquery are computed first, and only once.
    package fileprivate(set) var isMaterialized = false
    /// For a table: its indexes that conditions must be written for.
    package fileprivate(set) var indexes = TableIndexes()
    /// For a table: the order into which the compute node brings its rows before it joins them (`SortedLoops`).
    package fileprivate(set) var scanOrder: [SortKey] = []
    package fileprivate(set) var hints: IndexHints?
    /// For a table in MySQL's EXPLAIN.
    package fileprivate(set) var alias: String?
    /// For a subquery that is the body of a function: the type of its rows.
    package fileprivate(set) var functionResult: SQLType?

    package init(
      name: String, columns: [Column], source: Source, isLateral: Bool = false, isIsland: Bool = false,
      isMaterialized: Bool = false, indexes: TableIndexes = TableIndexes(), functionResult: SQLType? = nil
    ) {
      (self.name, self.columns, self.source) = (name, columns, source)
      (self.isLateral, self.isIsland, self.isMaterialized) = (isLateral, isIsland, isMaterialized)
      (self.indexes, self.functionResult) = (indexes, functionResult)
    }

    fileprivate func copy() -> Entry {
      let copy = Entry(
        name: name, columns: columns, source: source, isLateral: isLateral, isIsland: isIsland,
        isMaterialized: isMaterialized, indexes: indexes, functionResult: functionResult)
      (copy.scanOrder, copy.hints, copy.alias) = (scanOrder, hints, alias)
      return copy
    }
  }
  /// A function that returns rows with one column, and with their number for WITH ORDINALITY.
  package struct SetFunction {
    package enum Kind {
      /// `generate_series(start, stop, step)`; `next` is the `+` operator for the types of value and step.
      case series(start: TypedExpression, stop: TypedExpression, step: TypedExpression, next: FunctionSignature)
      /// `unnest(array)`.
      case elements(TypedExpression)
      /// `jsonb_array_elements(document)`; the signature returns an element, given document and index.
      case jsonElements(TypedExpression, FunctionSignature)
    }
    package var kind: Kind
    package var type: SQLType
    /// The type with its domain.
    package var declared: SQLType
    /// Whether its arguments refer to other entries of the same FROM.
    package var isLateral: Bool

    package init(kind: Kind, type: SQLType, declared: SQLType, isLateral: Bool) {
      (self.kind, self.type, self.declared) = (kind, type, declared)
      self.isLateral = isLateral
    }

    /// Whether a row can be computed from its number.
    package var isIndexed: Bool {
      guard case .series(let start, _, _, _) = kind else { return true }
      return [SQLType.int4.oid, SQLType.int8.oid].contains(start.type.oid)
    }
  }

  package private(set) var entries: [Entry] = []
  /// The subqueries that keep rows secret.
  package var barriers: Set<Int> = []
  /// Whether a query of MySQL's dialect has MIN or MAX; see `FirstRows`.
  package var hasMySQLExtremes = false
  /// Whether the statement is in MySQL's dialect, where rows come in their `ScanOrder`.
  package var keepsScanOrder = false
  /// For the tables whose `ctid` is read: `column = column` for each part of their key; see `RowPlaces`.
  package var placeKeys: [ObjectID: [TypedExpression.Call]] = [:]
  /// The mode for `NotNullResults`; nil if the statement does not need them.
  package var notNullMode: MySQLMode?

  package init() {}

  package mutating func add(_ entry: Entry) -> Int {
    entries.append(entry)
    return entries.count - 1
  }

  /// Adds a query, with its columns.
  package mutating func add(
    _ query: Query, name: String, isLateral: Bool = false, isIsland: Bool = false, isMaterialized: Bool = false
  ) -> Int {
    add(
      Entry(
        name: name, columns: query.columns.map { Column(name: $0.name, type: $0.type) }, source: .subquery(query),
        isLateral: isLateral, isIsland: isIsland, isMaterialized: isMaterialized))
  }

  /// Adds an entry for the columns of a result: see `Query.outputRelation`.
  package mutating func addOutput(_ columns: [Query.Column]) -> Int {
    add(Entry(name: "*OUTPUT*", columns: columns.map { Column(name: $0.name, type: $0.type) }, source: .excluded))
  }

  /// Adds one row of values that are computed anew for each row of the entries before it; see `FromNode.followed`.
  package mutating func add(perRow values: [TypedExpression]) -> Int {
    add(
      Entry(name: "", columns: values.map { Column(name: "", type: $0.type) }, source: .single(values), isLateral: true)
    )
  }

  /// Changes the source of an entry.
  package mutating func replace(_ id: Int, _ source: Source) { change(id) { $0.source = source } }

  package mutating func setAlias(_ alias: String?, of id: Int) { change(id) { $0.alias = alias } }

  package mutating func setHints(_ hints: IndexHints, of id: Int) { change(id) { $0.hints = hints } }

  package mutating func setLateral(_ isLateral: Bool, of id: Int) { change(id) { $0.isLateral = isLateral } }

  package mutating func setScanOrder(_ keys: [SortKey], of id: Int) { change(id) { $0.scanOrder = keys } }

  /// Appends hidden columns, which names do not find.
  package mutating func extend(_ id: Int, with columns: [Column]) { change(id) { $0.columns += columns } }

  private mutating func change(_ id: Int, _ body: (Entry) -> Void) {
    let changed = entries[id].copy()
    body(changed)
    entries[id] = changed
  }

  package subscript(id: Int) -> Entry { entries[id] }
}

extension VirtualRelation {
  /// The schema of relations whose rows the executor gives, by their names.
  package static let given = "given rows"

  package init(given name: String, _ columns: [RangeTable.Column]) {
    self.init(
      schema: Self.given, name: name, oid: 0, columns: columns.map { Column($0.name, $0.type) }, content: .given)
  }
}

extension RangeTable.Entry {
  /// nil unless the executor gives its rows.
  package var givenName: String? {
    if case .virtual(let relation) = source, relation.content == .given { relation.name } else { nil }
  }
}
