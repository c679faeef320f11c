import MySQLValues
import SQLTypes

/// Functions that give another form of a text.
enum TextFormFunctions {
  static let all: [MySQLFunction] = [
    // The bytes of CHAR(… USING utf8) up to the first invalid one, and whether that makes the result NULL.
    MySQLFunction("_valid_prefix", "bi>b") { a in
      let bytes = a.bytes(0)
      var (decoder, rest, length) = (UTF8(), bytes.makeIterator(), 0)
      while case .scalarValue(let scalar) = decoder.decode(&rest) { length += UTF8.width(scalar) }
      guard length < bytes.count else { return a[0] }
      a.context.warn?(SQLError(invalidUTF8: Array(bytes[length...])))
      return a.integer(1) == 0 ? .blob(Array(bytes[..<length])) : .null
    },
    // A text and the name of its collation.
    MySQLFunction("_weight_string", "tt>b") { a throws(SQLError) in
      func points(_ text: String, width: Int) -> StoredValue {
        .blob(text.unicodeScalars.flatMap { littleEndian($0.value, width: width).reversed() })
      }
      let text = a.text(0)
      switch a.text(1) {
      case "utf8mb4_general_ci", "utf8mb3_general_ci": return points(TextCollation.general.alike([text])[0], width: 2)
      case "utf8mb4_bin", "utf8mb4_nopad_bin": return points(text, width: 3)
      case "utf8mb3_bin": return points(text, width: 2)
      case "latin1_bin", "ascii_bin": return .blob(MySQLLatin1.bytes(text))
      case "latin1_swedish_ci", "ascii_general_ci":
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return points(text.uppercased(), width: 1) }
        fallthrough
      default: throw SQLError(.featureNotSupported, "WEIGHT_STRING of this text is not supported for \(a.text(1))")
      }
    },
  ]
}
