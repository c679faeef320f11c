/// PostgreSQL's advanced regular expressions (manual, 9.7.3), run by simulating an automaton: time is bounded by the
/// text's length times the expression's. With back references it backtracks instead, with a limit on steps.
package struct RegularExpression: Sendable {
  let program: RegexProgram
  /// Set if PostgreSQL's rules for groups apply, and could matter.
  private var root: RegexPart?
  private let hasASCIIClasses: Bool

  /// Before a pattern, it selects PostgreSQL's rules for groups and back references. Without it, the first way to match wins.
  package static let postgresPrefix = "***p"
  /// The same in the C locale, where only ASCII characters have a class and a case.
  package static let asciiPrefix = "***c"

  /// Whether `postgresPrefix` could change what the pattern matches, or what its groups get.
  package static func needsPostgresPrefix(_ pattern: String, forGroups: Bool) -> Bool {
    guard pattern.utf8.contains(UInt8(ascii: "(")) else { return false }
    var parser = RegexParser(pattern, RegexOptions())
    return (try? parser.parse()).map { $0.hasBackReference || forGroups && $0.hasAmbiguousGroups } ?? true
  }

  /// Compiles an expression.
  /// - Parameter flags: PostgreSQL's letters; `g` is handled by the caller.
  /// - Parameter isPerl: the escapes, options and choice among matches are those of PCRE, as in MariaDB.
  /// - Throws: 2201B for a malformed expression, 22023 for an unknown flag.
  package init(_ pattern: String, flags: String = "", isPerl: Bool = false) throws(SQLError) {
    var options = RegexOptions()
    (options.isPerl, options.dotStopsAtNewline) = (isPerl, isPerl)
    for flag in flags {
      guard flag == "g" || options.apply(flag) else {
        throw SQLError(.invalidParameterValue, "invalid regular expression option: \"\(flag)\"")
      }
    }
    hasASCIIClasses = pattern.utf8.starts(with: Self.asciiPrefix.utf8)
    let hasPrefix = hasASCIIClasses || pattern.utf8.starts(with: Self.postgresPrefix.utf8)
    var parser = RegexParser(String(pattern.unicodeScalars.dropFirst(hasPrefix ? Self.asciiPrefix.count : 0)), options)
    let tree = try parser.parse()
    var compiler = RegexCompiler(ignoresCase: parser.options.ignoresCase, prefersFirst: isPerl)
    program = try compiler.compile(tree, groupCount: parser.groupCount)
    guard hasPrefix, tree.hasBackReference || tree.hasAmbiguousGroups else { return }
    var divider = RegexDivider(ignoresCase: parser.options.ignoresCase)
    root = try divider.divide(tree)
  }

  /// The number of capturing groups.
  package var groupCount: Int { program.groupCount }

  /// Whether any part of the text matches.
  package func matches(_ text: String) throws(SQLError) -> Bool {
    try find(in: RegexText(text), from: 0, wantsGroups: false) != nil
  }

  /// The leftmost match at or after a position, as ranges of characters: the whole, then each group (nil if not part of
  /// it). Of several matches there it is the longest, unless the expression prefers the shortest.
  package func find(in text: RegexText, from start: Int, wantsGroups: Bool = true) throws(SQLError) -> [Range<Int>?]? {
    var text = text
    text.hasASCIIClasses = hasASCIIClasses
    if let root, wantsGroups || program.hasBackReferences {
      var dissector = RegexDissector(root, text, groupCount: groupCount)
      return try dissector.find(from: start)
    }
    if program.hasBackReferences {
      var matcher = RegexBacktracker(program, text)
      return try matcher.find(from: start)
    }
    var matcher = RegexSimulator(program, text, capturing: wantsGroups)
    return matcher.find(from: start, anchored: false)
  }

  /// All non-overlapping matches, from the left.
  package func findAll(in text: RegexText, from start: Int = 0, limit: Int = .max) throws(SQLError) -> [[Range<Int>?]] {
    var found: [[Range<Int>?]] = []
    var position = start
    while position <= text.count, found.count < limit, let match = try find(in: text, from: position) {
      guard let whole = match[0], !Interruption.isRequested else { break }
      found.append(match)
      position = whole.isEmpty ? whole.upperBound + 1 : whole.upperBound
    }
    return found
  }

  /// `regexp_replace`: replaces matches; `\1` and `\&` in the replacement refer to groups and the whole match.
  /// - Parameter occurrence: which match is replaced, from 1; 0 for all.
  package func replace(
    _ text: String, with replacement: String, from start: Int = 0, occurrence: Int = 1,
    admit: TextFunctions.SizeCheck = { _ in }
  ) throws(SQLError) -> String {
    let subject = RegexText(text)
    let matches = try findAll(in: subject, from: start, limit: occurrence == 0 ? .max : occurrence)
    let template = Array(replacement.unicodeScalars)
    // Not a view of scalars, whose `append(contentsOf:)` copies all that it holds.
    var result = ""
    var position = 0
    for (index, match) in matches.enumerated() where occurrence == 0 || index == occurrence - 1 {
      guard let whole = match[0] else { continue }
      var piece = String.UnicodeScalarView(subject.scalars[position..<whole.lowerBound])
      RegularExpression.expand(template, match, subject, into: &piece)
      result += String(piece)
      guard result.utf8.count <= TextFunctions.maximumBytes else { throw TextFunctions.tooLarge }
      try admit(result.utf8.count)
      position = whole.upperBound
    }
    return result + String(String.UnicodeScalarView(subject.scalars[position...]))
  }

  private static func expand(
    _ template: [Unicode.Scalar], _ match: [Range<Int>?], _ text: RegexText, into result: inout String.UnicodeScalarView
  ) {
    var index = 0
    while index < template.count {
      let scalar = template[index]
      guard scalar == "\\", index + 1 < template.count else {
        result.append(scalar)
        index += 1
        continue
      }
      let next = template[index + 1]
      index += 2
      if next == "&" {
        result.append(contentsOf: text.scalars[match[0] ?? 0..<0])
      } else if next.value >= 0x31, next.value <= 0x39 {
        let group = Int(next.value - 0x30)
        if group < match.count, let range = match[group] { result.append(contentsOf: text.scalars[range]) }
      } else if next == "\\" {
        result.append("\\")
      } else {
        result.append("\\")
        result.append(next)
      }
    }
  }

  /// The parts between matches (`regexp_split_to_array`). An empty match splits only between two characters.
  package func split(_ text: String) throws(SQLError) -> [String] {
    let subject = RegexText(text)
    var pieces: [String] = []
    var position = 0
    var end = 0
    for match in try findAll(in: subject) {
      guard let whole = match[0] else { continue }
      let previousEnd = end
      end = whole.upperBound
      if whole.lowerBound >= subject.count || whole.upperBound <= previousEnd { continue }
      pieces.append(subject.string(position..<whole.lowerBound))
      position = whole.upperBound
    }
    pieces.append(subject.string(position..<subject.count))
    return pieces
  }
}

/// A text as an array of characters, for matching.
package struct RegexText: Sendable {
  let scalars: [Unicode.Scalar]
  /// Whether only its ASCII characters have a class and a case.
  var hasASCIIClasses = false

  /// From a string.
  package init(_ text: String) { scalars = Array(text.unicodeScalars) }

  /// The number of characters.
  package var count: Int { scalars.count }

  /// Whether a character of the set is at the position.
  func has(_ set: RegexSet, at position: Int, ignoresCase: Bool) -> Bool {
    guard position < count else { return false }
    let scalar = scalars[position]
    guard hasASCIIClasses, !scalar.isASCII else { return set.contains(scalar, ignoresCase: ignoresCase) }
    return (!set.negatedClasses.isEmpty || set.ranges.contains { $0.contains(scalar.value) }) != set.isNegated
  }

  /// A part as a string.
  package func string(_ range: Range<Int>) -> String { String(String.UnicodeScalarView(scalars[range])) }
}

/// The options set by flags and `(?…)`.
struct RegexOptions: Sendable {
  var ignoresCase = false
  var isLiteral = false
  var isPerl = false

  /// Sets or clears one of PCRE's options; false if it is unknown.
  mutating func set(perl flag: Unicode.Scalar, to isOn: Bool) -> Bool {
    switch flag {
    case "i": ignoresCase = isOn
    case "m": anchorsAtNewline = isOn
    case "s": dotStopsAtNewline = !isOn
    case "x": isExpanded = isOn
    default: return flag == "-"
    }
    return true
  }
  var isExpanded = false
  /// `.` and negated brackets do not match a newline.
  var dotStopsAtNewline = false
  /// `^` and `$` match around newlines.
  var anchorsAtNewline = false

  /// Applies a flag; false for an unknown one.
  mutating func apply(_ flag: Character) -> Bool {
    switch flag {
    case "i": ignoresCase = true
    case "c": ignoresCase = false
    case "q": isLiteral = true
    case "x": isExpanded = true
    case "t": isExpanded = false
    case "n", "m":
      dotStopsAtNewline = true
      anchorsAtNewline = true
    case "s":
      dotStopsAtNewline = false
      anchorsAtNewline = false
    case "p":
      dotStopsAtNewline = true
      anchorsAtNewline = false
    case "w":
      dotStopsAtNewline = false
      anchorsAtNewline = true
    case "e", "b": break
    default: return false
    }
    return true
  }
}
