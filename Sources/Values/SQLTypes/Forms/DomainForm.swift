/// A domain: a type with constraints on its values, which the planner adds wherever an expression becomes one. All else is
/// its base type's.
package struct DomainForm: TypeForm {
  package struct Constraint: Sendable, Hashable {
    package var name: String
    /// PostgreSQL's SQL; the column `value` is the value.
    package var expression: String
    package init(name: String, expression: String) {
      self.name = name
      self.expression = expression
    }
  }

  /// The domain's name in errors.
  package let name: String
  package let base: SQLType
  package let isNotNull: Bool
  package let defaultExpression: String?
  package let constraints: [Constraint]

  package init(
    name: String, base: SQLType, isNotNull: Bool, defaultExpression: String?, constraints: [Constraint]
  ) {
    self.name = name
    self.base = base
    self.isNotNull = isNotNull
    self.defaultExpression = defaultExpression
    self.constraints = constraints
  }

  package var typtype: String { "d" }
  package var storedType: SQLType { base.stored }

  package func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    try TypeInput.parse(text, as: base, context: context)
  }

  package func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    TypeOutput.text(value, as: base, context: context) ?? ""
  }

  package func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    try BinaryFormat.decode(bytes, as: base, context: context)
  }

  package func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    try BinaryFormat.encode(value, as: base, context: context) ?? []
  }
}
