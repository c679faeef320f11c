import CSQLite

/// Checks the SQLite library that the process has loaded. docs/design/storage.md lists its faults that Kunlog avoids.
package enum SQLiteVersion {
  /// Why Kunlog must not run with it; nil if it can.
  package static var problem: String? {
    let library = "the SQLite library \(String(cString: sqlite3_libversion()))"
    guard sqlite3_threadsafe() != 0 else {
      return "\(library) was built without threads: install Debian's libsqlite3-0"
    }
    return problem(number: sqlite3_libversion_number()).map {
      "\(library) \($0): install Debian's libsqlite3-0 (3.40.1), or a later one"
    }
  }

  /// - Parameter number: as `sqlite3_libversion_number` gives it.
  package static func problem(number: Int32) -> String? {
    switch number {
    case ..<3_040_001: "is too old"
    // Mended in 3.47.2: sqlite.org/changes.html.
    case 3_047_000...3_047_001: "reads some floating-point constants wrongly"
    default: nil
    }
  }
}
