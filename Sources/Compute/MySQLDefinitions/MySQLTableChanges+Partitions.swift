import Definitions
import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree
import SQLTypes
import TabletSQL

// Changes of partitions. Those that move rows lock the table until they are done.
extension MySQLTableChanges {
  private func key() throws(SQLError) -> Partitioning {
    guard let key = table.partitioning else { throw SQLError(mysql: 1505, "Table '\(table.name)' is not partitioned") }
    return key
  }

  private var subpartitioning: MySQLDefinition.Subpartitioning? {
    seen.subpartitioning.map { .init(columns: $0, count: $1) }
  }

  func add(_ partitions: [MySQLDefinition.Partition], _ given: MySQLDefinition.Subpartitioning?) async throws(SQLError)
  {
    let known = seen.orderedPartitions
    guard try key().strategy != .hash || known.isEmpty else {
      return try await addHashPartitions(partitions.count, named: partitions)
    }
    try await create(partitions, given ?? subpartitioning, above: known.last)
  }

  /// - Parameter previous: the partition at whose end the first range begins.
  private func create(
    _ partitions: [MySQLDefinition.Partition], _ subpartitioning: MySQLDefinition.Subpartitioning?,
    above previous: TableDefinition?
  )
    async throws(SQLError)
  {
    let (key, types) = (try key(), table.partitionKey.map(\.type))
    var lower = types.map { _ in PartitionBoundDeclaration.RangeDatum.minimum }
    if let ends = previous?.upperBound {
      lower = zip(ends, types).map {
        if case .value(let value) = $0 {
          .value(.string(TypeOutput.text(value, as: $1, context: session.conversionContext) ?? ""))
        } else {
          .maximum
        }
      }
    }
    guard partitions.count * (subpartitioning?.count ?? 1) <= 8192 else {
      throw SQLError(mysql: 1499, "A table has 1 to 8192 partitions")
    }
    for (place, partition) in partitions.enumerated() {
      var statement = CreateTableStatement(name: self.partition(partition.name))
      (statement.partitionOf, statement.options) = (name, partition.options)
      switch key.strategy {
      case .hash: statement.bound = .hash(modulus: partitions.count, remainder: place, location: -1)
      case .list:
        let keys = partition.values.map { key -> Expression in
          guard case .row(let parts, _)? = key, parts.count == types.count else { return bound(key ?? .null, types[0]) }
          return .row(zip(parts, types).map(bound), location: -1)
        }
        statement.bound = keys.isEmpty ? .standard(location: -1) : .list(keys, location: -1)
      case .range:
        guard partition.values.count == types.count else {
          throw SQLError(mysql: 1653, "VALUES LESS THAN needs one value for each partitioning column")
        }
        // The values after MAXVALUE never decide.
        let values = zip(partition.values.prefix { $0 != nil }.compactMap(\.self), types).map(bound)
        let upper: [PartitionBoundDeclaration.RangeDatum] = types.indices.map {
          $0 < values.count ? .value(values[$0]) : .maximum
        }
        statement.bound = .range(from: exchange(&lower, with: upper), to: upper, location: -1)
      }
      guard [0, subpartitioning?.count].contains(partition.subpartitions.count) else {
        throw SQLError(mysql: 1485, "Partition '\(partition.name)' has the wrong number of subpartitions")
      }
      if let subpartitioning {
        try await create(statement, for: partition, subpartitioning)
      } else {
        try await create(statement)
      }
    }
  }

  /// Creates a partition and its subpartitions, which take over its options.
  private func create(
    _ head: CreateTableStatement, for partition: MySQLDefinition.Partition, _ key: MySQLDefinition.Subpartitioning
  ) async throws(SQLError) {
    try session.requireLevel(FeatureLevel.mysqlTables, for: "SUBPARTITION")
    var parent = head
    let columns = try MySQLDefinitionCommands.spelled(key.columns, as: table.columns.map(\.name))
    (parent.partitionBy, parent.options) = (PartitionClause(strategy: .hash, keys: columns.map { .column($0) }), [])
    try await create(parent)
    for place in 0..<key.count {
      let part = partition.subpartitions.dropFirst(place).first ?? .init(name: "\(partition.name)sp\(place)")
      var statement = CreateTableStatement(name: self.partition(part.name))
      (statement.partitionOf, statement.options) = (
        parent.name, part.options.isEmpty ? partition.options : part.options
      )
      statement.bound = .hash(modulus: key.count, remainder: place, location: -1)
      try await create(statement)
    }
  }

  private func create(_ partition: CreateTableStatement) async throws(SQLError) {
    do { try await definitions.run(.createTable(partition)) } catch {
      // Its bound overlaps another, or is empty.
      guard error.sqlState == .invalidObjectDefinition else { throw error }
      throw SQLError(mysql: table.partitioning?.strategy == .list ? 1495 : 1493, error.message)
    }
    // This dialect cannot set it, and a published partition without a key would refuse updates.
    guard session.image.properties(of: table.id).replicaIdentity == .full else { return }
    let properties = session.image.properties(of: try session.catalog.table(partition.name).id)
    try await session.append(properties.setting(.replicaIdentity(.full), true))
  }

  /// A bound of `YEAR(column)` and the like becomes one of the column.
  private func bound(_ value: Expression, _ type: SQLType) -> Expression {
    let inverse: [String?: Expression] = [
      "year": .call("makedate", value, .integer(1)), "to_days": .call("from_days", value),
      "unix_timestamp": .call("from_unixtime", value),
    ]
    return MySQLDefinition.Written(
      expression: inverse[table.options[MySQLTable.partitionFunctionOption]] ?? value, text: ""
    ).stored(as: type)
  }

  private func partition(_ partition: String) -> RelationName {
    RelationName(schema: name.schema, name: MySQLQuoting.table(ofPartition: partition, in: table.name))
  }

  func dropPartitions(_ names: [String], onlyRows: Bool) async throws(SQLError) {
    if onlyRows {
      for named in names.compactMap({ try? session.catalog.relation(partition($0)) }) {
        if let warning = MySQLTable.warning(forNamed: named) { definitions.backend.warn(warning, level: "Warning") }
      }
      return try await definitions.run(.truncate(names.map(partition), restartIdentity: false, isCascade: false))
    }
    guard table.partitioning?.strategy != .hash else {
      throw SQLError(mysql: 1512, "DROP PARTITION can only be used on RANGE/LIST partitions")
    }
    try await definitions.atomically { () throws(SQLError) in
      try await session.catalogWriter.lockForDefinition([table.id])
      for name in names where try session.catalog.table(partition(name)).partition?.parentID != table.id {
        throw SQLError(mysql: 1507, "Unknown partition '\(name)'")
      }
      let former = seen.orderedPartitions
      try await definitions.run(
        .drop(
          DropStatement(
            kind: .table, names: names.map { [name.schema ?? "", partition($0).name] }, ifExists: false,
            isCascade: false)))
      try await definitions.record(closingGaps(among: former))
    }
  }

  /// The commands that give the range of each dropped partition to the next one.
  private func closingGaps(among former: [TableDefinition]) -> [Command] {
    let image = session.image
    // The tables of a group must keep equal bounds, and a default partition may have rows between two ranges.
    guard image.featureLevel >= FeatureLevel.moreDefinitions, image.tableGroup(of: table) == nil,
      former.allSatisfy({ $0.upperBound != nil })
    else { return [] }
    var (commands, gap): ([Command], [PartitionBound.Datum]?) = ([], nil)
    for partition in former {
      guard case .range(let lower, let upper)? = partition.partition?.bound else { continue }
      if image.tables[partition.id] == nil {
        gap = gap ?? lower
      } else if let start = gap.take() {
        commands.append(.alterTable(table.id, [.attachPartition(partition.id, .range(from: start, to: upper))]))
      }
    }
    return commands
  }

  // MARK: Moving rows

  /// COALESCE PARTITION, and ADD PARTITION by hash: all rows get new places.
  func addHashPartitions(_ count: Int, named: [MySQLDefinition.Partition] = []) async throws(SQLError) {
    guard try key().strategy == .hash else {
      throw SQLError(mysql: 1509, "A number of partitions can only be added or coalesced for HASH and KEY partitions")
    }
    let names = seen.orderedPartitions.map(MySQLTable.name(ofPartition:))
    guard (1...8192).contains(names.count + count) else {
      throw SQLError(mysql: count < 0 ? 1508 : 1499, "A table has 1 to 8192 partitions")
    }
    let added = named.isEmpty ? (0..<max(0, count)).map { .init(name: "p\(names.count + $0)") } : named
    try await replacePartitions(names, by: names.dropLast(max(0, -count)).map { .init(name: $0) } + added)
  }

  /// REORGANIZE PARTITION. Only the rows of the named partitions move.
  func replacePartitions(_ names: [String], by partitions: [MySQLDefinition.Partition]) async throws(SQLError) {
    let (key, all, subpartitioning) = (try key(), seen.orderedPartitions, subpartitioning)
    let places = try names.map { (name) throws(SQLError) in
      guard let place = all.firstIndex(where: { MySQLTable.name(ofPartition: $0).lowercased() == name.lowercased() })
      else {
        throw SQLError(mysql: 1507, "Unknown partition '\(name)'")
      }
      return place
    }.sorted()
    guard Set(places).count == places.count,
      key.strategy != .range || places[places.count - 1] - places[0] == places.count - 1
    else {
      throw SQLError(mysql: 1519, "When reorganizing a set of partitions they must be in consecutive order")
    }
    guard key.strategy != .hash || places.count == all.count else {
      throw SQLError(
        .featureNotSupported, "reorganizing some of the HASH partitions is not supported", hint: "Name them all.")
    }
    let old = places.map { all[$0] }
    try await session.catalogWriter.lockForDefinition([table.id])
    for partition in old {
      try await alter(.detachPartition(definitions.name(of: .table(partition))))
      try await definitions.rename(definitions.name(of: .table(partition)), to: formerName(of: partition))
    }
    try await create(partitions, subpartitioning, above: all[..<places[0]].last)
    if key.strategy == .range, places[places.count - 1] < all.count - 1,
      seen.orderedPartitions[places[0] + partitions.count - 1].upperBound != old[old.count - 1].upperBound
    {
      throw SQLError(mysql: 1520, "Reorganize of range partitions cannot change total ranges except for last partition")
    }
    for partition in old {
      try await moveRows(from: formerName(of: partition), to: name)
    }
  }

  /// PARTITION BY and REMOVE PARTITIONING. A new table gets the rows, triggers and privileges, and takes the name.
  func repartition(_ partitioning: MySQLDefinition.Partitioning?) async throws(SQLError) {
    if partitioning == nil { _ = try key() }
    try await session.catalogWriter.lockForDefinition([table.id])
    let (old, own, image) = (table, name, session.image)
    guard old.foreignKeys.isEmpty, postponedKeys.isEmpty, image.references(to: old.id).isEmpty else {
      throw SQLError(
        mysql: 1506, "A table with foreign keys, or to which others refer, cannot be partitioned anew; drop them first")
    }
    var copy = try definitions.copy(of: own)
    (copy.name, copy.partitioning) = (RelationName(schema: own.schema, name: "#new \(old.id)"), partitioning)
    if let (_, sequence) = seen.autoIncrement {
      copy.changes.append(
        .autoIncrement(session.services.sequences.firstUnusedOfAll(sequence) ?? sequence.nextUnreserved))
    }
    try await definitions.create(copy)
    let new = try session.catalog.table(copy.name)
    try checkIsComplete(new)
    try await session.append(commands(passingTo: new))
    try await definitions.renaming { () throws(SQLError) in
      try await definitions.rename(own, to: formerName(of: old))
      try await definitions.rename(copy.name, to: own)
    }
    try await moveRows(from: formerName(of: old), to: own)
  }

  /// Refuses if the copy lacks something that MySQL's dialect cannot say.
  private func checkIsComplete(_ copy: TableDefinition) throws(SQLError) {
    let image = session.image
    let hasTypes = table.columns.allSatisfy { column in
      copy.columnNumber(column.name).map { copy.columns[$0 - 1].type.oid } == column.type.oid
    }
    guard
      !hasTypes || copy.checks.count != table.checks.count
        || Set(texts: MySQLTable(copy, image).indexes.map(\.name)).count != Set(texts: seen.indexes.map(\.name)).count
        || !image.inheritance.parents(of: table.id).isEmpty || !image.inheritance.children(of: table.id).isEmpty
    else { return }
    throw SQLError(
      .featureNotSupported,
      "partitioning '\(table.name)' anew is not supported, because it uses features of PostgreSQL's dialect")
  }

  /// What gives a copy of the table its owner, privileges, triggers and policies.
  private func commands(passingTo copy: TableDefinition) -> [Command] {
    var commands: [Command] = copy.ownerID == table.ownerID ? [] : [.alterObject(copy.id, .owner(table.ownerID))]
    for var attachment in session.image.attachments[table.id] ?? [] where !attachment.isInternal || attachment.isObject
    {
      // Its name must be free in the schema.
      if attachment.statisticsObject != nil { commands.append(.attachment(.drop(attachment.id, parentID: table.id))) }
      (attachment.id, attachment.parentID) = (ObjectID(rawValue: 0), copy.id)
      commands.append(.attachment(.set(attachment)))
    }
    for var grant in session.image.grants[table.id] ?? [] {
      if case .column(let attribute) = grant.scope {
        guard
          let number = table.column(ofAttribute: attribute).flatMap({ copy.columnNumber(table.columns[$0 - 1].name) })
        else { continue }
        grant.scope = .column(attribute: number)
      }
      commands += grant.commands(on: copy.id)
    }
    return commands
  }

  private func formerName(of table: TableDefinition) -> RelationName {
    RelationName(schema: name.schema, name: "#old \(table.id)")
  }

  /// Copies all rows without triggers and policies, and drops the source.
  private func moveRows(from source: RelationName, to target: RelationName) async throws(SQLError) {
    let (from, to) = (try session.catalog.table(source), try session.catalog.table(target))
    let columns = to.columns.filter { !$0.isGenerated }.map { Quoting.name($0.name) }.joined(separator: ", ")
    try await session.internalStatements.rewriteRows(
      "INSERT INTO \(session.image.sqlName(of: to)) (\(columns)) OVERRIDING SYSTEM VALUE SELECT \(columns) FROM \(session.image.sqlName(of: from))"
    )
    try await definitions.quietly(
      .drop(
        DropStatement(kind: .table, names: [[source.schema ?? "", source.name]], ifExists: false, isCascade: false)))
  }
}
