import Metadata
import SQLTree
import SQLTypes

// A table stands for its rows and those of the tables that inherit from it.
extension Analyzer {
  /// The row of a partition or child table as one of a table above it, by the names of the columns. nil for other rows, and if
  /// the columns are the same.
  func row(_ value: TypedExpression, asAncestor target: SQLType) -> TypedExpression? {
    guard let own = value.type.composite?.relationOID, let form = target.composite,
      let ancestor = form.relationOID.map(ObjectID.init(rawValue:)), var columns = typing.columns(of: value),
      columns.map(\.name) != form.attributes.map(\.name),
      (planner.image.family(of: ancestor) + planner.image.inheritance.descendants(of: ancestor)).contains(where: {
        $0.id.rawValue == own
      })
    else { return nil }
    // An alias in FROM may have renamed them.
    if let names = planner.image.tables[ObjectID(rawValue: own)]?.declaredColumns.map(\.name),
      names.sorted() != columns.map(\.name).sorted()
    {
      for (place, name) in zip(columns.indices, names) { columns[place].name = name }
    }
    let fields = form.attributes.compactMap { field in columns.first { $0.name == field.name }?.expression }
    guard fields.count == form.attributes.count else { return nil }
    return typing.unless(.isNull(value, isNegated: false), typing.retyped(.row(fields), target.base))
  }

  /// The tables that a statement reaches through this one. Checks of keys and definitions, for which no policies hold, mean
  /// only the table itself.
  func descendants(of table: TableDefinition, _ name: RelationName) -> [TableDefinition] {
    appliesPolicies && name.includesDescendants ? planner.image.inheritance.descendants(of: table.id) : []
  }

  /// UNION ALL of the tables, with the columns of the first and then `tableoid`.
  func addUnion(of tables: [TableDefinition], name: String) -> Int {
    let parent = tables[0]
    let columns =
      parent.columns.enumerated().map {
        Query.Column(
          name: $1.name, type: $1.type.withoutDomain, tableOID: parent.id.rawValue,
          columnNumber: parent.attributeNumber(ofColumn: $0 + 1))
      } + [Query.Column(name: ExpressionAnalyzer.tableOIDColumn, type: .oid)]
    func union(_ tables: ArraySlice<TableDefinition>) -> Query {
      if tables.count > 1 {
        let (left, right) = (tables.prefix(tables.count / 2), tables.dropFirst(tables.count / 2))
        return Query(
          body: .setOperation(.union, isAll: true, left: union(left), right: union(right)), columns: columns,
          outputRelation: rangeTable.addOutput(columns))
      }
      let table = tables[tables.startIndex]
      use(table)
      let id = addTable(table, name: table.name)
      let own = parent.columns.compactMap { table.columnNumber($0.name) }.map { writes.column($0 - 1, of: id) }
      var query = Query(
        Select(targets: own + [.constant(.integer(Int64(table.id.rawValue)), .oid)], from: [.relation(id)]))
      query.columns = columns
      return query
    }
    let id = rangeTable.add(union(tables[...]), name: name)
    origins[id].isUnion = true
    return id
  }
}

extension WriteAnalyzer {
  /// The tables that an UPDATE or DELETE changes besides the one that it names.
  package func heirs(of name: RelationName) throws(SQLError) -> [TableDefinition] {
    guard case .relation(.table(let table))? = try analyzer.findRelation(name) else { return [] }
    return analyzer.descendants(of: table, name)
  }

  /// A table that is changed through one from which it inherits. That one's columns, privileges and policies count.
  package func writeTarget(_ heir: TableDefinition, through name: RelationName) throws(SQLError) -> WriteTarget {
    let parent = try analyzer.writtenTable(name)
    analyzer.use(heir)
    let id = analyzer.addTable(heir, name: parent.name)
    let (own, places) = (
      analyzer.scopeColumns(id), parent.columns.compactMap { heir.columnNumber($0.name).map { $0 - 1 } }
    )
    var target = WriteTarget(
      table: heir, relation: id, named: parent, columns: places.map { own[$0] }, places: places, access: [])
    (target.policies, target.owner) = (analyzer.policies(of: parent), analyzer.context.viewOwner)
    return guarded(target)
  }
}
