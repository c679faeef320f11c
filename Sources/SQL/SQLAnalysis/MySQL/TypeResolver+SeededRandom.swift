import SQLTypes

extension TypeResolver {
  /// `RAND(seed)`. The compute node's SQLite keeps its series, or the session if each row has its own SQLite statement.
  func random(seed: TypedExpression) throws(SQLError) -> TypedExpression {
    let isInUpsert =
      analyzer.clause == .updateSource && analyzer.dependencies.access.contains { $0.privileges.contains(.insert) }
    let runsForEachRow =
      analyzer.clause == .defaultValue || analyzer.clause == .returning || analyzer.steps.isStepwise || isInUpsert
    let isConstant =
      !seed.isVolatile && !seed.hasAggregate && QueryWalker.outerRelations(of: seed, analyzer.rangeTable).isEmpty
    if runsForEachRow, isConstant {
      analyzer.randomSeries.count += 1
      let series = "\(analyzer.randomSeries.count) \(analyzer.randomSeries.column)"
      return sessionCall("rand", [.text(series), try converted(seed, to: .int8)], .float8)
    }
    // SQLite does not take a subquery for a constant.
    let key: [TypedExpression] = isConstant && seed.hasSubquery ? [.constant(.integer(0), .int8)] : []
    return .call(.init(signature: .seededRandom, arguments: key + [try converted(seed, to: .int8)], type: .float8))
  }
}

extension FunctionSignature {
  fileprivate static let seededRandom = FunctionSignature(
    kind: .function, name: "rand", argumentTypes: [], resultType: .float8, isStrict: false, volatility: .volatile,
    implementation: .sqlite("mysql_rand"))
}

extension TypedExpression {
  /// Whether its value depends on the row's place in the scan, through `RAND(seed)`.
  package var drawsFromSeries: Bool {
    contains(intoQueries: false) {
      if case .call(let call) = $0 {
        call.signature.implementation == FunctionSignature.seededRandom.implementation
      } else {
        false
      }
    }
  }
}
