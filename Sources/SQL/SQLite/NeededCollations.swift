import CICU
import CSQLite
import SQLTypes
import Synchronization

/// Collations that are made when a statement names them, because there are too many: those of languages and of records.
enum NeededCollations {
  /// The connection's functions keep the context alive.
  static func install(on database: SQLiteDatabase, context: SessionContext) {
    sqlite3_collation_needed(database.handle.pointer, Unmanaged.passUnretained(context).toOpaque()) {
      context, handle, _, name in
      guard let context, let handle, let name else { return }
      let session = Unmanaged<SessionContext>.fromOpaque(context).takeUnretainedValue()
      // If there is none, SQLite reports the name.
      _ = NeededCollations.collation(named: String(cString: name), context: session)?.register(at: handle)
    }
  }

  static func collation(named name: String, context: SessionContext? = nil) -> Collation? {
    if name == "PG_ALL_EQUAL" { return Collation(name) { _, _ in 0 } }
    if let compare = TextCollation(sqliteName: name)?.comparison { return Collation(name) { compare($0, $1) } }
    if name.hasPrefix(SQLType.localeCollationPrefix) {
      let words = name.dropFirst(SQLType.localeCollationPrefix.count).split(separator: "_" as Character)
      guard words.count < 2 else { return collation(named: name, ofParts: words) }
      return words.first.flatMap(Collator.init).map { collator in Collation(name) { collator.compare($0, $1) } }
    }
    guard let type = comparedType(name) else { return nil }
    // Unsafe: only the connection's running statement uses its context.
    nonisolated(unsafe) let session = type.holdsNames ? context : nil
    return Collation(name) {
      let (left, right) = (
        StoredValue.text(String(decoding: $0, as: UTF8.self)), StoredValue.text(String(decoding: $1, as: UTF8.self))
      )
      guard let session else { return ValueOrder.compare(left, right, as: type) }
      return ValueOrder.compareByValue(left, right, as: type, in: session.conversion)
    }
  }

  /// - Parameter words: the oids of the collations, then the type.
  private static func collation(named name: String, ofParts words: [Substring]) -> Collation? {
    guard let last = words.last,
      let type = UInt32(last).map({ SQLType(oid: $0) })
        ?? comparedType(SQLType.recordCollationPrefix + last.dropFirst())
    else { return nil }
    let orders = words.dropLast().map { oid -> (@Sendable (String, String) -> Int)? in
      guard let collator = Collator(oid: oid) else { return nil }
      return { collator.compare(texts: $0, $1) }
    }
    return Collation(name) {
      ValueOrder.compare(
        .text(String(decoding: $0, as: UTF8.self)), .text(String(decoding: $1, as: UTF8.self)), as: type,
        textsBy: orders[...])
    }
  }

  private static func comparedType(_ name: String) -> SQLType? {
    if name.hasPrefix(SQLType.namesCollationPrefix) {
      return UInt32(name.dropFirst(SQLType.namesCollationPrefix.count)).map { SQLType(oid: $0) }
    }
    guard name.hasPrefix(SQLType.recordCollationPrefix),
      let bytes = try? ByteaText.parseHexadecimal(Array(name.utf8).dropFirst(SQLType.recordCollationPrefix.count))
    else { return nil }
    return SQLType(argument: bytes)
  }
}

extension SQLiteDatabase {
  /// Changes whenever the order of a language may have changed. It is never 0.
  package static let languageVersion = Int64(kunlog_icu_version())

  private static let collators = Mutex<[TextCollation: Collator]>([:])

  /// Compares two texts as SQLite does in a collation that has a `locale`.
  package static func compare(_ left: String, _ right: String, in language: TextCollation) -> Int {
    let collator = collators.withLock { known -> Collator? in
      if known[language] == nil { known[language] = Collator(oid: String(language.oid)[...]) }
      return known[language]
    }
    return collator?.compare(texts: left, right) ?? KeyOrder.compare(.text(left), .text(right), by: .stored)
  }
}

/// Unchecked: comparing does not change ICU's collator.
private final class Collator: @unchecked Sendable {
  private let pointer: OpaquePointer

  init?(oid: Substring) {
    guard let locale = UInt16(oid).flatMap({ TextCollation(oid: $0).locale }),
      let pointer = kunlog_collator_open(locale)
    else { return nil }
    self.pointer = pointer
  }

  deinit { kunlog_collator_close(pointer) }

  func compare(texts left: String, _ right: String) -> Int {
    Array(left.utf8).withUnsafeBytes { left in Array(right.utf8).withUnsafeBytes { compare(left, $0) } }
  }

  /// Texts that the language does not tell apart are ordered by their bytes, as in PostgreSQL.
  func compare(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
    let order = kunlog_collator_compare(
      pointer, left.baseAddress, Int32(left.count), right.baseAddress, Int32(right.count))
    if order != 0 || left.elementsEqual(right) { return Int(order) }
    return left.lexicographicallyPrecedes(right) ? -1 : 1
  }
}
