import PreparedStatements
import SQLParser
import SQLPlanner
import SQLTypes

/// Plans shared by statements that differ only in their literals.
extension StatementPlans {
  /// The statement with its shared plan. nil if it must be parsed as written: it has no replaceable literals, or it has
  /// an error that should refer to its own text.
  ///
  /// - Parameter plansAnew: the text is known to be one statement, so a missing plan is made.
  func sharedCommand(_ sql: String, plansAnew: Bool = true) -> PreparedCommand? {
    guard !session.hasOwnCatalog, let literals = literalText(sql) else { return nil }
    let entry: PlanCache.Entry
    if let known = session.services.planCache.plan(literals.key, context([]), image: session.image) {
      entry = known
    } else {
      guard plansAnew, let planned = plan(literals) else { return nil }
      entry = planned
      session.services.planCache.insert(literals.key, planned)
    }
    guard lockCommands.admits(entry.analyzed.dependencies),
      let values = values(of: literals, entry.analyzed.parameterTypes)
    else { return nil }
    let command = PreparedCommand(
      text: sql, tree: entry.tree, columns: entry.columns, analyzed: entry.analyzed,
      searchPath: session.plannedSearchPath, literals: values)
    (command.sharedText, command.cacheEntry) = (literals.text, entry)
    return command
  }

  private func literalText(_ sql: String) -> LiteralText? {
    if let last = lastRead.literals, last.sql == sql { return last.found }
    let found = LiteralText(sql)
    lastRead.literals = (sql, found)
    return found
  }

  private func plan(_ literals: LiteralText) -> PlanCache.Entry? {
    guard !session.services.planCache.isUnshared(literals.key, image: session.image) else { return nil }
    if let statements = try? SQLParser.parse(literals.text), statements.count == 1,
      let analyzed = try? session.planner().analyzeOnLoop(
        statements[0].statement, text: literals.text, parameterTypes: literals.literals.map(\.type)),
      isShareable(literals, analyzed.parameterTypes)
    {
      return PlanCache.Entry(tree: statements[0].statement, analyzed: analyzed, context: context([]))
    }
    session.services.planCache.refuse(literals.key, image: session.image)
    return nil
  }

  /// Whether each parameter means the same as the literal that it replaces. A string takes the type that its context
  /// requires, as a parameter does. A number has its own type. Replacing it is safe among integers and exact numbers,
  /// and in a row of VALUES also for floating point, because the value is converted there anyway.
  private func isShareable(_ literals: LiteralText, _ types: [SQLType]) -> Bool {
    guard types.count == literals.literals.count else { return false }
    return zip(literals.literals, types).allSatisfy { literal, type in
      // For a column of type `interval hour`, '1' is an hour. A parameter would be a second.
      if (type.elementType ?? type).stored.oid == SQLType.interval.oid { return false }
      guard literal.isNumber else { return type.oid != SQLType.unknown.oid }
      switch type.oid {
      case SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid, SQLType.numeric.oid: return true
      case SQLType.float4.oid, SQLType.float8.oid: return literal.isRowValue
      default: return false
      }
    }
  }

  /// The literals as values of the parameters' types; nil if one does not convert.
  private func values(of literals: LiteralText, _ types: [SQLType]) -> [StoredValue]? {
    var values: [StoredValue] = []
    values.reserveCapacity(types.count)
    let context = session.conversionContext
    for (literal, type) in zip(literals.literals, types) {
      // In a comparison, the literal is not truncated to the column's length or scale.
      let type = literal.isRowValue || type.keepsBlanks ? type : type.base
      // The statement has not begun, so the context still has the time of the previous one.
      guard literal.isNumber || ClockLiteral(literal.text, as: type) == nil else { return nil }
      guard let value = try? TypeInput.parse(literal.text, as: type, context: context) else { return nil }
      // The number -0.0 is a numeric, whose zero has no sign.
      if literal.isNumber, case .real(0) = value { values.append(.real(0)) } else { values.append(value) }
    }
    return values
  }
}
