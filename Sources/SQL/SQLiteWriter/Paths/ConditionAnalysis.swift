import SQLTypes

/// Finds the `KeyCondition`s that a condition has for one table, whatever its spelling.
package struct ConditionAnalysis {
  static let mirrored = ["=": "=", "<": ">", "<=": ">=", ">": "<", ">=": "<="]
  /// A longer OR is not analysed.
  static let maximumBranches = 16
  /// Nor is a longer list of values whose type is not the column's.
  private static let maximumConverted = 1000
  /// Nor is a longer list of rows divided into its columns, because a search tries all their combinations.
  private static let maximumRows = 64
  /// No time zone moves its clocks by more than this.
  private static let clockChangeMicroseconds = 25 * 3600 * 1_000_000

  package let relation: Int
  package let rangeTable: RangeTable
  /// False for pruning, which can also use comparisons by which SQLite searches no index, such as those of arrays.
  var needsIndex = true

  package init(relation: Int, rangeTable: RangeTable) { (self.relation, self.rangeTable) = (relation, rangeTable) }

  package func conditions(of conjuncts: [TypedExpression]) -> [KeyCondition] {
    conjuncts.enumerated().flatMap { place, conjunct -> [KeyCondition] in
      guard conjunct.freeRelations(rangeTable).contains(relation), !conjunct.isVolatile(rangeTable) else { return [] }
      return conditions(of: conjunct).map {
        var condition = $0
        (condition.source, condition.needs) = (place, $0.sql.freeRelations(rangeTable).subtracting([relation]))
        return condition
      }
    }
  }

  /// The columns, from 0, to which the conditions leave one value that depends on no row.
  package func fixedColumns(by conjuncts: [TypedExpression]) -> Set<Int> {
    Set(conditions(of: conjuncts).filter(\.needs.isEmpty).compactMap(\.fixedColumn))
  }

  /// Those of one condition, without `source` and `needs`.
  func conditions(of condition: TypedExpression) -> [KeyCondition] {
    switch condition {
    case .call(let call):
      return Self.mirrored[call.signature.name] == nil ? match(call) : [0, 1].flatMap { comparison(call, keyAt: $0) }
    case .inList(let key, let items, isNegated: false):
      guard items.allSatisfy({ isValue($0) && isComparable(key, $0) }) else { return [] }
      return own(key, .list, items, condition) + converted(key, "IN", items)
    case .quantified(let signature, isAll: false, let key, let array)
    where signature.isNativeEquality && isValue(array):
      guard case .array(let items, _) = array.unwrapped, items.allSatisfy({ !$0.type.isArray }) else {
        return own(key, .list, [], condition)
      }
      return own(key, .list, items, condition)
    case .distinct(let left, let right, isNegated: true, let equality) where equality.isNativeEquality:
      return [(left, right), (right, left)].filter { isValue($1) && isComparable($0, $1) }.flatMap {
        own($0.0, .null, [$0.1], condition)
      }
    case .isNull(let key, let isNegated)
    where key.type.composite == nil && (key.type.sqliteKeyFunction == nil || !needsIndex):
      return own(key, isNegated ? .notNull : .null, [], condition)
    case .column(_, _, .bool): return truth(of: condition, is: true)
    case .not(.isNull(let key, let isNegated)) where key.type.composite == nil:
      return implied(by: .isNull(key, isNegated: !isNegated))
    case .not(let value), .booleanTest(let value, .isFalse): return truth(of: value, is: false)
    case .booleanTest(let value, .isTrue): return implied(by: value)
    case .caseWhen(let branches, let otherwise, _): return cases(branches, otherwise)
    case .or: return alternatives(condition)
    case .subquery(let subquery): return membership(subquery)
    default: return []
    }
  }

  private func isKey(_ value: TypedExpression) -> Bool {
    if case .column(let id, _, let type) = value { return id == relation && !type.holdsNames }
    return value.relations == [relation] && value.isPushable
  }

  private func isValue(_ value: TypedExpression) -> Bool { !value.freeRelations(rangeTable).contains(relation) }

  private func isConstant(_ value: TypedExpression) -> Bool { value.freeRelations(rangeTable).isEmpty }

  /// Whether the value leaves the choice of the collation to the key.
  private func isComparable(_ key: TypedExpression, _ value: TypedExpression) -> Bool {
    value.type.sqliteCollation == key.type.sqliteCollation || value.relations.isEmpty && !value.type.isFolded
  }

  private func own(
    _ key: TypedExpression, _ kind: KeyCondition.Kind, _ values: [TypedExpression], _ sql: TypedExpression
  ) -> [KeyCondition] {
    guard isKey(key) else { return [] }
    let collation =
      switch kind {
      // SQLite's own operators know no language.
      case .lower, .upper: key.type.collation?.locale == nil ? key.type.sqliteOrderCollation : key.type.sqliteCollation
      case .notNull: key.type.sqliteCollation
      default: key.type.equalityCollation
      }
    return [KeyCondition(key: key.unwrapped, collation: collation, kind: kind, values: values, sql: sql)]
  }

  private func implied(by condition: TypedExpression, if tests: [TypedExpression] = []) -> [KeyCondition] {
    condition.conjuncts.flatMap(conditions).filter { $0.semiJoin == nil }.map { $0.implied(if: tests) }
  }

  /// An optional filter: `CASE WHEN $1 THEN name = $2 ELSE true END`.
  private func cases(_ branches: [TypedExpression.TypedBranch], _ otherwise: TypedExpression?) -> [KeyCondition] {
    guard branches.count <= Self.maximumBranches, branches.allSatisfy({ isConstant($0.condition) }) else {
      return branches.count == 1 && otherwise == nil ? implied(by: branches[0].condition) : []
    }
    var (found, passed) = ([KeyCondition](), [TypedExpression]())
    for branch in branches {
      found += implied(by: branch.result, if: passed + [branch.condition])
      passed.append(.booleanTest(branch.condition, .isNotTrue))
    }
    return found + (otherwise.map { implied(by: $0, if: passed) } ?? [])
  }

  private func truth(of column: TypedExpression, is truth: Bool) -> [KeyCondition] {
    guard case .column = column else { return [] }
    let sql = TypedExpression.inline(truth ? "($1 = 1)" : "($1 = 0)", [column])
    return own(column, .equal, [.constant(.boolean(truth), .bool)], sql).map { $0.implied() }
  }

  // MARK: Comparisons

  private func comparison(_ call: TypedExpression.Call, keyAt side: Int) -> [KeyCondition] {
    guard call.signature.kind == .infixOperator, call.arguments.count == 2, isKey(call.arguments[side]),
      let name = side == 0 ? call.signature.name : Self.mirrored[call.signature.name]
    else { return [] }
    let (key, value) = (call.arguments[side], call.arguments[1 - side])
    // An optional filter: `name = coalesce($1, name)`.
    if case .coalesce(let items, _) = value.unwrapped, items.count == 2, items[1].unwrapped == key.unwrapped,
      isConstant(items[0])
    {
      var given = call
      given.arguments[1 - side] = items[0]
      return comparison(given, keyAt: side).map { $0.implied(if: [.isNull(items[0], isNegated: true)]) }
    }
    guard isValue(value) else { return [] }
    if value.type.oid == SQLType.timestamptz.oid, key.type.oid != value.type.oid { return localTime(key, name, value) }
    let kind: KeyCondition.Kind =
      name == "=" ? .equal : name.hasPrefix(">") ? .lower(isStrict: name == ">") : .upper(isStrict: name == "<")
    if let mixed = ComparisonOperators.mixedDates.first(where: {
      $0.narrow.oid == value.type.oid && $0.wide.oid == key.type.oid
    }), !call.isRoutine {
      let bound = TypedExpression.inline(
        "\(mixed.conversion)($1)", [value], key.type, isStable: mixed.wide == .timestamptz)
      return own(key, kind, [bound], .call(call))
    }
    if name != "=", let language = call.signature.language, key.unwrapped.type.sqliteCollation == nil {
      let collation = language.sqliteLanguageName
      return [
        KeyCondition(
          key: key.unwrapped, collation: collation, language: language, kind: kind, values: [value], sql: .call(call))
      ]
    }
    let isSameType = key.type.oid == value.type.oid
    let isSearchable = call.signature.isNativeComparison || isSameType && key.type.sqliteKeyFunction != nil
    guard isSearchable || !needsIndex && isSameType && !call.isRoutine, isComparable(key, value),
      name == "=" || !call.signature.hasLanguage
    else { return [] }
    var found = own(key, kind, [value], .call(call))
    for place in found.indices { found[place].isSearchable = isSearchable }
    return isSearchable ? found + converted(key, name, [value]) + (name == "=" ? printed(key, as: value) : []) : found
  }

  /// `id::text = name` implies `id = name::int`. Generic foreign keys of ORMs join so.
  private func printed(_ key: TypedExpression, as text: TypedExpression) -> [KeyCondition] {
    guard let column = key.printedInteger, case .column(relation, _, let type) = column, !text.type.isFolded else {
      return []
    }
    let number = TypedExpression.inline("CAST($1 AS INTEGER)", [text], type)
    let sql = TypedExpression.Call(signature: .storedEquality(of: type), arguments: [column, number], type: .bool)
    return own(column, .equal, [number], .call(sql)).map { $0.implied() }
  }

  /// What a comparison of a converted column implies for the column itself: `id = 7.0`, and MySQL's `name = BINARY 'a'`.
  private func converted(_ key: TypedExpression, _ name: String, _ values: [TypedExpression]) -> [KeyCondition] {
    guard case .call(let call) = key, let column = call.convertedValue,
      case .column(relation, let index, let type) = column,
      type == rangeTable[relation].columns[index].type, values.allSatisfy(isConstant),
      values.count <= Self.maximumConverted
    else { return [] }
    let isPoint = name == "=" || name == "IN"
    let bounds: [TypedExpression]
    var tests: [TypedExpression] = []
    if [.int2, .int4, .int8].contains(type), call.type == .numeric || call.type == .float8 {
      // CAST cuts off the fraction, and saturates (sqlite.org/lang_expr.html#castexpr). These three are stored as texts.
      let special = "WHEN 'NaN' THEN 1e19 WHEN 'Infinity' THEN 1e19 WHEN '-Infinity' THEN -1e19"
      bounds = values.map { .inline("CAST(CASE CAST($1 AS TEXT) \(special) ELSE $1 END AS INTEGER)", [$0], type) }
      // Beyond 2^53, several integers are the same float.
      if type == .int8, call.type == .float8 { tests = bounds.map { .inline("($1 BETWEEN -9e15 AND 9e15)", [$0]) } }
    } else if isPoint, call.type == .bytea, !type.hasLatin1Bytes,
      [SQLType.text.oid, SQLType.varchar.oid].contains(type.oid)
    {
      bounds = values.map { .inline("CAST($1 AS TEXT)", [$0], type) }
    } else {
      return []
    }
    let isLower = name.hasPrefix(">")
    let kind: KeyCondition.Kind =
      name == "IN" ? .list : isPoint ? .equal : isLower ? .lower(isStrict: false) : .upper(isStrict: false)
    let sql: TypedExpression =
      name == "IN"
      ? .inList(column, bounds, isNegated: false)
      : .inline("($1 \(isPoint ? "" : isLower ? ">" : "<")= $2)", [column] + bounds)
    return own(column, kind, bounds, sql).map { $0.implied(if: tests) }
  }

  /// A date or a timestamp that is compared with a `timestamptz` lies near the local time of that.
  private func localTime(_ key: TypedExpression, _ name: String, _ moment: TypedExpression) -> [KeyCondition] {
    guard key.type.oid == SQLType.date.oid || key.type.oid == SQLType.timestamp.oid else { return [] }
    let (local, margin) =
      key.type.oid == SQLType.date.oid
      ? ("pg_timestamptz_to_date($2)", 1) : ("pg_timestamptz_to_timestamp($2)", Self.clockChangeMicroseconds)
    func bound(_ kind: KeyCondition.Kind, _ comparison: String, _ sql: String) -> [KeyCondition] {
      let value = TypedExpression.inline("(\(sql))", [moment, moment], key.type, isStable: true)
      return own(key, kind, [value], .inline("($1 \(comparison) \(sql))", [key, moment]))
    }
    let lower = bound(.lower(isStrict: false), ">=", "\(local) - \(margin)")
    let upper = bound(.upper(isStrict: false), "<=", "\(local) + \(margin)")
    return ((name.hasPrefix("<") ? [] : lower) + (name.hasPrefix(">") ? [] : upper)).map { $0.implied() }
  }

  /// Patterns with a literal beginning, and addresses within a network.
  private func match(_ call: TypedExpression.Call) -> [KeyCondition] {
    guard call.arguments.count == 2, !call.isRoutine else { return [] }
    let side = call.signature.name.hasPrefix(">>") ? 1 : 0
    let (key, value) = (call.arguments[side], call.arguments[1 - side])
    guard isKey(key), isConstant(value) else { return [] }
    if call.signature.argumentTypes == [.inet, .inet], ["<<", "<<=", ">>", ">>="].contains(call.signature.name) {
      let test = TypedExpression.isNull(value, isNegated: true)
      return narrow(key, from: "pg_bound_network($2, 0)", to: "pg_bound_network($2, 1)", value, if: test)
    }
    let prefix: String
    switch call.signature.implementation {
    case .sqlite("pg_like"): prefix = "pg_bound_like($2)"
    case .sqlite("pg_starts_with"): prefix = "$2"
    case _ where call.signature.isRegularExpressionMatch: prefix = "pg_bound_regex($2)"
    default: return []
    }
    // Tablets order other texts by more than their code points.
    guard [SQLType.text.oid, SQLType.varchar.oid].contains(key.unwrapped.type.oid), !key.type.isFolded,
      !key.unwrapped.type.isFolded
    else { return [] }
    let test = TypedExpression.inline("(\(prefix) <> '')", [value, value])
    return narrow(key, from: prefix, to: "pg_bound_behind(\(prefix))", value, if: test)
  }

  /// The bounds are SQL in which $2 is the value. The upper one is outside the range.
  private func narrow(
    _ key: TypedExpression, from lower: String, to upper: String, _ value: TypedExpression, if test: TypedExpression
  ) -> [KeyCondition] {
    let bounds = [lower, upper].map { TypedExpression.inline($0, [value, value], key.unwrapped.type) }
    let range = TypedExpression.inline("($1 >= \(lower) AND $1 < \(upper))", [key, value])
    return own(key, .narrow, bounds, range).map { $0.implied(if: [test]) }
  }

  // MARK: OR

  /// Divides an optional filter, such as `$1 IS NULL OR name = $1`, into the filter and the test under which it applies.
  /// Other conditions stay as they are.
  func requiring(_ condition: TypedExpression) -> (filter: TypedExpression, tests: [TypedExpression]) {
    guard case .or = condition, case let all = condition.disjuncts, case let constants = all.filter(isConstant),
      (1..<all.count).contains(constants.count), !condition.isVolatile(rangeTable)
    else { return (condition, []) }
    let branches = all.filter { !isConstant($0) }
    return (branches.count == 1 ? branches[0] : .or(branches), [.booleanTest(.or(constants), .isNotTrue)])
  }

  private func alternatives(_ condition: TypedExpression) -> [KeyCondition] {
    let (filter, tests) = requiring(condition)
    if !tests.isEmpty { return implied(by: filter, if: tests) }
    if let list = list(condition.disjuncts, condition) { return [list] }
    return RowBound(condition, self).map { [$0.condition] } ?? []
  }

  /// `a = 1 OR a = 2`, which SQLite takes for a list.
  private func list(_ branches: [TypedExpression], _ condition: TypedExpression) -> KeyCondition? {
    let equalities = branches.compactMap(plainComparison).filter { $0.kind == .equal }
    guard equalities.count == branches.count, var list = equalities.first,
      equalities.allSatisfy({ $0.key == list.key && $0.collation == list.collation })
    else { return nil }
    (list.kind, list.values) = (.list, equalities.flatMap(\.values))
    let marks = list.values.indices.map { "$\($0 + 2)" }.joined(separator: ", ")
    list.sql = .inline("($1 IN (\(marks)))", [list.key] + list.values)
    return list.implied()
  }

  /// The condition itself, if it compares a column with one value, by the column's own collation or by a language.
  func plainComparison(_ condition: TypedExpression) -> KeyCondition? {
    guard case .call = condition, let found = conditions(of: condition).first, !found.isImplied,
      case .column(_, _, let type) = found.key, found.collation == type.sqliteCollation || found.language != nil,
      type.sqliteKeyFunction == nil
    else { return nil }
    return found
  }

  // MARK: Subqueries

  private func membership(_ subquery: TypedSubquery) -> [KeyCondition] {
    if let join = SemiJoin(subquery, of: relation, rangeTable) {
      return join.pairs.flatMap { own($0.key, .list, [], join.asMembership) }.map {
        var condition = $0
        (condition.semiJoin, condition.isImplied) = (join, subquery.kind == .exists)
        return condition
      }
    }
    guard case .compare(let keys, let operators, isAll: false) = subquery.kind,
      operators.allSatisfy(\.isNativeEquality),
      !QueryWalker.outerRelations(of: subquery.query, rangeTable).contains(relation)
    else { return [] }
    let rows = if case .values(let rows) = subquery.query.body { rows } else { [[TypedExpression]]() }
    return keys.enumerated().flatMap { place, key in
      let values = rows.map { $0[place] }
      let areKnown = values.allSatisfy { isConstant($0) && isComparable(key, $0) }
      guard !Self.isSearchable(key, inRowWith: keys[0]) else {
        return own(key, .list, areKnown ? values : [], .subquery(subquery))
      }
      guard areKnown, (1...Self.maximumRows).contains(values.count) else { return [] }
      return own(key, .list, values, .inList(key, values, isNegated: false)).map { $0.implied() }
    }
  }

  /// SQLite tests each key of a row against an index by the affinity of the first one (`sqlite3IndexAffinityOk`).
  private static func isSearchable(_ key: TypedExpression, inRowWith first: TypedExpression) -> Bool {
    let (own, tested) = (key.type.sqliteColumnType, first.type.sqliteColumnType)
    return tested == "BLOB" || own == tested || Set([own, tested]) == ["INTEGER", "REAL"]
  }
}

extension TypedExpression.Call {
  /// The argument of a cast, in either dialect.
  fileprivate var convertedValue: TypedExpression? {
    if isCast { return arguments[0] }
    let isMySQL = [.mysqlCall, .mysqlBrief].contains(signature.implementation)
    return isMySQL && arguments.first?.literal?.textValue == "_convert" ? arguments[1] : nil
  }
}

extension FunctionSignature {
  /// Whether it is `~` for texts.
  var isRegularExpressionMatch: Bool {
    name == "~" && argumentTypes == [.text, .text]
      && [.sqlite("pg_regex"), .inline("pg_regex($1, '\(RegularExpression.postgresPrefix)' || $2)")].contains(
        implementation)
  }
}
