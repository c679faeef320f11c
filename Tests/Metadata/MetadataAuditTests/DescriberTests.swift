import Metadata
import MetadataAudit
import MetadataWire
import ProtocolMetadata
import SQLTypes
import Testing

/// A description shows every stored field. A new field fails here until a change of it is listed, and shows.
@Suite
struct DescriberTests {
  private let id = ObjectID(rawValue: 20_000)
  private let other = ObjectID(rawValue: 20_001)

  private func describe(_ object: CatalogObject) -> ObjectDescription {
    Describer(Image()).describe(object, facts: [.definition(object)])
  }

  /// - Parameter ignored: fields that are bookkeeping, or derived from others.
  private func check<Value>(
    _ sample: Value, ignoring ignored: Set<String> = [], _ changes: [(inout Value) -> Void],
    _ describe: (Value) -> ObjectDescription
  ) {
    let fields = Mirror(reflecting: sample).children
    var unchanged = Set(fields.compactMap(\.label)).subtracting(ignored).subtracting(["id"])
    for change in changes {
      var changed = sample
      change(&changed)
      let labels = zip(fields, Mirror(reflecting: changed).children).filter { "\($0.value)" != "\($1.value)" }
        .compactMap(\.0.label)
      #expect(describe(changed).fields != describe(sample).fields, "\(Value.self): \(labels) does not show")
      unchanged.subtract(labels)
    }
    #expect(unchanged.isEmpty, "\(Value.self): no change of \(unchanged.sorted()) is listed")
  }

  private func describeTable(_ change: (inout TableDefinition) -> Void) -> ObjectDescription {
    var table = TableDefinition(id: id, schemaID: id, name: "t", ownerID: id, columns: [])
    change(&table)
    return describe(.table(table))
  }

  @Test func everyFieldOfATableShows() {
    let (column, rule) = (
      ColumnDefinition(name: "a", type: .int4, defaultExpression: "1"),
      CheckDefinition(name: "c", expression: "a", storageExpression: "a")
    )
    let key = ForeignKeyDefinition(id: id, name: "k", columns: [1], referencedTableID: id, referencedColumns: [1])
    check(
      TableDefinition(id: id, schemaID: id, name: "t", ownerID: id, columns: []),
      ignoring: [
        "version", "definitionIndex", "droppedAttributes", "valueAttributes", "conversions", "splitKeyVersion",
        "declaredPositions",
      ],
      [
        { $0.schemaID = other }, { $0.name = "x" }, { $0.ownerID = other }, { $0.columns = [column] },
        { $0.checks = [rule] },
        { $0.partitioning = Partitioning(strategy: .hash, columns: []) },
        { $0.partition = PartitionMembership(parentID: other, bound: .standard) },
        { $0.options = ["a": "b"] }, { $0.foreignKeys = [key] },
      ]
    ) { describe(.table($0)) }
    check(
      column, ignoring: ["sequenceID", "missingValue", "keepsNegativeZero"],
      [
        { $0.name = "x" }, { $0.type = .text }, { $0.type.collation = .binary }, { $0.isNotNull = true },
        { $0.defaultExpression = nil }, { $0.identity = .always }, { $0.isGenerated = true },
      ]
    ) { column in describeTable { $0.columns = [column] } }
    check(rule, ignoring: ["storageExpression"], [{ $0.name = "x" }, { $0.expression = "x" }]) { rule in
      describeTable { $0.checks = [rule] }
    }
    check(
      key,
      [
        { $0.name = "x" }, { $0.columns = [2] }, { $0.referencedTableID = other }, { $0.referencedColumns = [2] },
        { $0.setColumns = [1] }, { $0.options.isMatchFull = true },
      ]
    ) { key in describeTable { $0.foreignKeys = [key] } }
    check(
      key.options,
      [
        { $0.onUpdate = .cascade }, { $0.onDelete = .restrict }, { $0.isMatchFull = true }, { $0.isDeferrable = true },
        { $0.isInitiallyDeferred = true }, { $0.isValidated = false },
      ]
    ) { options in
      var key = key
      key.options = options
      return describeTable { $0.foreignKeys = [key] }
    }
  }

  @Test func everyFieldOfAnIndexShows() {
    func index(_ part: IndexDefinition.Part = .init(column: 1), options: IndexOptions = IndexOptions())
      -> IndexDefinition
    {
      IndexDefinition(id: id, schemaID: id, name: "i", tableID: id, parts: [part], isUnique: false, options: options)
    }
    let expression = IndexExpression(expression: "a", storageExpression: "a")
    check(
      index(),
      [
        { $0.schemaID = other }, { $0.name = "x" }, { $0.tableID = other }, { $0.parts = [] }, { $0.isUnique = true },
        { $0.constraint = .unique }, { $0.parentID = other }, { $0.options.method = "gin" },
      ]
    ) { describe(.index($0)) }
    check(
      index().parts[0],
      [
        { $0.column = 2 }, { $0.isDescending = true }, { $0.nullsFirst = true }, { $0.expression = expression },
        { $0.operatorClass = "x" }, { $0.collation = .binary },
      ]
    ) { describe(.index(index($0))) }
    check(
      IndexOptions(), ignoring: ["hasTypedKeys", "hasExtendedKeys", "defaultCollation"],
      [
        { $0.method = "gin" }, { $0.includedColumns = [2] }, { $0.condition = expression },
        { $0.deferral = .initiallyDeferred }, { $0.nullsAreEqual = true }, { $0.exclusion = ["="] },
        { $0.parameters = ["a=1"] },
      ]
    ) { describe(.index(index(options: $0))) }
  }

  @Test func everyFieldOfASequenceOrAViewShows() {
    check(
      SequenceDefinition(
        id: id, schemaID: id, name: "s", ownerID: id, type: .int4, start: 1, increment: 1, minimum: 1, maximum: 9,
        ownerTableID: id),
      [
        { $0.schemaID = other }, { $0.name = "x" }, { $0.ownerID = other }, { $0.type = .int8 }, { $0.start = 2 },
        { $0.increment = 2 }, { $0.minimum = 2 }, { $0.maximum = 2 }, { $0.cache = 2 }, { $0.isCycle = true },
        { $0.ownerTableID = nil }, { $0.ownerColumn = 2 }, { $0.lastReserved = 2 }, { $0.resumesAt = 2 },
      ]
    ) { describe(.sequence($0)) }
    check(
      ViewDefinition(id: id, schemaID: id, name: "v", ownerID: id, query: "", columns: [], dependencies: []),
      [
        { $0.schemaID = other }, { $0.name = "x" }, { $0.ownerID = other }, { $0.query = "x" },
        { $0.columns = [.init(name: "a", type: .int4)] }, { $0.dependencies = [other] },
      ]
    ) { describe(.view($0)) }
  }

  @Test func everyFieldOfAFunctionOrATypeShows() {
    func function(_ arguments: [FunctionDefinition.Argument]) -> FunctionDefinition {
      FunctionDefinition(id: id, schemaID: id, name: "f", ownerID: id, arguments: arguments, result: nil, body: "")
    }
    func type(_ kind: TypeDefinition.Kind) -> TypeDefinition {
      TypeDefinition(schemaID: id, name: "t", ownerID: id, kind: kind)
    }
    let argument = FunctionDefinition.Argument(name: "a", type: .int4)
    check(
      function([]),
      [
        { $0.schemaID = other }, { $0.name = "x" }, { $0.ownerID = other }, { $0.arguments = [argument] },
        { $0.result = .int4 }, { $0.returnsSet = true }, { $0.volatility = .stable }, { $0.isStrict = true },
        { $0.body = "x" }, { $0.traits = ["security": "definer"] },
      ]
    ) { describe(.function($0)) }
    check(argument, [{ $0.name = "x" }, { $0.type = .text }, { $0.defaultExpression = "1" }, { $0.mode = .out }]) {
      describe(.function(function([$0])))
    }
    check(
      type(.composite([.init(name: "a", type: .numrange)])), ignoring: ["arrayID", "version"],
      [
        { $0.schemaID = other }, { $0.name = "x" }, { $0.ownerID = other }, { $0.kind = .enumeration([]) },
        { $0.comparesByValue = true },
      ]
    ) { describe(.type($0)) }
    check(
      TypeDefinition.Domain(base: .int4),
      [
        { $0.base = .text }, { $0.isNotNull = true }, { $0.defaultExpression = "1" },
        { $0.constraints = [.init(name: "c", expression: "x")] },
      ]
    ) { describe(.type(type(.domain($0)))) }
    check(
      ExtensionDefinition(schemaID: id, name: "e", ownerID: id, version: "1"),
      [{ $0.schemaID = other }, { $0.name = "x" }, { $0.ownerID = other }, { $0.version = "2" }]
    ) { describe(.extension($0)) }
  }

  @Test func everyFieldOfARoleADatabaseOrASchemaShows() {
    let session = SessionReference(nodeID: NodeID(rawValue: 1), incarnation: 1, number: 1)
    check(
      RoleDefinition(id: id, name: "r"),
      [
        { $0.name = "x" }, { $0.isSuperuser = true }, { $0.canLogin = false }, { $0.canCreateDatabase = true },
        { $0.canCreateRole = true }, { $0.connectionLimit = 1 }, { $0.verifier = "x" },
      ]
    ) { describe(.role($0)) }
    check(DatabaseDefinition(id: id, name: "d", ownerID: id), [{ $0.name = "x" }, { $0.ownerID = other }]) {
      describe(.database($0))
    }
    check(
      SchemaDefinition(id: id, name: "s", ownerID: id),
      [{ $0.name = "x" }, { $0.ownerID = other }, { $0.databaseID = other }, { $0.session = session }]
    ) { describe(.schema($0)) }
  }

  @Test func everyFieldOfAnAttachmentShows() {
    let attachment = Attachment(of: id, name: "a", .option(""))
    check(
      Trigger(.insert, functionID: id),
      [
        { $0.kind = .delete }, { $0.functionID = other }, { $0.arguments = [""] }, { $0.columns = ["a"] },
        { $0.condition = "x" }, { $0.oldTable = "x" }, { $0.newTable = "x" }, { $0.isConstraint = true },
        { $0.isDeferrable = true }, { $0.isDeferred = true }, { $0.firing = "R" },
      ]
    ) { describe(.trigger(attachment, $0)) }
    check(
      Policy(command: "all", isPermissive: true),
      [
        { $0.command = "select" }, { $0.isPermissive = false }, { $0.roles = [other] }, { $0.condition = "x" },
        { $0.check = "x" },
      ]
    ) { describe(.policy(attachment, $0)) }
    check(
      StatisticsObject(schemaID: attachment.parentID, ownerID: attachment.parentID),
      [
        { $0.schemaID = ObjectID(rawValue: 99) }, { $0.ownerID = ObjectID(rawValue: 99) }, { $0.kinds = ["mcv"] },
        { $0.columns = ["a"] }, { $0.expressions = ["a + 1"] }, { $0.target = 5 },
      ]
    ) { describe(.statistics(attachment, $0)) }
    check(Publication(), [{ $0.actions = [] }, { $0.hasAllTables = true }, { $0.usesPartitionRoot = true }]) {
      describe(.publication(attachment, $0))
    }
  }

  @Test func everyFieldOfAShardATabletOrAStreamShows() {
    let (describer, shard, node) = (Describer(Image()), ShardID(rawValue: 1), NodeID(rawValue: 1))
    check(
      ShardDefinition(id: shard, name: "s", replicas: []),
      [
        { $0.name = "x" }, { $0.replicas = [node] }, { $0.isDraining = true }, { $0.shardClass = "cold" },
        { $0.fullsync.level = 1 }, { $0.mysql = MySQLReplication(servers: [:]) },
      ]
    ) { describer.describe($0) }
    check(
      MySQLReplication(servers: [:]),
      [
        { $0.servers[node] = .init(host: "h", port: 1) }, { $0.term = 2 }, { $0.primary = node },
        { $0.successor = node }, { $0.hasHadPrimary = true },
      ]
    ) { replication in
      var definition = ShardDefinition(id: shard, name: "s", replicas: [])
      definition.mysql = replication
      return describer.describe(definition)
    }
    check(
      TabletDefinition(id: TabletID(rawValue: 1), tableID: id, shardID: ShardID(rawValue: 2)),
      [
        { $0.tableID = other }, { $0.shardID = shard }, { $0.epoch = 2 }, { $0.generation = 2 },
        { $0.copies = [shard] }, { $0.piece = Piece(bound: .standard) }, { $0.isPinned = true },
        { $0.automaticMirror = AutomaticMirror() },
      ]
    ) { describer.describe($0) }
    var slot = ReplicationSlot(
      name: "s", databaseID: id, isTemporary: false,
      holder: .init(.init(nodeID: node, incarnation: 1, number: 1), processID: 1))
    slot.position = StreamPosition(lsn: 0, timestamp: .zero, places: [:])
    check(
      slot,
      [
        { $0.name = "x" }, { $0.databaseID = other }, { $0.isTemporary = true }, { $0.holder = nil },
        { $0.position = nil }, { $0.confirmedLSN = 1 }, { $0.invalidation = "x" },
      ]
    ) { describer.describe($0) }
    let plan = ImportPlan(name: "i", source: "s", database: "d", owner: "o")
    check(
      plan,
      [
        { $0.name = "x" }, { $0.source = "x" }, { $0.standby = "x" }, { $0.passwordFile = "x" },
        { $0.dumpFolder = "x" }, { $0.database = "x" }, { $0.owner = "x" }, { $0.tables = ["x"] },
        { $0.maximumLagMilliseconds = 1 }, { $0.bytesPerSecond = 1 }, { $0.keepsSource = true },
        { $0.keepsRoleAttributes = true }, { $0.keepsOwners = true },
      ]
    ) { describer.describe(Import($0)) }
    check(
      Import(plan),
      [
        { $0.plan.name = "x" }, { $0.phase = .cut }, { $0.request = .cut }, { $0.isPaused = true },
        { $0.problem = "x" }, { $0.progress.rows = 1 }, { $0.proof = Import.Proof() }, { $0.tablesToResync = ["x"] },
      ]
    ) { describer.describe($0) }
  }

  @Test func theHistoryOfATableShowsTheRenameOfItsSchema() throws {
    var log = try AuditFixture()
    try log.append(AuditFixture.table("t"))
    try log.append(.alterObject(#require(log.image.schemaNames["public"]), .name("shop")))
    let history = try ObjectHistory(of: ObjectReference(words: ["table", "shop.t"]), in: log.records)
    #expect(history.lives.last?.entries.last?.record.events.first?.kind == "SchemaAltered")
  }

  @Test func aPropertyShowsInDifferencesAndInTheTextOfAnOldDrop() throws {
    var log = try AuditFixture()
    try log.append(AuditFixture.table("t"))
    let (table, before) = (try log.id("t"), log.image)
    try log.append(log.image.properties(of: table).setting(.rowSecurity(.enabled))[0])
    #expect(
      ImageDiff(from: before, to: log.image).changed.map(\.fields) == [
        [.init("row security", before: nil, after: "on")]
      ])
    var attachment = try #require(log.image.attachments[table]?.first)
    attachment.isTyped = false
    log.records[log.records.count - 1].events = [.attachment(.set(attachment))]
    try log.append(.attachment(.drop(attachment.id, parentID: table)))
    log.records[log.records.count - 1].events = [attachment.removal(at: 18)]
    var names = ObjectNames(log.image)
    for record in log.records { names.learn(record) }
    #expect(RecordText.text(try #require(log.records.last), names).hasSuffix("t (16384): row security (16387) removed"))

    // A client of `log blame` gets the logged bytes, which have only the id.
    let logged = try #require(log.records.last)
    let body = try RecordBody(
      after: 0, .zero, timeMicroseconds: 0, principal: "ada", requestID: nil, cause: nil, events: logged.events
    ).encoded()
    let hash = RecordHash.of(index: logged.index, term: logged.term, body: body)
    let found = try #require(ObjectHistory(of: ObjectReference(words: ["table", "t"]), in: log.records).found.last)
    let received = try FoundRecord(
      wire: found.wire(.init(index: logged.index, term: logged.term, hash: hash, body: body)))
    #expect(logged.events.map(\.kind) == ["AttachmentDropped"])
    #expect(received.record.events.map(\.kind) == ["RowSecurityDropped"])
  }
}
