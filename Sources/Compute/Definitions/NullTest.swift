/// Conditions on whether a value is NULL, as constraints mean it.
///
/// IS NULL would not do: for a composite value it tests the fields, and SQLite skips it for a column that is declared
/// NOT NULL.
enum NullTest {
  static func isNull(_ value: String) -> String { "pg_catalog.num_nulls(\(value)) = 1" }
  static func isNotNull(_ value: String) -> String { "pg_catalog.num_nulls(\(value)) = 0" }
}
