import SQLTypes

/// A path into a `Document`: `$.a[0]."b c"[last-1]`, with the wildcards `.*`, `[*]`, `[1 to 3]` and `**`.
struct DocumentPath {
  /// Keys have their quotes. Negative indexes count from the end.
  enum Step: Equatable {
    case member(ArraySlice<UInt8>)
    case element(Int)
    case elements(Int, Int)
    case anyMember, anyDepth
  }

  var steps: [Step] = []
  var findsDuplicateKeys = false

  init?(_ text: String) {
    var rest = Array(text.utf8).drop(while: isBlank)
    if rest.skip("lax") || rest.skip("strict") { rest = rest.drop(while: isBlank) }
    guard rest.skip("$") else { return nil }
    while !rest.isEmpty {
      let step =
        rest.skip(".") ? Self.member(&rest) : rest.skip("[") ? Self.elements(&rest) : rest.skip("**") ? .anyDepth : nil
      guard let step else { return nil }
      steps.append(step)
    }
    guard steps.count <= 100, steps.last != .anyDepth else { return nil }
  }

  private static func member(_ rest: inout ArraySlice<UInt8>) -> Step? {
    if rest.skip("*") { return .anyMember }
    if rest.first == 0x22 { return rest.takeQuoted().map(Step.member) }
    let key = rest.prefix { !".[*".utf8.contains($0) }
    rest.removeFirst(key.count)
    return .member(ArraySlice(Document.quoted(String(decoding: key, as: UTF8.self)).utf8))
  }

  private static func elements(_ rest: inout ArraySlice<UInt8>) -> Step? {
    var inner = ArraySlice(rest.prefix { $0 != UInt8(ascii: "]") }.filter { !isBlank($0) })
    rest = rest.drop { $0 != UInt8(ascii: "]") }
    guard rest.skip("]") else { return nil }
    if inner.elementsEqual("*".utf8) { return .elements(0, -1) }
    func index() -> Int? {
      let (start, isNegative, digits) = (inner.skip("last") ? -1 : 0, inner.skip("-"), inner.takeDigits())
      guard digits.isEmpty == (start < 0 && !isNegative) else { return nil }
      return start + Int(isNegative ? -number(digits) : number(digits))
    }
    guard let first = index() else { return nil }
    let step = inner.skip("to") ? index().map { Step.elements(first, $0) } : .element(first)
    return inner.isEmpty ? step : nil
  }

  var hasWildcard: Bool {
    steps.contains { if case .elements = $0 { true } else { $0 == .anyMember || $0 == .anyDepth } }
  }

  /// The positions of the matching values, in the order of the text.
  func positions(in document: Document) -> [[Int]] {
    steps.reduce([[]]) { positions, step in
      if step == .anyDepth { return document.positions(within: positions) }
      let found = positions.flatMap { start in follow(step, in: document[start]).map { start + $0 } }
      return positions.count > 1 ? Set(found).sorted { $0.lexicographicallyPrecedes($1) } : found
    }
  }

  func follow(_ step: Step, in value: Document) -> [[Int]] {
    func counted(_ index: Int) -> Int { index < 0 ? value.children.count + index : index }
    let indexes = value.children.indices
    switch (step, value.kind) {
    case (.member(let key), _) where findsDuplicateKeys: return value.indexes(ofKey: key).map { [$0] }
    case (.member(let key), _): return value.index(ofKey: key).map { [[$0]] } ?? []
    case (.element(let index), .array): return indexes.contains(counted(index)) ? [[counted(index)]] : []
    case (.element(0), _): return [[]]
    case (.elements(let first, let last), .array):
      return indexes.filter { counted(first) <= $0 && $0 <= counted(last) }.map { [$0] }
    case (.anyMember, .object): return indexes.map { [$0] }
    default: return []
    }
  }

  /// The path to a position, as a JSON string.
  static func written(_ position: [Int], in document: Document) -> Document {
    var (text, value) = (ArraySlice("\"$".utf8), document)
    for index in position {
      text += value.kind == .array ? ArraySlice("[\(index)]".utf8) : [0x2e] + value.keys[index].dropFirst().dropLast()
      value = value.children[index]
    }
    return .string(text + [0x22])
  }
}
