/// A part of a regular expression, as PostgreSQL divides it to assign text to the groups (manual, 9.7.3.5).
final class RegexPart: Sendable {
  enum Kind {
    /// Without groups and back references, so that only its extent matters.
    case plain
    case sequence(RegexPart, RegexPart)
    case alternatives([RegexPart])
    case group(RegexPart, Int)
    case repetition(RegexPart, ClosedRange<Int>)
    case backReference(Int, ClosedRange<Int>)
  }

  let kind: Kind
  /// Matches all that the part matches, and more if it has back references.
  let program: RegexProgram
  var prefersLongest: Bool { program.prefersLongest }

  fileprivate init(_ kind: Kind, _ program: RegexProgram) { (self.kind, self.program) = (kind, program) }
}

/// Divides an expression into its parts.
struct RegexDivider {
  private static let maximumInstructions = 1_000_000
  private static let maximumDepth = 300

  private let ignoresCase: Bool
  private var groups: [Int: RegexNode] = [:]
  private var (instructionCount, depth) = (0, 0)

  init(ignoresCase: Bool) { self.ignoresCase = ignoresCase }

  mutating func divide(_ node: RegexNode) throws(SQLError) -> RegexPart {
    depth += 1
    defer { depth -= 1 }
    guard depth < Self.maximumDepth else { throw Self.tooComplex }
    return try part(node.hasGroup || node.hasBackReference ? kind(of: node) : .plain, node)
  }

  private static let tooComplex = RegexParser.invalid("regular expression is too complex")

  private mutating func part(_ kind: RegexPart.Kind, _ node: RegexNode) throws(SQLError) -> RegexPart {
    var compiler = RegexCompiler(ignoresCase: ignoresCase, referencedGroups: groups)
    let program = try compiler.compile(node, groupCount: 0)
    instructionCount += program.instructions.count
    guard instructionCount < Self.maximumInstructions else { throw Self.tooComplex }
    return RegexPart(kind, program)
  }

  private mutating func kind(of node: RegexNode) throws(SQLError) -> RegexPart.Kind {
    switch node {
    case .sequence(let nodes):
      guard nodes.count > 1 else { return try kind(of: nodes[0]) }
      let count = Self.headCount(nodes)
      return try .sequence(divide(.sequence(Array(nodes[..<count]))), divide(.sequence(Array(nodes[count...]))))
    case .alternatives(let branches):
      return .alternatives(try branches.map { node throws(SQLError) in try divide(node) })
    case .group(let inner, nil): return try kind(of: inner)
    case .group(let inner, let number?):
      defer { groups[number] = inner }
      return .group(try divide(inner), number)
    case .backReference(let number): return .backReference(number, 1...1)
    case .repetition(let inner, _, 0, _, _):
      _ = try divide(inner)
      return .plain
    case .repetition(let inner, let minimum, let maximum, let isGreedy, let isFixed):
      let counts = minimum...(maximum ?? .max)
      if case .backReference(let number) = inner { return .backReference(number, counts) }
      guard minimum > 0, !inner.hasBackReference else { return .repetition(try divide(inner), counts) }
      // Only the last round sets the groups.
      let earlier = RegexNode.repetition(
        inner, minimum: minimum - 1, maximum: maximum.map { $0 - 1 }, isGreedy: isGreedy, isFixed: isFixed)
      return try .sequence(part(.plain, earlier), divide(inner))
    default: return .plain
    }
  }

  /// How many of the first nodes form one part: plain ones stay together while they have the same preference.
  private static func headCount(_ nodes: [RegexNode]) -> Int {
    var preferences: Set<Bool> = []
    let plain = nodes.prefix { node in
      for preference in [true, false] where node.contains({ $0.prefersLongest == preference }) {
        preferences.insert(preference)
      }
      return preferences.count < 2 && !node.hasGroup && !node.hasBackReference
    }
    return max(1, plain.count)
  }
}

extension RegexNode {
  /// Whether the node or one within it passes the test. Lookarounds are not searched.
  func contains(_ test: (RegexNode) -> Bool) -> Bool {
    if test(self) { return true }
    switch self {
    case .sequence(let nodes), .alternatives(let nodes): return nodes.contains { $0.contains(test) }
    case .group(let inner, _), .repetition(let inner, _, _, _, _): return inner.contains(test)
    default: return false
    }
  }

  var hasGroup: Bool { contains { if case .group(_, _?) = $0 { true } else { false } } }
  var hasBackReference: Bool { contains { if case .backReference = $0 { true } else { false } } }

  /// Whether the first way to match may give its groups other texts than PostgreSQL's rules do.
  var hasAmbiguousGroups: Bool {
    hasGroup
      && contains { node in
        switch node {
        case .repetition(.set, _, _, let isGreedy, _): !isGreedy
        case .repetition, .alternatives: true
        default: false
        }
      }
  }
}
