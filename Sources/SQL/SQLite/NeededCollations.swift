import CICU
import CSQLite
import SQLTypes

/// Collations that are made when a statement names them, because there are too many: those of languages and of records.
enum NeededCollations {
  static func install(on database: SQLiteDatabase) {
    sqlite3_collation_needed(database.handle.pointer, nil) { _, handle, _, name in
      guard let handle, let name else { return }
      // If there is none, SQLite reports the name.
      _ = NeededCollations.collation(named: String(cString: name))?.register(at: handle)
    }
  }

  static func collation(named name: String) -> Collation? {
    if let compare = TextCollation(sqliteName: name)?.comparison { return Collation(name) { compare($0, $1) } }
    if name.hasPrefix(SQLType.localeCollationPrefix) {
      guard let oid = UInt16(name.dropFirst(SQLType.localeCollationPrefix.count)),
        let collator = TextCollation(oid: oid).locale.flatMap(Collator.init)
      else { return nil }
      return Collation(name) { collator.compare($0, $1) }
    }
    guard name.hasPrefix(SQLType.recordCollationPrefix),
      let bytes = try? ByteaText.parseHexadecimal(Array(name.utf8).dropFirst(SQLType.recordCollationPrefix.count)),
      let type = SQLType(argument: bytes)
    else { return nil }
    return Collation(name) {
      ValueOrder.compare(
        .text(String(decoding: $0, as: UTF8.self)), .text(String(decoding: $1, as: UTF8.self)), as: type)
    }
  }
}

/// Unchecked: comparing does not change ICU's collator.
private final class Collator: @unchecked Sendable {
  private let pointer: OpaquePointer

  init?(locale: String) {
    guard let pointer = kunlog_collator_open(locale) else { return nil }
    self.pointer = pointer
  }

  deinit { kunlog_collator_close(pointer) }

  /// Texts that the language does not tell apart are ordered by their bytes, as in PostgreSQL.
  func compare(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
    let order = kunlog_collator_compare(
      pointer, left.baseAddress, Int32(left.count), right.baseAddress, Int32(right.count))
    if order != 0 || left.elementsEqual(right) { return Int(order) }
    return left.lexicographicallyPrecedes(right) ? -1 : 1
  }
}
