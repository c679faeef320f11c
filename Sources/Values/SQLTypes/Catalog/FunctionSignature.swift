/// The kind of function that a signature describes.
package enum FunctionKind: Sendable, Hashable {
  /// `name(arguments)`.
  case function
  /// `operator argument`.
  case prefixOperator
  /// `argument operator argument`.
  case infixOperator
  /// An aggregate: it can also be used with OVER.
  case aggregate
  /// A pure window function: it needs OVER.
  case window
}

/// When calls with the same arguments return the same result (`pg_proc.provolatile`).
package enum Volatility: String, Sendable {
  /// Always.
  case immutable = "i"
  /// Within a statement.
  case stable = "s"
  /// Never: `random()`.
  case volatile = "v"
}

/// How to write a PostgreSQL function in SQLite's SQL.
package enum FunctionImplementation: Sendable, Hashable {
  /// A call of the SQLite function with the same arguments (registered by `PostgresFunctions`, or SQLite's own).
  case sqlite(String)
  /// A call with two arguments for each original one: its type (`SQLType.argument`), then its value.
  case sqliteTyped(String)
  /// SQL with `$1`, `$2`… for the arguments, each of which must be inserted as a single operand (an expression in
  /// parentheses). The text itself is also a single operand.
  case inline(String)

  /// The call in SQLite's SQL.
  /// - Parameter arguments: each argument's SQL, as a single operand.
  /// - Parameter types: each argument's type; only used by ``sqliteTyped(_:)``.
  /// - Parameter text: makes a piece of the SQL around the arguments.
  package func pieces<Piece>(arguments: [Piece], types: [SQLType], text: (String) -> Piece) -> [Piece] {
    switch self {
    case .sqlite(let name):
      return [text(name + "(")] + arguments.flatMap { [text(", "), $0] }.dropFirst() + [text(")")]
    case .sqliteTyped(let name):
      let pairs = zip(types, arguments).flatMap { [text($0.argument), $1] }
      return FunctionImplementation.sqlite(name).pieces(arguments: pairs, types: [], text: text)
    case .inline(let template):
      let parts = template.split(separator: "$", omittingEmptySubsequences: false)
      var pieces: [Piece] = []
      pieces.reserveCapacity(2 * parts.count)
      pieces.append(text(String(parts[0])))
      for part in parts.dropFirst() {
        let digits = Substring(part.utf8.prefix { (0x30...0x39).contains($0) })
        if let number = Int(digits), number >= 1, number <= arguments.count { pieces.append(arguments[number - 1]) }
        pieces.append(text(String(part[digits.endIndex...])))
      }
      return pieces
    }
  }

  /// The call as one text, for SQL without slots.
  package func sql(arguments: [String], types: [SQLType]) -> String {
    pieces(arguments: arguments, types: types) { $0 }.joined()
  }
}

/// One PostgreSQL function, operator, aggregate or window function, with its implementation in SQLite.
///
/// An object, because every call in a plan has one.
package final class FunctionSignature: Sendable, Hashable {
  package let kind: FunctionKind
  /// Its name in PostgreSQL: `lower`, `+`.
  package let name: String
  /// The argument types, as in `pg_proc` (including `anyelement` and `any`). For a variadic function the last one is
  /// the type of each trailing argument (one or more; for `any` also none).
  package let argumentTypes: [SQLType]
  /// Whether the last argument may be repeated.
  package let isVariadic: Bool
  /// The result type; `anyelement` means the type of the arguments declared with it.
  package let resultType: SQLType
  /// Whether the result is NULL without a call if any argument is NULL.
  package let isStrict: Bool
  /// Whether calls can be folded.
  package let volatility: Volatility
  /// How to write it in SQLite's SQL.
  package let implementation: FunctionImplementation
  /// How to compute an aggregate in parts, if possible.
  package let parts: AggregateParts?
  /// The cluster's feature level from which on all storage nodes have it.
  package let featureLevel: UInt32

  /// `FeatureLevel.textSearch`.
  package static let textSearchLevel: UInt32 = 17
  /// `FeatureLevel.postgreSQL18`.
  static let postgreSQL18Level: UInt32 = 30

  package init(
    kind: FunctionKind, name: String, argumentTypes: [SQLType], isVariadic: Bool = false, resultType: SQLType,
    isStrict: Bool = true, volatility: Volatility = .immutable, implementation: FunctionImplementation,
    parts: AggregateParts? = nil, featureLevel: UInt32 = 0
  ) {
    self.kind = kind
    self.name = name
    self.argumentTypes = argumentTypes
    self.isVariadic = isVariadic
    self.resultType = resultType
    self.isStrict = isStrict
    self.volatility = volatility
    self.implementation = implementation
    self.parts = parts
    self.featureLevel = featureLevel
  }

  package static func == (left: FunctionSignature, right: FunctionSignature) -> Bool {
    left === right
      || left.name == right.name && left.kind == right.kind && left.argumentTypes == right.argumentTypes
        && left.resultType == right.resultType && left.implementation == right.implementation
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(name)
    hasher.combine(argumentTypes)
  }
}

/// How to compute an aggregate over rows on several shards: each shard computes `partial` with the aggregate's
/// arguments; `combine` is an aggregate over these results and returns the final result.
package struct AggregateParts: Sendable, Hashable {
  /// The expression computed by each shard.
  package let partial: FunctionImplementation
  /// The aggregate over the shards' results, which are its only argument.
  package let combine: FunctionImplementation

  package init(partial: FunctionImplementation, combine: FunctionImplementation) {
    self.partial = partial
    self.combine = combine
  }
}

/// Where a cast is applied automatically (`pg_cast.castcontext`), from the widest to the narrowest.
package enum CastContext: Int, Sendable, Comparable {
  /// In any expression.
  case implicit = 0
  /// When a value is assigned to a column.
  case assignment = 1
  /// Only if written explicitly.
  case explicit = 2

  /// From the widest to the narrowest.
  package static func < (left: CastContext, right: CastContext) -> Bool { left.rawValue < right.rawValue }
}

/// One cast of `pg_cast`, or a conversion through the text form.
package struct CastSignature: Sendable, Hashable {
  /// The type of the operand.
  package let source: SQLType
  /// The type of the result.
  package let target: SQLType
  /// Where it is applied automatically.
  package let context: CastContext
  /// How to write it in SQLite's SQL; `.inline("$1")` if the stored value does not change.
  package let implementation: FunctionImplementation
  /// Whether PostgreSQL considers the types binary-coercible (without a function): overload resolution treats this as
  /// an exact match.
  package let isBinaryCoercible: Bool
}
