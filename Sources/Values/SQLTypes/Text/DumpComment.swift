/// What only MySQL's dialect can declare about a table. pg_dump writes it behind one column's type, where PostgreSQL skips it.
package struct DumpComment {
  /// In a dump's `pg_attribute`, that column's modifier is the negated oid of its table. `format_type` names that oid with this type.
  package static let type = SQLType.regclass.with(modifier: 0)

  private static let opening = "/* mysql_table "
  private static let closing = " */"
  private static let columnPrefix = "mysql.column."
  private static let columnLists = ["mysql.order", "mysql.invisible"]

  package var options: [String: String] = [:]
  /// The places, from 0, of the columns of `SQLType.unsignedBigint`.
  package var unsignedColumns: [Int] = []
  /// The names of the columns, in the order in which the comment counts them; empty in older dumps.
  package var columns: [String] = []

  package init() {}

  /// Reads the comment that follows the name of a type; nil if none does.
  package init?(behindTypeAt bytes: ArraySlice<UInt8>) {
    let name = bytes.prefix(64).prefix { !"\n;'\"".utf8.contains($0) }
    guard let start = name.indices.first(where: { bytes[$0...].starts(with: Self.opening.utf8) }),
      case let content = bytes[start...].dropFirst(Self.opening.utf8.count).prefix(while: { $0 != UInt8(ascii: "*") }),
      case let text = String(decoding: content.dropLast(), as: UTF8.self),
      let items = try? ArrayText.parse(Self.unescaped(text)).texts.compactMap(\.self), !items.isEmpty
    else { return nil }
    unsignedColumns = items[0].split(separator: " ").compactMap { Int($0) }
    for place in stride(from: 2, to: items.count, by: 2) { options[items[place - 1]] = items[place] }
    if items.count % 2 == 0 { columns = (try? ArrayText.parse(items[items.count - 1]).texts.compactMap(\.self)) ?? [] }
  }

  /// The comment for a table whose columns somebody may have moved, added, removed or renamed; nil if they cannot be matched.
  package func matching(_ names: [String]) -> DumpComment? {
    guard !columns.isEmpty else { return self }
    let places = columns.map { names.firstIndex(of: $0) }
    if places.contains(nil), !names.allSatisfy(columns.contains) {
      let areOnlyRenamed = names.count == columns.count && places.enumerated().allSatisfy { $1 ?? $0 == $0 }
      return areOnlyRenamed ? self : nil
    }
    let numbers = Dictionary(
      uniqueKeysWithValues: zip(1..., places).compactMap { old, new in new.map { ("\(old)", "\($0 + 1)") } })
    var moved = DumpComment()
    moved.unsignedColumns = unsignedColumns.filter(places.indices.contains).compactMap { places[$0] }
    moved.options = options.filter { !$0.key.hasPrefix(Self.columnPrefix) }
    for (old, new) in numbers { moved.options[Self.columnPrefix + new] = options[Self.columnPrefix + old] }
    for list in Self.columnLists {
      moved.options[list] = options[list]?.split(separator: ",").compactMap { numbers[String($0)] }.joined(
        separator: ",")
    }
    return moved
  }

  package var text: String {
    var items =
      [unsignedColumns.map(String.init).joined(separator: " ")]
      + options.sorted { $0.key < $1.key }.flatMap { [$0.key, $0.value] }
    items.append(ArrayText.text(columns))
    let escaped = ArrayText.text(items).unicodeScalars.map {
      "%*\n\r".unicodeScalars.contains($0) ? "%\($0.value)%" : String($0)
    }
    return Self.opening + escaped.joined() + Self.closing
  }

  private static func unescaped(_ text: String) -> String {
    text.unicodeScalars.split(separator: "%", omittingEmptySubsequences: false).enumerated().map { place, part in
      place % 2 == 0 ? String(part) : UInt8(String(part)).map { String(Unicode.Scalar($0)) } ?? ""
    }.joined()
  }
}
