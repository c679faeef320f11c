import Metadata
import SQLTypes

/// MySQL's MATCH as a number. A rank depends on how rare each word is in the whole table, which takes a subquery.
/// So a condition that only asks whether a row matches keeps the plain function `match`, which an index can serve.
struct MatchRanks: AnalyzerPart {
  let analyzer: Analyzer

  /// From this size on, a table's rows are not counted for each search. InnoDB always uses an estimate.
  private static let estimatedRows = 10_000

  private var applies: Bool { analyzer.notes.hasMatch && planner.image.featureLevel >= FeatureLevel.mysqlFunctions }

  /// A call of MATCH. In WHERE and ON, `condition` decides later whether it needs its rank.
  func call(_ arguments: [TypedExpression]) throws(SQLError) -> TypedExpression {
    analyzer.notes.hasMatch = true
    let match = try typing.mysqlFunction("match", arguments)
    let isPlain =
      [.whereClause, .joinOn, .check, .generation].contains(analyzer.clause) || analyzer.isInOlderExpression
    return applies && !isPlain ? ranked(match) : match
  }

  /// The condition with ranks wherever it uses MATCH as a number.
  func condition(_ value: TypedExpression) -> TypedExpression {
    guard applies, value.testedMatch == nil else { return value }
    guard value.matchArguments == nil else { return ranked(value) }
    let result = value.mapChildren(condition)
    guard case .call(let call) = value, [">", ">=", "<>"].contains(call.signature.name),
      let arguments = call.arguments[0].matchArguments, let matches = try? typing.truth(call.arguments[0])
    else { return result }
    guard case .real(let bound)? = call.arguments[1].literal else {
      analyzer.dependencies.needsLiterals = true
      return result
    }
    // Only in boolean mode can a rank be negative.
    if bound == 0, call.signature.name != ">=" {
      return arguments[1] == .integer(0) ? matches : .and([matches, result])
    }
    return bound > 0 && call.signature.name != "<>" ? .and([matches, result]) : result
  }

  /// Without ORDER BY, a search returns the best match first.
  func order(of select: Select) -> [SortKey] {
    guard applies, !select.isGrouped, !select.hasWindows,
      !select.from.flatMap(\.relations).contains(where: isRecursive),
      let match = select.condition?.conjuncts.lazy.compactMap(\.testedMatch).first
    else { return [] }
    let shown = select.targets.first { $0.arguments(of: "_match_rank")?.dropFirst() == match.matchArguments?[...] }
    return [SortKey(expression: shown ?? ranked(match), isDescending: true, nullsFirst: false)]
  }

  /// The terms of a recursion cannot be sorted.
  private func isRecursive(_ relation: Int) -> Bool {
    guard case .commonTable = analyzer.rangeTable[relation].source else { return false }
    return analyzer.query(ofRelation: relation) == nil
  }

  private func ranked(_ match: TypedExpression) -> TypedExpression {
    guard let arguments = match.matchArguments else { return match }
    return function("_match_rank", [weights(arguments) ?? .text("")] + arguments, .float8)
  }

  /// A subquery for the weights of the words; nil unless a constant query searches the columns of one table.
  private func weights(_ arguments: [TypedExpression]) -> TypedExpression? {
    let (search, origins) = (Array(arguments.prefix(2)), arguments.dropFirst(2).compactMap(origin))
    guard search[0].relations.isEmpty, !search[0].isVolatile, origins.count == arguments.count - 2,
      let table = origins.first?.table, origins.allSatisfy({ $0.table.id == table.id })
    else { return nil }
    // Only the rows that row security shows count, because the weights would give away the words of the others.
    let outer = exchange(&analyzer.context.viewOwner, with: origins[0].viewOwner)
    defer { analyzer.context.viewOwner = outer }
    guard let id = visibleRows(of: table), let rowCount = rowCount(table) else { return nil }
    let columns = origins.map { typing.retyped(analyzer.writes.column($0.index, of: id), .text) }
    let words = (try? typing.apply("_match_words", search, .text)) ?? search[0]
    let condition = try? typing.truth(function("match", [words, .integer(1)] + columns, .float8))
    let hits = aggregate(
      "string_agg", [function("_match_hits", search + columns, .text), .text(" ")], of: id, where: condition)
    return scalar(Select(targets: [function("_match_weights", search + [hits, rowCount], .text)]))
  }

  private func visibleRows(of table: TableDefinition) -> Int? {
    try? analyzer.addReadTable(table, with: [], name: table.name)
  }

  private func rowCount(_ table: TableDefinition) -> TypedExpression? {
    if let rows = planner.image.statistics(of: table.id)?.rowCount, rows >= Self.estimatedRows,
      analyzer.policies(of: table) == nil
    {
      return .integer(Int(rows))
    }
    return visibleRows(of: table).map { aggregate("count", [], of: $0, where: nil) }
  }

  /// The table's column that a value shows, and the owner of the view whose policies apply to it.
  private func origin(_ value: TypedExpression) -> (table: TableDefinition, index: Int, viewOwner: ObjectID?)? {
    guard case .column(let relation, let index, _) = value.unwrapped else { return nil }
    if let read = analyzer.origins[relation].securedRead { return (read.table, index, read.viewOwner) }
    guard case .table(let table) = analyzer.rangeTable[relation].source else {
      return analyzer.query(ofRelation: relation)?.mergedSelect?.targets.dropFirst(index).first.flatMap(origin)
    }
    return (table, index, analyzer.context.viewOwner)
  }

  private func aggregate(_ name: String, _ arguments: [TypedExpression], of id: Int, where condition: TypedExpression?)
    -> TypedExpression
  {
    guard let signature = catalog.functions(named: name).first(where: { $0.argumentTypes == arguments.map(\.type) })
    else {
      preconditionFailure("the catalog lacks \(name)")
    }
    let call = TypedExpression.AggregateCall(
      signature: signature, arguments: arguments, isStar: arguments.isEmpty, isDistinct: false, orderBy: [],
      type: signature.resultType)
    return scalar(Select(targets: [.aggregate(call)], from: [.relation(id)], condition: condition, hasAggregates: true))
  }

  private func scalar(_ select: Select) -> TypedExpression {
    .subquery(TypedSubquery(kind: .scalar, query: Query(select)))
  }

  private func function(_ name: String, _ arguments: [TypedExpression], _ type: SQLType) -> TypedExpression {
    typing.call(name, [.text(name)] + arguments, type, .mysqlCall)
  }
}

extension TypedExpression {
  fileprivate func arguments(of name: String) -> [TypedExpression]? {
    guard case .call(let call) = unwrapped, call.signature.name == name, call.signature.implementation == .mysqlCall
    else { return nil }
    return Array(call.arguments.dropFirst())
  }

  /// The query, the mode and the columns of a plain MATCH.
  fileprivate var matchArguments: [TypedExpression]? { arguments(of: "match") }

  /// The MATCH whose truth this is.
  fileprivate var testedMatch: TypedExpression? {
    guard type == .bool, let value = arguments(of: "_convert")?.first, value.matchArguments != nil else { return nil }
    return value
  }
}
