import Metadata
import SQLTypes
import SQLite
import TabletSQL

/// A unique index of a tablet, as far as locks need it: it gives each of its values a name, and equal values the same.
struct UniqueIndex: Sendable {
  typealias RowKey = TabletLocks.RowKey

  /// Begins the names of index values. Names of rows begin with the tag of a value, which is smaller.
  private static let tag: UInt8 = 0xF0

  /// Begins names that are neither of rows nor of index values.
  static let noValue: RowKey = [tag + 1]

  /// nil for the primary key.
  let id: ObjectID?
  private let prefix: RowKey
  private let collations: [String]
  /// Indexes of all columns that decide about a row's value in it, also those of its expressions and its condition.
  let inputs: [Int]
  /// Indexes of its columns, if it has neither expressions nor a condition.
  let columns: [Int]?
  /// Otherwise: computes a row's value from its inputs. No result: the row is not in the index.
  let query: String?
  /// The condition for the row with a value, whose parts are the parameters.
  let test: String
  /// Whether equal values have equal bytes.
  let isExact: Bool

  /// - Parameter sql: its CREATE INDEX; empty if it belongs to a key in CREATE TABLE.
  init(_ name: String, sql: String, of table: String, _ names: [String], _ database: SQLiteDatabase) throws(SQLiteError)
  {
    id = TabletSchema.indexID(name)
    let number = id?.rawValue ?? 0
    prefix = [Self.tag] + (0..<4).map { UInt8(truncatingIfNeeded: number >> ($0 * 8)) }
    let parts = try database.prepare("SELECT cid, coll FROM pragma_index_xinfo('\(name)') WHERE key = 1 ORDER BY seqno")
      .all()
    let places = parts.map { Int($0[0].integerValue ?? -1) }
    collations = parts.map { $0[1].textValue ?? "" }
    let (keys, condition) = Self.split(sql)
    // The SQL of a tablet quotes every column. A constant that looks like one only adds an input.
    let text = Array((keys.joined() + condition).utf8)
    inputs = names.indices.filter { places.contains($0) || text.contains(TabletSchema.quoted(names[$0]).utf8) }
    var declared: [(type: String, collation: String)] = []
    for input in inputs { declared.append(try database.column(names[input], of: table)) }
    let isPlain = condition.isEmpty && places.allSatisfy { $0 >= 0 }
    isExact = isPlain && collations.allSatisfy { $0 == "BINARY" } && declared.allSatisfy { !$0.type.hasPrefix("REAL") }
    columns = isPlain ? places : nil
    let tests = (keys.isEmpty ? places.map { TabletSchema.quoted(names[$0]) } : keys).map { "(\($0)) = ?" }
    test = (tests + (condition.isEmpty ? [] : ["(\(condition.dropFirst(" WHERE ".count)))"])).joined(separator: " AND ")
    let row = zip(inputs, declared).map {
      "? COLLATE \(TabletSchema.quoted($1.collation)) AS \(TabletSchema.quoted(names[$0]))"
    }
    query =
      isPlain
      ? nil
      : "SELECT \(keys.joined(separator: ", ")) FROM (SELECT \(row.isEmpty ? "1" : row.joined(separator: ", ")))\(condition)"
  }

  /// The keys of `TabletSchema.Tree.text` without their directions, and what follows them: its WHERE, if any.
  private static func split(_ sql: String) -> (keys: [String], condition: String) {
    let bytes = Array(sql.utf8)
    var (keys, start, depth, quote) = ([String](), 0, 0, UInt8?.none)
    for (place, byte) in bytes.enumerated() {
      guard quote == nil else {
        if byte == quote { quote = nil }
        continue
      }
      switch Unicode.Scalar(byte) {
      case "'", "\"": quote = byte
      case "(":
        depth += 1
        if depth == 1 { start = place + 1 }
      case ")" where depth > 1: depth -= 1
      case "," where depth > 1: break
      case ")", ",":
        let key = bytes[start..<place]
        keys.append(String(decoding: key.suffix(5).elementsEqual(" DESC".utf8) ? key.dropLast(5) : key, as: UTF8.self))
        start = place + 1
        if byte == UInt8(ascii: ")") { return (keys, String(decoding: bytes[start...], as: UTF8.self)) }
      default: break
      }
    }
    return (keys, "")
  }

  /// The name of a value; nil if a part is null, of which there may be many.
  func name(of value: [StoredValue]) -> RowKey? {
    guard !value.contains(.null) else { return nil }
    return prefix + RowCodec.encode(zip(value, collations).map { CollationKey.key($0, collation: $1) })
  }

  /// The same for the encoded values of `columns`.
  func name(ofEncoded parts: [Slice<UnsafeRawBufferPointer>]) -> RowKey? {
    guard isExact else { return (try? RowCodec.decode(Array(parts.joined()))).flatMap(name) }
    return parts.contains { $0.first == 0 } ? nil : prefix + parts.joined()
  }

  /// The names of rows' values in an index with a `query`.
  ///
  /// - Parameter rows: the values of `inputs`.
  func names(of rows: [[StoredValue]], on database: SQLiteDatabase) throws(SQLiteError) -> [RowKey] {
    query == nil ? [] : try values(of: rows, on: database).compactMap(name)
  }

  /// The values of those rows that are in the index.
  ///
  /// - Parameter rows: the values of `inputs`.
  func values(of rows: [[StoredValue]], on database: SQLiteDatabase) throws(SQLiteError) -> [[StoredValue]] {
    guard let query, !rows.isEmpty else {
      return rows.map { row in (columns ?? []).compactMap { inputs.firstIndex(of: $0).map { row[$0] } } }
    }
    let statement = try database.prepare(query)
    var values: [[StoredValue]] = []
    for row in rows { values += try statement.all(row) }
    return values
  }
}
