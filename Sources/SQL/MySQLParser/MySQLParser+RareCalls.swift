import MySQLValues
import SQLTree
import SQLTypes

// The arguments of the functions of dynamic columns, XML and character sets.
extension MySQLParser {
  /// An argument of this function. `x AS type` becomes `_as(x, 'type')`.
  mutating func argument(of function: String) throws(SQLError) -> Expression {
    let value = try expression()
    guard key == "as", ["column_create", "column_add", "column_get"].contains(function), take("as") else {
      return value
    }
    // COLUMN_CREATE takes the connection's character set if none is named.
    let isPlain = function != "column_get" && [",", ")"].contains(peek().key) && take("char")
    return .call("_as", value, .string(try (isPlain ? MySQLType(.longtext) : castType()).encoded))
  }

  /// The functions that return `utf8mb3`.
  private static let systemFunctions = [
    "database", "schema", "user", "current_user", "session_user", "system_user", "version", "charset", "collation",
  ]

  /// The argument of CHARSET or COLLATION. A cast keeps the character set of `_latin1'a'` or of a system function.
  mutating func withOwnCharacterSet() throws(SQLError) -> Expression {
    let (first, next) = (key, peek())
    let value = try expression()
    let name: String
    switch value.withoutIntroducer {
    case .constant(.string, _) where !first.isEmpty && isString(next):
      name = first == "n" ? "utf8" : String(first.dropFirst())
    case .function(let call)
    where Self.systemFunctions.contains(first) && next.key == "(" && [first, "_value"].contains(call.name[0]):
      name = "utf8"
    default: return value
    }
    return value.cast(to: MySQLType(.longtext).completed(try .of(characterSet: name)))
  }

  /// If a literal path names variables, as `$@i` or `$i`, it becomes `_xpath(path, 'name', value, …)`.
  mutating func withVariables(inXPath path: Expression) throws(SQLError) -> Expression {
    guard case .constant(.string(let text), _) = path.withoutIntroducer else { return path }
    let outer = (tokens, place)
    defer { (tokens, place) = outer }
    var (rest, arguments) = (text[...], [path])
    while let character = rest.popFirst() {
      if character == "'" || character == "\"" { rest = rest.drop { $0 != character }.dropFirst() }
      guard character == "$" else { continue }
      let name = rest.prefix { $0.isLetter || $0.isNumber || "@_.-".contains($0) }.lowercased()
      let isUser = name.hasPrefix("@")
      guard isUser || programScope?.variable(name) != nil || locals[name] != nil else {
        throw SQLError(mysql: 1105, "Unknown XPATH variable at: '$\(rest.prefix(32))'")
      }
      let token = Token(kind: isUser ? .variable : .quotedName, start: 0, end: 0, content: Array(name.utf8))
      (tokens, place) = ([token] + outer.0.suffix(1), 0)
      arguments += [.string(name), try operand()]
    }
    return arguments.count == 1 ? path : .function(FunctionCall(name: ["_xpath"], arguments: arguments))
  }
}
