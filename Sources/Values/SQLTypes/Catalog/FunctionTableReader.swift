/// Parses the tables of signatures. They are text, one signature per line, because the compiler would need minutes for
/// array literals with thousands of elements:
///
///     name argument… => result [flag…] implementation
///
/// Flags: `stable`, `volatile`, `nonstrict`, `typed` (see ``FunctionImplementation/sqliteTyped(_:)``). The
/// implementation is the name of a SQLite function, or SQL with `$1`…; an argument `type...` is variadic. For
/// aggregates ` ~ partial ~ combine` may follow. A malformed line traps.
package enum FunctionTableReader {
  /// The signatures of all tables.
  static func standardFunctions() -> [FunctionSignature] {
    let all =
      ComparisonOperators.signatures() + signatures(standardTables)
      + signatures(laterTables, featureLevel: FunctionSignature.textSearchLevel)
      + signatures(halfVectorTables, featureLevel: FunctionSignature.postgreSQL18Level)
    return all + castFunctions(besides: all)
  }

  /// The functions behind casts, callable by the name of the target type: `float8(x)`.
  private static func castFunctions(besides known: [FunctionSignature]) -> [FunctionSignature] {
    let taken = Set(known.filter { $0.argumentTypes.count == 1 }.map { [$0.name, String($0.argumentTypes[0].oid)] })
    return listedCasts().compactMap { cast in
      guard !cast.isBinaryCoercible, !cast.target.isRegistered, cast.target != .regconfig,
        cast.target != .regdictionary, !cast.target.isArray, cast.target != .oid, cast.target != .halfvec,
        cast.target.entry?.typtype != "m",
        let name = cast.target.entry?.name,
        !taken.contains([name, String(cast.source.oid)])
      else { return nil }
      return FunctionSignature(
        kind: .function, name: name, argumentTypes: [cast.source], resultType: cast.target, volatility: .stable,
        implementation: cast.implementation)
    }
  }

  static func standardCasts() -> [CastSignature] {
    let listed = listedCasts()
    return listed
      + listed.filter { $0.source.isCitext || $0.target.isCitext }.map {
        CastSignature(
          source: $0.source.withASCIILetters, target: $0.target.withASCIILetters, context: $0.context,
          implementation: $0.implementation, isBinaryCoercible: $0.isBinaryCoercible)
      }
  }

  /// The entries of the cast table: `source target context implementation`, `=` for binary-coercible.
  private static func listedCasts() -> [CastSignature] {
    [CastTable.casts, MoreTypesTable.casts, HalfVectorTable.casts].flatMap { $0.split(separator: "\n") }.filter {
      !$0.hasPrefix("--")
    }.map { line in
      let words = line.split(separator: " ", maxSplits: 3).map(String.init)
      precondition(words.count == 4, "cast table: \(line)")
      let contexts: [String: CastContext] = ["implicit": .implicit, "assignment": .assignment, "explicit": .explicit]
      guard let context = contexts[words[2]] else { preconditionFailure("cast table: \(line)") }
      let isBinary = words[3] == "="
      return CastSignature(
        source: type(words[0]), target: type(words[1]), context: context,
        implementation: isBinary ? .inline("$1") : implementation(words[3], typed: false),
        isBinaryCoercible: isBinary)
    }
  }

  private static var standardTables: [(FunctionKind, String)] {
    [
      (.infixOperator, OperatorTable.infix), (.prefixOperator, OperatorTable.prefix),
      (.function, MathFunctionTable.functions), (.function, TextFunctionTable.functions),
      (.function, DateTimeFunctionTable.functions), (.function, JSONFunctionTable.functions),
      (.infixOperator, ExtensionFunctionTable.operators), (.function, ExtensionFunctionTable.functions),
      (.infixOperator, NetworkFunctionTable.operators), (.function, NetworkFunctionTable.functions),
      (.infixOperator, JSONPathFunctionTable.operators), (.function, JSONPathFunctionTable.functions),
      (.infixOperator, RangeFunctionTable.operators), (.function, RangeFunctionTable.functions),
      (.function, ArrayFunctionTable.functions), (.function, SessionFunctionTable.functions),
      (.aggregate, AggregateTable.aggregates), (.window, AggregateTable.windows),
    ]
  }

  private static var laterTables: [(FunctionKind, String)] {
    [
      (.function, TextSearchFunctionTable.functions), (.infixOperator, TextSearchFunctionTable.operators),
      (.prefixOperator, TextSearchFunctionTable.prefixOperators), (.function, MoreTypesTable.functions),
      (.aggregate, MoreTypesTable.aggregates),
      (.infixOperator, MoreTypesTable.operators), (.prefixOperator, MoreTypesTable.prefixOperators),
    ]
  }

  private static var halfVectorTables: [(FunctionKind, String)] {
    [(.function, HalfVectorTable.functions), (.infixOperator, HalfVectorTable.operators)]
  }

  /// Parses tables whose functions came with one feature level.
  package static func signatures(_ tables: [(FunctionKind, String)], featureLevel: UInt32 = 0) -> [FunctionSignature] {
    tables.flatMap { kind, table in
      table.split(separator: "\n").filter { !$0.hasPrefix("--") }.map {
        signature(kind, $0, featureLevel: featureLevel)
      }
    }
  }

  /// Parses one line of a table.
  package static func signature(_ kind: FunctionKind, _ line: Substring, featureLevel: UInt32 = 0) -> FunctionSignature
  {
    let words = line.split(separator: " ")
    guard let arrow = words.firstIndex(of: "=>"), arrow >= 1, words.count > arrow + 2 else {
      preconditionFailure("function table: \(line)")
    }
    var isVariadic = false
    let arguments = words[1..<arrow].map { word in
      isVariadic = word.hasSuffix("...")
      return type(String(isVariadic ? word.dropLast(3) : word))
    }
    var volatility = Volatility.immutable
    var isStrict = kind != .aggregate && kind != .window
    var typed = false
    var index = arrow + 2
    flags: while index < words.count {
      switch words[index] {
      case "stable": volatility = .stable
      case "volatile": volatility = .volatile
      case "nonstrict": isStrict = false
      case "typed": typed = true
      default: break flags
      }
      index += 1
    }
    let rest = words[index...].joined(separator: " ")
    let pieces = kind == .aggregate ? rest.split(separator: " ~ ").map(String.init) : [rest]
    precondition(pieces.count == 1 || pieces.count == 3, "function table: \(line)")
    let parts =
      pieces.count == 3
      ? AggregateParts(
        partial: implementation(pieces[1], typed: typed), combine: implementation(pieces[2], typed: false)) : nil
    return FunctionSignature(
      kind: kind, name: String(words[0]), argumentTypes: Array(arguments), isVariadic: isVariadic,
      resultType: type(String(words[arrow + 1])), isStrict: isStrict, volatility: volatility,
      implementation: implementation(pieces[0], typed: typed), parts: parts, featureLevel: featureLevel)
  }

  private static func implementation(_ text: String, typed: Bool) -> FunctionImplementation {
    let isNumber = text.utf8.allSatisfy { $0 >= 0x30 && $0 <= 0x39 }
    let isName =
      !isNumber && text.utf8.allSatisfy { $0 == 0x5f || ($0 >= 0x61 && $0 <= 0x7a) || ($0 >= 0x30 && $0 <= 0x39) }
    if !isName { return .inline(text) }
    return typed ? .sqliteTyped(text) : .sqlite(text)
  }

  private static func type(_ name: String) -> SQLType {
    if name == "char" { return .char }
    guard let type = SQLType.named(name) else { preconditionFailure("function table: unknown type \(name)") }
    return type
  }
}
