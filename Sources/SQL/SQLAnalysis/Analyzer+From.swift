import Metadata
import SQLTree
import SQLTypes

// FROM: adds relations to the scope.
extension Analyzer {
  /// Adds the entries of FROM to the scope. `outer` is the scope of a subquery in FROM: everything except its siblings.
  package func analyzeFrom(_ items: [FromItem], _ scope: Scope, outer: Scope) throws(SQLError) -> [FromNode] {
    var nodes: [FromNode] = []
    for item in items {
      let (node, named) = try fromItem(item, scope, outer: outer)
      for entry in named { try add(entry, to: scope, at: start(of: item)) }
      nodes.append(node)
    }
    return nodes
  }

  private func start(of item: FromItem) -> SourceLocation {
    switch item {
    case .table(let name, _): name.location
    case .subquery(_, _, _, let location), .function(_, _, _, _, _, let location): location
    case .join(let join): join.location
    }
  }

  private func add(_ item: Scope.Item, to scope: Scope, at location: SourceLocation) throws(SQLError) {
    if item.hasName, item.isRelationVisible,
      scope.items.contains(where: {
        $0.hasName && $0.isRelationVisible && $0.name == item.name
          && ($0.schema == item.schema || $0.schema == nil || item.schema == nil)
      })
    {
      throw failure(
        .duplicateAlias, "table name \"\(item.name)\" specified more than once", at: location)
    }
    scope.items.append(item)
  }

  private func fromItem(
    _ item: FromItem, _ scope: Scope, outer: Scope
  ) throws(SQLError) -> (FromNode, [Scope.Item]) {
    switch item {
    case .table(let name, let alias):
      if routine.variables?.ruleOwner != nil, name == RuleRows.relation { return RuleRows.add(to: self) }
      let (id, item) = try table(name, alias, outer)
      return (.relation(id), [item])
    case .subquery(let select, let isLateral, let alias, let location):
      guard alias != nil || mysql == nil else {
        throw failure(.syntaxError, "subquery in FROM must have an alias", at: location).caused(
          by: .subqueryColumnCount)
      }
      if alias == nil { try requireLevel(FeatureLevel.postgreSQL18, for: "a subquery without an alias", at: location) }
      let query = try analyzeQuery(select, parent: isLateral ? scope : outer)
      let usesNeighbours =
        isLateral
        && !neighbours(scope, outer: outer).isDisjoint(with: QueryWalker.outerRelations(of: query, rangeTable))
      let name = alias?.name ?? "unnamed_subquery"
      let id = VariableOrder(analyzer: self).addToFrom(query, name: name, isLateral: usesNeighbours)
      var item = try scopeItem(id, name, alias, at: location)
      item.hasName = alias != nil
      return (.relation(id), [item])
    case .function(let calls, _, _, let alias, _, _) where calls[0].json?.columns.isEmpty == false:
      return try JSONQueries.table(calls[0], alias, scope, self)
    case .function(let calls, _, _, let alias?, _, _) where mysql != nil && calls[0].name == ["_json_table"]:
      return try JSONTable(analyzer: self).item(calls[0], alias, scope)
    case .function(let calls, _, let hasOrdinality, let alias, let columns, let location):
      if calls.count == 1, !hasOrdinality, let select = try wordStatistics(calls[0]) {
        return try fromItem(
          .subquery(select, isLateral: false, alias: alias ?? TableAlias(name: "ts_stat"), location: location), scope,
          outer: outer)
      }
      return try functionInFrom(calls, hasOrdinality, alias, columns, scope, outer: outer, at: location)
    case .join(let join): return try joined(join, scope, outer: outer)
    }
  }

  /// A relation on the left of a join to which a LATERAL entry on its right refers.
  private func neighbour(of right: FromNode, in left: FromNode) -> Int? {
    for relation in right.relations where rangeTable[relation].isLateral {
      guard case .subquery(let query) = rangeTable[relation].source else { continue }
      if let used = QueryWalker.outerRelations(of: query, rangeTable).intersection(left.relations).min() { return used }
    }
    return nil
  }

  /// The relations that a LATERAL entry of FROM may refer to.
  private func neighbours(_ scope: Scope, outer: Scope) -> Set<Int> {
    var found: Set<Int> = []
    var next: Scope? = scope
    while let current = next, current !== outer {
      for column in current.items.flatMap(\.columns) { found.formUnion(column.expression.relations) }
      next = current.parent
    }
    return found
  }

  /// The table whose columns an entry of FROM has: its own, or that of a transition table's trigger.
  func table(of id: Int) -> TableDefinition? {
    var table = origins[id].oid.map(ObjectID.init(rawValue:))
    if case .virtual(let rows) = rangeTable[id].source, rows.schema == VirtualRelation.given {
      table = routine.variables?.tables[rows.name]
    }
    return table.flatMap { planner.image.tables[$0] }
  }

  private func scopeItem(
    _ id: Int, _ name: String, _ alias: TableAlias?, schema: String? = nil, at location: SourceLocation
  ) throws(SQLError) -> Scope.Item {
    let names = alias?.columnNames ?? []
    var columns = scopeColumns(id)
    var (isScalar, hasRowType) = (false, origins[id].oid != nil)
    var result = rangeTable[id].functionResult
    switch rangeTable[id].source {
    case .setFunction, .lockstep, .single:
      if columns.count == 1 { result = columns[0].expression.type }
      // The fields of a function's records are its columns.
      columns = columns.flatMap { self.typing.columns(of: $0.expression) ?? [$0] }
    default: break
    }
    if let result {
      isScalar = result.composite == nil
      hasRowType = !isScalar && (result.oid != SQLType.record.oid || result.composite?.relationOID != nil)
    }
    if mysql != nil, case .table(let table) = rangeTable[id].source {
      columns = MySQLTable(table, planner.image).order.map { columns[$0] }
    } else if let table = table(of: id) {
      columns = table.inDeclaredOrder(columns)
    }
    let count = columns.count
    guard names.count <= count else {
      throw failure(
        .invalidColumnReference,
        "table \"\(name)\" has \(count) columns available but \(names.count) columns specified", at: location)
    }
    let fieldNames = hasRowType && !names.isEmpty ? columns.map(\.name) : nil
    for (place, name) in names.enumerated() { columns[place].name = name }
    if let alias { origins[id].alias = alias.name }
    // A view's text gives a renamed table its former name as an alias, and may still name the former schema before it.
    return Scope.Item(
      name: alias?.name ?? name, schema: alias == nil ? schema : nil, columns: columns, visibleColumns: columns,
      isScalar: isScalar, fieldNames: fieldNames)
  }

  private func table(
    _ name: RelationName, _ alias: TableAlias?, _ scope: Scope
  ) throws(SQLError) -> (Int, Scope.Item) {
    if name.schema == nil, name.catalog == nil, let common = scope.commonTable(name.name) {
      guard !commonTables[common].columns.isEmpty || !planner.writesWithoutRows.contains(name.name) else {
        throw failure(
          .featureNotSupported, "WITH query \"\(name.name)\" does not have a RETURNING clause", at: name.location)
      }
      let id = rangeTable.add(
        RangeTable.Entry(
          name: name.name, columns: commonTables[common].columns, source: .commonTable(common)))
      defer { addHiddenColumns(to: id) }
      return (id, try scopeItem(id, name.name, alias, at: name.location))
    }
    guard let found = try findRelation(name) else { throw noRelation(name) }
    if context.depth == 0, case .relation(let relation) = found {
      resolvedNames?.relations.append(
        Reference(
          id: relation.id, location: name.location, hasAlias: alias != nil,
          namesColumns: alias?.columnNames.isEmpty == false))
    }
    let id: Int
    switch found {
    case .relation(.table(let table)):
      if !name.includesDescendants, table.partitioning != nil {
        throw unsupported("ONLY on a partitioned table", at: name.location)
      }
      use(table)
      dependencies.isPopulated[table.id] = planner.image.materializedViews[table.id]?.isPopulated
      id = try addReadTable(table, with: descendants(of: table, name), name: name.name)
      rangeTable.setAlias(alias?.name, of: id)
      try applyHints(of: name, to: id)
    case .relation(.view(let view)): id = try addView(view, name: name.name, at: name.location)
    case .relation(.sequence(let sequence)): id = addSequence(sequence)
    case .relation(.index):
      throw failure(.wrongObjectType, "\"\(name.name)\" is an index", at: name.location)
    case .virtual(let relation):
      id = rangeTable.add(
        RangeTable.Entry(
          name: relation.name, columns: relation.columns.map { RangeTable.Column(name: $0.name, type: $0.type) },
          source: .virtual(relation)))
    }
    origins[id].oid = found.oid
    if case .relation(let relation) = found { guardAccess(to: id, relation.id, .select) }
    if SystemRelations.isRestricted(ObjectID(rawValue: found.oid)) {
      guardAccess(to: id, ObjectID(rawValue: found.oid), .select)
    }
    var schema = name.schema
    if case .relation(let relation) = found, context.depth == 0 {
      schema = schema ?? planner.image.schemas[relation.schemaID].flatMap { $0.session == nil ? $0.name : nil }
    }
    var item = try scopeItem(id, name.name, alias, schema: schema, at: name.location)
    switch found {
    case .relation(.table), .relation(.view): item.relationOID = found.oid
    default: break
    }
    return (id, item)
  }

  /// A sequence can be read as a table with one row.
  private func addSequence(_ sequence: SequenceDefinition) -> Int {
    dependencies.sequences.insert(sequence.id)
    let relation = VirtualRelation(
      schema: "", name: sequence.name, oid: sequence.id.rawValue,
      columns: [
        VirtualRelation.Column("last_value", .int8), VirtualRelation.Column("log_cnt", .int8),
        VirtualRelation.Column("is_called", .bool),
      ] + (mysql == nil ? [] : [VirtualRelation.Column("next_not_cached_value", .int8)]),
      content: .sequence)
    return rangeTable.add(
      RangeTable.Entry(
        name: sequence.name, columns: relation.columns.map { RangeTable.Column(name: $0.name, type: $0.type) },
        source: .virtual(relation)))
  }

  // MARK: - Functions

  private func functionInFrom(
    _ calls: [FunctionCall], _ hasOrdinality: Bool, _ alias: TableAlias?, _ typedColumns: [ColumnTypeAlias],
    _ scope: Scope, outer: Scope, at location: SourceLocation
  ) throws(SQLError) -> (FromNode, [Scope.Item]) {
    let outerClause = clause
    clause = .from
    defer { clause = outerClause }
    var routine = calls.count == 1 ? try expressions.routine(calls[0], scope) : nil
    try routine?.declare(typedColumns, typing, at: location)
    if let routine, !hasOrdinality,
      let id = InlinedRows(analyzer: self, call: routine).add(as: alias?.name, beside: neighbours(scope, outer: outer))
    {
      return (.relation(id), [try scopeItem(id, routine.function.name, alias, at: location)])
    }
    if routine != nil, alias == nil, typedColumns.isEmpty { noteName { $0.unnamedSources += calls } }
    let records: RangeTable.SetFunction? =
      if let routine { expressions.rows(of: routine) } else {
        calls.count == 1 ? try recordsOfJSON(calls[0], typedColumns, scope) : nil
      }
    guard typedColumns.isEmpty || records != nil else {
      throw unsupported("a column definition list", at: location)
    }
    // `unnest(a, b)` means ROWS FROM (unnest(a), unnest(b)).
    let calls = calls.flatMap { (call) -> [FunctionCall] in
      guard call.name.last == "unnest", call.arguments.count > 1 else { return [call] }
      return call.arguments.map { argument in
        var single = call
        single.arguments = [argument]
        return single
      }
    }
    let call = calls[0]
    let name = call.name.last ?? ""
    if calls.count > 1 { return try lockstep(calls, hasOrdinality, alias, scope, at: location) }
    let id: Int
    if name == "pg_partition_ancestors" {
      id = try partitionAncestors(call, scope, hasOrdinality: hasOrdinality)
    } else if !hasOrdinality, let relation = catalogRelation(call) {
      id = relation
    } else if let function = try records == nil ? setFunction(call, scope) : records {
      let own = Self.columnName(name, routine) ?? alias?.name ?? name
      var columns = [RangeTable.Column(name: own, type: function.type)]
      if hasOrdinality { columns.append(RangeTable.Column(name: "ordinality", type: .int8)) }
      id = rangeTable.add(RangeTable.Entry(name: name, columns: columns, source: .setFunction(function.computedOnce)))
    } else {
      var value = try self.expressions.function(call, scope)
      if value.isVolatile, QueryWalker.outerRelations(of: value, rangeTable).isEmpty { value = value.computedOnce }
      var columns = [RangeTable.Column(name: alias?.name ?? name, type: value.type)]
      if hasOrdinality { columns.append(RangeTable.Column(name: "ordinality", type: .int8)) }
      id = rangeTable.add(
        RangeTable.Entry(
          name: name, columns: columns,
          source: .single(hasOrdinality ? [value, .constant(.integer(1), .int8)] : [value])))
    }
    return (.relation(id), [try scopeItem(id, name, alias, at: location)])
  }

  /// The name of a function's only OUT parameter; nil if it has none.
  private static func columnName(_ function: String, _ routine: RoutineCall?) -> String? {
    if let routine { return routine.columnName }
    return function.contains("_array_elements") ? "value" : nil
  }

  /// Functions that run in lockstep, row by row.
  private func lockstep(
    _ calls: [FunctionCall], _ hasOrdinality: Bool, _ alias: TableAlias?, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> (FromNode, [Scope.Item]) {
    var functions: [RangeTable.SetFunction] = []
    var columns: [RangeTable.Column] = []
    for call in calls {
      let name = call.name.last ?? ""
      guard let function = try setFunction(call, scope) else {
        throw unsupported("function \(name) in ROWS FROM", at: call.location)
      }
      functions.append(function.computedOnce)
      let own = Self.columnName(name, try expressions.routine(call, scope)) ?? name
      columns.append(RangeTable.Column(name: own, type: function.type))
    }
    try checkLockstep(functions, at: location)
    if hasOrdinality { columns.append(RangeTable.Column(name: "ordinality", type: .int8)) }
    let name = calls[0].name.last ?? ""
    let id = rangeTable.add(RangeTable.Entry(name: name, columns: columns, source: .lockstep(functions)))
    return (.relation(id), [try scopeItem(id, name, alias, at: location)])
  }

  /// If one of the functions refers to other entries of FROM, all must be computable from the row number.
  func checkLockstep(_ functions: [RangeTable.SetFunction], at location: SourceLocation) throws(SQLError) {
    guard functions.contains(where: \.isLateral), !functions.allSatisfy(\.isIndexed) else { return }
    throw unsupported("a series of this type beside another set-returning function", at: location)
  }

  /// `pg_partition_ancestors(table)` for a known table or index: it, and those of which it is a partition, upwards.
  func partitionAncestors(
    _ call: FunctionCall, _ scope: Scope, hasOrdinality: Bool = false
  ) throws(SQLError) -> Int {
    let arguments = try expressions.all(call.arguments, scope)
    guard arguments.count == 1 else { throw typing.noFunction(call, arguments.map(\.type)) }
    let argument = try typing.coerce(arguments[0], to: .regclass, .implicit, at: call.location)
    var value = StoredValue.null
    if case .constant(let constant, _) = argument {
      value = constant
    } else if !readsTriggers(argument) {
      throw unsupported("pg_partition_ancestors of an expression", at: call.location)
    }
    var rows: [[TypedExpression]] = []
    let node = value.integerValue.flatMap { UInt32(exactly: $0) }.flatMap {
      PartitionNode(ObjectID(rawValue: $0), planner.image)
    }
    for current in node?.lineage ?? [] {
      use(current.table)
      let number = hasOrdinality ? [TypedExpression.constant(.integer(Int64(rows.count + 1)), .int8)] : []
      rows.append([.constant(.integer(Int64(current.id.rawValue)), .regclass)] + number)
    }
    var columns = [Query.Column(name: "relid", type: .regclass)]
    if hasOrdinality { columns.append(Query.Column(name: "ordinality", type: .int8)) }
    var query = Query(body: .values(rows), columns: columns, outputRelation: rangeTable.addOutput(columns))
    if rows.isEmpty {
      var select = Select(targets: columns.map { .constant(.null, $0.type) })
      select.condition = .constant(.boolean(false), .bool)
      query.body = .select(select)
    }
    return rangeTable.add(query, name: call.name.last ?? "")
  }

  /// Whether a value comes from `pg_trigger`, which has no copies for partitions: psql asks for the ancestors of each trigger's table.
  private func readsTriggers(_ value: TypedExpression) -> Bool {
    var reads = false
    value.visit {
      guard case .column(let relation, _, _) = $0, case .virtual(let source) = rangeTable[relation].source else {
        return
      }
      if source.schema == "pg_catalog", source.name == "pg_trigger" { reads = true }
    }
    return reads
  }

  /// The set-returning function of a call; nil if it is not one.
  func setFunction(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> RangeTable.SetFunction? {
    if expressions.routines(named: call.name).contains(where: \.returnsSet),
      let routine = try expressions.routine(call, scope)
    {
      return routine.function.returnsSet
        ? setFunction(.elements(routine.expression(asSet: true)), of: routine.result) : nil
    }
    if let records = try recordFunction(call, scope) { return records }
    guard call.name.count == 1 || call.name[0] == "pg_catalog", !call.isStar, call.over == nil else { return nil }
    switch call.name.last ?? "" {
    case "generate_series":
      let (start, stop, step, next) = try series(call, scope)
      return setFunction(.series(start: start, stop: stop, step: step, next: next), of: start.type)
    case "unnest":
      guard call.arguments.count < 2 else {
        throw typing.noFunction(call, try expressions.all(call.arguments, scope).map(\.type))
      }
      let given = argumentType(call, scope)
      if given == .tsvector { return try elementsFunction(call, scope) }
      if let given, let form = given.entry?.form as? MultirangeForm,
        let range = planner.image.userRange(among: [given])?.range ?? SQLType.named(form.range.name)
      {
        let ranges = typing.call(
          "unnest", try expressions.all(call.arguments, scope), range.arrayType ?? range,
          .sqlite("pg_multirange_ranges"))
        return setFunction(.elements(ranges), of: range)
      }
      let array = try arrayArgument(call, scope)
      let element = array.type.elementType?.withoutDomain.paddedBase ?? .text
      return setFunction(.elements(array), of: element.with(collation: array.type.collation))
    case "generate_subscripts": return setFunction(try subscripts(call, scope), of: .int4)
    case "jsonb_array_elements", "jsonb_array_elements_text", "json_array_elements", "json_array_elements_text":
      guard call.arguments.count == 1, let name = call.name.last else { return nil }
      let type = name.hasPrefix("jsonb") ? SQLType.jsonb : .json
      let document = try typing.coerce(
        expressions.analyze(call.arguments[0], scope), to: type, .implicit, at: call.location)
      let element = try typing.operatorCandidate(name.hasSuffix("text") ? "->>" : "->", type, .int4, at: call.location)
        .signature
      return setFunction(.jsonElements(document, element), of: element.resultType)
    case "jsonb_each", "jsonb_each_text", "json_each", "json_each_text": return try members(call, scope)
    case "jsonb_populate_recordset", "json_populate_recordset": return try recordsOfJSON(call, [], scope)
    default: return try elementsFunction(call, scope)
    }
  }

  /// A function with rows of this type. Any column in its arguments makes it lateral: SQLite then needs a form that may
  /// refer to its neighbours.
  func setFunction(_ kind: RangeTable.SetFunction.Kind, of type: SQLType) -> RangeTable.SetFunction {
    var function = RangeTable.SetFunction(kind: kind, type: type.withoutDomain, declared: type, isLateral: false)
    function.isLateral = function.arguments.contains { !QueryWalker.outerRelations(of: $0, rangeTable).isEmpty }
    return function
  }

  private func argumentType(_ call: FunctionCall, _ scope: Scope) -> SQLType? {
    // As GROUP BY would read it, so that calls in the argument add nothing to FROM.
    let outer = exchange(&clause, with: .groupBy)
    defer { clause = outer }
    return (try? expressions.all(call.arguments, scope))?.first?.type
  }

  /// `generate_subscripts(array, dimension, reverse)` is the series between the bounds of that dimension.
  private func subscripts(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> RangeTable.SetFunction.Kind {
    let (array, one) = (try arrayArgument(call, scope), TypedExpression.constant(.integer(1), .int4))
    let options = try zip(call.arguments.dropFirst(), [SQLType.int4, .bool]).map { option throws(SQLError) in
      try typing.coerce(expressions.analyze(option.0, scope), to: option.1, .implicit, at: call.location)
    }
    // Each row may compute the lower bound again, so only an array with explicit bounds is parsed for it.
    let lower = typing.call(
      "array_lower", [array, options.first ?? one], .int4,
      .inline("(CASE WHEN unicode($1) = unicode('[') THEN pg_array_lower($1, $2) ELSE 1 END)"))
    let upper = try typing.builtIn("array_upper", array, options.first ?? one)
    func value(_ forward: TypedExpression, reversed: TypedExpression) -> TypedExpression {
      guard options.count > 1 else { return forward }
      return typing.call(
        "direction", [options[1], forward, reversed], .int4, .inline("(CASE $1 WHEN 0 THEN $2 WHEN 1 THEN $3 END)"))
    }
    return .series(
      start: value(lower, reversed: upper), stop: value(upper, reversed: lower),
      step: value(one, reversed: .constant(.integer(-1), .int4)),
      next: try typing.operatorCandidate("+", .int4, .int4, at: call.location).signature)
  }

  private func arrayArgument(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    guard let argument = call.arguments.first else {
      throw failure(.undefinedFunction, "function \(call.name.last ?? "")() does not exist", at: call.location)
    }
    var array = try expressions.arrayOfVector(expressions.analyze(argument, scope))
    if array.type.oid == SQLType.unknown.oid { array = try typing.coerce(array, to: .textArray, .implicit) }
    guard array.type.isArray else {
      throw failure(
        .undefinedFunction, "function \(call.name.last ?? "")(\(array.type.displayName)) does not exist",
        at: call.location, hint: TypeResolver.functionHint)
    }
    return array
  }

  private func series(
    _ call: FunctionCall, _ scope: Scope
  ) throws(SQLError) -> (TypedExpression, TypedExpression, TypedExpression, FunctionSignature) {
    let arguments = try expressions.all(call.arguments, scope)
    guard (2...3).contains(arguments.count) else { throw typing.noFunction(call, arguments.map(\.type)) }
    let kinds: [[SQLType]] = [
      [.int4, .int4, .int4], [.int8, .int8, .int8], [.numeric, .numeric, .numeric],
      [.timestamp, .timestamp, .interval], [.timestamptz, .timestamptz, .interval],
    ]
    let signatures = kinds.compactMap { types -> FunctionSignature? in
      if arguments.count == 2, types[2].oid == SQLType.interval.oid { return nil }
      return FunctionSignature(
        kind: .function, name: "generate_series", argumentTypes: Array(types.prefix(arguments.count)),
        resultType: types[0], implementation: .sqlite("generate_series"))
    }
    guard
      case .one(let candidate) = typing.choose(
        typing.candidates(signatures, count: arguments.count), arguments.map(\.type))
    else { throw typing.noFunction(call, arguments.map(\.type)) }
    let typed = try typing.makeCall(candidate, arguments, at: call.location).arguments
    let type = typed[0].type
    let one: TypedExpression =
      type.oid == SQLType.numeric.oid ? .constant(.text("1"), .numeric) : .constant(.integer(1), type)
    let step = typed.count > 2 ? typed[2] : one
    if case .constant(.integer(0), _) = step {
      throw failure(.invalidParameterValue, "step size cannot equal zero", at: -1)
    }
    let next = try typing.operatorCandidate("+", type, step.type, at: call.location).signature
    return (typed[0], typed[1], step, next)
  }

  // MARK: - Joins

  private func joined(
    _ join: JoinedTable, _ scope: Scope, outer: Scope
  ) throws(SQLError) -> (FromNode, [Scope.Item]) {
    let (left, leftItems) = try fromItem(join.left, scope, outer: outer)
    let inner = Scope(parent: scope)
    for item in leftItems { try add(item, to: inner, at: join.location) }
    let (right, rightItems) = try fromItem(join.right, inner, outer: outer)
    if join.kind == .right || join.kind == .full, let used = neighbour(of: right, in: left) {
      throw failure(
        .invalidColumnReference,
        "invalid reference to FROM-clause entry for table \"\(origins[used].alias ?? rangeTable[used].name)\"",
        at: join.location,
        detail: "The combining JOIN type must be INNER or LEFT for a LATERAL reference.")
    }
    for item in rightItems { try add(item, to: inner, at: join.location) }
    let leftColumns = leftItems.flatMap(\.visibleColumns)
    let rightColumns = rightItems.flatMap(\.visibleColumns)
    var using = join.using
    if join.isNatural {
      using = leftColumns.filter { !$0.isInvisible }.map(\.name).filter { name in
        rightColumns.contains { !$0.isInvisible && isSameName($0.name, name) }
      }
    }
    // MySQL turns a RIGHT JOIN with common columns around, and lists these in the order of the first table.
    let ordersLikeMySQL = join.ordersLikeMySQL && (join.isNatural || !using.isEmpty)
    let columns = ordersLikeMySQL && join.kind == .right ? rightColumns + leftColumns : leftColumns + rightColumns
    if ordersLikeMySQL {
      func place(_ name: String) -> Int { columns.firstIndex { isSameName($0.name, name) } ?? 0 }
      using.sort { place($0) < place($1) }
    }
    var condition: TypedExpression?
    var merged: [Scope.Column] = []
    if !using.isEmpty {
      noteName { $0.joinColumnCount += using.count }
      var tests: [TypedExpression] = []
      for name in using {
        let (test, column) = try usingColumn(name, join, leftColumns, rightColumns)
        tests.append(test)
        merged.append(column)
      }
      condition = typing.conjunction(tests)
    } else if let written = join.condition {
      let outerClause = clause
      clause = .joinOn
      defer { clause = outerClause }
      let joinScope = Scope(parent: outer)
      joinScope.items = leftItems + rightItems
      let typed = try ExpressionConditions(analyzer: self).joinCondition(written, joinScope)
      condition = try typing.coerceToBoolean(typed, clause: "JOIN/ON", at: expressions.location(written, join.location))
    }
    var items = leftItems + rightItems
    for index in items.indices {
      items[index].visibleColumns = []
      if join.kind == .full || join.kind == (index < leftItems.count ? .right : .left) {
        if !items[index].mayBeMissing, join.kind != .full { items[index].joinCondition = condition }
        items[index].mayBeMissing = true
      }
    }
    let visible =
      merged + columns.filter { column in !using.contains { isSameName($0, column.name) } }
    let node = FromNode.join(join.kind, left, right, condition: condition)
    if let condition { conditions.append(condition) }
    guard let alias = join.alias else {
      items.append(Scope.Item(name: "", columns: visible, visibleColumns: visible, hasName: false))
      return (node, items)
    }
    guard alias.columnNames.count <= visible.count else {
      throw failure(
        .invalidColumnReference,
        "join expression \"\(alias.name)\" has \(visible.count) columns available but \(alias.columnNames.count) columns "
          + "specified", at: join.location)
    }
    let named = visible.enumerated().map { index, column in
      var copy = column
      if index < alias.columnNames.count { copy.name = alias.columnNames[index] }
      return copy
    }
    return (node, [Scope.Item(name: alias.name, columns: named, visibleColumns: named, isJoin: true)])
  }

  private func usingColumn(
    _ name: String, _ join: JoinedTable, _ leftColumns: [Scope.Column], _ rightColumns: [Scope.Column]
  ) throws(SQLError) -> (TypedExpression, Scope.Column) {
    func only(_ columns: [Scope.Column], _ side: String) throws(SQLError) -> Scope.Column {
      let found = columns.filter { isSameName($0.name, name) }
      guard found.count < 2 else {
        throw failure(
          .ambiguousColumn, "common column name \"\(name)\" appears more than once in \(side) table", at: join.location)
      }
      guard let column = found.first else {
        throw failure(
          .undefinedColumn, "column \"\(name)\" specified in USING clause does not exist in \(side) table",
          at: join.location
        ).about(name)
      }
      return column
    }
    let sides = requireReading(try [only(leftColumns, "left"), only(rightColumns, "right")])
    let (left, right) = (sides[0], sides[1])
    let test = try expressions.userOperators.comparison(["="], left.expression, right.expression, at: join.location)
    // MySQL's common column keeps the type that it has in the first table.
    guard mysql == nil else { return (test, join.kind == .right ? right : left) }
    return (test, try MergedColumn(analyzer: self).of(left, right, in: join))
  }
}
