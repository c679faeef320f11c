import MySQLValues
import SQLTree
import SQLTypes

// MariaDB's sequences are those of PostgreSQL's dialect.

extension MySQLParser {
  mutating func sequence(_ verb: String, isOptional: Bool) throws(SQLError) -> Statement {
    if verb == "drop" {
      let names = try list { try $0.relation() }.map { [$0.schema, $0.name].compactMap { $0 } }
      return .drop(DropStatement(kind: .sequence, names: names, ifExists: isOptional, isCascade: false))
    }
    let name = try relation(isNew: verb == "create")
    var options: [DefinitionOption] = []
    while token.kind != .end {
      let isOff = take("no") || key.hasPrefix("no")
      let option = String(try take(.word, "an option").key.trimmingPrefix("no"))
      take(any: "=", "by", "with")
      switch option {
      case "engine": _ = try word()
      case "cycle": options.append(.init(name: option, value: .boolean(!isOff)))
      case "cache": options.append(.init(name: option, value: .integer(isOff ? 1 : Int64(max(1, try integer())))))
      case _ where token.kind != .number && key != "-": options.append(.init(name: option, value: .none))
      default: options.append(.init(name: option, value: .integer(try (take("-") ? -1 : 1) * Int64(integer()))))
      }
    }
    return verb == "alter"
      ? .alterSequence(name, ifExists: isOptional, options: options)
      : .createSequence(CreateSequenceStatement(name: name, ifNotExists: isOptional, options: options))
  }

  /// NEXTVAL, LASTVAL or SETVAL, from the sequence's name on.
  mutating func sequenceCall(_ function: String) throws(SQLError) -> Expression {
    let name = try relation()
    let parts = [name.schema, name.name].compactMap { $0 }.map { MySQLQuoting.name($0, quote: "\"") }
    var arguments = [Expression.string(parts.joined(separator: "."))]
    if function == "setval" {
      try expect(",")
      arguments.append(try expression())
      if take(",") { arguments.append(.booleanTest(try expression(), .isTrue, location: -1)) }
    }
    return .function(
      FunctionCall(name: ["pg_catalog", function == "lastval" ? "currval" : function], arguments: arguments))
  }
}
