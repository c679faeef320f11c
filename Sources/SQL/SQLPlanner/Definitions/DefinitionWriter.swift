import SQLTypes

/// Writes resolved expressions and queries as PostgreSQL prints them: literals with their types, casts that PostgreSQL
/// adds, columns with their tables, and names as the session's search path requires.
struct DefinitionWriter {
  /// What contains an expression. The pretty form has parentheses only where that needs them.
  enum Surrounding {
    /// A clause, or an operand that is always enclosed.
    case none
    /// Arguments, elements, branches of CASE.
    case list
    case and, or, not
    case infix(String, isLeft: Bool)
    case other
  }

  let names: SessionNames
  let analyzer: Analyzer
  let isPretty: Bool
  /// Whether columns are written as `table.column`.
  var namesTables = true
  /// Whether casts are written that comparisons and sums of numbers do without.
  var showsAllCasts = false
  /// See `DefinitionReader.keepsInLists`.
  var keepsInLists = false
  /// Whether numbers other than integers of four bytes are written as quoted literals with their types.
  var quotesNumbers = false
  var text = ""
  /// The indentation of the clauses of the query being written.
  var indentation = 0

  static let unwritable = SQLError(.featureNotSupported, "this definition cannot be written")

  mutating func open() { if !isPretty { text += "(" } }
  mutating func close() { if !isPretty { text += ")" } }

  /// Starts a new line with a keyword, as deep as the clause requires.
  mutating func line(_ keyword: String, _ depth: Int) {
    while text.last == " " { text.removeLast() }
    text += "\n" + String(repeating: " ", count: max(0, depth)) + keyword
  }

  /// An operand, in parentheses if the pretty form needs them there.
  mutating func operand(_ expression: TypedExpression, _ surrounding: Surrounding) throws(SQLError) {
    let isEnclosed = isPretty && !isSimple(expression, in: surrounding)
    if isEnclosed { text += "(" }
    try write(expression)
    if isEnclosed { text += ")" }
  }

  mutating func list(_ items: [TypedExpression], _ separator: String = ", ") throws(SQLError) {
    for (place, item) in items.enumerated() {
      if place > 0 { text += separator }
      try write(item)
    }
  }

  mutating func write(_ expression: TypedExpression) throws(SQLError) {
    if let value = expression.beforeBlanks { return try write(value) }
    switch expression {
    case .constant(let value, let type): text += constant(value, type)
    case .parameter(let number, _): text += "$\(number)"
    case .column(let relation, let index, _): text += try column(relation, index)
    case .call(let call): try self.call(call)
    case .aggregate(let call): try aggregate(call)
    case .window(let call): try window(call)
    case .and(let items): try junction(items, "AND", .and)
    case .or(let items): try junction(items, "OR", .or)
    case .not(let value):
      open()
      text += "NOT "
      try operand(value, .not)
      close()
    case .isNull(let value, let isNegated): try test(value, isNegated ? " IS NOT NULL" : " IS NULL")
    case .booleanTest(let value, let test): try self.test(value, " " + test.keyword)
    case .distinct(let left, let right, let isNegated, _):
      if isNegated {
        open()
        text += "NOT "
      }
      try binary(left, "IS DISTINCT FROM", right)
      if isNegated { close() }
    case .nullIf(let left, let right, _): try call("NULLIF", [left, right])
    case .caseWhen(let branches, let otherwise, let type): try caseWhen(branches, otherwise, type)
    case .coalesce(let items, _): try call("COALESCE", items.map(withoutDomain))
    case .extreme(let isGreatest, let items, _): try call(isGreatest ? "GREATEST" : "LEAST", items)
    case .inList(let value, let items, let isNegated): try membership(value, items, isNegated: isNegated)
    case .quantified(let signature, let isAll, let value, let array):
      open()
      try operand(withoutDomain(value), .other)
      text += " \(signature.name) \(isAll ? "ALL" : "ANY") ("
      try operand(array, .other)
      text += ")"
      close()
    case .subquery(let subquery): try self.subquery(subquery)
    case .array(let items, let type):
      text += "ARRAY["
      try list(items)
      text += "]" + (items.isEmpty ? "::" + type.displayName : "")
    case .row(let items): try call("ROW", items)
    case .element(let array, let index, _):
      let isPlain = if case .column = array { true } else { false }
      text += isPlain ? "" : "("
      try write(array)
      text += isPlain ? "[" : ")["
      try write(index)
      text += "]"
    case .collate(let value, let collation):
      open()
      try operand(value, .other)
      text += " COLLATE \"\(collation.name)\""
      close()
    case .nextValue(let sequence, _):
      text += "nextval(\(Quoting.literal(names.displayName(sequence) ?? String(sequence)))::regclass)"
    }
  }

  private func column(_ relation: Int, _ index: Int) throws(SQLError) -> String {
    let entry = analyzer.rangeTable[relation]
    guard entry.columns.indices.contains(index) else { throw Self.unwritable }
    let name = Quoting.name(entry.columns[index].name)
    return namesTables ? "\(Quoting.name(analyzer.origins[relation].alias ?? entry.name)).\(name)" : name
  }

  private mutating func junction(
    _ items: [TypedExpression], _ word: String, _ surrounding: Surrounding
  ) throws(SQLError) {
    open()
    for (place, item) in items.enumerated() {
      if place > 0 { text += " \(word) " }
      try operand(item, surrounding)
    }
    close()
  }

  private mutating func test(_ value: TypedExpression, _ words: String) throws(SQLError) {
    open()
    try operand(value, .other)
    text += words
    close()
  }

  mutating func binary(_ left: TypedExpression, _ name: String, _ right: TypedExpression) throws(SQLError) {
    // These have no forms for operands of two widths, so PostgreSQL shows their casts.
    let keepsCasts = ["%", "^", "&", "|", "#", "<<", ">>"].contains(name)
    open()
    try operand(withoutDomain(keepsCasts ? left : withoutPromotion(left)), .infix(name, isLeft: true))
    text += " \(name) "
    try operand(withoutDomain(keepsCasts ? right : withoutPromotion(right)), .infix(name, isLeft: false))
    close()
  }

  mutating func call(_ name: String, _ arguments: [TypedExpression]) throws(SQLError) {
    text += name + "("
    try list(arguments)
    text += ")"
  }

  /// CASE, each branch on a line of its own.
  private mutating func caseWhen(
    _ branches: [TypedExpression.TypedBranch], _ otherwise: TypedExpression?, _ type: SQLType
  ) throws(SQLError) {
    line("CASE", indentation)
    indentation += 4
    for branch in branches {
      line("WHEN ", indentation)
      try write(branch.condition)
      text += " THEN "
      try write(branch.result)
    }
    line("ELSE ", indentation)
    try write(otherwise ?? .constant(.null, type))
    indentation -= 4
    line("END", indentation)
  }

  /// `IN` is a comparison with an array.
  private mutating func membership(
    _ value: TypedExpression, _ items: [TypedExpression], isNegated: Bool
  ) throws(SQLError) {
    if keepsInLists, items.count > 1 {
      open()
      try operand(withoutDomain(value), .other)
      text += isNegated ? " NOT IN (" : " IN ("
      try list(items)
      text += ")"
      return close()
    }
    let compared = value.type.comparedAs
    let relabeled = ([value] + items).map { item in compared.map { analyzer.typing.retyped(item, $0) } ?? item }
    guard items.count > 1 else { return try binary(relabeled[0], isNegated ? "<>" : "=", relabeled[1]) }
    // An ARRAY of arrays has their elements, so ANY would mean something else.
    guard !value.type.isArray else {
      let tests = items.map { TypedExpression.inList(value, [$0], isNegated: isNegated) }
      return try write(isNegated ? .and(tests) : .or(tests))
    }
    open()
    try operand(withoutDomain(relabeled[0]), .other)
    text += isNegated ? " <> ALL (" : " = ANY ("
    if compared != nil { open() }
    text += "ARRAY["
    try list(items)
    text += "]"
    if let compared {
      close()
      text += "::\(compared.displayName)[]"
    }
    text += ")"
    close()
  }

  /// Whether an expression needs no parentheses in the pretty form.
  private func isSimple(_ expression: TypedExpression, in surrounding: Surrounding) -> Bool {
    switch (expression, surrounding) {
    case (_, .none): return true
    case (.inList(_, let items, _), _) where items.count > 1: return false
    case (.quantified, _), (.collate, _): return false
    case (.and, .and), (.and, .or), (.not, .and), (.not, .or), (.or, .or), (.and, .list), (.or, .list), (.not, .list):
      return true
    case (.and, _), (.or, _), (.not, _): return false
    case (.call(let call), .infix(let outer, let isLeft)) where call.signature.kind == .infixOperator:
      return Self.binds(call.signature.name, within: outer, isLeft: isLeft)
    case (.call(let call), _) where call.signature.kind == .function: return true
    case (.call, _), (.isNull, _), (.booleanTest, _), (.distinct, _), (.subquery, _), (.inList, _):
      switch surrounding {
      case .and, .or, .not, .list: return true
      default: return false
      }
    default: return true
    }
  }

  /// Whether an operator's call stands without parentheses as an operand of another, by the rules of arithmetic.
  private static func binds(_ inner: String, within outer: String, isLeft: Bool) -> Bool {
    let (sums, products) = (["+", "-"], ["*", "/", "%"])
    if products.contains(inner) { return sums.contains(outer) || products.contains(outer) && isLeft }
    return sums.contains(inner) && sums.contains(outer) && isLeft
  }
}

extension SQLType {
  private static let cidrOID: UInt32 = 650

  /// The type whose operators compare this type's values; nil if it has its own.
  var comparedAs: SQLType? {
    switch oid {
    case SQLType.varchar.oid: .text
    case Self.cidrOID: .inet
    default: nil
    }
  }
}
