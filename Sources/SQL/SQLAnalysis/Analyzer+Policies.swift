import Metadata
import SQLTree
import SQLTypes

// Row security.
extension Analyzer {
  /// The policies for the role that uses the table here; nil if row security does not apply.
  package func policies(of table: TableDefinition) -> [Policy]? {
    let image = planner.image
    guard appliesPolicies, image.properties(of: table.id).contains(.rowSecurity(.enabled)) else { return nil }
    let role = context.viewOwner ?? image.role(named: planner.session.user)?.id ?? ObjectID(rawValue: 0)
    let standing = RoleStanding(role, image)
    (dependencies.user, dependencies.roles[role]) = (planner.session.user, standing)
    guard standing.isBound(by: table, image) else { return nil }
    dependencies.securedTable = table.name
    return (image.attachments[table.id] ?? []).compactMap(\.policy).filter {
      $0.roles.isEmpty || !standing.roles.isDisjoint(with: $0.roles)
    }
  }

  /// What the policies for a command demand of a row: of one that is there, or of a new one.
  package func condition(_ policies: [Policy], for command: String, isCheck: Bool = false, on relation: Int)
    throws(SQLError)
    -> TypedExpression
  {
    // What policies read needs no privilege.
    let place = origins[relation].accessPlace.take()
    defer { origins[relation].accessPlace = place }
    let scope = Scope(parent: nil)
    var columns = scopeColumns(relation)
    if case .table(let table) = rangeTable[relation].source { columns = table.inDeclaredOrder(columns) }
    scope.items = [Scope.Item(name: rangeTable[relation].name, columns: columns, visibleColumns: columns)]
    var (any, all) = ([TypedExpression](), [TypedExpression]())
    for policy in policies where policy.command == command || policy.command == "all" {
      let text = isCheck && !policy.check.isEmpty ? policy.check : policy.condition
      guard !text.isEmpty else { continue }
      let test = try expressions.inStoredText { () throws(SQLError) in
        try typing.coerceToBoolean(expressions.analyze(parseExpression(text), scope), clause: "POLICY", at: -1)
      }
      if !isCheck { conditions.append(test) }
      if policy.isPermissive { any.append(test) } else { all.append(test) }
    }
    return any.isEmpty ? .constant(.boolean(false), .bool) : typing.conjunction([typing.disjunction(any)] + all)
  }

  /// A table that is read: itself, or a subquery with the rows that policies let the role see.
  func addReadTable(_ table: TableDefinition, with heirs: [TableDefinition], name: String) throws(SQLError) -> Int {
    var id = heirs.isEmpty ? addTable(table, name: name) : addUnion(of: [table] + heirs, name: name)
    defer {
      if heirs.isEmpty, planner.image.properties(of: table.id).contains(.rowSecurity(.enabled)) {
        origins[id].securedRead = EntryOrigins.SecuredRead(table: table, viewOwner: context.viewOwner)
      }
    }
    guard let policies = policies(of: table) else { return id }
    if context.depth == 0, routine.variables?.ruleOwner != nil,
      routine.variables?.tables[VirtualRelation.given] == table.id
    {
      // `PastRowSecurity` applies the policies to rows that it supplies.
      let columns = Array(rangeTable[id].columns.prefix(table.columns.count))
      let rows = VirtualRelation(given: VirtualRelation.given, columns)
      id = rangeTable.add(RangeTable.Entry(name: name, columns: columns, source: .virtual(rows)))
    }
    guard !context.policyTables.contains(table.id) else {
      throw failure(.invalidObjectDefinition, "infinite recursion detected in policy for relation \"\(name)\"")
    }
    let columns = scopeColumns(id)
    var select = Select(targets: columns.map(\.expression), from: [.relation(id)])
    context.policyTables.append(table.id)
    defer { context.policyTables.removeLast() }
    let ranRoutines = exchange(&dependencies.runsRoutines, with: false)
    defer { if ranRoutines { dependencies.runsRoutines = true } }
    let test = try condition(policies, for: "select", on: id)
    if !test.relations.isEmpty || test.hasSubquery || dependencies.runsRoutines {
      dependencies.filteredByRows.insert(table.id)
    }
    select.condition = test
    var query = Query(select)
    query.columns = columns.map {
      Query.Column(name: $0.name, type: $0.expression.type, tableOID: $0.tableOID, columnNumber: $0.columnNumber)
    }
    id = addBarrier(query, name: name)
    return id
  }

  /// A subquery whose hidden rows no expression of the statement may see, as its errors would show them.
  func addBarrier(_ query: Query, name: String) -> Int {
    let id = rangeTable.add(query.fenced, name: name)
    if query.limit == nil, query.offset == nil { rangeTable.barriers.insert(id) }
    return id
  }

  /// Lets conditions that cannot fail through barriers, so that indexes serve them.
  func passBarriers(_ query: Query) {
    guard case .select(let select) = query.body else { return }
    for id in select.from.flatMap(\.relations) where rangeTable.barriers.contains(id) {
      guard case .subquery(var inner) = rangeTable[id].source, case .select(var body) = inner.body, !body.isGrouped,
        !body.hasWindows, body.distinct == .no
      else { continue }
      let isPadded = !select.from.filterable.contains(id)
      let tests = (select.condition?.conjuncts ?? [])
        .filter { $0.relations == [id] && (!isPadded || $0.requiredRelations.contains(id)) }
        .map { $0.substituting(id, body.targets) }.filter(\.cannotFail)
      body.condition = typing.conjunction((body.condition?.conjuncts ?? []) + tests)
      inner.body = .select(body)
      rangeTable.replace(id, .subquery(inner))
    }
  }
}

extension TableDefinition {
  /// Whether policies decide which of its rows the role sees.
  package func hasRowSecurity(for role: ObjectID, in image: Image) -> Bool {
    image.properties(of: id).contains(.rowSecurity(.enabled)) && RoleStanding(role, image).isBound(by: self, image)
  }
}
