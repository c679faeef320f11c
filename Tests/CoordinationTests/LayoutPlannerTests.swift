import Coordination
import Metadata
import SQLTypes
import Testing

/// Tables of integer columns on one shard.
private struct Schema {
  var image = Image()
  private var lastID: UInt32 = 20_000
  private(set) var ids: [String: ObjectID] = [:]

  init() { image.apply(.featureLevelRaised(FeatureLevel.scaling), at: 1) }

  private mutating func newID() -> ObjectID {
    lastID += 1
    return ObjectID(rawValue: lastID)
  }

  /// - Parameters:
  ///   - owners: foreign keys that cascade, by their columns.
  ///   - distinct: the numbers of values of each column in 10,000 rows.
  mutating func add(
    _ name: String, _ columns: String, key: [Int] = [1], indexed: [Int] = [], owners: [Int: String] = [:],
    distinct: [Int] = [], isMySQL: Bool = false
  ) {
    let (id, schema, names) = (newID(), ObjectID(rawValue: 2200), columns.split(separator: " ").map(String.init))
    ids[name] = id
    var table = TableDefinition(
      id: id, schemaID: schema, name: name, ownerID: schema,
      columns: names.map { .init(name: $0, type: .int8, isNotNull: true) })
    if isMySQL { table.options["mysql.collation"] = "utf8mb4_general_ci" }
    var options = ForeignKeyOptions()
    options.onDelete = .cascade
    for (column, parent) in owners {
      table.foreignKeys.append(
        .init(
          id: newID(), name: parent, columns: [column], referencedTableID: ids[parent] ?? id, referencedColumns: [1],
          options: options))
    }
    var events: [Event] = [
      .tableCreated(table), .tabletCreated(.init(id: image.nextTabletID, tableID: id, shardID: ShardID(rawValue: 1))),
    ]
    for parts in [key] + indexed.map({ [$0] }) where !parts.isEmpty {
      let index = IndexDefinition(
        id: newID(), schemaID: schema, name: "\(name).\(names[parts[0] - 1])", tableID: id,
        parts: parts.map { .init(column: $0) },
        isUnique: parts == key, constraint: parts == key ? .primaryKey : nil)
      events.append(.indexCreated(index))
    }
    let sampled = zip(names, distinct).map {
      TableStatistics.Column(name: $0, distinctCount: $1, nullCount: 0, widthBytes: 8)
    }
    let statistics = TableStatistics(rowCount: 10_000, timeMicroseconds: 0, isAutomatic: false, columns: sampled)
    var property = Attachment(of: id, .statistics(statistics))
    property.id = newID()
    events.append(.attachment(.set(property)))
    for event in events { image.apply(event, at: 1) }
  }

  /// The split key of each table of the family, followed by its global indexes.
  func layout(of name: String) throws -> [String] {
    let table = try #require(ids[name].flatMap { image.tables[$0] })
    return LayoutPlanner(image).layout(of: table, pieces: 4).members.sorted { $0.table.id < $1.table.id }.map {
      member in
      let key = member.key.map { member.table.columns[$0.column - 1].name } ?? "none"
      return ([key] + member.globalIndexes.compactMap { image.indexes[$0.id]?.name }).joined(separator: " + ")
    }
  }
}

@Suite struct LayoutPlannerTests {
  @Test func measuredStatementsOverruleTheSchema() throws {
    var schema = Schema()
    schema.add("users", "id age")
    schema.add("orders", "id buyer cents", indexed: [2], owners: [2: "users"])
    schema.add("lines", "id basket", indexed: [2], owners: [2: "orders"])
    let orders = try #require(schema.ids["orders"].flatMap { schema.image.tables[$0] })
    let split = PlannedSplit(
      LayoutPlanner(schema.image).layout(of: orders, pieces: 4), pieces: 4, over: (1...4).map { ShardID(rawValue: $0) })
    var (read, update) = (TableUse(orders.id), TableUse(orders.id))
    (read.given, read.read, update.given, update.read, update.updated) = ([2], [2, 3], [1], [1], [3])
    func covering(reads: Double, updates: Double) -> [Bool] {
      SplitEstimator([.init([read], calls: reads), .init([update], calls: updates)], schema.image).improved(split)
        .layout.members[0].globalIndexes.map(\.options.includesAllColumns)
    }
    #expect(covering(reads: 0, updates: 10) == [true])
    #expect(covering(reads: 5000, updates: 10) == [true])
    #expect(covering(reads: 100, updates: 5000) == [false])
    #expect(covering(reads: 0, updates: 5000) == [])
  }

  @Test func aUniqueIndexIncludesWhatIsOftenReadAndNeverUpdated() throws {
    var schema = Schema()
    schema.add("baskets", "id age")
    schema.add("lines", "id basket price state", indexed: [2], owners: [2: "baskets"])
    let lines = try #require(schema.ids["lines"].flatMap { schema.image.tables[$0] })
    let split = PlannedSplit(
      LayoutPlanner(schema.image).layout(of: lines, pieces: 4), pieces: 4, over: (1...4).map { ShardID(rawValue: $0) })
    func included(reading columns: Set<Int>, calls: Double) -> [Set<Int>] {
      var (read, update) = (TableUse(lines.id), TableUse(lines.id))
      (read.given, read.read, update.given, update.read, update.updated) = ([1], columns, [2], [2], [4])
      return SplitEstimator([.init([read], calls: calls), .init([update], calls: 2000)], schema.image).improved(split)
        .layout.members[0].globalIndexes.map(\.options.includedAttributes)
    }
    #expect(included(reading: [1, 2, 3], calls: 500) == [[3]])
    #expect(included(reading: [1, 3, 4], calls: 500) == [[]])
    #expect(included(reading: [1, 3], calls: 10) == [[]])
  }

  @Test func aChildLiesWithItsParentUnlessItHasChildrenItself() throws {
    var schema = Schema()
    schema.add("users", "id age", indexed: [2])
    schema.add("orders", "id buyer", indexed: [2], owners: [2: "users"])
    schema.add("lines", "id basket", indexed: [2], owners: [2: "orders"])
    #expect(try schema.layout(of: "users") == ["id"])
    for name in ["orders", "lines"] {
      #expect(try schema.layout(of: name) == ["id + orders.buyer", "basket + lines.id"])
    }
  }

  @Test func theTablesOfAWarehouseAreFoundByTheirNames() throws {
    var schema = Schema()
    schema.add("warehouse", "w_id w_tax")
    schema.add("item", "i_id i_price")
    schema.add("district", "d_id d_w_id", key: [2, 1])
    schema.add("customer", "c_id c_d_id c_w_id", key: [3, 2, 1], distinct: [125, 10, 8])
    schema.add("orders", "o_id o_d_id o_w_id", key: [3, 2, 1])
    schema.add("new_order", "no_o_id no_d_id no_w_id", key: [3, 2, 1])
    schema.add("stock", "s_i_id s_w_id", key: [2, 1])
    schema.add("history", "h_c_id h_c_w_id h_w_id", key: [])
    #expect(try schema.layout(of: "history") == ["w_id", "d_w_id", "c_w_id", "o_w_id", "no_w_id", "s_w_id", "h_w_id"])
    let remainders = (1...8).map { PieceHashing.inTurn.hash(.integer($0), as: .int4) % 4 }
    #expect(remainders.sorted() == [0, 0, 1, 1, 2, 2, 3, 3])
  }

  @Test(arguments: [
    ("orders", false, ["lines"]), ("orders", true, ["orders"]), ("lines", false, ["orders"]), ("lines", true, []),
  ])
  func theManagerSplitsNoMySQLTableWithoutAPrimaryKey(large: String, isMySQL: Bool, splitFirst: [String]) {
    var (schema, planner) = (Schema(), PiecePlanner())
    schema.add("orders", "id", isMySQL: isMySQL)
    schema.add("lines", "basket", key: [], owners: [1: "orders"], isMySQL: isMySQL)
    let image = schema.image
    let tablets = image.tablets.values.map {
      RebalanceCluster.Tablet(id: $0.id, shard: $0.shardID, sizeBytes: $0.tableID == schema.ids[large] ? 8 << 30 : 0)
    }
    let cluster = RebalanceCluster(shards: (1...2).map { .init(id: ShardID(rawValue: $0)) }, tablets: tablets)
    let steps = planner.steps(cluster, [], image, nowMilliseconds: 0)
    #expect(steps.compactMap(\.reshaping).compactMap { image.tables[$0.tableID]?.name } == splitFirst)
  }

  @Test func aColumnOfFewValuesIsNoKey() throws {
    var schema = Schema()
    schema.add("states", "id")
    schema.add("tickets", "id state_id", indexed: [2], owners: [2: "states"], distinct: [10_000, 5])
    schema.add("readings", "kind number", key: [1, 2], distinct: [3, 5000])
    #expect(try schema.layout(of: "tickets") == ["id"])
    #expect(try schema.layout(of: "readings") == ["number"])
  }
}
