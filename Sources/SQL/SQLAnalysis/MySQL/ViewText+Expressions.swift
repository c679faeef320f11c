import MySQLValues
import SQLTree
import SQLTypes

extension ViewText {
  /// From the weakest operator to the strongest.
  private enum Precedence: Int {
    case or, xor, and, comparison, between, predicate, bitOr, bitAnd, shift, sum, product, bitXor, prefix, collate,
      operand

    var next: Precedence { Precedence(rawValue: rawValue + 1) ?? self }
  }
  private typealias Part = (sql: String, precedence: Precedence)

  /// By their names in the syntax tree. The other binary operators are comparisons.
  private static let operators: [String: Part] = [
    "_xor": ("xor", .xor), "!=": ("<>", .comparison), "regexp": ("regexp", .predicate), "_|": ("|", .bitOr),
    "_&": ("&", .bitAnd), "_<<": ("<<", .shift), "_>>": (">>", .shift), "+": ("+", .sum), "-": ("-", .sum),
    "*": ("*", .product), "/": ("/", .product), "%": ("MOD", .product), "_div": ("DIV", .product), "_^": ("^", .bitXor),
  ]
  private static let opposites = ["=": "<>", "<>": "=", "!=": "=", "<": ">=", "<=": ">", ">": "<=", ">=": "<"]

  func text(_ value: Expression) throws -> String { try part(value).sql }

  func list(_ values: [Expression]) throws -> String { try values.map(text).joined(separator: ",") }

  private func text(_ value: Expression, _ lowest: Precedence) throws -> String {
    let part = try part(value)
    return part.precedence.rawValue < lowest.rawValue ? "(\(part.sql))" : part.sql
  }

  private func part(_ value: Expression) throws -> Part {
    switch value {
    case .column(let name, false, let location):
      return (quoted(references.names.columns[location].flatMap(qualifiedName) ?? name), .operand)
    case .constant(let constant, _):
      let sql = literal(constant)
      return (sql, sql.hasPrefix("-") ? .prefix : .operand)
    case .binary(let name, let left?, let right, _): return try infix(left, name[0], right)
    case .binary(let name, nil, let right, _): return (try name[0] + text(right, .prefix), .prefix)
    case .distinct(let left, let right, true, _): return try infix(left, "<=>", right)
    case .and(let items, _): return (try items.map { try text($0, .and) }.joined(separator: " and "), .and)
    case .or(let items, _): return (try items.map(text).joined(separator: " or "), .or)
    case .not(let test, _): return try negation(of: test)
    case .isNull(let value, let isNegated, _):
      return (try text(value, .comparison) + (isNegated ? " is not null" : " is null"), .comparison)
    case .booleanTest(let value, let test, _):
      return ("\(try text(value, .comparison)) \(test.keyword.lowercased())", .comparison)
    case .inList(let value, let items, let isNegated, _):
      return ("\(try text(value, .predicate))\(isNegated ? " not" : "") in (\(try list(items)))", .predicate)
    case .between(let value, let low, let high, let isNegated, _, _):
      let bounds = "\(try text(low, .between)) and \(try text(high, .between))"
      return ("\(try text(value, .predicate))\(isNegated ? " not" : "") between \(bounds)", .between)
    case .caseWhen(let operand, let branches, let otherwise, _):
      var sql = try operand.map { "case \(try text($0))" } ?? "case"
      for branch in branches { sql += " when \(try text(branch.condition)) then \(try text(branch.result))" }
      if let otherwise { sql += " else \(try text(otherwise))" }
      return (sql + " end", .operand)
    case .row(let items, _): return ("(\(try list(items)))", .operand)
    case .collate(.function(let cast), let name, _):
      let collation = try cast.castType?.collation ?? MySQLCollation.named(name[0])
      return ("\(try text(cast.arguments[0], .operand)) collate \(collation.name)", .collate)
    case .subquery(let subquery): return try part(subquery)
    case .function(let call): return try operation(call) ?? (text(call), .operand)
    default: throw NoNormalForm()
    }
  }

  private func literal(_ constant: Constant) -> String {
    switch constant {
    case .null: "NULL"
    case .boolean(let value): value ? "true" : "false"
    case .integer(let value): String(value)
    case .decimal(let digits): digits
    case .string(let text): MySQLQuoting.text(text)
    case .bitString(let digits): digits.hasPrefix("X") || digits == "x" ? "X'\(digits.dropFirst())'" : "0" + digits
    }
  }

  private func infix(_ left: Expression, _ name: String, _ right: Expression) throws -> Part {
    let (symbol, precedence) = Self.operators[name] ?? (name, .comparison)
    return ("\(try text(left, precedence)) \(symbol) \(try text(right, precedence.next))", precedence)
  }

  /// NOT goes into an operator that has an opposite.
  private func negation(of test: Expression) throws -> Part {
    switch test {
    case .binary(let name, let left?, let right, _):
      if let opposite = Self.opposites[name[0]] { return try infix(left, opposite, right) }
    case .and(let items, _): return try part(.or(items.map { .not($0, location: -1) }, location: -1))
    case .or(let items, _): return try part(.and(items.map { .not($0, location: -1) }, location: -1))
    case .isNull(let value, let isNegated, _): return try part(.isNull(value, isNegated: !isNegated, location: -1))
    case .inList(let value, let items, let isNegated, _):
      return try part(.inList(value, items, isNegated: !isNegated, location: -1))
    case .between(let value, let low, let high, let isNegated, _, _):
      return try part(.between(value, low: low, high: high, isNegated: !isNegated, isSymmetric: false, location: -1))
    case .function(let call) where call.name == ["like"]: return try like(call.arguments, keyword: " not like")
    default: break
    }
    return (try "!" + text(test, .prefix), .prefix)
  }

  private func like(_ operands: [Expression], keyword: String) throws -> Part {
    let pattern = try operands.dropFirst().map { try text($0, .bitOr) }.joined(separator: " escape ")
    return ("\(try text(operands[0], .predicate)) \(keyword) \(pattern)", .predicate)
  }

  private func part(_ subquery: Subquery) throws -> Part {
    let query = "(\(try text(subquery.query, names: nil)))"
    switch subquery.kind {
    case .scalar: return (query, .operand)
    case .exists: return ("exists" + query, .operand)
    case .any(let test, ["="]): return ("\(try text(test, .predicate)) in \(query)", .predicate)
    case .any(let test, let name): return ("\(try text(test, .comparison)) \(name[0]) any \(query)", .comparison)
    case .all(let test, let name): return ("\(try text(test, .comparison)) \(name[0]) all \(query)", .comparison)
    case .array: throw NoNormalForm()
    }
  }

  /// The operator or cast that the parser has turned into this call; nil for a function.
  private func operation(_ call: FunctionCall) throws -> Part? {
    guard call.name.count == 1 else { return nil }
    let (name, a) = (call.name[0], call.arguments)
    switch (name, a.count) {
    case (_, 2) where Self.operators[name] != nil: return try infix(a[0], name, a[1])
    case ("_introduced", 2): return (try text(a[0]), .operand)
    case ("_~", 1): return (try "~" + text(a[0], .prefix), .prefix)
    case ("like", 2...3): return try like(a, keyword: name)
    case ("_cast", 2): return try call.castType.map { ("cast(\(try text(a[0])) as \(castName($0)))", .operand) }
    case ("date_add", 2), ("date_sub", 2):
      guard case .function(let interval) = a[1], interval.name == ["_interval"],
        case .constant(.string(let unit), _) = interval.arguments[1]
      else { return nil }
      let sign = name == "date_add" ? "+" : "-"
      return ("\(try text(a[0], .sum)) \(sign) interval \(try text(interval.arguments[0])) \(unit)", .sum)
    default: return nil
    }
  }

  private func castName(_ type: MySQLType) -> String {
    if type.name == .bigint { return type.isUnsigned ? "unsigned" : "signed" }
    guard type.isText || type.name == .longblob else { return type.text }
    let collation = type.collation ?? .binary
    let length = type.length.map { "(\($0))" } ?? ""
    return "char\(length) charset \(collation.characterSet)\(collation.isDefault ? "" : " collate \(collation.name)")"
  }

  private func text(_ call: FunctionCall) throws -> String {
    let hasOptions = call.arguments.contains { if case .row = $0 { true } else { false } }
    // A call has no location if it was written in a syntax of its own. That of CONCAT is `||`.
    guard call.location >= 0 || call.name == ["concat"], call.name != ["chr"], !hasOptions,
      !call.isWithinGroup
    else {
      throw NoNormalForm()
    }
    var (arguments, tail) = (call.arguments, try order(call.orderBy))
    if call.name == ["group_concat"] {
      guard case .constant(let separator, _)? = arguments.popLast() else { throw NoNormalForm() }
      tail += " separator " + literal(separator)
    }
    let name = call.name.count > 1 ? quoted(call.name) : call.name[0]
    let sql = "\(name)(\(call.isDistinct ? "distinct " : "")\(call.isStar ? "0" : try list(arguments))\(tail))"
    guard let window = call.over else { return sql }
    guard window.frame == nil else { throw NoNormalForm() }
    let partition = window.partitionBy.isEmpty ? "" : " partition by \(try list(window.partitionBy))"
    return "\(sql) over (\(partition)\(try order(window.orderBy)))"
  }
}
