import Metadata
import SQLTypes
import TabletSQL

/// SQL for a storage engine, with placeholders for tablets; a table becomes `t<tablet id>`.
package struct SQLTemplate: Sendable, Hashable {
  package enum Part: Sendable, Hashable {
    case text(String)
    /// The quoted table name of the tablet in this slot.
    case table(Int)
    /// The id of the tablet in this slot, as a number.
    case tabletID(Int)
    /// The oid of that tablet's table.
    case tableOID(Int)
    /// The clause that makes SQLite read that tablet by this index.
    case index(Int, IndexName)
    /// The quoted name of a key table (`KeyTable`) of the tablet in this slot, given the index of each partition.
    case keyTable(Int, part: Int, indexes: [ObjectID: ObjectID])
    /// A `PathChoice`.
    case choice(standard: [Part], paths: [Path])
    /// The end of FROM or WHERE in an input, where `FetchSchedule` adds conditions.
    case keys(hasCondition: Bool)
  }
  /// A `PathChoice.Path`.
  package struct Path: Sendable, Hashable {
    package var test: [Part]
    package var probe: [Part]
    package var sql: [Part]

    package init(test: [Part], probe: [Part], sql: [Part]) { (self.test, self.probe, self.sql) = (test, probe, sql) }
  }

  package var parts: [Part]
  package var parameters: [PlanParameter]
  /// The number of result columns; 0: no rows.
  package var columnCount: Int
  /// See `ShardFragment.counting`.
  package var counting: RowCounting?
  package var entryEffect = EntryEffect.unknown
  /// The opposite of `ShardFragment.ignoresClock`.
  package var readsClock = false
  var keyParameters: [Int] = []
  /// What replaces `parts` if keys are added, for which another index may be better.
  package var partsWithKeys: [Part]?
  /// The same for the first rows in the order of `Narrowing.Prefix`, including its ORDER BY.
  package var partsOfPrefix: [Part]?

  package init(parts: [Part], parameters: [PlanParameter], columnCount: Int) {
    self.parts = parts
    self.parameters = parameters
    self.columnCount = columnCount
  }

  /// The text for these tablets.
  package func sql(_ tablets: [TabletTarget], keys: [String] = []) -> String {
    Self.sql(keys.isEmpty ? parts : partsWithKeys ?? parts, tablets, keys: keys)
  }

  static func sql(_ parts: [Part], _ tablets: [TabletTarget], keys: [String] = []) -> String {
    var text = ""
    text.reserveCapacity(parts.reduce(0) { if case .text(let piece) = $1 { $0 + piece.utf8.count } else { $0 + 12 } })
    for part in parts {
      switch part {
      case .choice(let standard, let paths):
        let written = paths.map {
          PathChoice.Path(test: sql($0.test, tablets), probe: sql($0.probe, tablets), sql: sql($0.sql, tablets))
        }
        text += PathChoice(standard: sql(standard, tablets), paths: written).text
      case .index(let slot, let index): text += OptionalSQL.start + index.clause(for: tablets[slot]) + OptionalSQL.end
      case .keys(let hasCondition):
        if !keys.isEmpty { text += (hasCondition ? " AND " : " WHERE ") + keys.joined(separator: " AND ") }
      case .keyTable(let slot, let part, let indexes):
        let index = indexes[tablets[slot].tableID] ?? ObjectID(rawValue: 0)
        text += "\"\(KeyTable.prefix(index))\(part)\""
      case .text(let piece): text += piece
      case .table(let slot): text += "\"t" + String(tablets[slot].tabletID.rawValue) + "\""
      case .tabletID(let slot): text += "\(tablets[slot].tabletID)"
      case .tableOID(let slot): text += "\(tablets[slot].tableID)"
      }
    }
    return text
  }
}

extension [SQLTemplate.Part] {
  /// The same with the standard text of each choice, and without the names of indexes.
  package var withoutPaths: Self {
    flatMap { part -> Self in
      switch part {
      case .choice(let standard, _): standard.withoutPaths
      case .index: []
      default: [part]
      }
    }
  }
}

/// An index of a tablet.
package enum IndexName: Sendable, Hashable {
  /// The primary key, in whose order the rows are stored.
  case rowKey
  /// The same for a table without one.
  case rowNumber
  /// The index of each partition, or of the table itself, by table.
  case secondary([ObjectID: ObjectID])
  /// The same for the B-tree in the order of a language.
  case sorted([ObjectID: ObjectID])

  fileprivate func clause(for tablet: TabletTarget) -> String {
    switch self {
    case .rowKey: " INDEXED BY sqlite_autoindex_\(TabletSchema.tableName(tablet.tabletID))_1 "
    case .rowNumber: " NOT INDEXED "
    case .secondary(let ids): ids[tablet.tableID].map { " INDEXED BY \(TabletSchema.indexName($0)) " } ?? " "
    case .sorted(let ids): ids[tablet.tableID].map { " INDEXED BY \(TabletSchema.sortedName($0)) " } ?? " "
    }
  }
}

extension SQLTemplate {
  /// Notes that a write reads only one row, if parameters give its whole primary key.
  ///
  /// - Parameter parameter: the number of the parameter that a column, from 0, equals.
  package mutating func findWrittenKey(
    of table: TableDefinition, on tablets: [TabletTarget], _ image: Image, parameter: (Int) -> Int?
  ) {
    var fixed: [Int: Int] = [:]
    for part in image.rowKey(of: table.id)?.parts ?? [] {
      guard let number = parameter(part.column - 1), table.columns[part.column - 1].type.isEqualOnlyToItself
      else { return }
      fixed[part.column - 1] = number
    }
    setKeyParameters(fixed, of: table, on: tablets, image)
  }

  package mutating func setKeyParameters(
    _ fixed: [Int: Int], of table: TableDefinition, on tablets: [TabletTarget], _ image: Image
  ) {
    let names = TabletSchema.columnNames(table)
    let numbers = names.map { name in fixed.first { table.columns[$0.key].name == name }?.value ?? 0 }
    // A partition may store its columns in other places.
    guard let last = numbers.lastIndex(where: { $0 > 0 }),
      tablets.allSatisfy({
        $0.tableID == table.id
          || image.rowKey(of: $0.tableID) != nil && image.tables[$0.tableID].map(TabletSchema.columnNames) == names
      })
    else { return }
    keyParameters = Array(numbers[...last])
  }
}
