import SQLTypes

/// The class of a shard's storage, to which tables are assigned: a name, `hot` by default.
package enum ShardClass {
  /// The default for shards and tables.
  package static let hot = "hot"
  /// For partitions that have expired according to `cold_after`.
  package static let cold = "cold"
  /// The default for MySQL shards. A class has shards of one kind only.
  package static let mysql = "mysql"
  /// The setting with the class for new tables that name none. Since feature level 29.
  package static let defaultSettingName = "placement.default-class"

  /// Whether a text is a valid class name: an identifier in lower case.
  package static func isName(_ text: String) -> Bool {
    guard let first = text.utf8.first, text.utf8.count <= nameLengthLimit else { return false }
    let isLetter = { (byte: UInt8) in
      (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) || byte == UInt8(ascii: "_")
    }
    return isLetter(first)
      && text.utf8.allSatisfy { isLetter($0) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
  }
}

extension TableDefinition {
  /// The option with the class of shards for the table, or for the partitions of a partitioned one. A partition's own
  /// option takes precedence over that of its table.
  package static let classOption = "shard_class"
  /// The option with the age at which a partition belongs to the class `cold`, counted from its end: an interval.
  package static let coldAfterOption = "cold_after"

  /// Storage parameters of PostgreSQL's heap: stored for display, without effect.
  package static let heapOptions: Set<String> = {
    let vacuum =
      "enabled vacuum_threshold vacuum_scale_factor vacuum_insert_threshold vacuum_insert_scale_factor vacuum_cost_delay "
      + "vacuum_cost_limit freeze_min_age freeze_max_age freeze_table_age multixact_freeze_min_age multixact_freeze_max_age "
      + "multixact_freeze_table_age"
    let shared =
      vacuum.split(separator: " ").map { "autovacuum_\($0)" } + [
        "vacuum_index_cleanup", "vacuum_truncate", "log_autovacuum_min_duration",
      ]
    let own = [
      "fillfactor", "toast_tuple_target", "parallel_workers", "autovacuum_analyze_threshold",
      "autovacuum_analyze_scale_factor", "user_catalog_table",
    ]
    return Set(own + shared + shared.map { "toast." + $0 })
  }()

  /// Whether the table is analysed and compacted without being asked for.
  package var hasAutovacuum: Bool {
    guard let text = options["autovacuum_enabled"]?.lowercased(), !text.isEmpty else { return true }
    return !["false", "no", "off", "0"].contains { $0.hasPrefix(text) }
  }

  /// The type of the key if partitions are ranges of time; nil: they are not.
  package var timeKeyType: SQLType? {
    guard let partitioning, partitioning.strategy == .range, let type = partitionKey.first?.type else { return nil }
    return [SQLType.date.oid, SQLType.timestamp.oid, SQLType.timestamptz.oid].contains(type.oid) ? type : nil
  }
}

/// Determines the classes of tables at a moment, and the reasons.
package struct ShardClassifier {
  package struct Answer: Sendable, Hashable {
    package var shardClass: String
    package var cause: Cause
  }

  package enum Cause: Sendable, Hashable {
    /// No option is set.
    case standard
    /// An option of the table or partition.
    case named(by: ObjectID)
    /// All values of the partition are older than its table's `cold_after`. Its end in microseconds since 2000-01-01.
    case expired(partition: ObjectID, endMicroseconds: Int64)
  }

  /// Partitions already on cold shards may stay there this long before their time: the clocks of managers differ.
  private static let toleranceMicroseconds: Int64 = 3_600_000_000

  private let image: Image
  /// In microseconds since 2000-01-01.
  private let now: Int64
  /// By partitioned table: partitions that ended before this time have expired.
  private var cutoffs: [ObjectID: Int64?] = [:]

  /// - Parameter timeMicroseconds: the moment, since 1970-01-01 UTC.
  package init(_ image: Image, timeMicroseconds: Int64) {
    self.image = image
    now = timeMicroseconds - CivilCalendar.unixEpochMicroseconds
  }

  /// - Parameter isCold: the table is on a shard of the class `cold`.
  package mutating func answer(for table: TableDefinition, isCold: Bool = false) -> Answer {
    var (table, below) = (table, TableDefinition?.none)
    while true {
      if let below, let end = end(of: below, in: table), let cutoff = cutoff(of: table),
        end <= cutoff + (isCold ? Self.toleranceMicroseconds : 0)
      {
        return Answer(shardClass: ShardClass.cold, cause: .expired(partition: below.id, endMicroseconds: end))
      }
      if let name = table.options[TableDefinition.classOption] {
        return Answer(shardClass: name, cause: .named(by: table.id))
      }
      guard let parent = table.partition.flatMap({ image.tables[$0.parentID] }) else {
        return Answer(shardClass: ShardClass.hot, cause: .standard)
      }
      (below, table) = (table, parent)
    }
  }

  /// The same for the table of a tablet, on its current or future shard.
  package mutating func answer(for tablet: TabletDefinition) -> Answer {
    guard let table = image.tables[tablet.tableID] else {
      return Answer(shardClass: ShardClass.hot, cause: .standard)
    }
    let shard = image.shards[image.destination(of: tablet)]
    let found = answer(for: table, isCold: shard?.shardClass == ShardClass.cold)
    // Somebody has put it there, so it stays until its options name another class.
    guard found.cause == .standard, let shard, !shard.capabilities.isBalanced else { return found }
    return Answer(shardClass: shard.shardClass, cause: .standard)
  }

  /// For people, the reason for a tablet's class: `cold_after of 90 days: p2024 ended 2024-12-31`.
  package mutating func reason(for tablet: TabletID) -> String {
    guard let tablet = image.tablets[tablet] else { return "" }
    let answer = answer(for: tablet)
    switch answer.cause {
    case .standard: return "belongs on shards of class \(answer.shardClass)"
    case .named(let id):
      return "shard_class of \(image.tables[id]?.name ?? "\(id)") is \(answer.shardClass)"
    case .expired(let id, let end):
      let partition = image.tables[id]
      let parent = partition?.partition.flatMap { image.tables[$0.parentID] }
      let rule = parent?.options[TableDefinition.coldAfterOption] ?? ""
      return "cold_after of \(rule): \(partition?.name ?? "\(id)") ended \(Self.text(end))"
    }
  }

  /// The last day, or the exact time if it does not end at midnight.
  private static func text(_ end: Int64) -> String {
    let day = DateTimeArithmetic.date(timestamp: end)
    guard let midnight = try? DateTimeArithmetic.timestamp(date: day), midnight == end else {
      return DateTimeText.timestamp(end)
    }
    return DateTimeText.date(day - 1)
  }

  private mutating func cutoff(of table: TableDefinition) -> Int64? {
    guard let text = table.options[TableDefinition.coldAfterOption] else { return nil }
    if let known = cutoffs[table.id] { return known }
    let cutoff = (try? IntervalInput.parse(text).negated()).flatMap { try? DateTimeArithmetic.add(timestamp: now, $0) }
    cutoffs[table.id] = .some(cutoff)
    return cutoff
  }

  /// All values of the partition are before this time, or equal to it if its key has more columns. nil: no end.
  private func end(of partition: TableDefinition, in table: TableDefinition) -> Int64? {
    guard let type = table.timeKeyType, case .range(_, let to)? = partition.partition?.bound,
      case .value(.integer(let value))? = to.first
    else { return nil }
    return type.oid == SQLType.date.oid ? try? DateTimeArithmetic.timestamp(date: value) : value
  }
}

extension Image {
  /// The class for new tables that name none: the operator's choice, else `hot`, else that of the only shards there are.
  package var defaultShardClass: String {
    if let chosen = settings[ShardClass.defaultSettingName] { return chosen }
    guard !shards.values.contains(where: \.capabilities.isBalanced) else { return ShardClass.hot }
    return shards.values.filter(\.takesTablets).min { $0.id < $1.id }?.shardClass ?? ShardClass.hot
  }

  /// The class set by a table, or by the nearest table of which it is a partition; `hot` if none is set.
  package func statedClass(of table: TableDefinition) -> String { namedClass(of: table) ?? ShardClass.hot }

  /// The same, but nil if none is set.
  package func namedClass(of table: TableDefinition) -> String? {
    var table = table.indexOfEntries.flatMap { indexes[$0] }.flatMap { tables[$0.tableID] } ?? table
    while true {
      if let name = table.options[TableDefinition.classOption] { return name }
      guard let parent = table.partition.flatMap({ tables[$0.parentID] }) else { return nil }
      table = parent
    }
  }

  /// Whether it is a partition that can expire by the rule of a table above it, and has no class of its own.
  package func mayExpire(_ table: TableDefinition) -> Bool {
    var table = table
    while table.options[TableDefinition.classOption] == nil,
      let parent = table.partition.flatMap({ tables[$0.parentID] })
    {
      if parent.options[TableDefinition.coldAfterOption] != nil { return true }
      table = parent
    }
    return false
  }

  /// Whether a shard of the class accepts tablets.
  package func hasTaker(ofClass name: String) -> Bool {
    shards.values.contains { $0.shardClass == name && $0.takesTablets }
  }

  /// The other tables and partitions of a table's group with the same bounds, from the table down. All share a class.
  package func counterparts(of table: TableDefinition) -> [TableDefinition] {
    guard let place = groupPlace(of: table) else { return [] }
    return (tablesOfGroup[place.group] ?? []).compactMap { root in
      var id = root
      for bound in place.bounds {
        guard let next = partitions(of: id).first(where: { $0.partition?.bound == bound }) else { return nil }
        id = next.id
      }
      return id == table.id ? nil : tables[id]
    }
  }
}
