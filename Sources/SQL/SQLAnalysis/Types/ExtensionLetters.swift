import Metadata
import SQLTree
import SQLTypes

/// How the extensions `citext` and `pg_trgm` treat letters (PostgreSQL 15 manual, F.10 and F.35).
struct ExtensionLetters: AnalyzerPart {
  let analyzer: Analyzer

  private var databaseID: ObjectID? { planner.image.database(named: planner.session.database)?.id }
  var areASCII: Bool { planner.image.hasASCIIExtensions(databaseID) }
  /// It does not depend on `hasNewestFunctions`, which a stored value of a routine cannot tell.
  var routinesTakeCollations: Bool { mysql == nil && planner.image.hasRevisedExtensions(databaseID) }
  var areRevised: Bool { typing.hasNewestFunctions && planner.image.hasRevisedExtensions(databaseID) }

  // MARK: Functions that ignore the case of `citext`

  /// The number of arguments before the flags.
  private static let regexFunctions = [
    "regexp_match": 2, "regexp_matches": 2, "regexp_split_to_array": 2, "regexp_split_to_table": 2, "regexp_replace": 3,
  ]

  /// Whether PostgreSQL chooses the extension's overload, which takes `citext` for these arguments.
  private func isOverloaded(_ call: FunctionCall, for arguments: ArraySlice<TypedExpression>) -> Bool {
    arguments.contains(where: \.type.isCitext) && arguments.allSatisfy { $0.type.isCitext || $0.type == .unknown }
      && call.name.first != "pg_catalog" && mysql == nil && areRevised
  }

  /// Makes a definition print as it was written. The usual casts to `text` would choose the other overload in a restored dump.
  private func asWritten(_ value: TypedExpression) -> TypedExpression {
    analyzer.purpose == .display ? typing.call(TypeResolver.rowFunction, [value], .text, .inline("($1)")) : value
  }

  /// The arguments, with the flag `i` if they are for a regular expression on `citext`.
  func flagged(_ arguments: [TypedExpression], of call: FunctionCall) throws(SQLError) -> [TypedExpression] {
    guard isOverloaded(call, for: arguments.prefix(2)), let count = Self.regexFunctions[call.name.last ?? ""] else {
      return arguments
    }
    if analyzer.purpose == .display { return [asWritten(arguments[0])] + arguments.dropFirst() }
    if arguments.count == count { return arguments + [.text("i")] }
    guard arguments.count == count + 1, typing.canCoerce(arguments[count].type, .text, .implicit) else {
      return arguments
    }
    // The last flag wins, so the caller's `c` still asks for the letter case.
    return try arguments.prefix(count) + [typing.operatorCall(["||"], .text("i"), arguments[count], at: call.location)]
  }

  /// `strpos`, `replace`, `split_part` and `translate` on `citext`; nil for other calls.
  func value(of call: FunctionCall, _ arguments: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    let name = call.name.last
    if name == "citext", arguments.count == 1, areASCII {
      return try typing.cast(arguments[0], to: .asciiCitext, at: call.location)
    }
    guard isOverloaded(call, for: arguments.prefix(name == "replace" ? 3 : 2)) else { return nil }
    let arguments = [asWritten(arguments[0])] + arguments.dropFirst()
    func text(_ function: String, _ place: Int) throws(SQLError) -> TypedExpression {
      try typing.builtIn(function, typing.coerce(arguments[place], to: .text, .implicit))
    }
    func literalPattern() throws(SQLError) -> TypedExpression {
      try typing.builtIn("regexp_replace", arguments[1], .text(#"[!-/:-@\[-^{-~]"#), .text(#"\\\&"#), .text("g"))
    }
    switch (name, arguments.count) {
    case ("strpos", 2): return try typing.builtIn("strpos", text("lower", 0), text("lower", 1))
    case ("replace", 3):
      return try typing.builtIn("regexp_replace", arguments[0], literalPattern(), arguments[2], .text("gi"))
    case ("split_part", 3):
      let parts = try typing.builtIn("regexp_split_to_array", arguments[0], literalPattern(), .text("i"))
      return .element(parts, index: try typing.coerce(arguments[2], to: .int4, .implicit, at: call.location), .text)
    case ("translate", 3):
      let first = try typing.builtIn("translate", arguments[0], text("lower", 1), arguments[2])
      return try typing.builtIn("translate", first, text("upper", 1), arguments[2])
    default: return nil
    }
  }
}
