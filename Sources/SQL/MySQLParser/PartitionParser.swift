import MySQLValues
import SQLTree
import SQLTypes

/// Reads PARTITION BY and the definitions of partitions.
enum PartitionParser {
  /// What follows PARTITION BY.
  static func partitioning(_ parser: inout MySQLParser) throws(SQLError) -> MySQLDefinition.Partitioning {
    var partitioning = try key(&parser)
    let count = try count(of: "partitions", &parser) ?? 1
    let subkey = partitioning.strategy != .hash && parser.take("subpartition", "by") ? try key(&parser) : nil
    let subcount = subkey == nil ? nil : try self.count(of: "subpartitions", &parser)
    guard subkey?.strategy ?? .hash == .hash, subkey?.columns != [] else {
      throw SQLError(mysql: 1500, "Subpartitions need HASH or KEY with columns")
    }
    partitioning.partitions =
      partitioning.strategy != .hash || parser.peek().key == "partition"
      ? try partitions(&parser) : (0..<count).map { .init(name: "p\($0)") }
    let named = partitioning.partitions[0].subpartitions.count
    partitioning.subpartitioning = subkey.map { .init(columns: $0.columns, count: subcount ?? max(1, named)) }
    return partitioning
  }

  /// A list in parentheses.
  static func partitions(_ parser: inout MySQLParser) throws(SQLError) -> [MySQLDefinition.Partition] {
    try parser.enclosed { try partition("partition", &$0) }
  }

  private static func count(of word: String, _ parser: inout MySQLParser) throws(SQLError) -> Int? {
    guard parser.take(word) else { return nil }
    let count = try parser.integer()
    guard (1...8192).contains(count) else { throw SQLError(mysql: 1499, "A table has 1 to 8192 partitions") }
    return count
  }

  private static func key(_ parser: inout MySQLParser) throws(SQLError) -> MySQLDefinition.Partitioning {
    parser.take("linear")
    guard let method = parser.take(any: "hash", "key", "range", "list") else {
      throw parser.unexpected("HASH, KEY, RANGE or LIST")
    }
    var key = MySQLDefinition.Partitioning(strategy: method == "range" ? .range : method == "list" ? .list : .hash)
    key.hasColumns = parser.take("columns")
    if parser.take("algorithm", "=") { _ = try parser.integer() }
    for var part in try parser.enclosed(mayBeEmpty: true, { try $0.expression() }) {
      if method == "range", case .function(let call) = part, call.arguments.count == 1,
        ["year", "to_days", "unix_timestamp"].contains(call.name[0])
      {
        (key.function, part) = (call.name[0], call.arguments[0])
      }
      let names = columns(in: part, isHashed: method == "hash")
      guard !names.isEmpty else { throw parser.unsupported("partitioning by this expression") }
      for name in names {
        if !key.columns.contains(where: { $0.lowercased() == name.lowercased() }) {
          key.columns.append(name)
        } else if method != "hash" {
          throw SQLError(mysql: 1652, "Duplicate partition field name '\(name)'")
        }
      }
    }
    return key
  }

  /// HASH spreads the rows by the columns that its expression reads. The other methods need a plain column.
  private static func columns(in expression: Expression, isHashed: Bool) -> [String] {
    switch expression {
    case .column(let name, false, _): name.suffix(1)
    case .binary(_, let left, let right, _) where isHashed:
      [left ?? .null, right].flatMap { columns(in: $0, isHashed: true) }
    case .function(let call) where isHashed: call.arguments.flatMap { columns(in: $0, isHashed: true) }
    default: []
    }
  }

  private static func partition(_ word: String, _ parser: inout MySQLParser) throws(SQLError)
    -> MySQLDefinition.Partition
  {
    try parser.expect(word)
    var partition = MySQLDefinition.Partition(name: try parser.name(of: .partition, isNew: true))
    if parser.take("values", "less", "than") {
      partition.values =
        parser.take("maxvalue") ? [nil] : try parser.enclosed { $0.take("maxvalue") ? nil : try $0.expression() }
    } else if parser.take("values", "in"), !parser.take("(", "default", ")") {
      partition.values = try parser.enclosed { try $0.expression() }
    }
    parser.take("default")
    while let changes = try parser.tableOption() {
      for case .option(let option) in changes { partition.options.append(option) }
    }
    if word == "partition", parser.key == "(" {
      partition.subpartitions = try parser.enclosed { try self.partition("subpartition", &$0) }
    }
    return partition
  }
}
