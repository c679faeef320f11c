import MySQLValues
import SQLTypes

/// The blob of MariaDB's dynamic columns. Its integers are little-endian.
///
///     header     flags (1 byte), the number of columns (2), and with names the length of all names (2)
///     directory  for each column, its number or the offset of its name (2), then the offset and the type of its value
///     names      in UTF-8
///     values     see `DynamicValue`
///
/// Bit 2 of the flags is set if columns have names. Bits 0 and 1 give the width of a value's offset and type.
struct DynamicRecord {
  typealias Column = (name: [UInt8], value: DynamicValue)

  static let malformed = SQLError(mysql: 1919, "Encountered illegal format of dynamic column string")
  static let illegalArgument = SQLError(mysql: 1921, "Illegal value used as argument of dynamic column function")
  private static let maximumNameBytes = 16383

  private(set) var hasNames: Bool
  /// Shorter names come first. A number is kept as its digits, so that numbers are in order too.
  private(set) var columns: [Column] = []

  private var typeBits: Int { hasNames ? 4 : 3 }
  private var smallestWidth: Int { hasNames ? 2 : 1 }

  private static func precedes(_ left: Column, _ right: Column) -> Bool {
    left.name.count == right.name.count
      ? left.name.lexicographicallyPrecedes(right.name) : left.name.count < right.name.count
  }

  /// An empty string has no columns.
  init(_ bytes: [UInt8]) throws(SQLError) {
    func part(_ start: Int, _ end: Int) throws(SQLError) -> ArraySlice<UInt8> {
      guard start <= end, end <= bytes.count else { throw Self.malformed }
      return bytes[start..<end]
    }
    func integer(at start: Int, width: Int = 2) throws(SQLError) -> Int {
      Int(try part(start, start + width).littleEndian)
    }
    hasNames = bytes.first ?? 0 >= 4
    guard let flags = bytes.first else { return }
    guard flags < 8 else { throw Self.malformed }
    let (count, width, directory) = (try integer(at: 1), smallestWidth + Int(flags & 3), hasNames ? 5 : 3)
    let names = directory + count * (2 + width)
    let values = try names + (hasNames ? integer(at: 3) : 0)
    var (nameEnd, valueEnd) = (values, bytes.count)
    for entry in stride(from: directory, to: names, by: 2 + width).reversed() {
      let (key, place) = (try integer(at: entry), try integer(at: entry + 2, width: width))
      guard let kind = DynamicValue.Kind(rawValue: UInt8(place % (1 << typeBits))) else { throw Self.malformed }
      let name = try hasNames ? Array(part(names + key, nameEnd)) : Array(String(key).utf8)
      let start = values + place >> typeBits
      columns.append((name, DynamicValue(kind, try part(start, valueEnd))))
      (nameEnd, valueEnd) = (names + key, start)
    }
    columns.reverse()
    guard values <= bytes.count, zip(columns, columns.dropFirst()).allSatisfy(Self.precedes) else {
      throw Self.malformed
    }
  }

  func value(named name: String) -> DynamicValue? {
    let wanted = Array((hasNames ? name : UInt16(name).map(String.init) ?? "").utf8)
    return columns.first { $0.name == wanted }?.value
  }

  /// Sets columns, and removes those without a value. Once a record has names, it keeps them.
  mutating func update(_ changes: [(name: String, value: DynamicValue?)], areNamed: Bool) throws(SQLError) {
    hasNames = hasNames || areNamed || changes.contains { $0.value?.kind == .record }
    let names = Set(changes.map { Array($0.name.utf8) })
    guard names.count == changes.count,
      changes.allSatisfy({ hasNames ? $0.name.utf8.count <= Self.maximumNameBytes : UInt16($0.name) != nil })
    else { throw Self.illegalArgument }
    columns.removeAll { names.contains($0.name) }
    for case (let name, let value?) in changes {
      columns.append((Array(name.utf8), hasNames ? value.shortened : value))
    }
    columns.sort(by: Self.precedes)
  }

  func encoded() throws(SQLError) -> [UInt8] {
    let length = columns.reduce(0) { $0 + $1.value.bytes.count }
    guard let extra = (0..<4).first(where: { length + 1 < 1 << (8 * (smallestWidth + $0) - typeBits) }),
      columns.count <= UInt16.max, !hasNames || columns.reduce(0, { $0 + $1.name.count }) <= UInt16.max
    else { throw SQLError(mysql: 1920, "Dynamic column implementation limit reached") }
    var (directory, names, values) = ([UInt8](), [UInt8](), [UInt8]())
    for (name, value) in columns {
      directory += littleEndian(hasNames ? names.count : Int(String(decoding: name, as: UTF8.self)) ?? 0, width: 2)
      directory += littleEndian(values.count << typeBits | Int(value.kind.rawValue), width: smallestWidth + extra)
      if hasNames { names += name }
      values += value.bytes
    }
    var header = [UInt8(hasNames ? 4 + extra : extra)] + littleEndian(columns.count, width: 2)
    if hasNames { header += littleEndian(names.count, width: 2) }
    return Array([header, directory, names, values].joined())
  }
}

func littleEndian(_ number: some BinaryInteger, width: Int) -> [UInt8] {
  (0..<width).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
}

extension ArraySlice<UInt8> {
  var littleEndian: UInt64 { reversed().reduce(0) { $0 << 8 | UInt64($1) } }
}
