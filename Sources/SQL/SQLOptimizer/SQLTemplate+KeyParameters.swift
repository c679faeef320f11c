import Metadata
import SQLTypes
import TabletSQL

extension SQLTemplate {
  /// Notes the columns of the primary key that a query of one table fixes, so that changes of other rows cost it nothing.
  mutating func findKeyParameters(of query: Query, on tablets: [TabletTarget], _ rangeTable: RangeTable, _ image: Image)
  {
    guard case .select(let select) = query.body, select.from.count == 1, case .relation(let id) = select.from[0],
      case .table(let table) = rangeTable[id].source, let key = image.rowKey(of: table.id)
    else { return }
    let fixed = columns(of: id, fixedBy: select.condition).filter { column, _ in
      key.parts.contains { $0.column == column + 1 } && table.columns[column].type.isEqualOnlyToItself
    }
    guard !fixed.isEmpty else { return }
    let walker = QueryWalker(rangeTable: rangeTable)
    var uses = 0
    walker.onRelation = { if $0 == id { uses += 1 } }
    walker.walk(query)
    if uses == 1 { setKeyParameters(fixed, of: table, on: tablets, image) }
  }

  /// The columns, from 0, that must have the same bytes as a parameter, each with that parameter's number.
  package func columns(of relation: Int, fixedBy condition: TypedExpression?) -> [Int: Int] {
    var fixed: [Int: Int] = [:]
    for case .call(let call) in condition?.conjuncts ?? []
    where call.signature.implementation == .inline("($1 = $2)") && call.arguments.count == 2
      && call.arguments.allSatisfy({ $0.type.isEqualOnlyToItself && $0.unwrapped.type.isEqualOnlyToItself })
    {
      for (side, other) in zip(call.arguments, call.arguments.reversed()) {
        guard case .column(relation, let index, _) = side.unwrapped,
          let place = other.planParameter.flatMap(parameters.firstIndex)
        else { continue }
        fixed[index] = place + 1
      }
    }
    return fixed
  }
}
