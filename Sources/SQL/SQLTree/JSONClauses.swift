/// What a construct of SQL/JSON has besides its expressions, which are the arguments of its `FunctionCall`.
///
/// Those of a query function or JSON_TABLE are the document, the path, the values of PASSING, and then those of DEFAULT.
package struct JSONClauses: Sendable, Hashable {
  package enum Wrapper: String, Sendable { case conditional, unconditional }

  /// ON EMPTY or ON ERROR.
  package enum Behavior: Sendable, Hashable {
    /// In upper case, such as `EMPTY ARRAY`.
    case keyword(String)
    /// DEFAULT, by the index of its expression.
    case argument(Int)
  }

  /// A column of JSON_TABLE, or a NESTED PATH.
  package struct Column: Sendable, Hashable {
    package enum Kind: Sendable { case ordinality, plain, formatted, exists, nested }
    package var name: String
    package var kind: Kind
    package var path: String?
    package var clauses = JSONClauses()
    package init(name: String, kind: Kind) { (self.name, self.kind) = (name, kind) }
  }

  /// The name of the call that stands for IS JSON.
  package static let predicate = "is json"

  package var returning: TypeName?
  /// The indexes of the arguments with FORMAT JSON.
  package var formatted: Set<Int> = []
  /// ABSENT ON NULL for an object, NULL ON NULL for an array.
  package var reversesNulls = false
  package var hasUniqueKeys = false
  /// For IS JSON: any, object, array or scalar.
  package var itemType = ""
  /// The names of PASSING.
  package var variables: [String] = []
  package var wrapper: Wrapper?
  package var omitsQuotes = false
  package var onEmpty: Behavior?
  package var onError: Behavior?
  package var columns: [Column] = []

  package init() {}
}
