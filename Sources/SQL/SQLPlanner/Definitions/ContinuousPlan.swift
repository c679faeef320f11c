import Metadata
import SQLTree
import SQLTypes

/// Which rows of a materialized view must be computed again after rows of its tables have changed: those with certain
/// values in one column.
package struct ContinuousPlan: Sendable {
  /// Leads from values of one column of a table to those that its rows have in another.
  package struct Hop: Sendable {
    package var table: TableDefinition
    package var from: Int
    package var to: Int
  }

  /// A table in FROM.
  package struct Source: Sendable {
    package var table: TableDefinition
    /// The first column of its primary key.
    package var key: Int?
    /// The values of this column lead by `hops` to those of the anchor.
    package var column = 0
    package var hops: [Hop] = []
    /// A column of the view, and its name within the query. nil: all rows depend on the table.
    package var anchor: (place: Int, name: QualifiedName)?
  }

  package static let option = "refresh"
  package var sources: [Source]
  package var dependencies: PlanDependencies
}

extension Planner {
  /// Throws 0A000 unless the query has only inner joins of tables, filters and groups.
  package func continuousPlan(_ statement: SelectStatement) throws(SQLError) -> ContinuousPlan {
    let analyzer = Analyzer(planner: self, text: nil)
    analyzer.appliesPolicies = true
    let query = try analyzer.analyzeQuery(statement, parent: Scope(parent: nil))
    let refusal = SQLError(
      .featureNotSupported, "this query cannot be refreshed continuously",
      hint:
        "It may have inner joins of tables without row security, WHERE, GROUP BY and HAVING, with immutable functions and without subqueries."
    )
    guard case .select(let select) = query.body, select.distinct == .no, !select.hasWindows, query.limit == nil,
      query.offset == nil
    else { throw refusal }
    var (tables, conditions, open) = ([Int: TableDefinition](), select.condition?.conjuncts ?? [], select.from)
    while let node = open.popLast() {
      if case .join(.inner, let left, let right, let condition) = node {
        (open, conditions) = (open + [left, right], conditions + (condition?.conjuncts ?? []))
      } else if case .relation(let id) = node, case .table(let table) = analyzer.rangeTable[id].source {
        tables[id] = table
      } else {
        throw refusal
      }
    }
    guard (query.ownExpressions + conditions).allSatisfy({ $0.isImmutable && !$0.hasSubquery }), !tables.isEmpty else {
      throw refusal
    }
    func column(_ value: TypedExpression) -> (relation: Int, index: Int)? {
      if case .column(let id, let index, let type) = value, index < tables[id]?.columns.count ?? 0, type != .json {
        (id, index)
      } else {
        nil
      }
    }
    var sources = tables.mapValues {
      ContinuousPlan.Source(table: $0, key: image.rowKey(of: $0.id).map { $0.parts[0].column - 1 })
    }
    for (place, target) in select.targets.enumerated() {
      guard let (id, index) = column(target), let source = sources[id], source.anchor == nil || source.key == index
      else { continue }
      sources[id]?.column = index
      sources[id]?.anchor = (
        place, [analyzer.origins[id].alias ?? source.table.name, source.table.columns[index].name]
      )
    }
    // A table without a column in the view reaches one through the equalities of the joins.
    for _ in tables {
      for case .call(let call) in conditions
      where call.signature.name == "=" && call.arguments.map(\.type.oid) == call.arguments.reversed().map(\.type.oid) {
        for pair in [call.arguments, call.arguments.reversed()] {
          guard let own = column(pair[0]), let other = column(pair[1]), var source = sources[own.relation],
            source.anchor == nil, let next = sources[other.relation], next.anchor != nil
          else { continue }
          (source.column, source.anchor) = (own.index, next.anchor)
          source.hops =
            (other.index == next.column ? [] : [.init(table: next.table, from: other.index, to: next.column)])
            + next.hops
          sources[own.relation] = source
        }
      }
    }
    return ContinuousPlan(
      sources: sources.sorted { $0.key < $1.key }.map(\.value),
      dependencies: analyzer.dependencies.withIndexes(in: image))
  }
}
