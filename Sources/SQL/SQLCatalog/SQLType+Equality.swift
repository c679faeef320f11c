import SQLTypes

extension SQLType {
  /// False if different values can be equal, as 1.0 and 1.00 are.
  package var isEqualOnlyToItself: Bool {
    equalityCollation == nil && groupingFunction == nil && sqliteColumnType != "REAL" && !holdsNames
  }
}

extension FunctionSignature {
  package var isNativeEquality: Bool { name == "=" && isNativeComparison }
}
