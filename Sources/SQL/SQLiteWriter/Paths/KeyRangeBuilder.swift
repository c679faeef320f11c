import SQLTypes

/// Turns the `KeyCondition`s of a table into `KeyRanges`. It keeps those whose values the compute node can compute.
package struct KeyRangeBuilder {
  /// The key that a condition concerns, and the condition in the form for that key; nil if it concerns none.
  package typealias Match = (KeyCondition) -> (column: Int, type: SQLType, condition: KeyCondition)?
  private typealias Alternatives = [[(range: KeyRanges.Condition, source: KeyCondition)]]

  /// Conditions with more alternatives are ignored.
  private static let maximumAlternatives = 64
  /// So are longer lists, if a value must be computed.
  private static let maximumComputed = 512
  /// Values of these types need no session, because no setting affects them.
  private static let plainTypes = Set(
    [SQLType.text, .varchar, .citext, .asciiCitext, .bool, .int2, .int4, .int8, .numeric, .bytea, .uuid, .mysqlUUID]
      .map(\.oid))
  /// Types whose values are stored in the same form.
  private static let alikeTypes: [[SQLType]] = [
    [.int2, .int4, .int8, .oid, .xid8], [.text, .varchar, .bpchar, .name], [.float4, .float8],
  ]

  private var analysis: ConditionAnalysis
  package private(set) var ranges: KeyRanges
  /// For each conjunct that has given ranges: its alternatives.
  package private(set) var used: [[[KeyCondition]]] = []

  package init(_ table: FilteredTable, _ match: Match) {
    (analysis, ranges) = (table.analysis, KeyRanges(evaluate: table.evaluate))
    analysis.needsIndex = false
    for (place, conjunct) in table.conjuncts.enumerated() {
      guard let some = alternatives(conjunct, known: table.conditions.filter { $0.source == place }, match),
        ranges.alternatives.count * some.count <= Self.maximumAlternatives
      else { continue }
      ranges.alternatives = ranges.alternatives.flatMap { head in some.map { head + $0.map(\.range) } }
      used.append(some.map { $0.map(\.source) })
    }
  }

  /// - Parameter known: what the analysis has found for it already.
  private func alternatives(_ condition: TypedExpression, known: [KeyCondition] = [], _ match: Match) -> Alternatives? {
    switch condition {
    case .and(let items):
      var all: Alternatives = [[]]
      for some in items.compactMap({ alternatives($0, match) })
      where all.count * some.count <= Self.maximumAlternatives {
        all = all.flatMap { head in some.map { head + $0 } }
      }
      return all[0].isEmpty ? nil : all
    case .or(let items) where items.count <= Self.maximumAlternatives:
      let branches = items.compactMap { alternatives($0, match) }
      if branches.count == items.count, case let all = Array(branches.joined()),
        (1...Self.maximumAlternatives).contains(all.count)
      {
        return all
      }
    default: break
    }
    let found = (known.isEmpty ? analysis.conditions(of: condition) : known).compactMap { match($0.withoutNulls) }
    let all = found.flatMap { column, type, condition -> Alternatives.Element in
      let premise = computed(condition.tests)
      guard premise != nil || condition.tests.isEmpty else { return [] }
      return tests(condition, type).map { (KeyRanges.Condition(column: column, test: $0, premise: premise), condition) }
    }
    return all.isEmpty ? nil : [all]
  }

  private func tests(_ condition: KeyCondition, _ type: SQLType) -> [KeyRanges.Test] {
    if condition.kind == .null { return [.isNull] }
    if condition.values.isEmpty, case .quantified(_, _, _, let array) = condition.sql {
      if case .array([], _) = array.unwrapped { return [.among([])] }
      if let plain = array.uuidsBeforeCast?.planParameter { return [.element(plain, .convertedUUID)] }
      guard let element = array.type.elementType, Self.isStored(element, like: type), type.oid != SQLType.bpchar.oid,
        let form = KeyRanges.ElementForm(element), let value = operands([array])?.first
      else { return [] }
      return [.element(value, form)]
    }
    guard !condition.values.isEmpty, condition.values.allSatisfy({ Self.isStored($0.type, like: type) }) else {
      return []
    }
    func bound(_ comparison: KeyRanges.Comparison, _ place: Int = 0) -> [KeyRanges.Test] {
      // Partition bounds are ordered by code point. Those of `char(n)` ignore trailing blanks, which count in a text.
      guard condition.language == nil, type.oid != SQLType.bpchar.oid || condition.values[place].type.oid == type.oid
      else { return [] }
      return (operands([condition.values[place]]) ?? []).map { .compare(comparison, $0) }
    }
    switch condition.kind {
    case .equal, .list:
      return operands(condition.values).map { [condition.values.count == 1 ? .equal($0[0]) : .among($0)] } ?? []
    case .lower(let isStrict): return bound(isStrict ? .greater : .greaterOrEqual)
    case .upper(let isStrict): return bound(isStrict ? .less : .lessOrEqual)
    case .narrow: return bound(.greaterOrEqual) + bound(.less, 1)
    case .null, .notNull: return []
    }
  }

  package static func isStored(_ type: SQLType, like key: SQLType) -> Bool {
    if type.isFolded, type.folding != key.folding { return false }
    return type.oid == key.oid
      || alikeTypes.contains { alike in [type, key].allSatisfy { type in alike.contains { $0.oid == type.oid } } }
  }

  // MARK: Values

  /// Whether all these conditions on parameters are true; nil if there are none, or the compute node cannot tell.
  package func computed(_ tests: [TypedExpression]) -> PlanParameter? {
    TypedExpression.all(tests).flatMap { row([.booleanTest($0, .isTrue)]) }
  }

  private func operands(_ values: [TypedExpression]) -> [PlanParameter]? {
    let given = values.compactMap { value -> PlanParameter? in
      if value.type == .bpchar, let padded = value.beforeBlanks?.planParameter { return .mysqlCall("rtrim", [padded]) }
      return value.planParameter ?? value.uuidsBeforeCast?.planParameter.map { .mysqlCall("_uuid", [$0]) }
    }
    if given.count == values.count { return given }
    if let row = row(values) { return [row] }
    guard values.count <= Self.maximumAlternatives else { return nil }
    let mixed = values.compactMap { $0.planParameter ?? sessionValue($0) }
    return mixed.count == values.count ? mixed : nil
  }

  /// See `SessionValues`.
  private func sessionValue(_ value: TypedExpression) -> PlanParameter? {
    let isUnfit = value.contains { part in
      switch part {
      case .column, .aggregate, .window: true
      case .subquery(let subquery): !subquery.query.hasOnlyTargets
      default: false
      }
    }
    let writer = SQLWriter(rangeTable: analysis.rangeTable, place: .storage, tables: [:])
    guard !isUnfit, !value.isVolatile, var local = try? writer.localExpression(value, isStable: true) else {
      return nil
    }
    local.needsSession = true
    return .expression(local)
  }

  private func row(_ values: [TypedExpression]) -> PlanParameter? {
    guard values.count <= Self.maximumComputed, !values.contains(where: { $0.contains(Self.needsShard) }) else {
      return nil
    }
    var writer = SQLWriter(rangeTable: analysis.rangeTable, place: .storage, tables: [:])
    guard let text = try? writer.list(values).joined(separator: ", ") else { return nil }
    return .expression(LocalExpression(sql: text.plain, parameters: writer.parameters(of: text), isStable: true))
  }

  /// Whether this part of a value depends on rows or on the session.
  private static func needsShard(_ part: TypedExpression) -> Bool {
    func isPlain(_ type: SQLType) -> Bool { plainTypes.contains((type.elementType ?? type).oid) }
    switch part {
    case .constant, .parameter, .and, .or, .not, .isNull, .booleanTest, .coalesce, .caseWhen, .inList, .collate:
      return false
    case .array(_, let type): return !isPlain(type)
    case .call(let call):
      guard call.signature.volatility == .immutable, !PlannerFunctions.isComputeNodeOnly(call), !call.arguments.isEmpty
      else { return true }
      let keepsValues = call.isFromAnalysis || call.signature.isNativeComparison || part.unwrapped != part
      return !keepsValues
        && !(call.arguments.allSatisfy { isPlain($0.type) } && (isPlain(call.type) || call.type == .float8))
    default: return true
    }
  }
}

extension KeyCondition {
  /// For `KeyRangeBuilder.Match`: nil unless it compares one of these columns by the column's own rules.
  package func on(_ columns: some Collection<Int>) -> (column: Int, type: SQLType, condition: KeyCondition)? {
    guard case .column(_, let index, let type) = key, columns.contains(index) else { return nil }
    // Equal bytes are equal by any collation.
    let isOwn =
      collation == nil && kind.isPoint || collation == type.sqliteCollation || collation == type.sqliteOrderCollation
    return isOwn ? (index, type, self) : nil
  }

  /// IS NOT DISTINCT FROM as an equality, for a value that is not NULL. The kind `null` then stands only for IS NULL.
  fileprivate var withoutNulls: KeyCondition {
    guard kind == .null, let value = values.first, value.planParameter != .constant(.null) else { return self }
    var equality = implied(if: [.isNull(value, isNegated: true)])
    equality.kind = .equal
    return equality
  }
}
