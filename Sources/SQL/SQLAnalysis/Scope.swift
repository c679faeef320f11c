import SQLTree
import SQLTypes

/// The names visible in a query: the entries of its FROM, its common tables, and those of the enclosing queries.
package final class Scope {
  /// A column as found by name.
  package struct Column {
    package var name: String
    package var expression: TypedExpression
    package var isNotNull = false
    /// MySQL's `*` and NATURAL JOIN omit it.
    var isInvisible = false
    /// Its origin, for RowDescription.
    var tableOID: UInt32 = 0
    var columnNumber: Int = 0
    /// Where reading it is recorded, if not with its relation: a place in `PlanDependencies.access`.
    package var access: (place: Int, attribute: Int)?

    package init(
      name: String, expression: TypedExpression, isNotNull: Bool = false, access: (place: Int, attribute: Int)? = nil
    ) {
      (self.name, self.expression, self.isNotNull) = (name, expression, isNotNull)
      self.access = access
    }
  }
  package struct Item {
    package var name: String
    var schema: String?
    package var columns: [Column]
    /// Whether `name.column` finds it: false inside a join with an alias.
    var isRelationVisible = true
    /// Columns that unqualified names find: all except those merged by JOIN USING.
    package var visibleColumns: [Column]
    /// False if the item has no name, such as a join without an alias.
    package var hasName = true
    /// Whether an outer join may put nulls in the place of its row.
    package var mayBeMissing = false
    /// What holds if that row is not missing.
    var joinCondition: TypedExpression?
    /// For OLD and NEW in RETURNING: whether there is such a row.
    package var presence: TypedExpression?
    /// Whether it is a function of a plain type. Its name then stands for the value, not for a row.
    var isScalar = false
    /// Whether it is a join with an alias. In PostgreSQL 15, its missing row is a row of NULLs rather than NULL.
    var isJoin = false
    /// The table or view whose rows it has.
    var relationOID: UInt32?
    /// The names of the fields of its row type, if aliases rename its columns.
    var fieldNames: [String]?

    package init(
      name: String, schema: String? = nil, columns: [Column], visibleColumns: [Column], hasName: Bool = true,
      isScalar: Bool = false, isJoin: Bool = false, relationOID: UInt32? = nil, fieldNames: [String]? = nil
    ) {
      (self.name, self.schema, self.columns) = (name, schema, columns)
      (self.visibleColumns, self.hasName, self.isScalar) = (visibleColumns, hasName, isScalar)
      (self.isJoin, self.relationOID, self.fieldNames) = (isJoin, relationOID, fieldNames)
    }
  }

  let parent: Scope?
  package var items: [Item] = []
  /// Common tables by name, innermost last.
  var commonTables: [(name: String, id: Int)] = []
  var windows: [WindowDefinition] = []
  /// In the RETURNING of MERGE: the value of `merge_action()`.
  package var mergeAction: TypedExpression?
  /// The select list, whose names MySQL's dialect finds in HAVING and within expressions of GROUP BY and ORDER BY.
  var outputs: [Column] = []
  /// While MySQL's select list is analysed: its earlier entries, whose names its subqueries find.
  var earlierOutputs: [Column] = []
  /// The set-returning calls of the select list, which other clauses may repeat.
  var setCalls: [(name: QualifiedName, arguments: [TypedExpression], column: TypedExpression)] = []
  /// Whether it belongs to a SELECT whose FROM is analysed, and the clause whose subquery is being analysed.
  var takesAggregates = false
  var subqueryClause: ClauseKind?
  /// Its aggregates that stand in subqueries, and the relation whose first columns they become.
  var aggregates: [TypedExpression] = []
  var aggregatesRelation: Int?

  var hasOuterItems: Bool { parent.map { !$0.items.isEmpty || $0.hasOuterItems } ?? false }

  package init(parent: Scope?) { self.parent = parent }

  func commonTable(_ name: String) -> Int? {
    commonTables.last { $0.name == name }?.id ?? parent?.commonTable(name)
  }
}

/// The similarity of names, for hints.
enum NameDistance {
  /// The Levenshtein distance of two names, in characters.
  static func levenshtein(_ left: String, _ right: String) -> Int {
    let left = Array(left.unicodeScalars)
    let right = Array(right.unicodeScalars)
    var previous = Array(0...right.count)
    for (row, a) in left.enumerated() {
      var current = [row + 1]
      for (column, b) in right.enumerated() {
        current.append(min(previous[column] + (a == b ? 0 : 1), previous[column + 1] + 1, current[column] + 1))
      }
      previous = current
    }
    return previous[right.count]
  }
}
