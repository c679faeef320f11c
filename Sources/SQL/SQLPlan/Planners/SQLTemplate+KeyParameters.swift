import Metadata
import SQLTypes
import TabletSQL

extension SQLTemplate {
  /// Notes the columns of the primary key that a query of one table fixes, so that it waits only for transactions that write such rows.
  mutating func findKeyParameters(of query: Query, on tablets: [TabletTarget], _ rangeTable: RangeTable, _ image: Image)
  {
    guard case .select(let select) = query.body, select.from.count == 1, case .relation(let id) = select.from[0],
      case .table(let table) = rangeTable[id].source, let key = image.rowKey(of: table.id)
    else { return }
    var places: [String: Int] = [:]
    for case .call(let call) in select.condition?.conjuncts ?? []
    where call.signature.implementation == .inline("($1 = $2)") && call.arguments.count == 2
      && call.arguments.allSatisfy({ $0.type.isEqualOnlyToItself && $0.unwrapped.type.isEqualOnlyToItself })
    {
      for (side, other) in zip(call.arguments, call.arguments.reversed()) {
        guard case .column(id, let index, _) = side.unwrapped, key.parts.contains(where: { $0.column == index + 1 }),
          table.columns[index].type.isEqualOnlyToItself, let place = other.planParameter.flatMap(parameters.firstIndex)
        else { continue }
        places[table.columns[index].name] = place + 1
      }
    }
    guard !places.isEmpty else { return }
    var (walker, uses) = (QueryWalker(rangeTable: rangeTable), 0)
    walker.onRelation = { if $0 == id { uses += 1 } }
    walker.walk(query)
    // A partition may store its columns in other places.
    let names = TabletSchema.columnNames(table)
    guard uses == 1, let last = names.lastIndex(where: { places[$0] != nil }),
      tablets.allSatisfy({
        $0.tableID == table.id
          || image.rowKey(of: $0.tableID) != nil && image.tables[$0.tableID].map(TabletSchema.columnNames) == names
      })
    else { return }
    keyParameters = names[...last].map { places[$0] ?? 0 }
  }
}
