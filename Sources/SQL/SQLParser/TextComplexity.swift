/// Estimates a text before it is parsed: an upper bound on the depth of its tree, and its size in tokens. libpg_query
/// writes its tree recursively without checking the stack: a chain of 100,000 operators overflows 8 MB (measured);
/// nesting by parentheses is limited by the grammar's own stack of 10,000 entries.
struct TextComplexity {
  /// Shorter texts are always safe: with two bytes per level, 16,000 levels need less than 3 MB of stack.
  static let harmlessBytes = 32 << 10
  /// The maximum length of a chain in one comma-separated item, including its deepest nested item.
  private static let maximumChain = 20_000
  /// A token needs up to 150 bytes of JSON.
  private static let maximumTokens = 4_000_000

  /// With these, one tree can go on beyond an AND or an OR.
  private static let spanningWords: [StaticString] = [
    "between", "case", "when", "then", "else", "end", "join", "union", "intersect", "except",
  ]

  var hasNUL = false
  private(set) var isExcessive = false

  init(hasNUL: Bool = false) { self.hasNUL = hasNUL }

  init(of bytes: UnsafeBufferPointer<UInt8>) {
    var levels = [Level()]
    var tokens = 0
    var scanner = SQLScanner(bytes)
    while let token = scanner.next() {
      tokens += 1
      let sign = token.kind == .sign ? bytes[token.start] : 0
      switch sign {
      case UInt8(ascii: "("), UInt8(ascii: "["):
        levels.append(Level())
      case UInt8(ascii: ")"), UInt8(ascii: "]"):
        guard levels.count > 1, var closed = levels.popLast() else { break }
        closed.endItem()
        levels[levels.count - 1].deepestInner = max(levels[levels.count - 1].deepestInner, closed.longest)
        levels[levels.count - 1].chain += 1
      case UInt8(ascii: ","), UInt8(ascii: ";"):
        levels[levels.count - 1].endItem()
      default:
        if scanner.matches(token, "or") || scanner.matches(token, "and") {
          levels[levels.count - 1].endTerm()
        } else {
          levels[levels.count - 1].chain += 1
          if Self.spanningWords.contains(where: { scanner.matches(token, $0) }) {
            levels[levels.count - 1].termStart = nil
          }
        }
      }
    }
    // Unclosed parentheses are a syntax error, and their tree is never written; their chains are counted anyway.
    for index in levels.indices { levels[index].endItem() }
    isExcessive = tokens > Self.maximumTokens || levels.contains { $0.longest > Self.maximumChain }
  }

  /// An open parenthesis.
  private struct Level {
    /// The tokens of the current item.
    var chain = 0
    /// The deepest item enclosed in the current one.
    var deepestInner = 0
    var deepestTerm = 0
    /// The deepest item so far.
    var longest = 0

    /// `chain` after the last AND or OR, if only a plain term has followed.
    var termStart: Int?

    /// The grammar makes one list of the terms of AND and OR, so they do not add up.
    mutating func endTerm() {
      if let termStart { (deepestTerm, chain) = (max(deepestTerm, chain - termStart), termStart) }
      termStart = chain
    }

    mutating func endItem() {
      longest = max(longest, chain + deepestInner + deepestTerm)
      (chain, deepestInner, deepestTerm, termStart) = (0, 0, 0, nil)
    }
  }
}
