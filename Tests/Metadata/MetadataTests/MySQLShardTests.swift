import Metadata
import MetadataWire
import SQLTypes
import Testing

extension Fixture {
  /// The commands that add the next shard, with three servers. The wrappers of shard 2 are nodes 21 to 23.
  func mysqlShard(shardClass: String? = nil, firstPort: Int? = nil) -> [Command] {
    let id = image.nextShardID
    let nodes = (1...3).map { NodeID(rawValue: UInt64(id.rawValue) * 10 + $0) }
    let servers = nodes.enumerated().map { place, node in
      (node, MySQLReplication.Server(host: "db", port: (firstPort ?? 3000 + Int(id.rawValue) * 10) + place))
    }
    return nodes.map {
      .registerNode(NodeDefinition(id: $0, role: .storage, name: "wrapper\($0)", host: "h", port: Int($0.rawValue)))
    } + [
      .createShard(ShardDraft(id: id, replicas: nodes, shardClass: shardClass)),
      .mysqlShard(.declare(id, servers: Dictionary(uniqueKeysWithValues: servers))),
    ]
  }

  mutating func addMySQLShard(shardClass: String? = nil, firstPort: Int? = nil) throws {
    let all = mysqlShard(shardClass: shardClass, firstPort: firstPort)
    try append(all[0], all[1], all[2], all[3], all[4])
  }

  /// SQLite shards first.
  static func cluster(sqlite: Int, mysql: Int) throws -> Fixture {
    var fixture = try cluster(shards: sqlite)
    for _ in 0..<mysql { try fixture.addMySQLShard() }
    return fixture
  }
}

/// The servers of MySQL shards, and their elections.
@Suite struct MySQLShardTests {
  private let shard = ShardID(rawValue: 2)
  private let first = NodeID(rawValue: 21)
  private let second = NodeID(rawValue: 22)

  private func refusal(_ body: () throws -> Void) -> String? {
    do { try body() } catch { return (error as? Rejection)?.message }
    return nil
  }

  @Test func aNewShardIsInItsFirstElectionAndHasTheClassMySQL() throws {
    let fixture = try Fixture.cluster(sqlite: 1, mysql: 1)
    let definition = try #require(fixture.image.shards[shard])
    #expect(definition.shardClass == "mysql")
    #expect(definition.capabilities == .mysql)
    #expect(definition.mysql?.sortedServers.map(\.server.description) == ["db:3020", "db:3021", "db:3022"])
    #expect(definition.mysql?.term == 1)
    #expect(definition.mysql?.primary == nil)
    #expect(definition.mysql?.hasHadPrimary == false)
  }

  @Test func repeatingTheRequestChangesNothing() throws {
    var fixture = try Fixture.cluster(shards: 1)
    let all = fixture.mysqlShard()
    try fixture.addMySQLShard()
    #expect(try fixture.append(all[0], all[1], all[2], all[3], all[4]) == [])
  }

  @Test func anExistingShardCannotBecomeAMySQLShard() throws {
    let fixture = try Fixture.cluster()
    let declare = MySQLShardCommand.declare(shard, servers: [NodeID(rawValue: 2): .init(host: "db", port: 1)])
    #expect(
      fixture.rejection(.mysqlShard(declare))?.message == "shard 2 exists already, so its servers cannot be declared")
  }

  @Test func aServerBelongsToOneShard() throws {
    var fixture = try Fixture.cluster(sqlite: 1, mysql: 1)
    #expect(
      refusal { try fixture.addMySQLShard(firstPort: 3022) } == "the MySQL server at db:3022 belongs to shard 2")
  }

  @Test func aTermHasOnePrimary() throws {
    var fixture = try Fixture.cluster(sqlite: 1, mysql: 1)
    try fixture.append(.mysqlShard(.choosePrimary(shard, term: 1, first)))
    #expect(try fixture.append(.mysqlShard(.choosePrimary(shard, term: 1, first))) == [])
    #expect(fixture.rejection(.mysqlShard(.choosePrimary(shard, term: 1, second)))?.sqlState == .serializationFailure)
    #expect(fixture.image.shards[shard]?.mysql?.primary == first)
  }

  @Test func anElectionEndsTheFormerTerm() throws {
    var fixture = try Fixture.cluster(sqlite: 1, mysql: 1)
    try fixture.append(.mysqlShard(.choosePrimary(shard, term: 1, first)))
    for term in [1, 3] as [UInt64] {
      let begin = MySQLShardCommand.beginElection(shard, term: term, successor: nil, reason: "")
      #expect(fixture.rejection(.mysqlShard(begin))?.sqlState == .serializationFailure)
    }
    try fixture.append(.mysqlShard(.beginElection(shard, term: 2, successor: second, reason: "maintenance")))
    let definition = try #require(fixture.image.shards[shard])
    #expect(definition.mysql?.primary == nil)
    #expect(definition.mysql?.successor == second)
    #expect(definition.mysql?.hasHadPrimary == true)
    #expect(ShardDefinition(wire: definition.wire) == definition)
    #expect(fixture.rejection(.mysqlShard(.choosePrimary(shard, term: 1, first)))?.sqlState == .serializationFailure)
    let stranger = MySQLShardCommand.choosePrimary(shard, term: 2, NodeID(rawValue: 1))
    #expect(fixture.rejection(.mysqlShard(stranger))?.message == "node 1 is not a replica of shard 2")
    try fixture.append(.mysqlShard(.choosePrimary(shard, term: 2, second)))
    #expect(fixture.image.shards[shard]?.mysql?.primary == second)
    #expect(fixture.image.shards[shard]?.mysql?.successor == nil)
  }

  @Test func itsReplicasCannotBeChanged() throws {
    let fixture = try Fixture.cluster(sqlite: 1, mysql: 1)
    for command in [Command.addReplica(shard, NodeID(rawValue: 1)), .shard(.removeReplica(shard, first))] {
      #expect(fixture.rejection(command)?.message == "the replicas of MySQL shard 2 cannot be changed")
    }
  }

  @Test func aClassHasShardsOfOneKind() throws {
    var fixture = try Fixture.cluster(sqlite: 2, mysql: 1)
    #expect(
      fixture.rejection(.shard(.setClass(ShardID(rawValue: 3), "hot")))?.message
        == "MySQL shard 3 cannot be of class hot, which is for SQLite shards")
    #expect(
      fixture.rejection(.shard(.setClass(shard, "mysql")))?.message
        == "SQLite shard 2 cannot be of class mysql, which is for MySQL shards")
    #expect(
      refusal { try fixture.addMySQLShard(shardClass: "cold") }
        == "MySQL shard 4 cannot be of class cold, which is for SQLite shards")
    try fixture.addMySQLShard(shardClass: "billing")
    #expect(fixture.image.shards[ShardID(rawValue: 4)]?.shardClass == "billing")
  }
}
