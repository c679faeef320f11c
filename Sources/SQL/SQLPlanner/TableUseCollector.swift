import Metadata

/// Finds how a statement uses its tables, whatever their present layout. Only estimates depend on it, so it may be inexact.
struct TableUseCollector {
  private typealias Column = (entry: Int, attribute: Int)

  private let rangeTable: RangeTable
  private let image: Image
  /// By entry of the range table.
  private var uses: [Int: TableUse] = [:]
  private var lastNumber = 0

  static func uses(_ analyzer: Analyzer) -> [TableUse] {
    var collector = Self(analyzer.rangeTable, analyzer.planner.image)
    let access = analyzer.dependencies.access
    for (entry, origin) in analyzer.origins.all where origin.accessPlace ?? .max < access.count {
      if case .table(let table) = analyzer.rangeTable[entry].source { collector.uses[entry] = TableUse(table.id) }
    }
    for condition in analyzer.conditions { collector.add(condition, isAlternative: false) }
    var uses = analyzer.rangeTable.entries.indices.compactMap { collector.uses[$0] }
    for needed in access where analyzer.planner.image.tables[needed.relation] != nil {
      if !uses.contains(where: { $0.tableID == needed.relation }) { uses.append(TableUse(needed.relation)) }
      var isWritten = needed.isWrite
      for place in uses.indices where uses[place].tableID == needed.relation {
        for (attribute, privileges) in needed.columns {
          if privileges.contains(.select) { uses[place].read.insert(attribute) }
          if isWritten, privileges.contains(.update) { uses[place].updated.insert(attribute) }
        }
        guard exchange(&isWritten, with: false) else { continue }
        if needed.privileges.contains(.insert) { uses[place].inserts = true }
        if needed.privileges.contains(.delete) { uses[place].deletes = true }
      }
    }
    return uses
  }

  private init(_ rangeTable: RangeTable, _ image: Image) { (self.rangeTable, self.image) = (rangeTable, image) }

  private mutating func add(_ condition: TypedExpression, isAlternative: Bool) {
    switch condition.unwrapped {
    case .and(let items): for item in items { add(item, isAlternative: isAlternative) }
    case .or(let items): for item in items { add(item, isAlternative: true) }
    case .inList(let value, let items, false): bind(value, toOne: items.count == 1 && !isAlternative)
    case .quantified(let test, false, let value, _) where test.name == "=": bind(value, toOne: false)
    case .call(let call) where call.signature.name == "=" && call.arguments.count == 2:
      equate(call.arguments[0], call.arguments[1], isAlternative)
    case .subquery(let subquery):
      guard case .compare(let values, let tests, false) = subquery.kind, tests.first?.name == "=" else { return }
      for (place, value) in values.enumerated() {
        if let other = target(place, of: subquery.query) {
          equate(value, other, true)
        } else {
          bind(value, toOne: false)
        }
      }
    default: return
    }
  }

  private mutating func equate(_ left: TypedExpression, _ right: TypedExpression, _ isAlternative: Bool) {
    guard let one = column(left), let other = column(right) else {
      let isOne = !isAlternative && (left.relations.isEmpty || right.relations.isEmpty)
      bind(left, toOne: isOne)
      return bind(right, toOne: isOne)
    }
    lastNumber += 1
    let number = uses[one.entry]?.joined[one.attribute] ?? uses[other.entry]?.joined[other.attribute] ?? lastNumber
    uses[one.entry]?.joined[one.attribute] = number
    uses[other.entry]?.joined[other.attribute] = number
  }

  private mutating func bind(_ value: TypedExpression, toOne: Bool) {
    guard let (entry, attribute) = column(value) else { return }
    if toOne { uses[entry]?.given.insert(attribute) } else { uses[entry]?.listed.insert(attribute) }
  }

  /// Looks through views and subqueries.
  private mutating func column(_ value: TypedExpression) -> Column? {
    if case .subquery(let subquery) = value.unwrapped, case .scalar = subquery.kind {
      return target(0, of: subquery.query).flatMap { column($0) }
    }
    guard case .column(let entry, let index, _) = value.unwrapped, rangeTable.entries.indices.contains(entry) else {
      return indexedExpression(value)
    }
    switch rangeTable[entry].source {
    case .table(let table) where index < table.columns.count:
      if uses[entry] == nil { uses[entry] = TableUse(table.id) }
      return (entry, table.attributeNumber(ofColumn: index + 1))
    case .subquery(let query): return target(index, of: query).flatMap { column($0) }
    default: return nil
    }
  }

  /// An expression with which an index begins counts as a column. Its number is the least id of such an index, as in `TablePlaces`.
  private mutating func indexedExpression(_ value: TypedExpression) -> Column? {
    guard case let entries = value.relations, entries.count == 1, let entry = entries.first,
      rangeTable.entries.indices.contains(entry), !rangeTable[entry].indexes.expressions.isEmpty,
      case .table(let table) = rangeTable[entry].source, value.isPushable,
      let text = SQLWriter(definitionOver: rangeTable, entry).definitionText(value, of: entry)?.plain,
      let id = image.indexes(of: table.id).filter({ $0.parts[0].expression?.storageExpression == text }).map(\.id).min()
    else { return nil }
    if uses[entry] == nil { uses[entry] = TableUse(table.id) }
    return (entry, Int(id.rawValue))
  }

  private func target(_ index: Int, of query: Query) -> TypedExpression? {
    if case .select(let select) = query.body, select.targets.indices.contains(index) {
      select.targets[index]
    } else {
      nil
    }
  }
}
