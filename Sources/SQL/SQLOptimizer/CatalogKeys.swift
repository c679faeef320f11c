import SQLTypes

/// Chooses by which keys a query reads relations of the system catalog, and the order in which they are loaded: one that
/// is joined to another is read by the values found there.
struct CatalogKeys {
  private(set) var order: [Int] = []
  /// By relation. An `.input` is still a relation and its column in the range table.
  private(set) var keys: [Int: VirtualKey] = [:]

  init(
    _ rangeTable: RangeTable, _ relations: [Int], _ predicates: [Int: [TypedExpression]],
    _ links: [PredicateCollector.Link]
  ) {
    func key(_ id: Int, _ column: Int) -> CatalogKey? {
      if case .virtual(let relation) = rangeTable[id].source { relation.keys[column] } else { nil }
    }
    for id in relations {
      if case .virtual(let relation) = rangeTable[id].source, relation.isHistory {
        let comparisons = (predicates[id] ?? []).compactMap { Self.comparison($0, id, relation, rangeTable) }
        keys[id] = VirtualKey(key: .history, source: .comparisons(comparisons))
      }
      // Any other key finds fewer rows than a schema.
      for condition in predicates[id] ?? [] where keys[id] == nil || keys[id]?.key == .schema {
        guard let (column, source) = Self.source(condition, id), let key = key(id, column) else { continue }
        // A pattern finds names only.
        if case .pattern = source, key != .name { continue }
        if case .like = source, key != .name { continue }
        if keys.updateValue(VirtualKey(key: key, source: source), forKey: id) == nil { order.append(id) }
      }
    }
    // These have few rows or none, so they are read whole, and first.
    for id in relations where keys[id] == nil {
      if case .virtual(let relation) = rangeTable[id].source,
        ["pg_inherits", "pg_publication_rel"].contains(relation.name),
        predicates[id]?.isEmpty == false
      {
        order.append(id)
      }
    }
    var isGrowing = true
    while isGrowing {
      isGrowing = false
      for link in links
      where !order.contains(link.relation) && order.contains(link.source) && relations.contains(link.relation) {
        guard let key = key(link.relation, link.column), key != .name, key != .schema else { continue }
        keys[link.relation] = VirtualKey(key: key, source: .input(link.source, column: link.sourceColumn))
        order.append(link.relation)
        isGrowing = true
      }
    }
    order += relations.filter { !order.contains($0) }
  }

  private static func comparison(
    _ condition: TypedExpression, _ id: Int, _ relation: VirtualRelation, _ rangeTable: RangeTable
  )
    -> VirtualKey.Comparison?
  {
    func compare(_ side: TypedExpression, _ symbol: String, _ values: [TypedExpression]) -> VirtualKey.Comparison? {
      guard case .column(id, let place, _) = side.unwrapped, case let column = relation.columns[place] else {
        return nil
      }
      let types: [SQLType] = column.type == .int8 ? [.int2, .int4, .int8] : [column.type]
      let writer = SQLWriter(rangeTable: rangeTable, place: .compute, tables: [:])
      let parameters = values.compactMap { value -> PlanParameter? in
        guard types.contains(value.type.base), !value.isVolatile else { return nil }
        return value.planParameter ?? (try? writer.localExpression(value, isStable: true)).map(PlanParameter.expression)
      }
      return parameters.count == values.count ? .init(column: column.name, symbol: symbol, values: parameters) : nil
    }
    let mirrored = ["=": "=", "<": ">", "<=": ">=", ">": "<", ">=": "<="]
    switch condition {
    case .inList(let value, let items, false): return compare(value, "=", items)
    case .call(let call) where call.arguments.count == 2:
      guard let other = mirrored[call.signature.name] else { return nil }
      let (left, right) = (call.arguments[0], call.arguments[1])
      return compare(left, call.signature.name, [right]) ?? compare(right, other, [left])
    default: return nil
    }
  }

  /// The column and the values that a condition asks for.
  private static func source(_ condition: TypedExpression, _ id: Int) -> (Int, VirtualKey.Source)? {
    func column(_ expression: TypedExpression) -> Int? {
      if case .column(id, let index, _) = expression.unwrapped { index } else { nil }
    }
    switch condition {
    case .inList(let value, let items, false):
      let values = items.compactMap(\.planParameter)
      guard let column = column(value), values.count == items.count else { return nil }
      return (column, .values(values))
    case .call(let call) where call.arguments.count == 2 && ["=", "~", "~~"].contains(call.signature.name):
      let (left, right) = (call.arguments[0], call.arguments[1])
      if call.signature.name != "=" {
        guard let column = column(left), let pattern = right.planParameter else { return nil }
        return (column, call.signature.name == "~" ? .pattern(pattern) : .like(pattern))
      }
      if let column = column(left), let value = right.planParameter { return (column, .values([value])) }
      if let column = column(right), let value = left.planParameter { return (column, .values([value])) }
      return nil
    default: return nil
    }
  }
}
