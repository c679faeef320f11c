import Metadata
import SQLTree
import SQLTypes

/// Indexed and generated values that call routines, and that the compute node must therefore compute (`ComputedValues`).
package struct ComputedExpressions: AnalyzerPart {
  package let analyzer: Analyzer

  /// The hidden column of an `IndexValue`. Only key checks can name it: they are internal, and not parsed from a text.
  func indexValueColumn(_ name: String, _ scope: Scope, at location: SourceLocation) throws(SQLError) -> Scope.Column? {
    guard planner.session.ignoresPolicies, location == -1,
      case .column(let id, _, _)? = scope.items.first?.columns.first?.expression,
      case .table(let table) = analyzer.rangeTable[id].source,
      let value = planner.image.indexes(of: table.id).computedValues.first(where: { $0.columnName == name })
    else { return nil }
    let type = try TableExpressions(table, planner).key(value.expression).type
    return Scope.Column(name: name, expression: analyzer.rangeTable.indexValue(value.number, type, of: id))
  }

  /// Like `TypedExpression.isImmutable`, but trusts the declarations of routines.
  package func isDeclaredImmutable(_ value: TypedExpression) -> Bool {
    switch value {
    case .nextValue: return false
    case .call(let call) where call.isRoutine:
      let called = planner.image.functions(named: call.signature.name).filter {
        analyzer.dependencies.called.contains($0.id)
      }
      guard !called.isEmpty, called.allSatisfy({ $0.volatility == .immutable }) else { return false }
    case .call(let call) where call.signature.volatility != .immutable: return false
    default: break
    }
    return value.children.allSatisfy(isDeclaredImmutable)
  }

  /// Refuses a new expression that calls routines, if writes could not compute it.
  package func checkIsComputable(over table: TableDefinition, _ relation: Int, at location: SourceLocation)
    throws(SQLError)
  {
    let subject = "a function that cannot be inlined in \(analyzer.clause.name)"
    try requireLevel(FeatureLevel.computedValues, for: subject, at: location)
    guard analyzer.rangeTable[relation].columns.count == table.columns.count else {
      throw unsupported("a system column beside \(subject)", at: location)
    }
  }

  /// Whether a function that could be inlined stays a call, because it is declared IMMUTABLE and its body is not. Shards must not
  /// compute it for a stored value, and a query must have the same call in order to find the index.
  func keepsCall(_ call: RoutineCall, withBody body: TypedExpression) -> Bool {
    guard call.function.volatility == .immutable, !body.isImmutable else { return false }
    if [.indexExpression, .indexPredicate, .generation].contains(analyzer.clause) { return true }
    guard analyzer.appliesPolicies || planner.session.ignoresPolicies else { return false }
    return body.relations.contains { id in
      guard analyzer.rangeTable.entries.indices.contains(id), case .table(let table) = analyzer.rangeTable[id].source
      else {
        return false
      }
      return planner.image.indexes(of: table.id).computedValues.contains { $0.expression.contains(call.function.name) }
    }
  }
}

extension AnalyzerPart {
  package var computed: ComputedExpressions { ComputedExpressions(analyzer: analyzer) }
}

extension RangeTable {
  /// Reads the hidden column of an `IndexValue`. With the plus, SQLite treats it like any other indexed expression.
  package mutating func indexValue(_ number: Int, _ type: SQLType, of relation: Int) -> TypedExpression {
    if let known = knownIndexValue(number, of: relation) { return known }
    extend(relation, with: [Column(name: IndexValue.columnName(number), type: type)])
    return indexValue(at: self[relation].columns.count - 1, of: relation)
  }

  private func indexValue(at place: Int, of relation: Int) -> TypedExpression {
    let type = self[relation].columns[place].type
    let column = TypedExpression.column(relation: relation, index: place, type)
    let signature = FunctionSignature(
      kind: .function, name: "index_value", argumentTypes: [type], resultType: type, isStrict: false,
      implementation: .inline("(+$1)"))
    return .call(.init(signature: signature, arguments: [column], type: type))
  }

  /// nil unless the statement reads it.
  package func knownIndexValue(_ number: Int, of relation: Int) -> TypedExpression? {
    self[relation].columns.firstIndex { $0.name == IndexValue.columnName(number) }.map {
      indexValue(at: $0, of: relation)
    }
  }
}
