import MySQLValues
import SQLTypes

/// MySQL 8's conversions of UUIDs, from feature level 30 on. With a second argument, the parts of the time are swapped.
package enum UUIDFunctions {
  package static let names = ["uuid_to_bin", "bin_to_uuid", "is_uuid"]

  static let all: [MySQLFunction] =
    ["t>b", "ti>b"].map { signature in
      MySQLFunction("uuid_to_bin", signature) { a throws(SQLError) in
        guard let bytes = parse(a.text(0)) else { throw invalid(a.text(0), "uuid_to_bin") }
        return .blob(a.count > 1 && a.integer(1) != 0 ? ordered(bytes, [6..<8, 4..<6, 0..<4]) : bytes)
      }
    }
    + ["b>t", "bi>t"].map { signature in
      MySQLFunction("bin_to_uuid", signature) { a throws(SQLError) in
        let given = a.bytes(0)
        guard given.count == 16 else { throw invalid(String(decoding: given, as: UTF8.self), "bin_to_uuid") }
        let bytes = a.count > 1 && a.integer(1) != 0 ? ordered(given, [4..<8, 2..<4, 0..<2]) : given
        return .text(TypeOutput.text(.blob(bytes), as: .uuid, context: .standard) ?? "")
      }
    } + [MySQLFunction("is_uuid", "t>i") { a in .boolean(parse(a.text(0)) != nil) }]

  private static func ordered(_ bytes: [UInt8], _ time: [Range<Int>]) -> [UInt8] {
    time.flatMap { bytes[$0] } + bytes[8...]
  }

  /// MySQL reads 32 digits, or five groups with or without braces.
  private static func parse(_ text: String) -> [UInt8]? {
    let groups = text.split(separator: "-", omittingEmptySubsequences: false).map(\.utf8.count)
    guard [[32], [8, 4, 4, 4, 12], [9, 4, 4, 4, 13]].contains(groups) else { return nil }
    return (try? TypeInput.parse(text, as: .uuid, context: .standard))?.blobValue
  }

  private static func invalid(_ text: String, _ name: String) -> SQLError {
    SQLError(mysql: 1411, "Incorrect string value: '\(text)' for function \(name)")
  }
}
