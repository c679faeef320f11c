import SQLTypes

/// Formats stored values as PostgreSQL does, for messages.
package enum ValueText {
  package static func text(_ value: StoredValue, _ type: SQLType, _ context: ConversionContext) -> String {
    TypeOutput.text(value, as: type, context: context) ?? "null"
  }
}

/// An identifier for SQL: quoted if it is a keyword, or not plain lower case.
package func quoteIdentifier(_ name: String) -> String { TextFunctions.quoteIdentifier(name) }
