import Metadata
import SQLTypes

/// A comparison of two `ctid`s of one table becomes one of their keys, because no index serves a hash of the key.
/// Subqueries, entries of WITH and parts of the statement pass a key on in hidden columns.
package final class RowPlaces {
  /// Begins the name of a part's column that belongs to a key. The index of the column with the `ctid` follows.
  package static let keyPrefix = "_kunlog_key_of_"

  private typealias Key = (table: ObjectID, parts: [TypedExpression])

  private let rewriter: Rewriter
  private let givenRelations: [String: [OutputColumn]]
  /// The entries of WITH, with their hidden columns.
  private var commonTables: [Int: Query]

  private init(_ query: Query, _ rangeTable: RangeTable, _ planner: Planner) {
    rewriter = Rewriter(rangeTable: rangeTable, image: planner.image, rules: [], paths: PathPlanner(planner))
    givenRelations = planner.givenRelations
    commonTables = query.allCommonTables(rangeTable).mapValues(\.query)
  }

  static func comparingKeys(in query: Query, _ rangeTable: inout RangeTable, _ planner: Planner) -> Query {
    guard !rangeTable.placeKeys.isEmpty else { return query }
    let places = RowPlaces(query, rangeTable, planner)
    let compared = places.rewriter.rewrite(query) { query, _ in
      guard case .select(var select) = query.body else { return nil }
      select.from = select.from.map { $0.mapConditions { condition, _ in places.comparingKeys(condition) } }
      select.condition = select.condition.map(places.comparingKeys)
      return query.with(select)
    }
    return places.finish(compared, &rangeTable)
  }

  /// For a part of a statement: appends the keys behind its `ctid`s. A part without columns gets a hidden one.
  package static func addingKeys(to query: Query, _ rangeTable: inout RangeTable, _ planner: Planner) -> Query {
    if query.columns.isEmpty {
      let rows =
        if case .select = query.body { query } else {
          Query(Select(targets: [], from: [.relation(rangeTable.add(query, name: ""))]))
        }
      return rows.appending([.constant(.null, .int4)], name: keyPrefix)
    }
    guard query.columns.contains(where: { $0.type == .tid }) else { return query }
    let places = RowPlaces(query, rangeTable, planner)
    var result = query
    for index in query.columns.indices {
      guard let key = places.key(at: index, of: query) else { continue }
      result = result.appending(key.parts, name: keyPrefix + String(index), tableOID: key.table.rawValue)
    }
    return places.finish(result, &rangeTable)
  }

  /// Gives the entries of WITH the columns that their readers now expect.
  private func finish(_ root: Query, _ rangeTable: inout RangeTable) -> Query {
    defer { rangeTable = rewriter.rangeTable }
    return rewriter.rewrite(root) { query, _ in
      var query = query
      for (place, table) in query.commonTables.enumerated() {
        guard case .select(let select)? = commonTables[table.id]?.body else { continue }
        query.commonTables[place].query = table.query.appending(
          Array(select.targets.dropFirst(table.query.columns.count)))
      }
      return query
    }
  }

  // MARK: Conditions

  /// The result may be false where the condition is NULL.
  private func comparingKeys(_ condition: TypedExpression) -> TypedExpression {
    var byKeys: TypedExpression?
    switch condition {
    case .and, .or: return condition.mapChildren(comparingKeys)
    case .call(let call) where call.signature.isNativeEquality && call.argumentTypes == [.tid, .tid]:
      for (own, other) in zip(call.arguments, call.arguments.reversed()) {
        guard case .subquery(let subquery) = other else { continue }
        return membership(own, in: subquery.query, isScalar: true) ?? condition
      }
      if let left = key(of: call.arguments[0]), let right = key(of: call.arguments[1]) {
        byKeys = equalities(left, right).map { .and($0.map { .call($0) }) }
      }
    case .quantified(let signature, isAll: false, let test, array: .subquery(let subquery))
    where signature.isNativeEquality:
      if case .array = subquery.kind { byKeys = membership(test, in: subquery.query) }
    case .subquery(let subquery):
      if case .compare(let tests, let operators, isAll: false) = subquery.kind,
        operators.allSatisfy(\.isNativeEquality), let place = tests.firstIndex(where: { $0.type == .tid })
      {
        byKeys = membership(tests, operators, at: place, in: subquery.query)
      }
    default: break
    }
    return byKeys ?? condition
  }

  private func membership(_ test: TypedExpression, in query: Query, isScalar: Bool = false) -> TypedExpression? {
    membership([test], [], at: 0, in: query, isScalar: isScalar)
  }

  /// `(tests) IN (query)` with the parts of the key in place of one `ctid`.
  private func membership(
    _ tests: [TypedExpression], _ operators: [FunctionSignature], at place: Int, in query: Query, isScalar: Bool = false
  ) -> TypedExpression? {
    guard let left = key(of: tests[place]), let right = key(at: place, of: query),
      let calls = equalities(left, right), case .select(var select) = query.body
    else { return nil }
    func replacing<Item>(_ items: [Item], by parts: [Item]) -> [Item] {
      items.prefix(place) + parts + items.dropFirst(place + 1)
    }
    select.targets = replacing(select.targets, by: calls.map { $0.arguments[1] })
    var rows = query.with(select)
    rows.columns = Query(select).columns
    if isScalar, !rows.hasOneRowAtMost { rows = onlyRow(of: rows) }
    let kind = TypedSubquery.Kind.compare(
      replacing(tests, by: calls.map { $0.arguments[0] }), replacing(operators, by: calls.map(\.signature)),
      isAll: false)
    return .subquery(TypedSubquery(kind: kind, query: rows))
  }

  private func equalities(_ left: Key, _ right: Key) -> [TypedExpression.Call]? {
    guard left.table == right.table, let models = rewriter.rangeTable.placeKeys[left.table],
      models.count == left.parts.count
    else { return nil }
    func filled(_ model: TypedExpression, with part: TypedExpression) -> TypedExpression {
      if case .column = model { part } else { model.mapChildren { filled($0, with: part) } }
    }
    return models.enumerated().map { place, model in
      let arguments = zip(model.arguments, [left, right]).map { filled($0, with: $1.parts[place]) }
      return TypedExpression.Call(signature: model.signature, arguments: arguments, type: .bool)
    }
  }

  /// The same query, which fails like a scalar subquery if it has a second row.
  private func onlyRow(of query: Query) -> Query {
    func reading(_ query: Query) -> Select {
      let id = rewriter.rangeTable.add(query, name: "")
      return Select(
        targets: query.columns.enumerated().map { .column(relation: id, index: $0, $1.type) }, from: [.relation(id)])
    }
    let count = FunctionSignature(
      kind: .aggregate, name: "count", argumentTypes: [], resultType: .int8, implementation: .sqlite("count"))
    let check = FunctionSignature(
      kind: .function, name: "only row", argumentTypes: [.int8], resultType: .bool,
      implementation: .inline("(CASE WHEN $1 > 1 THEN \(SQLWriter.secondRowError) ELSE 1 END)"))
    var counted = reading(query)
    counted.targets.append(
      .window(.init(signature: count, arguments: [], isStar: true, partitionBy: [], orderBy: [], type: .int8)))
    counted.hasWindows = true
    var checked = reading(Query(counted))
    checked.condition = .call(.init(signature: check, arguments: [checked.targets.removeLast()], type: .bool))
    return Query(checked)
  }

  // MARK: Keys

  /// nil unless the value is a `ctid`.
  private func key(of value: TypedExpression) -> Key? {
    guard value.type == .tid else { return nil }
    if case .column(let id, let index, _) = value { return key(at: index, of: id) }
    if case .caseWhen(let branches, nil, _) = value, branches.count == 1,
      case .isNull(let tested, isNegated: true) = branches[0].condition
    {
      return key(of: branches[0].result).flatMap { $0.parts[0] == tested ? $0 : nil }
    }
    guard case .call(let place) = value, place.signature.name == "ctid", !place.isRoutine else { return nil }
    let parts = if case .call(let hash) = place.arguments[0] { hash.arguments } else { place.arguments }
    guard case .column(let id, _, _) = parts[0], case .table(let table) = rewriter.rangeTable[id].source else {
      return nil
    }
    return (table.id, parts)
  }

  private func key(at index: Int, of query: Query) -> Key? {
    guard case .select(let select) = query.body, !select.isGrouped, select.targets.indices.contains(index) else {
      return nil
    }
    return key(of: select.targets[index])
  }

  /// Adds hidden columns to the entry if it lacks the key.
  private func key(at index: Int, of id: Int) -> Key? {
    let (table, places): (ObjectID, [Int])
    switch rewriter.rangeTable[id].source {
    case .subquery(var query):
      guard let key = key(at: index, of: query) else { return nil }
      (table, places) = (key.table, query.places(adding: key.parts))
      rewriter.rangeTable.replace(id, .subquery(query))
      extend(id, to: query)
    case .commonTable(let common):
      guard var query = commonTables[common], let key = key(at: index, of: query) else { return nil }
      (table, places) = (key.table, query.places(adding: key.parts))
      commonTables[common] = query
      for (reader, entry) in rewriter.rangeTable.entries.enumerated() {
        if case .commonTable(common) = entry.source { extend(reader, to: query) }
      }
    case .virtual(let relation) where relation.content == .given:
      let columns = givenRelations[relation.name] ?? []
      places = columns.indices.filter { columns[$0].name == Self.keyPrefix + String(index) }
      guard let first = places.first else { return nil }
      table = ObjectID(rawValue: columns[first].tableOID)
    default: return nil
    }
    return (table, places.map { .column(relation: id, index: $0, rewriter.rangeTable[id].columns[$0].type) })
  }

  private func extend(_ id: Int, to query: Query) {
    let added = query.columns.dropFirst(rewriter.rangeTable[id].columns.count)
    rewriter.rangeTable.extend(id, with: added.map { .init(name: $0.name, type: $0.type) })
  }
}
