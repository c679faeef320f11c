import Metadata
import SQLTypes

/// Shard classes of shards and tables.
extension PlacementDecider {
  func setClass(_ id: ShardID, _ name: String) throws(Rejection) {
    let shard = try decision.shard(id)
    try checkClassName(name)
    guard shard.shardClass != name else { return }
    if shard.shardClass == ShardClass.hot, !shard.isDraining { try checkIsNotLastHot(id, "made \(name)") }
    try checkIsNotLastDefault(shard, "made \(name)")
    decision.emit(.shard(.classSet(id, name)))
  }

  /// The manager moves tables within a class, so a class has shards of one kind. `hot` and `cold` are SQLite's.
  func checkKindsOfClasses() throws(Rejection) {
    for event in decision.events {
      let id: ShardID? =
        switch event {
        case .shardCreated(let shard): shard.id
        case .shard(.classSet(let id, _)): id
        default: nil
        }
      guard let shard = id.flatMap({ decision.image.shards[$0] }),
        let other = kinds(ofClass: shard.shardClass).first(where: { $0 != shard.capabilities })
      else { continue }
      throw Rejection(
        .featureNotSupported,
        "\(shard.capabilities.kindName) shard \(shard.id) cannot be of class \(shard.shardClass), which is for "
          + "\(other.kindName) shards",
        hint: "Give it another class.")
    }
  }

  private func kinds(ofClass name: String) -> [ShardCapabilities] {
    ([ShardClass.hot, ShardClass.cold].contains(name) ? [.sqlite] : [])
      + decision.image.shards.values.filter { $0.shardClass == name }.map(\.capabilities)
  }

  /// Checks the class for new tables that name none.
  func checkDefaultClass(_ name: String) throws(Rejection) {
    try checkClassName(name)
    guard decision.image.hasTaker(ofClass: name) else {
      throw Rejection(
        .objectNotInPrerequisiteState, "no shard of class \(name) takes tables",
        hint: "Add one first: kunlog shard add.")
    }
    guard name == ShardClass.hot || !kinds(ofClass: name).contains(where: \.isBalanced) else {
      throw Rejection(
        .featureNotSupported, "the default class must be hot or a class of MySQL shards, not \(name)",
        detail: "The manager moves tables that name no class from other SQLite shards to hot ones.",
        hint: "Name the class for each table: WITH (shard_class = \(name)).")
    }
  }

  private func checkIsNotLastDefault(_ shard: ShardDefinition, _ what: String) throws(Rejection) {
    guard decision.image.settings[ShardClass.defaultSettingName] == shard.shardClass, !hasOtherTaker(than: shard),
      !shard.isLeftOut
    else { return }
    throw Rejection(
      .objectNotInPrerequisiteState,
      "shard \(shard.id) cannot be \(what): it is the last one of the default class \(shard.shardClass)",
      hint: "Choose another class first: kunlog shard set-default hot.")
  }

  func checkClassName(_ name: String) throws(Rejection) {
    try decision.require(FeatureLevel.placement, "shard classes")
    guard ShardClass.isName(name) else {
      throw Rejection(
        .invalidParameterValue, "invalid shard class \"\(name)\"",
        hint: "A class is an identifier in lower case, such as hot, cold or archive.")
    }
  }

  /// Refuses if the shard is the last of its class that accepts tablets, and the class is in use.
  func checkIsNotLastOfClass(_ id: ShardID, _ what: String) throws(Rejection) {
    guard let shard = decision.image.shards[id], shard.shardClass != ShardClass.hot else {
      return try checkIsNotLastHot(id, what)
    }
    try checkIsNotLastDefault(shard, what)
    guard !hasOtherTaker(than: shard), !shard.isLeftOut else { return }
    let count = decision.image.tablets.values.count { $0.shardID == id && !$0.isMirror }
    guard count > 0 else { return }
    throw Rejection(
      .objectNotInPrerequisiteState,
      "shard \(id) cannot be \(what): it is the last one of class \(shard.shardClass), and has \(count) tablets",
      hint: shard.capabilities.isBalanced
        ? "Add another one first: kunlog shard add --class \(shard.shardClass). Or let its tablets go to hot shards: "
          + "kunlog shard set-class \(id) hot."
        : "Move its tables away first (kunlog table move), or add another shard of that class.")
  }

  private func checkIsNotLastHot(_ id: ShardID, _ what: String) throws(Rejection) {
    guard let shard = decision.image.shards[id], !hasOtherTaker(than: shard) else { return }
    // Once all tables are on MySQL shards and new ones go there, a cluster needs no hot shard.
    if decision.image.defaultShardClass != ShardClass.hot, decision.image.tabletCounts[id] == nil { return }
    throw Rejection(
      .objectNotInPrerequisiteState,
      "shard \(id) cannot be \(what): no other shard of class hot takes tables",
      hint: "Add one first: kunlog shard add. Or make another one hot: kunlog shard set-class N hot.")
  }

  private func hasOtherTaker(than shard: ShardDefinition) -> Bool {
    decision.image.shards.values.contains { $0.id != shard.id && $0.shardClass == shard.shardClass && $0.takesTablets }
  }

  // Tables.

  /// Refuses to place a table on a shard of another class. If its class has no shard, any other is allowed; so is one
  /// of the class of its current shard. A table that names no class may be put on any MySQL shard.
  /// - Parameter source: its current shard; nil: the table is new.
  func checkClass(of table: TableDefinition, on shard: ShardDefinition, from source: ShardID?) throws(Rejection) {
    let stated = decision.image.statedClass(of: table)
    if shard.shardClass == stated || (shard.shardClass == ShardClass.cold && decision.image.mayExpire(table)) { return }
    if !shard.capabilities.isBalanced, decision.image.namedClass(of: table) == nil { return }
    let isNew = source == nil
    if let source,
      !decision.image.hasTaker(ofClass: stated) || decision.image.shards[source]?.shardClass == shard.shardClass
    {
      return
    }
    throw Rejection(
      isNew ? .invalidObjectDefinition : .objectNotInPrerequisiteState,
      "table \"\(table.name)\" belongs on shards of class \(stated), and shard \(shard.id) is of class "
        + "\(shard.shardClass)",
      hint: isNew
        ? "Leave the shard out, or say WITH (shard = \(shard.id), shard_class = \(shard.shardClass))."
        : "Say so first: ALTER TABLE \(decision.displayName(table.name, in: table.schemaID)) SET (shard_class = "
          + "\(shard.shardClass)).")
  }

  /// Checks the options of a table or partition that determine its class.
  func checkClassOptions(_ table: TableDefinition) throws(Rejection) {
    let name = table.options[TableDefinition.classOption]
    let rule = table.options[TableDefinition.coldAfterOption]
    guard name != nil || rule != nil else { return }
    try decision.require(FeatureLevel.placement, "shard classes")
    guard !table.isMirror else {
      throw Rejection(
        .invalidObjectDefinition, "mirror table \"\(table.name)\" cannot have a shard class",
        detail: "It has a copy on every shard.")
    }
    if let name { try checkClassName(name) }
    guard let rule else { return }
    guard table.timeKeyType != nil else {
      throw Rejection(
        .invalidObjectDefinition,
        "cannot set \"cold_after\" for table \"\(table.name)\": its partitions are no ranges of time",
        hint:
          "It is for tables with PARTITION BY RANGE on a column of type date, timestamp or timestamptz. For others and for "
          + "single partitions: ALTER TABLE … SET (shard_class = cold).")
    }
    guard let interval = Self.interval(rule), interval.comparisonMicroseconds > 0 else {
      throw Rejection(
        .invalidParameterValue, "invalid value for parameter \"cold_after\": \"\(rule)\"",
        hint: "Give an interval above zero, as '90 days'.")
    }
  }

  private static func interval(_ text: String) -> IntervalValue? { try? IntervalInput.parse(text) }

  /// Sets the class options of a new table or partition to those of its group; refuses different ones.
  func takeClassOfGroup(_ table: inout TableDefinition) throws(Rejection) {
    let others = decision.image.counterparts(of: table)
    guard let other = others.first else { return }
    if table.options[TableDefinition.classOption] == nil {
      table.options[TableDefinition.classOption] = other.options[TableDefinition.classOption]
    }
    guard decision.image.statedClass(of: table) == decision.image.statedClass(of: other) else {
      throw differs(from: other, table, TableDefinition.classOption)
    }
    guard table.timeKeyType != nil, let ranged = others.first(where: { $0.timeKeyType != nil }) else { return }
    let own = table.options[TableDefinition.coldAfterOption]
    let rule = ranged.options[TableDefinition.coldAfterOption]
    guard own == nil || own.flatMap(Self.interval) == rule.flatMap(Self.interval) else {
      throw differs(from: ranged, table, TableDefinition.coldAfterOption)
    }
    table.options[TableDefinition.coldAfterOption] = rule
  }

  private func differs(from other: TableDefinition, _ table: TableDefinition, _ option: String) -> Rejection {
    Rejection(
      .invalidObjectDefinition,
      "table \"\(table.name)\" cannot have another \(option) than the rest of table group "
        + "\"\(decision.image.tableGroup(of: table) ?? "")\"",
      detail: "Table \"\(other.name)\" has \(other.options[option] ?? "none").",
      hint: "Leave it out, or change it for the whole group: ALTER TABLE "
        + "\(decision.displayName(other.name, in: other.schemaID)) SET (\(option) = …).")
  }

  // ALTER TABLE … SET (…).

  func setTableOptions(
    _ id: ObjectID, _ set: [String: String], _ reset: Set<String>
  ) throws(Rejection) {
    if let index = decision.image.indexes[id] {
      return try GlobalIndexDecider(decision).setOptions(of: index, set, reset)
    }
    let table = try decision.table(id)
    try decision.checkIsPlainTable(id)
    try checkMayBeSet(Array(set.keys) + Array(reset))
    try setOptions(of: table, set, reset)
    if let changed = decision.image.tables[id],
      changed.options[TableDefinition.groupOption] != table.options[TableDefinition.groupOption]
    {
      return try checkNewGroup(of: changed)
    }
    let isOfClass = { (name: String) in name == TableDefinition.classOption || name == TableDefinition.coldAfterOption }
    for other in decision.image.counterparts(of: table) {
      let hasRule = other.timeKeyType != nil
      let applies = { (name: String) in isOfClass(name) && (hasRule || name != TableDefinition.coldAfterOption) }
      try setOptions(of: other, set.filter { applies($0.key) }, reset.filter(applies))
    }
  }

  /// The manager then brings the group's tablets together, which it can only do within one class.
  private func checkNewGroup(of table: TableDefinition) throws(Rejection) {
    try decision.require(FeatureLevel.pieces, "changes of a table's group")
    try checkGroup(of: table)
    let image = decision.image
    for member in decision.family(of: table.id).compactMap({ image.tables[$0] }) {
      guard !image.isSplit(member.id) || image.tableGroup(of: table) == nil else {
        throw Rejection(
          .featureNotSupported, "table \"\(member.name)\" is split, so it cannot join a table group",
          hint: "Merge its pieces first: kunlog table merge \(image.commandArgument(for: member)).")
      }
      for other in image.counterparts(of: member) {
        guard image.statedClass(of: member) == image.statedClass(of: other) else {
          throw differs(from: other, member, TableDefinition.classOption)
        }
        let rules = [member, other].map { $0.options[TableDefinition.coldAfterOption].flatMap(Self.interval) }
        guard member.timeKeyType == nil || other.timeKeyType == nil || rules[0] == rules[1] else {
          throw differs(from: other, member, TableDefinition.coldAfterOption)
        }
      }
    }
  }

  private func setOptions(
    of table: TableDefinition, _ set: [String: String], _ reset: Set<String>
  ) throws(Rejection) {
    var changed = table
    for (name, value) in set { changed.options[name] = value }
    for name in reset { changed.options[name] = nil }
    guard changed.options != table.options else { return }
    try checkClassOptions(changed)
    decision.emit(.tableOptionsChanged(table.id, options: changed.options))
  }

  private func checkMayBeSet(_ names: [String]) throws(Rejection) {
    for name in names.sorted() {
      switch name {
      case TableDefinition.classOption, TableDefinition.coldAfterOption, TableDefinition.groupOption,
        TableDefinition.orderOption:
        break
      case TableDefinition.shardOption:
        throw Rejection(
          .featureNotSupported, "\"\(name)\" cannot be changed", hint: "To move a table: kunlog table move.")
      default:
        guard TableDefinition.heapOptions.contains(name) || name.hasPrefix(TableDefinition.mysqlOptionPrefix) else {
          throw Rejection(.invalidParameterValue, "unrecognized parameter \"\(name)\"")
        }
      }
    }
  }
}
