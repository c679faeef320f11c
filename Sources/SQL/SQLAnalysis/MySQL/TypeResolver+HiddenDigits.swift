import Metadata
import MySQLValues
import SQLTypes

// `1 / 3` shows 0.3333, but computes as 0.333333333. A decimal expression always has the value that it shows, which is right for
// results, strings, groups and PostgreSQL's dialect. Arithmetic and assignments ask for its unrounded form instead.
// A double is the other way round: it has all its digits, and is rounded for results, strings and comparisons.
extension TypeResolver {
  /// Whether all nodes have `_quotient`, `_divisor`, `_fixed`, `_nullif`, `_round_double` and `_numeric_text`.
  var hasExactFunctions: Bool { planner.image.featureLevel >= FeatureLevel.mysqlTables }

  var variableDigits: VariableDigits { VariableDigits(analyzer: analyzer) }

  /// A decimal that shows only the digits of this type.
  func shown(_ value: TypedExpression, as type: SQLType) -> TypedExpression {
    guard let scale = type.numericPrecision?.scale else {
      analyzer.dependencies.needsUnknownScale = true
      return retyped(value, type)
    }
    return call("_shown", [.text("_shown"), value, .integer(scale)], type, .mysqlCall)
  }

  /// The value with all its digits.
  package func unrounded(_ value: TypedExpression) -> TypedExpression {
    if value.kind == .double, scale(of: value) != nil { return retyped(value, value.type) }
    return withHiddenDigits(value) ?? value
  }

  /// A query whose results are assigned to variables.
  func unrounded(_ query: Query) -> Query { withHiddenDigits(query) ?? query }

  /// Computes a number from the unrounded values, and shows it as the type.
  func computing(
    _ type: SQLType, from values: [TypedExpression], _ body: ([TypedExpression]) throws(SQLError) -> TypedExpression
  ) throws(SQLError) -> TypedExpression {
    if let full = withHiddenDigits(values) ?? (type == .finestDecimal ? values : nil) {
      return shown(retyped(try body(full), .numeric), as: type)
    }
    let result = try body(values)
    return declaring(result.type == type ? result : retyped(result, type), as: commonDeclaredType(values, type))
  }

  /// nil unless the value is a decimal that may have more digits than it shows.
  func withHiddenDigits(_ value: TypedExpression) -> TypedExpression? {
    guard value.kind == .decimal else { return nil }
    switch value {
    case .call(let call): return call.signature.name == "_shown" ? call.arguments[1] : nil
    case .column(let relation, let index, _): return hiddenColumn(for: index, of: relation)
    case .coalesce(let items, _): return withHiddenDigits(items).map { .coalesce($0, .numeric) }
    case .caseWhen(let branches, let otherwise, _):
      guard let full = withHiddenDigits(branches.map(\.result) + [otherwise ?? .constant(.null, .numeric)]) else {
        return nil
      }
      return .caseWhen(
        zip(branches, full).map { .init(condition: $0.condition, result: $1) }, otherwise: full.last, .numeric)
    case .aggregate(var call) where ["min", "max"].contains(call.signature.name):
      guard let full = withHiddenDigits(call.arguments) else { return nil }
      analyzer.notes.shownArguments[full[0]] = call.arguments[0]
      (call.arguments, call.type) = (full, .numeric)
      return .aggregate(call)
    case .subquery(var subquery):
      guard let query = withHiddenDigits(subquery.query) else { return nil }
      subquery.query = query
      return .subquery(subquery)
    default: return nil
    }
  }

  func withHiddenDigits(_ values: [TypedExpression]) -> [TypedExpression]? {
    let full: [TypedExpression?] = values.map { withHiddenDigits($0) }
    return full.contains { $0 != nil } ? zip(full, values).map { $0 ?? $1 } : nil
  }

  private func withHiddenDigits(_ query: Query) -> Query? {
    guard case .select(var select) = query.body, select.distinct == .no, let full = withHiddenDigits(select.targets)
    else { return nil }
    select.targets = full
    var query = query.with(select)
    for (index, target) in full.enumerated() { query.columns[index].type = target.type }
    return query
  }

  /// An expression over the keys of WITH ROLLUP as they are shown: only these become NULL in the totals.
  func roundingKeys(_ keys: [TypedExpression], in value: TypedExpression) -> TypedExpression {
    if case .aggregate = value { return value }
    return keys.first { $0 == value || withHiddenDigits($0) == value }
      ?? value.mapChildren { roundingKeys(keys, in: $0) }
  }

  // MARK: Views and subqueries

  /// The query with the unrounded form of these columns as further columns, which names do not find.
  func addingHiddenColumns(for indexes: some Sequence<Int>, to query: Query) -> (query: Query, last: Int?) {
    guard var select = query.mergedSelect else { return (query, nil) }
    var (query, last) = (query, Int?.none)
    for index in indexes {
      // MariaDB merges no query that assigns variables.
      guard let full = withHiddenDigits(select.targets[index]), !query.assignsInRows else { continue }
      last = select.targets.firstIndex { $0 == full && $0.volatileSites == full.volatileSites } ?? select.targets.count
      guard last == select.targets.count else { continue }
      select.targets.append(full)
      query.columns.append(Query.Column(name: "", type: full.type))
    }
    return (query.with(select), last)
  }

  private func hiddenColumn(for index: Int, of relation: Int) -> TypedExpression? {
    guard let old = analyzer.query(ofRelation: relation),
      case (let query, let place?) = addingHiddenColumns(for: [index], to: old)
    else { return nil }
    // An entry of WITH has had its hidden columns from the start, because several relations can read it.
    if case .subquery = analyzer.rangeTable[relation].source {
      analyzer.rangeTable.replace(relation, .subquery(query))
      analyzer.addHiddenColumns(to: relation)
    }
    return .column(relation: relation, index: place, query.columns[place].type)
  }

  // MARK: Comparisons of doubles

  /// The scale at which two numbers are compared, if one is a double with digits beyond its declared scale.
  private func comparedScale(_ pair: [TypedExpression]) -> Int? {
    func isStored(_ value: TypedExpression) -> Bool { declaredType(of: value)?.length != nil }
    let isInexact = pair.contains { $0.kind == .double && ($0.type == .float4 || !isStored($0)) }
    guard isInexact, pair[0].type != pair[1].type || !pair.allSatisfy(isStored) else { return nil }
    return doubleType(from: pair)?.scale
  }

  /// Two operands of a comparison, without the digits that neither of them shows.
  func roundedAlike(_ pair: [TypedExpression]) throws(SQLError) -> [TypedExpression] {
    guard hasExactFunctions, let scale = comparedScale(pair) else { return pair }
    return try pair.map { value throws(SQLError) in
      try mysqlFunction("_round_double", [value, .integer(scale), .integer(0)])
    }
  }

  /// The comparison of such a column with a constant, as a range that an index can find; nil for other operands.
  func roundedRange(_ symbol: String, _ column: TypedExpression, _ other: TypedExpression) throws(SQLError)
    -> TypedExpression?
  {
    guard case .column = column, column.kind == .double, other.planParameter != nil,
      let scale = comparedScale([column, other]), let margin = Double("5e-\(scale + 1)")
    else { return nil }
    func test(_ symbol: String) throws(SQLError) -> TypedExpression {
      let bound = try arithmetic(symbol == "<" || symbol == ">=" ? "-" : "+", other, .constant(.real(margin), .float8))
      return try mysqlOperator(symbol, column, bound)
    }
    switch symbol {
    case "=": return .and([try test(">="), try test("<=")])
    case "<>": return .or([try test("<"), try test(">")])
    default: return try test(symbol)
    }
  }
}

extension Analyzer {
  /// Gives a relation the hidden columns that its query has.
  func addHiddenColumns(to id: Int) {
    let hidden = query(ofRelation: id)?.columns.dropFirst(rangeTable[id].columns.count) ?? []
    rangeTable.extend(id, with: hidden.map { RangeTable.Column(name: $0.name, type: $0.type) })
  }
}

extension Query {
  /// Its SELECT, if MariaDB would merge it into the outer query. Other subqueries fill a table, which rounds their values.
  var mergedSelect: Select? { isTemptable ? nil : mergeableSelect }

  /// The same regardless of a view's ALGORITHM.
  package var mergeableSelect: Select? {
    guard case .select(let select) = body, !select.from.isEmpty, !select.isGrouped, !select.hasWindows,
      select.distinct == .no, limit == nil, offset == nil
    else { return nil }
    return select
  }
}
