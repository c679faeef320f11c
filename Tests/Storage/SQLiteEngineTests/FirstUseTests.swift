import SQLite
import SQLiteEngine
import Testing

/// SQLite takes its settings only before its first use, so this needs a process of its own.
struct FirstUseTests {
  @Test("SQLite's memory is counted if the check for lost writes comes first, as it does after a restart")
  func writeBack() async {
    await #expect(processExitsWith: .success) {
      try WriteBack.check("/no/such/tablet")
      precondition(SQLiteDatabase.isConfigured)
    }
  }
}
