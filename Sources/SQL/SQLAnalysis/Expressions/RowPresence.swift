import SQLTypes

/// Tells a row of NULLs from the row that an outer join has not found.
package struct RowPresence: AnalyzerPart {
  package let analyzer: Analyzer
  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  private static let markColumn = "_kunlog_present"

  /// Values that are all NULL only if the item's row is missing. Empty if its own columns show that.
  func marks(of item: Scope.Item) -> [TypedExpression] {
    let fields = item.columns.map(\.expression)
    for case .call(let call) in item.joinCondition?.conjuncts ?? []
    where call.signature.name == "=" && call.signature.isStrict {
      if call.arguments.contains(where: { fields.contains($0.unwrapped) }) { return [] }
    }
    return Set(fields.flatMap(\.relations)).sorted().flatMap(marks(ofRelation:))
  }

  /// Whether an outer join has found no row of these relations.
  package func isMissing(_ relations: [Int]) throws(SQLError) -> TypedExpression {
    var all: [TypedExpression] = []
    for id in relations {
      if case .virtual = analyzer.rangeTable[id].source {
        throw unsupported("NOT MATCHED BY SOURCE with such a source")
      }
      let columns = analyzer.rangeTable[id].columns.enumerated().map {
        TypedExpression.column(relation: id, index: $0, $1.type)
      }
      if case .table(let table) = analyzer.rangeTable[id].source,
        let column = table.columns.firstIndex(where: \.isNotNull)
      {
        all.append(columns[column])
      } else {
        all += columns + marks(ofRelation: id)
      }
    }
    return typing.conjunction(all.map { .isNull($0, isNegated: false) })
  }

  private func marks(ofRelation id: Int) -> [TypedExpression] {
    let entry = analyzer.rangeTable[id]
    func columns(of relation: Int) -> [TypedExpression] {
      entry.columns.enumerated().map { .column(relation: relation, index: $0, $1.type) }
    }
    if entry.columns.last?.name == Self.markColumn || analyzer.origins[id].isUnion { return columns(of: id).suffix(1) }
    switch entry.source {
    case .table(let table): return table.columns.contains(where: \.isNotNull) ? [] : expressions.key(of: id, table)
    case .subquery(let query):
      guard case .select(let select) = query.body else { fallthrough }
      return hasNotNullTarget(select) ? [] : [addMark(to: id, query, select)]
    case .commonTable:
      let inner = analyzer.rangeTable.add(entry)
      analyzer.rangeTable.setLateral(false, of: inner)
      let select = Select(targets: columns(of: inner), from: [.relation(inner)])
      return [addMark(to: id, Query(select), select)]
    // A function's record is one column, which is not NULL for a row of NULLs.
    case .setFunction, .lockstep, .single: return columns(of: id)
    case .virtual, .lookup, .excluded: return []
    }
  }

  private func hasNotNullTarget(_ select: Select) -> Bool {
    let present = Set(select.from.flatMap(\.relations)).subtracting(select.from.flatMap(\.nullableRelations))
    return select.targets.contains {
      guard case .column(let id, let index, _) = $0, present.contains(id), case .table = analyzer.rangeTable[id].source
      else { return false }
      return analyzer.rangeTable[id].columns[index].isNotNull
    }
  }

  /// Makes the query, with a hidden constant column, the source of the relation.
  private func addMark(to id: Int, _ query: Query, _ select: Select) -> TypedExpression {
    var (query, select) = (query, select)
    select.targets.append(.constant(.integer(1), .int4))
    query.columns.append(Query.Column(name: Self.markColumn, type: .int4))
    analyzer.rangeTable.replace(id, .subquery(query.with(select)))
    analyzer.rangeTable.extend(id, with: [RangeTable.Column(name: Self.markColumn, type: .int4)])
    return .column(relation: id, index: query.columns.count - 1, .int4)
  }
}
