import Metadata
import SQLTypes

/// Fits a table's columns and indexes into InnoDB's limits.
struct TableLayout {
  private struct Column {
    var name: String
    var form: ColumnForm
    var isVisible = false
  }

  /// An index has this many bytes of a column that is too long for a key.
  private static let prefixBytes = 1020

  private let table: TableDefinition
  /// By place in the tablet's row.
  private var columns: [Column?] = []
  private(set) var key: [Int] = [0]
  private var secondary: [(index: IndexDefinition, places: [Int])] = []

  init(_ table: TableDefinition, indexes: [IndexDefinition]) throws(SQLError) {
    self.table = table
    let rowKey = indexes.first(where: \.isRowKey)
    if rowKey == nil {
      // MySQL needs one visible column.
      columns = [Column(name: "_kunlog_row_id", form: ColumnForm(.int8), isVisible: table.columns.isEmpty)]
    }
    columns += (0..<table.attributeCount).map { column(ofAttribute: $0 + 1) }
    guard columns.count(where: { $0 != nil }) <= InnoDBLimits.columns else {
      throw refusal("InnoDB allows at most \(InnoDBLimits.columns) columns", "Split the table")
    }
    if let rowKey { key = try places(of: rowKey) }
    for index in indexes.sorted(by: { $0.id.rawValue < $1.id.rawValue }) where !index.isRowKey {
      guard secondary.count + 1 < InnoDBLimits.indexes else {
        throw refusal(of: index, "InnoDB allows at most \(InnoDBLimits.indexes) indexes", "Drop another index")
      }
      secondary.append((index, try places(of: index)))
    }
    let shares = InnoDBLimits.shares(of: InnoDBLimits.keyBytes, needs: key.map { form($0).mostBytes ?? .max })
    for (place, bytes) in zip(key, shares) { resize(place, toBytes: bytes) }
    try fitRow()
    for (index, places) in secondary { try checkPrefixes(of: index, places) }
  }

  var mysqlColumns: [MySQLColumn?] {
    var names = MySQLNames()
    let first = columns.count - table.attributeCount
    return columns.enumerated().map { place, column in
      column.map {
        MySQLColumn(
          name: names.take($0.name, number: place + 1 - first), form: $0.form, isKey: key.contains(place),
          isVisible: $0.isVisible, sourceName: $0.name)
      }
    }
  }

  func mysqlIndexes(on columns: [MySQLColumn?]) -> [MySQLTable.Index] {
    var names = MySQLNames()
    return secondary.map { index, places in
      let prefixes = prefixes(places)
      return MySQLTable.Index(
        id: index.id, name: names.take(index.name, number: Int(index.id.rawValue)), columns: places,
        isOrdered: zip(places, prefixes).allSatisfy { columns[$0]?.isOrdered == true && $1 == nil }, prefixes: prefixes)
    }
  }

  private func column(ofAttribute attribute: Int) -> Column? {
    guard let number = table.column(ofAttribute: attribute) else {
      return table.valueColumn(ofAttribute: attribute).map { Column(name: $0, form: .tagged) }
    }
    let column = table.columns[number - 1]
    return Column(name: column.name, form: ColumnForm(column.type), isVisible: true)
  }

  private func form(_ place: Int) -> ColumnForm { columns[place]?.form ?? .tagged }

  private mutating func resize(_ place: Int, toBytes bytes: Int?) {
    let resized = form(place).resized(toBytes: bytes)
    columns[place]?.form = resized
  }

  /// The places of an index's columns, each once.
  private mutating func places(of index: IndexDefinition) throws(SQLError) -> [Int] {
    guard index.options.isOrdered else {
      throw refusal(of: index, "InnoDB has no \(index.options.method) indexes", "Leave the index out")
    }
    var places: [Int] = []
    for part in index.parts {
      guard part.expression == nil else {
        throw refusal(
          of: index, "MySQL cannot compute \(table.name(of: part))", "Index a generated column with this expression")
      }
      let place = columns.count - table.attributeCount + table.attributeNumber(ofColumn: part.column) - 1
      let column = table.columns[part.column - 1]
      if case .text(let length, let order) = form(place) { columns[place]?.form = .text(length: length, order.indexed) }
      let agreement = column.type.sqliteKeyFunction == nil ? form(place).order?.agreement ?? .order : .none
      guard agreement == .order || agreement == .equality && !index.isRowKey else {
        let kind = column.type.folding.map { "collation \($0.name)" } ?? "type \(column.type.displayName)"
        throw refusal(
          of: index, "MySQL cannot compare column \"\(column.name)\" of \(kind) as Kunlog does",
          column.type.stored.oid == SQLType.numeric.oid
            ? "Declare the column with a precision of at most 65 and a scale of at most 30"
            : "Give the column another \(column.type.isFolded ? "collation" : "type")")
      }
      if !places.contains(place) { places.append(place) }
    }
    guard places.count <= InnoDBLimits.keyParts else {
      throw refusal(of: index, "InnoDB allows at most \(InnoDBLimits.keyParts) columns in a key", "Use fewer columns")
    }
    return places
  }

  /// The characters that an index has of each column; nil: all. Numbers always fit, since none needs a sixteenth of a key.
  private func prefixes(_ places: [Int]) -> [Int?] {
    let needs = places.map { form($0).mostBytes.flatMap { $0 <= InnoDBLimits.keyBytes ? $0 : nil } ?? Self.prefixBytes }
    return zip(places, InnoDBLimits.shares(of: InnoDBLimits.keyBytes, needs: needs)).map { place, bytes in
      bytes == form(place).mostBytes ? nil : form(place).characterBytes.map { bytes / $0 }
    }
  }

  private func checkPrefixes(of index: IndexDefinition, _ places: [Int]) throws(SQLError) {
    for (place, prefix) in zip(places, prefixes(places)) {
      guard let prefix, let column = columns[place], let order = column.form.order, !order.allowsPrefixes else {
        continue
      }
      throw refusal(
        of: index,
        "it has room for only a prefix of column \"\(column.name)\", and would then miss rows in \(order.name)",
        "Declare the column as varchar(\(prefix)), give it the collation utf8mb4_general_ci")
    }
  }

  /// Turns the widest VARCHAR and VARBINARY columns into long ones until every row fits.
  private mutating func fitRow() throws(SQLError) {
    let present = columns.indices.filter { columns[$0] != nil }
    let nullBytes = (present.count + 7) / 8
    let widest = present.filter { !key.contains($0) && form($0).characterBytes != nil && form($0).mostBytes != nil }
      .sorted { (form($0).mostBytes ?? 0, $0) > (form($1).mostBytes ?? 0, $1) }
    var declared = present.reduce(nullBytes) { $0 + InnoDBLimits.declaredBytes(form($1)) }
    for place in widest where declared > InnoDBLimits.declaredRowBytes {
      declared -= InnoDBLimits.declaredBytes(form(place)) - InnoDBLimits.declaredBytes(.tagged)
      resize(place, toBytes: nil)
    }
    var inPage = present.reduce(nullBytes) { $0 + InnoDBLimits.pageBytes(form($1), isKey: key.contains($1)) }
    for place in widest where inPage > InnoDBLimits.pageRowBytes {
      let saved = InnoDBLimits.pageBytes(form(place), isKey: false) - InnoDBLimits.pageBytes(.tagged, isKey: false)
      guard saved > 0 else { continue }
      inPage -= saved
      resize(place, toBytes: nil)
    }
    guard inPage <= InnoDBLimits.pageRowBytes else {
      throw refusal(
        "a row can need \(inPage) bytes in its page, and InnoDB has room for \(InnoDBLimits.pageRowBytes)",
        "Split the table")
    }
  }

  private func refusal(of index: IndexDefinition? = nil, _ reason: String, _ advice: String) -> SQLError {
    let part = index.map { "\($0.isRowKey ? "primary key" : "index") \"\($0.name)\" of " } ?? ""
    var error = SQLError(
      .featureNotSupported, "a MySQL shard cannot have \(part)table \"\(table.name)\": \(reason)",
      hint: "\(advice), or keep the table on an SQLite shard.")
    error.table = table.name
    return error
  }
}
