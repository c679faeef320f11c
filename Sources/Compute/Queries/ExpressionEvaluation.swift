import EventLoop
import LocalSQL
import Metadata
import MySQLValues
import PlanAdmission
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore

/// Evaluates expressions that read no tables.
@LoopActor
package final class ExpressionEvaluation {
  package let session: SessionState
  let admission: Admission

  package init(_ session: SessionState, _ admission: Admission) {
    self.session = session
    self.admission = admission
  }

  /// Evaluates the parameters of a plan. The local SQLite evaluates all scalar expressions in one call, and equal
  /// stable ones once. Sequences advance in the order of the parameters.
  package func evaluate(_ parameters: [PlanParameter]) async throws(SQLError) -> [StoredValue] {
    if let values = Self.constants(parameters) { return values }
    var values = [StoredValue](repeating: .null, count: parameters.count)
    var scalars: [LocalScalar] = []
    var places: [(place: Int, scalar: Int)] = []
    var stable: [LocalScalar: Int] = [:]
    var demand = sequenceDemand(parameters)
    var usesSequence = false
    func evaluateScalars() async throws(SQLError) {
      let results = try await self.values(of: scalars)
      for (place, scalar) in places { values[place] = results[scalar] }
      (scalars, places, stable, usesSequence) = ([], [], [:], false)
    }
    for (place, parameter) in parameters.enumerated() {
      switch parameter {
      case .constant(let value): values[place] = value
      case .parameter(let number):
        throw SQLError(.undefinedParameter, "there is no parameter $\(number)")
      case .mysqlCall(let name, let arguments):
        values[place] = try MySQLFunction.call(name, await evaluate(arguments), session.conversionContext)
      case .nextValue(let id):
        if usesSequence { try await evaluateScalars() }
        values[place] = .integer(try await nextValue(id, demand: demand[id] ?? 1))
        demand[id, default: 1] -= 1
      case .expression(let expression):
        let inner = expression.parameters.isEmpty ? [] : try await evaluate(expression.parameters)
        let scalar = LocalScalar(sql: expression.sql, values: inner)
        if expression.isStable, let known = stable[scalar] {
          places.append((place, known))
          continue
        }
        if expression.isStable { stable[scalar] = scalars.count }
        places.append((place, scalars.count))
        scalars.append(scalar)
        if expression.mayUseSequence { usesSequence = true }
      }
    }
    if !scalars.isEmpty { try await evaluateScalars() }
    return values
  }

  /// Empty after an error. The statement then reads all tablets, and reports errors and warnings itself.
  package func sessionValues(of expressions: [LocalExpression], _ parameters: [StoredValue]) async -> SessionValues {
    let mark = session.valueWarnings?.mark ?? 0
    defer { session.valueWarnings?.forget(after: mark) }
    let values = try? await evaluate(expressions.map { PlanParameter.expression($0).bound(parameters) })
    return SessionValues(zip(expressions, values ?? [])) { first, _ in first }
  }

  private static func constants(_ parameters: [PlanParameter]) -> [StoredValue]? {
    var values: [StoredValue] = []
    values.reserveCapacity(parameters.count)
    for parameter in parameters {
      guard case .constant(let value) = parameter else { return nil }
      values.append(value)
    }
    return values
  }

  /// The same for constants and brief expressions of them, which have no effects but MySQL's warnings; nil for others.
  ///
  /// - Parameter nextValue: what a sequence will give, if that is known.
  package func evaluateAtOnce(
    _ parameters: [PlanParameter], with given: [StoredValue] = [], nextValue: (ObjectID) -> Int64? = { _ in nil }
  ) -> [StoredValue]? {
    let areGiven =
      parameters.count == given.count
      && parameters.indices.allSatisfy { if case .parameter($0 + 1) = parameters[$0] { true } else { false } }
    if areGiven { return given }
    var values: [StoredValue] = []
    values.reserveCapacity(parameters.count)
    for parameter in parameters {
      switch parameter {
      case .constant(let value): values.append(value)
      case .expression(let expression):
        guard let inner = evaluateAtOnce(expression.parameters, with: given, nextValue: nextValue),
          let value = session.services.briefExpressions.evaluate(
            [LocalScalar(sql: expression.sql, values: inner)], session.moment)
        else { return nil }
        values += value
      case .nextValue(let id):
        guard let value = nextValue(id) else { return nil }
        values.append(.integer(value))
      case .mysqlCall(let name, let arguments):
        guard let inner = evaluateAtOnce(arguments, with: given, nextValue: nextValue),
          let value = try? MySQLFunction.call(name, inner, session.conversionContext)
        else { return nil }
        values.append(value)
      case .parameter(let number):
        guard given.indices.contains(number - 1) else { return nil }
        values.append(given[number - 1])
      }
    }
    return values
  }

  private func values(of scalars: [LocalScalar]) async throws(SQLError) -> [StoredValue] {
    if let values = session.services.briefExpressions.evaluate(scalars, session.moment) { return values }
    return try await session.inScope { (scope) throws(SQLError) in
      try await session.services.local.evaluate(scalars, context: session.localContext, scope: scope.cancellation)
    }
  }

  /// Evaluates expressions as values of the given types: arguments of EXECUTE, bounds of partitions.
  package func scalarValues(
    _ expressions: [Expression], _ types: [SQLType], text: String
  ) async throws(SQLError) -> [StoredValue] {
    let planner = session.planner()
    var parameters: [PlanParameter] = []
    for (expression, type) in zip(expressions, types) {
      let (value, dependencies) = try planner.scalar(expression, as: type, text: text)
      try session.catalog.checkAccess(dependencies)
      parameters.append(value)
    }
    return try await evaluate(parameters)
  }

  /// Counts the values needed from each sequence.
  private func sequenceDemand(_ parameters: [PlanParameter]) -> [ObjectID: Int64] {
    var demand: [ObjectID: Int64] = [:]
    for parameter in parameters {
      if case .nextValue(let id) = parameter { demand[id, default: 0] += 1 }
    }
    return demand
  }

  /// nextval. The session remembers the value for currval and lastval.
  package func nextValue(_ id: ObjectID, demand: Int64 = 1) async throws(SQLError) -> Int64 {
    try admission.checkNextValue(id)
    let value: Int64
    if let cached = session.services.sequences.cached(id, for: session.claims(on: id)) {
      value = cached
    } else {
      let (sequences, user, claims) = (session.services.sequences, session.principal, session.claims(on: id))
      value = try await session.waiting { () throws(SQLError) in
        try await sequences.next(id, principal: user, demand: demand, for: claims)
      }
    }
    session.took(value, ofSequence: id)
    return value
  }

  package func sequence(_ oid: UInt32) throws(SQLError) -> SequenceDefinition {
    let id = ObjectID(rawValue: oid)
    if let sequence = session.image.sequences[id] { return sequence }
    guard let relation = session.image.relation(id) else {
      throw SQLError(.undefinedTable, "could not open relation with OID \(oid)")
    }
    let name: String
    switch relation {
    case .table(let table): name = table.name
    case .index(let index): name = index.name
    case .view(let view): name = view.name
    case .sequence(let sequence): name = sequence.name
    }
    throw SQLError(.wrongObjectType, "\"\(name)\" is not a sequence")
  }
}
