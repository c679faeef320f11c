import Metadata
import SQLPlanner
import SQLTypes

/// The statements of a `SchemaScript` that define tables and indexes.
struct TableStatements: CatalogPart {
  private let create: CreateStatements
  init(_ create: CreateStatements) { self.create = create }

  var objects: CatalogView { create.objects }
  private var text: DefinitionText { DefinitionText(reloadable: objects) }

  func creation(of table: TableDefinition) -> [String] {
    let (name, options) = (create.name(table.id), create.with(options(of: table), shard: chosenShard(of: table)))
    if let view = image.materializedViews[table.id] {
      let query = create.sql(String(text.definition(of: view, table).dropLast()))
      return [
        "CREATE MATERIALIZED VIEW \(name) \(create.list(table.columns.map(\.name)))\(options) AS\n\(query)\nWITH NO DATA"
      ]
    }
    let partitioning = PartitioningText(names)
    let tail =
      (partitioning.partitionKeyDefinition(table.id.rawValue).map { "\nPARTITION BY " + create.sql($0) } ?? "")
      + options
    let bound = partitioning.partitionBoundText(table) ?? ""
    let whole = table.partition.flatMap { image.tables[$0.parentID] }
    if let whole, whole.declaredOrder == table.declaredOrder {
      return ["CREATE TABLE \(name) PARTITION OF \(create.name(whole.id)) \(bound)" + tail] + identities(of: table)
    }
    let parents = image.inheritance.parents(of: table.id).map { create.name($0.id) }
    let own = table.declaredColumns.filter { whole != nil || image.inheritance.isLocal(column: $0.name, of: table) }
    // INHERITS puts the parents' columns first, so only a table that needs it for its inherited columns gets it.
    let inherits = own.count < table.columns.count
    var lines = own.map { column($0, of: table) }
    lines += table.checks.filter { isInline($0, of: table) && (!inherits || source(of: $0, table) == nil) }.map {
      check($0, of: table)
    }
    lines += image.indexes(of: table.id).filter(isInline).compactMap(constraint)
    let head = "CREATE TABLE \(name) (\n\(lines.map { "    " + $0 }.joined(separator: ",\n"))\n)"
    if let whole {
      return [head + tail] + identities(of: table) + altering(whole, ["ATTACH PARTITION \(name) \(bound)"])
    }
    guard !inherits else {
      return inColumnOrder(table) { head + " INHERITS (\(($0 + parents).joined(separator: ", ")))" + tail }
        + identities(of: table)
    }
    return [head + tail] + identities(of: table) + altering(table, parents.map { "INHERIT " + $0 })
  }

  /// A column that a parent got later stands behind the child's own columns, and INHERITS would move it forward. In that
  /// case, a short-lived first parent with all the columns sets their order.
  ///
  /// - Parameter creation: the CREATE TABLE with these parents before the table's own.
  private func inColumnOrder(_ table: TableDefinition, creation: ([String]) -> String) -> [String] {
    var seen: Set<ExactText> = []
    let merged = (table.parents(in: image) + [table]).flatMap(\.columns).map(\.name).filter { seen.insert($0).inserted }
    guard merged != table.columns.map(\.name) else { return [creation([])] }
    let helper = Quoting.name(names.schemaName(table.schemaID)) + ".kunlog_column_order_\(table.id.rawValue)"
    let columns = table.columns.map { Quoting.name($0.name) + " " + create.typeName($0.type) }
    return ["CREATE TABLE \(helper) (\(columns.joined(separator: ", ")))", creation([helper])]
      + altering(table, ["NO INHERIT " + helper]) + ["DROP TABLE " + helper]
  }

  /// What `creation` leaves out. These statements also change the tables below, so those of a parent must run first.
  func completion(of table: TableDefinition) -> [String] {
    let (parents, isIncomplete) = (table.parents(in: image), create.incomplete.contains(table.id))
    var actions: [String] = []
    for column in table.columns where column.identity == nil {
      let inherited = parents.flatMap { $0.columns.filter { $0.name == column.name } }
      let head = "ALTER \(Quoting.name(column.name)) "
      if !inherited.isEmpty, column.isNotNull != inherited.contains(where: \.isNotNull) {
        actions.append(head + (column.isNotNull ? "SET NOT NULL" : "DROP NOT NULL"))
      }
      let isMissing = isIncomplete && column.defaultExpression != nil
      guard !column.isGenerated,
        isMissing || inherited.contains(where: { $0.defaultExpression != column.defaultExpression })
      else { continue }
      actions.append(head + (value(of: column, table).map { "SET DEFAULT " + $0 } ?? "DROP DEFAULT"))
    }
    return altering(table, actions) + addedChecks(of: table, areValidated: true)
  }

  /// The table's own checks that `creation` leaves out.
  func addedChecks(of table: TableDefinition, areValidated: Bool) -> [String] {
    let checks = table.checks.filter {
      !isInline($0, of: table) && source(of: $0, table) == nil
        && objects.image.isValidated($0, of: table) == areValidated
    }
    return altering(table, checks.map { "ADD " + check($0, of: table) })
  }

  func foreignKeys(of table: TableDefinition) -> [String] {
    let actions = table.foreignKeys.compactMap { key in
      text.foreignKeyDefinition(key.id.rawValue).map { "ADD CONSTRAINT \(Quoting.name(key.name)) \($0)" }
    }
    return altering(table, actions)
  }

  private func altering(_ table: TableDefinition, _ actions: [String]) -> [String] {
    actions.map { "ALTER TABLE \(create.name(table.id)) \($0)" }
  }

  /// The shard of a table that was created `WITH (shard = N)`, unless its pieces, group or class decide its place now.
  private func chosenShard(of table: TableDefinition) -> ShardID? {
    guard create.pinsShards, let tablet = image.tablets(of: table.id).first, tablet.isPinned, tablet.piece == nil,
      !table.isMirror,
      image.groupPlace(of: table) == nil, let shard = image.shards[tablet.shardID],
      shard.shardClass == image.statedClass(of: table)
        || !shard.capabilities.isBalanced && image.namedClass(of: table) == nil
    else { return nil }
    return tablet.shardID
  }

  private func options(of table: TableDefinition) -> [(String, String)] {
    table.ordered(table.optionsOfCopy(image)).map { name, value in
      // SQL allows two identifiers, and the name of an index or a check can fill the second.
      let words = name.split(separator: ".", maxSplits: 2).map(String.init)
      return (
        (words.count < 3 ? words : ["\(words[0]).\(words[1])", words[2]]).map(Quoting.name).joined(separator: "."),
        value
      )
    }
  }

  // MARK: Columns and checks

  private func column(_ column: ColumnDefinition, of table: TableDefinition) -> String {
    var words = [Quoting.name(column.name), create.typeName(column.type)]
    if column.identity == nil, column.isGenerated || !create.incomplete.contains(table.id),
      let value = value(of: column, table)
    {
      let kind = image.isVirtual(column.name, of: table) ? "VIRTUAL" : "STORED"
      words.append(column.isGenerated ? "GENERATED ALWAYS AS (\(value)) \(kind)" : "DEFAULT " + value)
    }
    return (words + (startsNotNull(column.name, in: table) ? ["NOT NULL"] : [])).joined(separator: " ")
  }

  /// INHERIT needs the NOT NULL of the parents, even if the table has dropped it since.
  private func startsNotNull(_ column: String, in table: TableDefinition) -> Bool {
    table.columns.contains { $0.name == column && $0.isNotNull }
      || table.parents(in: image).contains { startsNotNull(column, in: $0) }
  }

  private func identities(of table: TableDefinition) -> [String] {
    let actions = table.columns.flatMap { column -> [String] in
      guard let identity = column.identity, let sequence = column.sequenceID.flatMap({ image.sequences[$0] }),
        sequence.ownerTableID == table.id
      else { return [] }
      let head = "ALTER \(Quoting.name(column.name)) "
      let generation =
        "ADD GENERATED \(identity == .always ? "ALWAYS" : "BY DEFAULT") AS IDENTITY "
        + "(SEQUENCE NAME \(create.name(sequence.id)) \(create.options(sequence)))"
      return (table.parents(in: image).isEmpty ? [] : [head + "SET NOT NULL", head + "DROP DEFAULT"]) + [
        head + generation
      ]
    }
    return altering(table, actions)
  }

  /// An expression of MySQL's dialect stays as it is stored, with the text that SHOW CREATE TABLE prints.
  private func expression(_ stored: String, worded: () -> String) -> String {
    create.sql(objects.planner.mysqlSource(stored) == nil ? worded() : stored)
  }

  private func value(of column: ColumnDefinition, _ table: TableDefinition) -> String? {
    column.defaultExpression.map { stored in
      expression(stored) { text.labelled(text.expression(stored, of: table.id.rawValue)) }
    }
  }

  private func check(_ check: CheckDefinition, of table: TableDefinition) -> String {
    let condition = expression(check.expression) { text.condition(check.expression, of: table) }
    return "CONSTRAINT \(Quoting.name(check.name)) CHECK (\(condition))"
      + (image.properties(of: table.id).contains(.inheritance(.ownCheck(check.name))) ? " NO INHERIT" : "")
      + (objects.image.isValidated(check, of: table) ? "" : " NOT VALID")
  }

  /// The parent from which the table has the check.
  private func source(of check: CheckDefinition, _ table: TableDefinition) -> TableDefinition? {
    table.parents(in: image).first { image.inheritance.inheritedChecks(of: $0).contains { $0.name == check.name } }
  }

  /// Whether the table has the check from its creation on.
  private func isInline(_ check: CheckDefinition, of table: TableDefinition) -> Bool {
    if let parent = source(of: check, table) { return isInline(check, of: parent) }
    return table.partition == nil && !create.incomplete.contains(table.id)
      && objects.image.isValidated(check, of: table)
  }

  // MARK: Indexes

  /// A mirror table must be created with its primary key.
  private func isInline(_ index: IndexDefinition) -> Bool {
    index.constraint == .primaryKey && image.tables[index.tableID]?.isMirror == true
  }

  private func constraint(_ index: IndexDefinition) -> String? {
    text.constraintDefinition(CatalogOID.constraint(of: index)).map {
      "CONSTRAINT \(Quoting.name(index.name)) \(create.sql($0))"
    }
  }

  func creation(of index: IndexDefinition) -> [String] {
    guard index.isConstraint else { return text.indexDefinition(index.id.rawValue).map { [create.sql($0)] } ?? [] }
    guard !isInline(index), let constraint = constraint(index) else { return [] }
    return ["ALTER TABLE ONLY \(create.name(index.tableID)) ADD \(constraint)"]
  }
}

extension TableDefinition {
  /// The partitioned table of a partition, or the tables from which a child table inherits.
  func parents(in image: Image) -> [TableDefinition] {
    partition.flatMap { image.tables[$0.parentID] }.map { [$0] } ?? image.inheritance.parents(of: id)
  }
}
