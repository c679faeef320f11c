import MySQLValues
import Metadata
import SQLParser
import SQLPlanner
import SQLTypes
import SQLite
import SystemCatalog

/// Runs plans against a SQLite database per shard, as a compute node would: what the planner promises, in a few lines.
final class SampleCluster {
  private let languages: LanguageOrder = { SQLiteDatabase.compare($0, $1, in: $2) }
  let catalog: SampleCatalog
  private let shards: [ShardID: SQLiteDatabase]
  private var sequenceValue: Int64 = 0

  init(_ catalog: SampleCatalog = .standard) throws {
    self.catalog = catalog
    var shards: [ShardID: SQLiteDatabase] = [:]
    for tablet in catalog.image.tablets.values.sorted(by: { $0.id < $1.id }) {
      if shards[tablet.shardID] == nil { shards[tablet.shardID] = try Self.open() }
      guard let table = catalog.image.tables[tablet.tableID] else { continue }
      try shards[tablet.shardID]?.execute(Self.createSQL(table, tablet.id, catalog.image))
    }
    self.shards = shards
  }

  private static func open() throws -> SQLiteDatabase {
    let database = try SQLiteDatabase(.memory)
    let context = SessionContext()
    context.user = "abc"
    context.sessionUser = "abc"
    context.database = "postgres"
    try PostgresFunctions.register(on: database, context: context)
    return database
  }

  private static func createSQL(_ table: TableDefinition, _ id: TabletID, _ image: Image) -> String {
    let key = image.primaryKey(of: table.id)?.parts.map { table.columns[$0.column - 1].name } ?? []
    var parts = table.columns.map { column in
      let collation = column.type.sqliteCollation.map { " COLLATE \($0)" } ?? ""
      return "\"\(column.name)\" \(column.type.sqliteColumnType)\(collation)\(column.isNotNull ? " NOT NULL" : "")"
    }
    if key.isEmpty {
      parts.insert("_kunlog_row_id INTEGER PRIMARY KEY", at: 0)
    } else {
      parts.append("PRIMARY KEY (\(key.map { "\"\($0)\"" }.joined(separator: ", ")))")
    }
    return "CREATE TABLE \"t\(id)\" (\(parts.joined(separator: ", ")))"
  }

  /// Runs a statement; answers the rows as PostgreSQL prints them, null as "null".
  @discardableResult
  func run(_ sql: String, _ parameters: [StoredValue] = [], types: [SQLType] = []) throws -> [[String]] {
    let analyzed = try catalog.analyze(sql, types: types)
    let rows: [[StoredValue]]
    switch analyzed.plan {
    case .query(let plan): rows = try query(plan, parameters)
    case .write(.insert(let plan)): rows = try insert(plan, parameters)
    case .write(.modify(let plan)): rows = try plan.bind(parameters).flatMap { try fragment($0) }
    case .write(.rowwise): throw SQLError(.featureNotSupported, "only a compute node writes row by row")
    }
    return rows.map { row in
      zip(row, analyzed.columns).map { TypeOutput.text($0, as: $1.type, context: .standard) ?? "null" }
    }
  }

  func query(_ plan: QueryPlan, _ parameters: [StoredValue]) throws -> [[StoredValue]] {
    switch plan.bind(parameters) {
    case .pushdown(let fragment): return try self.fragment(fragment)
    case .merge(let fragments, let merge):
      var rows = try fragments.flatMap { try fragment($0) }
      // A stable sort stands for the merge.
      rows = rows.enumerated().sorted { left, right in
        merge.order.isOrderedBefore(left.element, right.element, by: languages)
          || (!merge.order.isOrderedBefore(right.element, left.element, by: languages) && left.offset < right.offset)
      }.map(\.element)
      let offset = try merge.offset.map { try value($0).integerValue ?? 0 } ?? 0
      rows = Array(rows.dropFirst(Int(offset)))
      if let limit = try merge.limit.map({ try value($0) }), let count = limit.integerValue {
        rows = Array(rows.prefix(Int(count)))
      }
      return rows.map { Array($0.prefix(merge.visibleColumns)) }
    case .local(let inputs, let sql, let parameters, _, _): return try local(inputs, sql, parameters)
    }
  }

  private func local(_ inputs: [BoundInput], _ sql: String, _ parameters: [PlanParameter]) throws -> [[StoredValue]] {
    let database = try Self.open()
    let view = CatalogView(
      image: catalog.image, session: SessionInfo(user: "abc", database: "postgres"), parse: SampleParser())
    for name in CatalogFunctions.sqliteNames {
      let function = ScalarFunction(name, -1, isStrict: false, isDeterministic: false) {
        (arguments, _) throws(SQLError) in
        try CatalogFunctions.evaluate(name, arguments.all, in: view)
      }
      try database.register(function, context: SessionContext())
    }
    let tables = inputs.map { InputRows(columnCount: $0.columnCount) }
    var loaded: [Int: [[StoredValue]]] = [:]
    for (index, input) in inputs.enumerated() {
      try database.addInput(input.table, declaration: input.createSQL, tables[index])
      guard case .virtual(let relation, let columns, let key) = input.source else { continue }
      loaded[index] = view.restricted(by: key) { input, column in loaded[input]?.map { $0[column] } }.rows(
        of: relation, columns: columns)
      try tables[index].append(loaded[index]!.flatMap(RowCodec.encode), rowCount: loaded[index]!.count)
    }
    var schedule = FetchSchedule(inputs, languages: languages)
    while true {
      while let fetches = schedule.beginRound() {
        var ready: [FetchSchedule.Rows?] = []
        for (place, fetch) in fetches.enumerated() {
          let rows = try fragment(fetch.fragment)
          ready.append(try schedule.receive(rows.flatMap(RowCodec.encode), count: rows.count, ofFetch: place))
        }
        for rows in try ready.compactMap(\.self) + schedule.endRound() {
          try tables[rows.input].append(rows.values, rowCount: rows.count)
        }
      }
      let rows = try database.query(sql, parameters.map { try value($0) })
      if rows.count >= schedule.requiredRows ?? 0 { return rows }
      for input in schedule.widen(foundRows: rows.count) { tables[input].removeAll() }
    }
  }

  func fragment(_ fragment: Fragment, _ row: [StoredValue] = []) throws -> [[StoredValue]] {
    guard let database = shards[fragment.shardID] else { return [] }
    let statement = try database.statement(fragment.sql)
    // A choice of the template may have left out the last parameters.
    return try statement.all(Array((row + fragment.parameters.map { try value($0) }).prefix(statement.parameterCount)))
  }

  private func insert(_ plan: InsertPlan, _ parameters: [StoredValue]) throws -> [[StoredValue]] {
    var rows: [[StoredValue]] = []
    switch plan.source {
    case .values(let values):
      for row in values { rows.append(try row.map { try value($0.bound(parameters)) }) }
    case .query(let query, let slots):
      for source in try self.query(query, parameters) {
        rows.append(
          try slots.map { slot in
            switch slot {
            case .source(let index): source[index]
            case .value(let parameter): try value(parameter.bound(parameters))
            case .computed(let parameter): try value(parameter.bound(Array(source)))
            }
          })
      }
    case .rows: break
    }
    var arbiter = InsertArbiter(plan)
    if let key = plan.arbiter, !key.isConditional {
      try arbiter.check(rows.map { row in try key.parts.map { try value($0.bound(row)) } })
    }
    return try plan.route(rows, parameters: parameters).flatMap { routed in
      try routed.rows.flatMap { index -> [[StoredValue]] in
        guard plan.numbersRows else { return try fragment(routed.fragment, rows[index]) }
        let returned = try fragment(routed.fragment, rows[index] + [.integer(Int64(index))])
        return returned.map { Array($0.dropLast()) }.filter { !$0.isEmpty }
      }
    }
  }

  private func value(_ parameter: PlanParameter) throws -> StoredValue {
    switch parameter {
    case .constant(let value): return value
    case .parameter: throw SQLError(.internalError, "a parameter was not bound")
    case .mysqlCall(let name, let arguments): return try MySQLFunction.call(name, arguments.map(value), .standard)
    case .nextValue:
      sequenceValue += 1
      return .integer(sequenceValue)
    case .expression(let expression):
      return try local([], "SELECT " + expression.sql, expression.parameters)[0][0]
    }
  }
}
