import Metadata
import SQLTree
import SQLTypes

/// Expressions have the base types of domains. This finds the domain that PostgreSQL would give a value, for operators of domains,
/// polymorphic routines, `pg_typeof`, and the columns of new views and tables.
///
/// A cast from or to a domain may leave no trace in an expression, so it gets a mark where that matters.
package struct ValueDomains: AnalyzerPart {
  package let analyzer: Analyzer

  /// The name of a call whose signature has the declared type of its operand. No SQL text spells it.
  private static let mark = "declared as"

  /// The value's domain or array of a domain, or else its type.
  func type(of value: TypedExpression) -> SQLType { fitting(origin(of: value), value.type) }

  /// The same for a column of a query.
  package func type(at column: Int, of query: Query) -> SQLType {
    guard query.columns.indices.contains(column) else { return .unknown }
    return query.columns[column].declared ?? fitting(common(values(at: column, of: query)), query.columns[column].type)
  }

  /// The domain that all the values have.
  func common(_ values: [TypedExpression]) -> SQLType? {
    guard let first = values.first.map(type), first.hasDomain else { return nil }
    return values.dropFirst().allSatisfy { type(of: $0).oid == first.oid } ? first : nil
  }

  /// The domain that these parameters' pseudo-types stand for. It is nil unless all polymorphic arguments have it.
  func element(of parameters: [SQLType], _ arguments: [TypedExpression]) -> SQLType? {
    let types = zip(parameters, arguments).filter { $0.isPolymorphic && $1.type != .unknown }.map {
      typing.isArrayPolymorphic($0) ? type(of: $1).withoutDomain.elementType : type(of: $1)
    }
    guard let first = types.first ?? nil, first.hasDomain else { return nil }
    return types.allSatisfy { $0?.oid == first.oid } ? first : nil
  }

  private func fitting(_ found: SQLType?, _ plain: SQLType) -> SQLType {
    guard let found, found.hasDomain, found.plain.oid == plain.plain.oid else { return plain }
    return plain.collation == found.withoutDomain.collation ? found : found.with(collation: plain.collation)
  }

  private func origin(of value: TypedExpression) -> SQLType? {
    if let padded = value.beforeBlanks { return type(of: padded) }
    switch value {
    case .call(let call):
      switch call.signature.name {
      case Self.mark: return call.signature.resultType
      case TypeResolver.rowFunction: return call.arguments.first.flatMap { field(value, of: $0) }
      case "array_slice" where !call.isRoutine: return type(of: call.arguments[0]).withoutDomain
      case "array_subscript" where !call.isRoutine: return type(of: call.arguments[0]).withoutDomain.elementType
      default: return result(of: call.signature, call.arguments)
      }
    case .aggregate(let call) where ["mode", "percentile_disc"].contains(call.signature.name):
      let ordered = call.arguments.dropFirst(2).first.map(type)
      return call.arguments.first?.type.isArray == true ? ordered?.arrayType : ordered
    case .aggregate(let call): return result(of: call.signature, call.arguments)
    case .window(let call): return result(of: call.signature, call.arguments)
    case .collate(let operand, _): return type(of: operand)
    case .element(let array, _, _): return type(of: array).withoutDomain.elementType
    case .array(let items, _): return common(items).flatMap(array)
    case .coalesce(let items, _), .extreme(_, let items, _): return common(items)
    case .caseWhen(let branches, let otherwise?, _): return common(branches.map(\.result) + [otherwise])
    case .subquery(let subquery):
      if case .array = subquery.kind { return array(of: type(at: 0, of: subquery.query)) }
      return subquery.kind == .scalar ? type(at: 0, of: subquery.query) : nil
    case .column(let relation, let index, _) where analyzer.rangeTable.entries.indices.contains(relation):
      return column(index, of: analyzer.origins[relation].upsertedEntry ?? relation)
    default: return nil
    }
  }

  /// Nested arrays are the rows of one array.
  private func array(of item: SQLType) -> SQLType? { item.withoutDomain.isArray ? item.withoutDomain : item.arrayType }

  private func result(of signature: FunctionSignature, _ arguments: [TypedExpression]) -> SQLType? {
    guard signature.resultType.isPolymorphic, let element = element(of: signature.argumentTypes, arguments) else {
      return nil
    }
    return typing.isArrayPolymorphic(signature.resultType) ? array(of: element) : element
  }

  private func field(_ value: TypedExpression, of row: TypedExpression) -> SQLType? {
    guard let form = row.type.composite, let place = typing.fields(of: row)?.firstIndex(of: value) else { return nil }
    // The type of a whole row has the base types of its columns.
    if let table = form.relationOID.flatMap({ planner.image.asTable(ObjectID(rawValue: $0)) }) {
      return table.columnNumber(form.attributes[place].name).map { table.columns[$0 - 1].type }
    }
    return row.wholeRowFields.map { type(of: $0[place]) } ?? form.attributes[place].type
  }

  private func column(_ index: Int, of relation: Int) -> SQLType? {
    let entry = analyzer.rangeTable[relation]
    switch entry.source {
    case .table(let table): return table.columns.dropFirst(index).first?.type
    case .subquery(let query) where entry.name == GroupingSets.name:
      return common(values(at: index, of: query).filter { $0 != .constant(.null, $0.type) })
    case .subquery(let query): return type(at: index, of: query)
    case .commonTable(let id):
      return analyzer.commonTable(id).flatMap { $0.query ?? $0.firstTerm }.map { type(at: index, of: $0) }
    case .setFunction(let function): return index == 0 ? rows(of: function) : nil
    case .lockstep(let functions): return functions.dropFirst(index).first.flatMap(rows)
    case .single(let values): return values.dropFirst(index).first.map(type)
    case .virtual(let rows) where rows.content == .given:
      return planner.givenRelations[rows.name]?.dropFirst(index).first?.declared
        ?? analyzer.routine.variables?.tables[rows.name].flatMap { planner.image.tables[$0] }?.columns.dropFirst(index)
        .first?
        .type
    default: return nil
    }
  }

  private func rows(of function: RangeTable.SetFunction) -> SQLType? {
    guard !function.declared.hasDomain, case .elements(let array) = function.kind else { return function.declared }
    return type(of: array).withoutDomain.elementType
  }

  func values(at column: Int, of query: Query) -> [TypedExpression] {
    switch query.body {
    case .select(let select): Array(select.targets.dropFirst(column).prefix(1))
    case .values(let rows): rows.flatMap { $0.dropFirst(column).prefix(1) }
    case .setOperation(_, _, let left, let right): values(at: column, of: left) + values(at: column, of: right)
    }
  }

  // MARK: Marks

  /// Whether all domains are known. The expressions that shards store keep one translation, so they get no marks.
  private var areMarked: Bool {
    planner.marksDomains && mysql == nil && !isInTableDefinition
  }

  var isInTableDefinition: Bool { [.check, .generation, .indexExpression, .indexPredicate].contains(analyzer.clause) }

  /// Whether the domains of these values are known. If they may have any, the statement is analysed again with marks.
  func request(for values: [TypedExpression]) -> Bool {
    guard !planner.marksDomains, !planner.image.types.isEmpty, !planner.session.ignoresUserOperators else {
      return areMarked
    }
    let oids = values.flatMap { [$0.type.oid, $0.type.plain.elementType?.oid] }
    if planner.image.describedTypes.values.contains(where: { $0.hasDomain && oids.contains($0.withoutDomain.oid) }) {
      analyzer.dependencies.needsDomains = true
    }
    return false
  }

  /// Marks a value that enters or leaves a domain, if all are marked or that domain has an operator.
  func declaring(_ value: TypedExpression, as declared: SQLType) -> TypedExpression {
    guard mysql == nil, areMarked || !planner.image.functions.isEmpty, analyzer.purpose != .display,
      case let known = type(of: value),
      known.oid != declared.oid, needsMark(known) || needsMark(declared)
    else { return value }
    let signature = FunctionSignature(
      kind: .function, name: Self.mark, argumentTypes: [value.type], resultType: declared, implementation: .inline("$1")
    )
    return .call(.init(signature: signature, arguments: [value], type: value.type))
  }

  /// The value as a key of GROUP BY, or as an operand.
  func unmarked(_ value: TypedExpression) -> TypedExpression {
    guard areMarked, case .call(let call) = value, call.signature.name == Self.mark else { return value }
    return unmarked(call.arguments[0])
  }

  /// Drops the operands' marks unless they decide its type. Then `lower(mail::text)` matches `lower(mail)` in GROUP BY and DISTINCT.
  func withoutUnusedMarks(_ value: TypedExpression, of written: Expression) -> TypedExpression {
    guard areMarked, !planner.image.types.isEmpty, value.type.composite == nil else { return value }
    // A merged column must equal the one that `*` gives.
    if case .column = written { return value }
    let plain = value.mapChildren(unmarked)
    return plain != value && type(of: plain) == type(of: value) ? plain : value
  }

  /// The result of an explicit cast. A cast to `numeric` changes no value of `numeric(5, 2)`, but a new column must not get that scale.
  func cast(_ value: TypedExpression, to target: SQLType) throws(SQLError) -> TypedExpression {
    let marked = declaring(value, as: target)
    guard areMarked, target.modifier < 0, value.type.modifier >= 0, value.type.oid == target.oid else { return marked }
    if target.keepsBlanks, target.isArray { return try typing.coerce(marked, to: target, .implicit) }
    let limited: [SQLType] = [.numeric, .varchar, .varbit, .time, .timetz, .timestamp, .timestamptz, .interval]
    guard limited.contains(target.elementType ?? target) else { return try blanks.withoutLength(marked) }
    return typing.retyped(marked, value.type.with(modifier: -1))
  }

  /// PostgreSQL makes each of these values one element of an array, where Kunlog adds a dimension.
  func noteElements(_ values: [TypedExpression], at location: SourceLocation) {
    guard values.first?.type.isArray == true, request(for: values), let domain = common(values),
      domain != domain.withoutDomain
    else { return }
    analyzer.dependencies.arraysOfDomainArrays.insert(location)
  }

  /// Forgets such arrays among the operands if the operation cannot tell a dimension from an element.
  func allowArrays(in written: Expression, _ value: TypedExpression) {
    guard !analyzer.dependencies.arraysOfDomainArrays.isEmpty, ignoresDimensions(value) else { return }
    for case .array(_, let location) in written.operands { analyzer.dependencies.arraysOfDomainArrays.remove(location) }
    for case .subquery(let query) in written.operands {
      analyzer.dependencies.arraysOfDomainArrays.remove(query.location)
    }
  }

  private func ignoresDimensions(_ value: TypedExpression) -> Bool {
    switch value {
    case .isNull: true
    case .aggregate(let call): [.json, .jsonb].contains(call.type) || call.signature.name == "count"
    case .call(let call) where ["array_length", "array_lower", "array_upper"].contains(call.signature.name):
      !call.isRoutine && call.arguments.last?.literal == .integer(1)
    case .call(let call) where !call.isRoutine && !call.isCast:
      [.json, .jsonb].contains(call.type) || ["=", "<>"].contains(call.signature.name)
    default: false
    }
  }

  private func needsMark(_ type: SQLType) -> Bool {
    guard type.hasDomain else { return false }
    let oids = [type.oid, type.elementType?.oid]
    return areMarked
      || planner.image.functions.values.contains {
        $0.kind == "operator" && $0.key.argumentTypes.contains { oids.contains($0) }
      }
  }

  /// The columns of a result, with their declared types if these are known. A routine's `record` variables need them.
  package func declaring(_ columns: [Query.Column], by type: (Int) -> SQLType) -> [Query.Column] {
    guard mysql == nil, planner.marksDomains || analyzer.routine.variables != nil,
      request(for: columns.map { .constant(.null, $0.type) })
    else { return columns }
    var columns = columns
    for index in columns.indices { columns[index].declared = type(index) }
    return columns
  }

  /// A recursive term reads the domains of the first term. Other readers get only those that both terms have.
  func noting(_ recursive: CommonTableQuery) -> CommonTableQuery {
    guard mysql == nil, !planner.image.types.isEmpty, var first = analyzer.commonTables[recursive.id].firstTerm else {
      return recursive
    }
    var before: [Query.Column]
    // A column that loses its domain may feed another one.
    repeat {
      before = first.columns
      for index in before.indices { first.columns[index].declared = type(at: index, of: recursive.query) }
      analyzer.commonTables[recursive.id].firstTerm = first
    } while before != first.columns
    return recursive
  }

  /// Whether the value is known to have this domain. It is then not checked again, so an outer join's NULL passes.
  package func has(_ value: TypedExpression, _ domain: SQLType) -> Bool {
    domain.hasDomain && areMarked && type(of: value).oid == domain.oid
  }

  /// The oid that `pg_typeof` returns; nil if it is that of the value's own type.
  func shownOID(of value: TypedExpression, at location: SourceLocation) throws(SQLError) -> UInt32? {
    if request(for: [value]), case let declared = type(of: value), declared.hasDomain {
      analyzer.dependencies.showsDomain = true
      return declared.oid
    }
    var hasNoOID = value.type.elementType?.composite?.relationOID != nil
    if case .column(let relation, _, _)? = value.wholeRowFields?.first,
      case .virtual(let source) = analyzer.rangeTable[relation].source
    {
      hasNoOID = source.content == .catalog && value.type.oid == SQLType.record.oid
    }
    guard !hasNoOID else {
      throw unsupported("pg_typeof of an array of a table's rows, or of a system catalog's row,", at: location)
    }
    return value.type.composite?.relationOID
  }
}

extension TypedExpression {
  /// The columns that `wholeRow` has made it of.
  fileprivate var wholeRowFields: [TypedExpression]? {
    guard case .call(let call) = self, call.signature.name == TypeResolver.rowFunction,
      case .row(let fields)? = call.arguments.first, fields.count == type.composite?.attributes.count
    else { return nil }
    return fields
  }
}

extension SQLType {
  /// Whether it is a domain or an array of one.
  package var hasDomain: Bool { definition?.domain != nil }

  /// Like `hasFields`. A relation's own rows have the base types of its domains, but need no checks.
  func takesRows(of other: SQLType) -> Bool {
    guard let own = composite, let others = other.composite, own.relationOID != nil,
      own.relationOID == others.relationOID
    else { return hasFields(of: other) }
    return own.attributes.elementsEqual(others.attributes) { $0.type.plain.hasFields(of: $1.type.plain) }
  }

  /// The type without its own domain and that of its elements.
  package var plain: SQLType { withoutDomain.ofBaseElements }
}

extension Planner {
  /// A planner whose results have `OutputColumn.declared`.
  package var markingDomains: Planner {
    var planner = self
    planner.marksDomains = true
    return planner
  }
}

extension AnalyzerPart {
  package var domains: ValueDomains { ValueDomains(analyzer: analyzer) }
}
