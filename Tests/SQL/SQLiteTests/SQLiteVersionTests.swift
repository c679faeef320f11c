import SQLite
import Testing

@Test("Libraries that are too old, or read constants wrongly, are refused")
func libraryVersions() {
  #expect(SQLiteVersion.problem == nil)
  let refused: [Int32] = [3_034_001, 3_040_000, 3_040_001, 3_046_001, 3_047_001, 3_047_002].filter {
    SQLiteVersion.problem(number: $0) != nil
  }
  #expect(refused == [3_034_001, 3_040_000, 3_047_001])
}
