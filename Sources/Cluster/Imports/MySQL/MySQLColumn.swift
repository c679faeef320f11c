import Glibc
import SQLTypes
import StreamFormats

// The values of MySQL's columns.
extension ImportedTable.Column {
  enum Kind { case integer, float, bits, binary, time, text, label, uuid }

  /// `int` for `int(10) unsigned`.
  var baseType: String { String(decoding: type.utf8.prefix { $0 >= UInt8(ascii: "0") }, as: UTF8.self) }

  /// nil if the import cannot read the type.
  var kind: Kind? { Self.kinds[baseType] }

  private static let kinds: [String: Kind] = Dictionary(
    uniqueKeysWithValues: [
      (Kind.integer, "tinyint smallint mediumint int bigint decimal year"), (.float, "float double"), (.bits, "bit"),
      (.binary, "binary varbinary tinyblob blob mediumblob longblob"), (.time, "date time datetime timestamp"),
      (.text, "char varchar tinytext text mediumtext longtext json"), (.label, "enum set"), (.uuid, "uuid"),
    ].flatMap { kind, names in names.split(separator: " ").map { (String($0), kind) } })

  /// What a SELECT must ask for: a FLOAT is written with six digits only, and ZEROFILL and YEAR add zeros.
  func expression(_ quotedName: String) -> String {
    switch kind {
    case .float: quotedName + " + 0e0"
    case .bits: "CAST(\(quotedName) AS UNSIGNED)"
    case .integer where baseType == "year" || type.contains("zerofill"): quotedName + " + 0"
    default: quotedName
    }
  }

  var binlogColumn: BinlogColumn {
    var column = BinlogColumn()
    column.isUnsigned = kind == .integer && type.contains("unsigned")
    if baseType == "binary" { column.fixedBytes = Int(type.filter(\.isNumber)) ?? 1 }
    if kind == .uuid { column.fixedBytes = 16 }
    if kind == .label { column.labels = labels }
    if hasEmptyLabel { column.labels = labels.map { $0.isEmpty ? " " : $0 } }
    return column
  }

  /// Whether it is an ENUM whose invalid value looks like one of its labels. The binlog's decoder gets a blank for that label,
  /// because no real label ends with one.
  var hasEmptyLabel: Bool { type.hasPrefix("enum(") && labels.contains("") }

  var invalidValueText: String {
    kind == .label ? "the invalid ENUM value 0, which would become the label ''" : "bytes that are not \(characterSet)"
  }

  /// Of `enum('a','b''c')`.
  var labels: [String] {
    var (labels, rest) = ([String](), ArraySlice(type.utf8).drop { $0 != 39 })
    while rest.popFirst() == 39 {
      labels.append(String(decoding: rest.popMySQLString(), as: UTF8.self))
      rest = rest.dropFirst()
    }
    return labels
  }

  /// A value that the cluster has written in PostgreSQL's dialect, as MySQL writes it.
  func fromPostgres(_ value: [UInt8]) -> [UInt8] {
    let text = String(decoding: kind == .text ? [] : value, as: UTF8.self)
    switch kind {
    case .binary where value.starts(with: [92, 120]):
      func digit(_ place: Int) -> UInt8 { value[place] & 15 + (value[place] > 57 ? 9 : 0) }
      return stride(from: 2, to: value.count - 1, by: 2).map { digit($0) << 4 | digit($0 + 1) }
    case .time where text == "-infinity": return Array((baseType == "date" ? "0000-00-00" : "0000-00-00 00:00:00").utf8)
    case .time where text.hasPrefix("0001-") && text.hasSuffix(" BC"):
      return [48, 48, 48, 48] + value.dropFirst(4).dropLast(3)
    case .time where text.hasSuffix("+00"): return value.dropLast(3)
    case .float where baseType == "float": return Float(text).map { Array("\(Double($0))".utf8) } ?? value
    default: return value
    }
  }
}

extension ArraySlice<UInt8> {
  /// Reads a string of a server's definition, from behind its opening quote.
  mutating func popMySQLString() -> [UInt8] {
    var value: [UInt8] = []
    while let byte = popFirst(), byte != 39 || first == 39 {
      let escaped = byte == 39 || byte == 92 ? popFirst() : nil
      value.append(escaped.map { [110: 10, 114: 13, 48: 0, 90: 26][$0] ?? $0 } ?? byte)
    }
    return value
  }
}

extension ImportedTable.Column.Kind {
  /// The value in PostgreSQL's dialect; nil unless it is an ordinary one, which both dialects read alike.
  func forPostgres(_ value: [UInt8]) -> [UInt8]? {
    switch self {
    case .integer, .bits: value.count < 19 || value.contains(46) ? value : nil
    case .float, .uuid: value
    case .text: value.hasByte { $0 == 0 } ? nil : value
    case .label: value.isEmpty ? nil : value
    case .binary: [92, 120] + ByteaText.hexadecimal(value).utf8
    case .time where value.count < 8 || value[0] == 45: nil
    case .time where value.count >= 10 && value[4] == 45:
      value[0] == 48 || value[5...6] == [48, 48] || value[8...9] == [48, 48] ? nil : value
    case .time: value[2] == 58 && value[..<2].lexicographicallyPrecedes([50, 52]) ? value : nil
    }
  }
}

/// Converts texts, labels and UUIDs of the binlog to UTF-8.
final class CharacterSets {
  /// MySQL's names, and those of iconv.
  private static let names = [
    "latin1": "CP1252", "latin2": "ISO-8859-2", "latin5": "ISO-8859-9", "latin7": "ISO-8859-13", "cp1250": "CP1250",
    "cp1251": "CP1251", "cp1256": "CP1256", "cp1257": "CP1257", "cp850": "CP850", "cp852": "CP852", "cp866": "CP866",
    "koi8r": "KOI8-R", "koi8u": "KOI8-U", "gbk": "GBK", "gb2312": "GB2312", "gb18030": "GB18030", "cp932": "CP932",
    "euckr": "CP949", "ucs2": "UCS-2BE", "utf16": "UTF-16BE", "utf16le": "UTF-16LE", "utf32": "UTF-32BE",
  ]
  /// Those in which an ASCII character has more than one byte.
  private static let wide = ["ucs2", "utf16", "utf16le", "utf32"]
  private static let unicode = ["", "utf8", "utf8mb3", "utf8mb4", "ascii", "binary"]

  static func knows(_ name: String) -> Bool { unicode.contains(name) || names[name] != nil }

  private var converters: [String: iconv_t] = [:]

  deinit { for converter in converters.values { iconv_close(converter) } }

  /// nil for an invalid value.
  func utf8(_ value: [UInt8], of column: ImportedTable.Column) throws -> [UInt8]? {
    if value.isEmpty || value.count == 1 && value[0] == 32, column.hasEmptyLabel { return value.isEmpty ? nil : [] }
    if column.type == "uuid", value.count == 16 {
      let groups = [0..<4, 4..<6, 6..<8, 8..<10, 10..<16].map { ByteaText.hexadecimal(Array(value[$0])) }
      return Array(groups.joined(separator: "-").utf8)
    }
    guard let name = Self.names[column.characterSet], !value.isEmpty, column.kind != .label else {
      return value
    }
    if !Self.wide.contains(column.characterSet), !value.hasByte(where: { $0 > 127 }) { return value }
    guard let converter = converters[name] ?? iconv_open("UTF-8", name), Int(bitPattern: converter) != -1 else {
      throw ImportFailure("this machine's iconv lacks \(name)")
    }
    converters[name] = converter
    var (input, output) = (value.map(CChar.init(bitPattern:)), [CChar](repeating: 0, count: 4 * value.count))
    var (left, room) = (input.count, output.count)
    while true {
      input.withUnsafeMutableBufferPointer { from in
        output.withUnsafeMutableBufferPointer { to in
          var (source, target) = (
            from.baseAddress.map { $0 + from.count - left }, to.baseAddress.map { $0 + to.count - room }
          )
          iconv(converter, &source, &left, &target, &room)
        }
      }
      guard left > 0 else { return output[..<(output.count - room)].map(UInt8.init(bitPattern:)) }
      // The five bytes that Windows leaves free are control characters in MySQL's latin1.
      guard column.characterSet == "latin1" else { return nil }
      (output[output.count - room], output[output.count - room + 1]) = (
        CChar(bitPattern: 0xC2), input[input.count - left]
      )
      (left, room) = (left - 1, room - 2)
    }
  }
}
