/// Finds the items of a path in one document.
package final class JSONPathSearch {
  private struct Item {
    var value: JSONValue
    var moment: JSONPathMoment?
    /// Below `.**`, a missing member or element is no error even in strict mode.
    var isLenient = false
  }

  private typealias Emit = (Item) throws -> Void
  private typealias Symbols = [String: Item]
  private static let maximumSteps = 20_000_000

  private let path: JSONPath
  private let variables: JSONValue
  private let zoned: ConversionContext?
  private let moments: [String?]
  private var steps = 0
  /// The name of the first item's type, if that is a date or a time.
  package private(set) var momentType: String?

  /// - Parameters:
  ///   - zoned: lets times with and without zone be compared.
  ///   - moments: the variables whose strings are dates or times.
  package init(_ path: JSONPath, variables: JSONValue, moments: [String?] = [], zoned: ConversionContext?) {
    (self.path, self.variables, self.moments, self.zoned) = (path, variables, moments, zoned)
  }

  /// The items up to the first error that `silent` may hide.
  package func items(in document: JSONValue) throws(SQLError) -> (items: [JSONValue], error: SQLError?) {
    guard case .object = variables else { throw SQLError(.invalidParameterValue, "\"vars\" argument is not an object") }
    do {
      let (items, error) = try attempt(path.root, ["$": Item(value: document)])
      momentType = items.first?.moment?.typeName
      return (items.map(\.value), error)
    } catch { throw error as? SQLError ?? SQLError(.internalError, "\(error)") }
  }

  /// In lax mode, the first item ends the search for one.
  package func exists(count: Int, _ error: SQLError?) -> Bool? {
    error == nil || count > 0 && !path.isStrict ? count > 0 : nil
  }

  private func attempt(_ node: JSONPath.Node, _ symbols: Symbols) throws -> (items: [Item], error: SQLError?) {
    var items: [Item] = []
    do { try run(node, symbols) { items.append($0) } } catch let error as SQLError
      where error.errorClass == .data
    { return (items, error) }
    return (items, nil)
  }

  private func unwrapped(_ item: Item) -> [Item] {
    if !path.isStrict, case .array(let elements) = item.value { elements.map { Item(value: $0) } } else { [item] }
  }

  private func failure(_ code: String, _ message: String) -> SQLError { SQLError(SQLState(rawValue: code), message) }

  private func count() throws {
    steps += 1
    guard steps < Self.maximumSteps, !Interruption.isRequested else {
      throw SQLError(.programLimitExceeded, "the jsonpath needs more than \(Self.maximumSteps) steps")
    }
  }

  private func number(_ node: JSONPath.Node, _ symbols: Symbols, _ code: String, _ what: String) throws -> NumericValue
  {
    var items: [Item] = []
    try run(node, symbols) { items += unwrapped($0) }
    guard items.count == 1, case .number(let number) = items[0].value else {
      throw failure(code, "\(what) is not a single numeric value")
    }
    return number
  }

  private func run(_ node: JSONPath.Node, _ symbols: Symbols, _ emit: Emit) throws {
    switch node {
    case _ where node.isPredicate, .like: try emit(Item(value: test(node, symbols).map(JSONValue.boolean) ?? .null))
    case .literal(let value): try emit(Item(value: value))
    case .symbol(let name): try symbols[name].map(emit)
    case .variable(let name):
      guard let value = variables.member(name) else {
        throw SQLError(.undefinedObject, "could not find jsonpath variable \"\(name)\"")
      }
      let text = moments.contains(name) ? value.unquotedText : nil
      try emit(Item(value: value, moment: text.map { try JSONPathMoment($0, template: nil) }))
    case .step(let base, let step):
      let (items, error) = try attempt(base, symbols)
      for item in items {
        try apply(step, to: item, symbols) {
          try count()
          try emit(Item(value: $0.value, moment: $0.moment, isLenient: $0.isLenient || item.isLenient))
        }
      }
      if let error { throw error }
    case .unary(let sign, let operand):
      try run(operand, symbols) {
        for item in unwrapped($0) {
          guard case .number(let number) = item.value else {
            throw failure("2203B", "operand of unary jsonpath operator \(sign) is not a numeric value")
          }
          try emit(Item(value: .number(sign == "-" ? number.negated() : number)))
        }
      }
    case .binary(let name, let first, let second):
      let left = try number(first, symbols, "22038", "left operand of jsonpath operator \(name)")
      let right = try number(second, symbols, "22038", "right operand of jsonpath operator \(name)")
      let result =
        switch name {
        case "+": try left.adding(right)
        case "-": try left.subtracting(right)
        case "*": try left.multiplied(by: right)
        case "/": try left.divided(by: right)
        default: try left.remainder(dividingBy: right)
        }
      try emit(Item(value: .number(result)))
    }
  }

  private func apply(_ step: JSONPath.Step, to item: Item, _ symbols: Symbols, _ emit: Emit) throws {
    func lacks(_ code: String, _ message: String) throws {
      if path.isStrict, !item.isLenient { throw failure(code, message) }
    }
    let elements: [JSONValue]? =
      if case .array(let all) = item.value { all } else if path.isStrict { nil } else { [item.value] }
    switch step {
    case .member(let name?):
      for item in unwrapped(item) {
        if let value = item.value.member(name) {
          try emit(Item(value: value))
        } else {
          try lacks("2203A", "JSON object does not contain key \"\(name)\"")
        }
      }
    case .member(nil):
      for item in unwrapped(item) {
        if case .object(let members) = item.value {
          for member in members { try emit(Item(value: member.value)) }
        } else {
          try lacks("2203C", "jsonpath wildcard member accessor can only be applied to an object")
        }
      }
    case .elements(let parts):
      guard let elements else { return try lacks("22039", "jsonpath array accessor can only be applied to an array") }
      var inner = symbols
      inner["last"] = Item(value: .number(NumericValue(Int64(elements.count - 1))))
      func index(_ node: JSONPath.Node) throws -> Int {
        Int(try number(node, inner, "22033", "jsonpath array subscript").truncated(digits: 0).integer(as: .int4))
      }
      for (from, to) in try parts?.map({ (try index($0.from), try index($0.to ?? $0.from)) }) ?? [
        (0, elements.count - 1)
      ] {
        if parts != nil, from < 0 || from > to || to >= elements.count {
          try lacks("22033", "jsonpath array subscript is out of bounds")
        }
        for place in stride(from: max(0, from), through: min(to, elements.count - 1), by: 1) {
          try emit(Item(value: elements[place]))
        }
      }
    case .descendants(let from, let to):
      var open = [(value: item.value, depth: 0)]
      while let (value, depth) = open.popLast() {
        try count()
        let children: [JSONValue]? =
          if case .array(let all) = value { all } else if case .object(let all) = value { all.map(\.value) } else {
            nil
          }
        if depth >= from || from == .max && to == .max && children == nil && depth > 0 {
          try emit(Item(value: value, isLenient: true))
        }
        if depth < to { open += (children ?? []).reversed().map { ($0, depth + 1) } }
      }
    case .filter(let condition):
      for item in unwrapped(item) where try test(condition, symbols.merging(["@": item]) { $1 }) == true {
        try emit(item)
      }
    case .method("type", _): try emit(Item(value: .string(item.moment?.typeName ?? item.value.typeName)))
    case .method("size", _):
      guard let elements else {
        return try lacks("22039", "jsonpath item method .size() can only be applied to an array")
      }
      try emit(Item(value: .number(NumericValue(Int64(elements.count)))))
    case .method(let name, let template): for item in unwrapped(item) { try call(name, template, on: item.value, emit) }
    }
  }

  private func call(_ method: String, _ template: String?, on value: JSONValue, _ emit: Emit) throws {
    let unfit = failure(
      ["keyvalue": "2203C", "datetime": "22031"][method] ?? "22036",
      "jsonpath item method .\(method)() cannot be applied to this \(value.typeName)")
    switch (method, value) {
    case ("abs", .number(let number)): try emit(Item(value: .number(number.absolute())))
    case ("floor", .number(let number)): try emit(Item(value: .number(number.floor())))
    case ("ceiling", .number(let number)): try emit(Item(value: .number(number.ceiling())))
    case ("double", .number), ("double", .string):
      guard let number = try? NumericValue(parsing: value.unquotedText ?? "").double(), number.isFinite else {
        throw unfit
      }
      try emit(Item(value: value.typeName == "number" ? value : .number(NumericValue(rounding: number))))
    case ("datetime", .string(let text)):
      let moment = try JSONPathMoment(text, template: template)
      try emit(Item(value: .string(moment.text), moment: moment))
    case ("keyvalue", .object(let members)):
      let id = JSONValue.Member(key: "id", value: .number(NumericValue(Int64(steps))))
      for member in members {
        try emit(
          Item(
            value: .object([
              id, .init(key: "key", value: .string(member.key)), .init(key: "value", value: member.value),
            ])))
      }
    default: throw unfit
    }
  }

  // MARK: Predicates, where nil is unknown

  private func test(_ node: JSONPath.Node, _ symbols: Symbols) throws -> Bool? {
    switch node {
    case .unary("!", let inner): return try test(inner, symbols).map(!)
    case .unary("is unknown", let inner): return try test(inner, symbols) == nil
    case .unary(_, let inner):
      let (items, error) = try attempt(inner, symbols)
      return exists(count: items.count, error)
    case .binary(let name, let first, let second) where name == "&&" || name == "||":
      let (decisive, left) = (name == "||", try test(first, symbols))
      if left == decisive { return left }
      let right = try test(second, symbols)
      return right == !decisive ? left : right
    case .binary(let name, let left, let right): return try anyPair(left, right, symbols) { try compare(name, $0, $1) }
    case .like(let value, let pattern, _, _):
      return try anyPair(value, .literal(.null), symbols) { item, _ in
        if case .string(let text) = item.value { try pattern.matches(text) } else { nil }
      }
    default: return nil
    }
  }

  private func anyPair(
    _ first: JSONPath.Node, _ second: JSONPath.Node, _ symbols: Symbols, _ test: (Item, Item) throws -> Bool?
  ) throws -> Bool? {
    guard case (let lefts, nil) = try attempt(first, symbols), case (let rights, nil) = try attempt(second, symbols)
    else { return nil }
    var results: Set<Bool?> = []
    for left in lefts.flatMap(unwrapped) {
      for right in rights.flatMap(unwrapped) {
        try count()
        results.insert(try test(left, right))
      }
    }
    return results.contains(nil) && (path.isStrict || !results.contains(true)) ? nil : results.contains(true)
  }

  private func compare(_ name: String, _ left: Item, _ right: Item) throws -> Bool? {
    var order: Int? = left.value.compare(right.value)
    switch (left.value, right.value) {
    case (.string(let whole), .string(let start)) where name == "starts with":
      return whole.utf8.starts(with: start.utf8)
    case _ where name == "starts with": return nil
    case (.null, .null), (.boolean, .boolean), (.number, .number): break
    case (.null, _), (_, .null): return name == "!="
    case (.string, .string) where (left.moment == nil) == (right.moment == nil):
      if let left = left.moment, let right = right.moment { order = try left.compare(right, in: zoned) }
    default: return nil
    }
    return order.map { name == "!=" ? $0 != 0 : name.contains($0 == 0 ? "=" : $0 < 0 ? "<" : ">") }
  }
}
