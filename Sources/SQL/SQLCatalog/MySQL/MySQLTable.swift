import MySQLParser
import Metadata
import MySQLValues
import SQLTypes

/// A table as MySQL's dialect sees it. What only that dialect can declare stands in options of the table:
///
///     mysql.column.N    the `MySQLType` of the column with attribute number N
///     mysql.order       attribute numbers, if FIRST or AFTER has changed the order of the columns
///     mysql.invisible   the attribute numbers of INVISIBLE columns
///     mysql.index.NAME  an index's name within its table, whether it is FULLTEXT, and the lengths of its prefixes
///     mysql.check.NAME  set if the check belongs to the table, although a column has its name
///     mysql.name.HASH   the whole name of a check or foreign key, if the catalog has only its first 63 bytes
///     mysql.collation   the default of new columns
///     mysql.database    the database of a temporary table
///     mysql.bounds      the function in which bounds of partitions are given, such as YEAR
///     mysql.columns     set if its partitions were declared with RANGE COLUMNS or LIST COLUMNS
///     mysql.nulls       set if NULL is the lowest key of its range partitions; otherwise no range has it
///
/// A unique key with prefixes is two indexes with the same name: one on the whole columns for searches and foreign keys, and one on
/// expressions that enforces the prefixes.
package struct MySQLTable {
  package struct Index {
    package var definition: IndexDefinition
    package var name: String
    package var isFulltext = false
    package var lengths: [Int?] = []
  }

  package static let orderOption = TableDefinition.mysqlOptionPrefix + "order"
  package static let invisibleOption = TableDefinition.mysqlOptionPrefix + "invisible"
  package static let collationOption = TableDefinition.mysqlOptionPrefix + "collation"
  package static let partitionFunctionOption = TableDefinition.mysqlOptionPrefix + "bounds"
  package static let databaseOption = TableDefinition.mysqlOptionPrefix + "database"
  package static let nullsOption = TableDefinition.mysqlOptionPrefix + "nulls"
  package static func columnOption(_ attribute: Int) -> String {
    TableDefinition.mysqlOptionPrefix + "column.\(attribute)"
  }
  package static func indexOption(_ name: String) -> String { TableDefinition.mysqlOptionPrefix + "index." + name }

  package static func checkOption(_ name: String) -> String { TableDefinition.mysqlOptionPrefix + "check." + name }

  package static func wholeNameOption(_ stored: String) -> String {
    TableDefinition.mysqlOptionPrefix + "name." + ByteaText.hexadecimal(Digest.md5(Array(stored.utf8)))
  }

  /// The types of a new table's columns, as when a dump is loaded.
  package static func declaredTypes(in draft: TableDraft) -> [MySQLType?] {
    draft.columns.indices.map { draft.options[columnOption($0 + 1)].flatMap(MySQLType.init(encoded:)) }
  }

  /// A partition's name within its table.
  package static func name(ofPartition partition: TableDefinition) -> String {
    String(partition.name.split(separator: "#").last ?? "")
  }

  /// The warning for a statement that names this partition; nil if it holds the same rows as in MariaDB.
  package static func warning(forNamed partition: Relation) -> SQLError? {
    guard case .table(let table) = partition, case .hash(2..., _)? = table.partition?.bound else { return nil }
    return SQLError(
      .featureNotSupported, "The HASH or KEY partition '\(name(ofPartition: table))' has other rows than in MariaDB")
  }

  package static func indexValue(name: String, isFulltext: Bool, lengths: [Int?]) -> String {
    ArrayText.text([name, isFulltext ? "fulltext" : "btree"] + lengths.map { $0.map(String.init) })
  }

  /// For a partition, the partitioned table.
  package private(set) var table: TableDefinition
  package let image: Image
  /// Set for a partition that was declared with another order of columns.
  private let ownOrder: [Int]?

  package init(_ table: TableDefinition, _ image: Image) {
    (self.table, self.image) = (table, image)
    ownOrder = table.declaredPositions.isEmpty ? nil : table.declaredOrder
    while let parent = self.table.partition.flatMap({ image.tables[$0.parentID] }) { self.table = parent }
  }

  /// nil if PostgreSQL's dialect has made the column, or has given it another type since.
  package func declared(_ column: Int) -> MySQLType? {
    guard !table.options.isEmpty, table.columns.indices.contains(column),
      let type = table.options[Self.columnOption(table.attributeNumber(ofColumn: column + 1))].flatMap(
        MySQLType.init(encoded:))
    else { return nil }
    return [type.stored, type.stored.withoutLargeValues].contains(table.columns[column].type) ? type : nil
  }

  package func type(_ column: Int) -> MySQLType {
    declared(column) ?? MySQLType(showing: table.columns[column].type.withoutDomain)
  }

  /// The index of a column, whose name may be in any letter case.
  package func column(named name: String) -> Int? {
    table.columns.firstIndex { $0.name.lowercased() == name.lowercased() }
  }

  /// The name with which a check or foreign key was declared.
  package func wholeName(ofConstraint stored: String) -> String {
    table.options[Self.wholeNameOption(stored)] ?? stored
  }

  /// Whether a check was declared with a column. It has that column's name then, and MODIFY replaces it.
  package func isColumnCheck(_ name: String) -> Bool {
    guard let check = table.checks.first(where: { $0.name == name }), table.columnNumber(name) != nil else {
      return false
    }
    return table.options[Self.checkOption(name)] == nil && check.expression.hasPrefix("mysql.expression(")
  }

  /// The indexes of all columns, in the order that FIRST and AFTER have given them.
  package var order: [Int] {
    if let ownOrder { return ownOrder }
    let listed = columns(in: Self.orderOption)
    return listed + table.columns.indices.filter { !listed.contains($0) }
  }

  /// The order that a view's dialect gives to the columns.
  package static func order(of table: TableDefinition, in view: ViewDefinition, _ image: Image) -> [Int] {
    MySQLParser.isView(view.query) ? MySQLTable(table, image).order : table.declaredOrder
  }

  /// The indexes of the columns that `*` and INSERT omit.
  package var invisibleColumns: [Int] { columns(in: Self.invisibleOption) }

  /// The indexes of the columns of `*`.
  package var visibleColumns: [Int] {
    let invisible = invisibleColumns
    return invisible.isEmpty ? order : order.filter { !invisible.contains($0) }
  }

  private func columns(in option: String) -> [Int] {
    table.options[option]?.split(separator: ",").compactMap {
      Int($0).flatMap(table.column(ofAttribute:)).map { $0 - 1 }
    } ?? []
  }

  /// The value of an option that lists attribute numbers; nil for none.
  package static func listValue(_ attributes: [Int]) -> String? {
    attributes.isEmpty ? nil : attributes.map(String.init).joined(separator: ",")
  }

  /// The AUTO_INCREMENT column, if a MySQL client has declared it. Explicit values of both dialects advance its counter.
  package var declaredAutoIncrement: (column: Int, sequence: SequenceDefinition)? {
    table.options.isEmpty ? nil : autoIncrement.flatMap { declared($0.column) == nil ? nil : $0 }
  }

  package var collation: MySQLCollation {
    MySQLCollation.all.first { $0.name == table.options[Self.collationOption] } ?? .standard
  }

  /// Ranges from the lowest on; others as they were made.
  package var orderedPartitions: [TableDefinition] {
    let types = table.partitionKey.map(\.type)
    return image.partitions(of: table.id).sorted { one, other in
      for (type, ends) in zip(types, zip(one.upperBound ?? [], other.upperBound ?? [])) where ends.0 != ends.1 {
        guard case (.value(let left), .value(let right)) = ends else { return ends.1 == .maximum || ends.0 == .minimum }
        return ValueOrder.compare(left, right, as: type) < 0
      }
      return one.id < other.id
    }
  }

  /// The key and the number of each partition's subpartitions; nil unless all are divided alike, by a hash of columns.
  package var subpartitioning: (columns: [String], count: Int)? {
    let all = image.partitions(of: table.id)
    guard table.partitioning?.strategy != .hash, let key = all.first?.partitioning, key.strategy == .hash,
      key.expressions.isEmpty,
      case let count = image.partitions(of: all[0].id).count, count > 0,
      all.allSatisfy({ $0.partitioning == key && image.partitions(of: $0.id).count == count })
    else { return nil }
    return (table.names(of: key.columns), count)
  }

  /// The column that a sequence feeds.
  package var autoIncrement: (column: Int, sequence: SequenceDefinition)? {
    guard let column = table.columns.firstIndex(where: { $0.sequenceID != nil }),
      let sequence = table.columns[column].sequenceID.flatMap({ image.sequences[$0] })
    else { return nil }
    return (column, sequence)
  }

  /// The unique keys in the order in which MySQL checks them.
  package var uniqueKeys: [IndexDefinition] { indexes.map(\.definition).filter(\.isUnique) }

  /// The primary key first, then unique ones without NULL, then other unique ones.
  package var indexes: [Index] {
    func rank(_ index: Index) -> Int {
      guard index.definition.isUnique else { return index.isFulltext ? 6 : 5 }
      let isNullable = index.definition.parts.contains { $0.column < 1 || !table.columns[$0.column - 1].isNotNull }
      return index.name == "PRIMARY" ? 0 : (isNullable ? 3 : 1) + (index.lengths.contains { $0 != nil } ? 1 : 0)
    }
    let all: [Index] = image.indexes(of: table.id).map { definition in
      var index = Index(definition: definition, name: definition.name)
      if let parts = try? ArrayText.parse(table.options[Self.indexOption(definition.name)] ?? "").texts,
        parts.count >= 2
      {
        (index.name, index.isFulltext, index.lengths) = (
          parts[0] ?? "", parts[1] == "fulltext", parts[2...].map { $0.flatMap { Int($0) } }
        )
      }
      if definition.constraint == .primaryKey { index.name = "PRIMARY" }
      return index
    }
    let ranks = Dictionary(all.map { ($0.name, rank($0)) }, uniquingKeysWith: min)
    return all.sorted { (ranks[$0.name]!, $0.definition.id) < (ranks[$1.name]!, $1.definition.id) }
  }

  /// `PRI`, `UNI`, `MUL` or nothing.
  package func keyKind(_ column: Int) -> String {
    let all = image.indexes(of: table.id)
    if all.contains(where: { $0.constraint == .primaryKey && $0.parts.contains { $0.column == column + 1 } }) {
      return "PRI"
    }
    let leading = all.filter { $0.parts.first?.column == column + 1 }
    return leading.contains { $0.isUnique && $0.parts.count == 1 } ? "UNI" : leading.isEmpty ? "" : "MUL"
  }
}

extension Image {
  /// A database's default collation stands in its schema's comment, behind these words. Its own comment follows in the next line.
  package static let collationComment = "Default collation: "

  package func mysqlCollation(ofSchema id: ObjectID) -> MySQLCollation {
    guard let text = comment(on: id), text.hasPrefix(Self.collationComment) else { return .standard }
    let name = String(text.dropFirst(Self.collationComment.count).prefix { $0 != "\n" })
    return MySQLCollation.all.first { $0.name == name } ?? .standard
  }

  package func mysqlComment(ofSchema id: ObjectID) -> String {
    guard let text = comment(on: id), text.hasPrefix(Self.collationComment) else { return "" }
    return String(text.drop { $0 != "\n" }.dropFirst())
  }
}

extension Image {
  /// Whether a role may read `mysql.user` and the privileges of others: it needs SELECT on `*.*`.
  package func readsMySQLUsers(_ role: ObjectID) -> Bool {
    privileges(of: role, on: WellKnown.firstDatabase, scope: .contents).contains(.select)
  }
}

extension SequenceDefinition {
  /// The first value that no compute node has taken.
  package var nextUnreserved: Int64 { lastReserved.map { $0 &+ increment } ?? resumesAt }
}

extension TableDefinition {
  /// The options for a copy of the table. MySQL's name columns by attribute number, and a copy has no gaps from dropped columns.
  package func optionsOfCopy(_ image: Image) -> [String: String] {
    var (copied, seen) = (options, MySQLTable(self, image))
    copied[Self.orderOption] = nil
    for attribute in 0..<columns.count + droppedAttributes.count {
      copied[MySQLTable.columnOption(attribute + 1)] = nil
    }
    for (number, place) in zip(1..., declaredOrder) {
      copied[MySQLTable.columnOption(number)] = options[MySQLTable.columnOption(attributeNumber(ofColumn: place + 1))]
    }
    for (name, listed) in [(MySQLTable.orderOption, seen.order), (MySQLTable.invisibleOption, seen.invisibleColumns)]
    where options[name] != nil {
      copied[name] = MySQLTable.listValue(listed.map { $0 + 1 })
    }
    return copied
  }

  /// Of a partition that is a range.
  package var upperBound: [PartitionBound.Datum]? {
    if case .range(_, let ends)? = partition?.bound { ends } else { nil }
  }
}
