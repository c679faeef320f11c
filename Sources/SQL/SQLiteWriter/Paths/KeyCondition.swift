import SQLTypes

/// What a condition says about one value of a table's rows, in a form by which SQLite searches an index on that value.
package struct KeyCondition {
  package enum Kind: Equatable {
    case equal, list, notNull
    /// IS NULL, or IS NOT DISTINCT FROM a value.
    case null
    case lower(isStrict: Bool)
    case upper(isStrict: Bool)
    /// Both bounds of a range that is likely narrow, such as the texts with a prefix.
    case narrow

    /// Whether the index's next key can be searched too.
    package var isPoint: Bool { self == .equal || self == .list || self == .null }
  }

  /// A column or an expression, without casts that keep its stored form.
  package var key: TypedExpression
  /// The collation by which it is compared.
  var collation: String?
  /// Set for a bound if that collation is a language's.
  var language: TextCollation?
  package var kind: Kind
  /// What the key is compared with; empty if that is unknown. A `narrow` range includes the first, and ends before the second.
  package var values: [TypedExpression] = []
  package var sql: TypedExpression
  /// Whether the query lacks `sql`, which only follows from its condition.
  package var isImplied = false
  /// See `ConditionAnalysis.needsIndex`.
  package var isSearchable = true
  /// It follows only if these conditions on the parameters are true.
  package var tests: [TypedExpression] = []
  /// The other relations that `sql` names.
  var needs: Set<Int> = []
  /// The place of its condition among those of the query.
  package var source = 0
  var semiJoin: SemiJoin?
  /// Whether `sql` bounds the next keys too: see `RowBound`.
  var spansKeys = false

  /// Whether a path may be unable to use it, or be better off without it.
  var isOptional: Bool { !tests.isEmpty || semiJoin != nil }

  /// Whether it only tests a flag or for NULL, which most rows may pass.
  var isFlag: Bool { if case .isNull = sql { true } else { key.type == .bool } }

  /// The column, from 0, if the condition leaves it one value.
  package var fixedColumn: Int? {
    guard kind == .equal, tests.isEmpty, case .column(_, let index, let type) = key, collation == type.sqliteCollation
    else { return nil }
    return index
  }

  /// The column, from 0, if the condition leaves it only values that the statement lists and that depend on no row.
  var listedColumn: Int? {
    guard kind == .equal || kind == .list, tests.isEmpty, !values.isEmpty, !(isImplied && isFlag),
      case .column(_, let index, _) = key, values.allSatisfy(\.relations.isEmpty)
    else { return nil }
    return index
  }

  /// The same as a consequence of a larger condition.
  func implied(if tests: [TypedExpression] = []) -> KeyCondition {
    var condition = self
    (condition.isImplied, condition.tests) = (true, tests + self.tests)
    return condition
  }
}

extension TypedExpression {
  /// SQLite's SQL, with $1, $2 … for the arguments.
  package static func inline(
    _ sql: String, _ arguments: [TypedExpression], _ type: SQLType = .bool, isStable: Bool = false
  ) -> TypedExpression {
    let signature = FunctionSignature(
      kind: .function, name: "inline", argumentTypes: arguments.map(\.type), resultType: type, isStrict: false,
      volatility: isStable ? .stable : .immutable, implementation: .inline(sql))
    return .call(Call(signature: signature, arguments: arguments, type: type))
  }

  /// `(values) IN (rows)`, for values that SQLite compares as they are stored.
  package static func among(_ values: [TypedExpression], _ rows: Query) -> TypedExpression {
    let operators = values.map { FunctionSignature.storedEquality(of: $0.type) }
    return .subquery(TypedSubquery(kind: .compare(values, operators, isAll: false), query: rows))
  }

  /// The relations that it names, except those of its own subqueries.
  package func freeRelations(_ rangeTable: RangeTable) -> Set<Int> {
    hasSubquery ? QueryWalker.outerRelations(of: self, rangeTable) : relations
  }

  /// The column of `id::text`, if that is an integer.
  package var printedInteger: TypedExpression? {
    guard case .call(var call) = unwrapped, !type.isFolded else { return nil }
    // That of varchar(20), which holds any integer.
    let leastWholeModifier: Int32 = 24
    if call.signature.implementation == .sqlite("pg_modify_varchar"), call.type.modifier >= leastWholeModifier,
      case .call(let inner) = call.arguments[0].unwrapped
    {
      call = inner
    }
    guard call.isCast, [SQLType.text.oid, SQLType.varchar.oid].contains(call.type.oid),
      case .column(_, _, let type) = call.arguments[0], [.int2, .int4, .int8].contains(type)
    else { return nil }
    return call.arguments[0]
  }

  /// The operands of OR.
  var disjuncts: [TypedExpression] { if case .or(let items) = self { items.flatMap(\.disjuncts) } else { [self] } }

  /// The conditions on parameters under which an expression of a query equals this one of an index; nil if it never does.
  func tests(toEqual given: TypedExpression) -> [TypedExpression]? {
    switch (unwrapped, given.unwrapped) {
    case (.column(let left, let leftIndex, _), .column(let right, let rightIndex, _)):
      return left == right && leftIndex == rightIndex ? [] : nil
    case (.constant(let left, _), .constant(let right, _)): return left == right ? [] : nil
    case (.constant, .parameter): return [.inline("($1 = $2)", [given.unwrapped, unwrapped])]
    case (.call(let left), .call(let right)):
      guard left.signature.implementation == right.signature.implementation, left.type.oid == right.type.oid,
        left.argumentTypes.elementsEqual(
          right.argumentTypes,
          by: {
            $0.oid == $1.oid && $0.sqliteOrderCollation == $1.sqliteOrderCollation
          })
      else { return nil }
      let all = zip(left.arguments, right.arguments).compactMap { $0.tests(toEqual: $1) }
      return all.count == left.arguments.count ? all.flatMap(\.self) : nil
    case (.isNull(let left, let isNegated), .isNull(let right, let isAlsoNegated)):
      return isNegated == isAlsoNegated ? left.tests(toEqual: right) : nil
    default: return unwrapped == given.unwrapped ? [] : nil
    }
  }
}

extension TypedExpression.Call {
  /// Whether `TypedExpression.inline` has made it.
  var isFromAnalysis: Bool { signature.name == "inline" && !isRoutine }
}

extension FunctionSignature {
  /// SQLite's own `=`.
  static func storedEquality(of type: SQLType) -> FunctionSignature {
    FunctionSignature(
      kind: .infixOperator, name: "=", argumentTypes: [type, type], resultType: .bool,
      implementation: .inline("($1 = $2)"))
  }
}
