/// `ltree` and `lquery` (manual, F.23), stored as they are written. A dot sorts before all letters of labels, so texts are
/// ordered like the paths.
struct LabelPathForm: TypeForm {
  let isPattern: Bool

  var storedType: SQLType { .text }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    if isPattern {
      _ = try LabelPattern(text)
    } else if !text.isEmpty,
      !text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy(LabelPattern.isLabel)
    {
      throw SQLError(
        .syntaxError, "ltree syntax error in \"\(text)\"",
        hint: "Labels have letters, digits and underscores, with dots between them.")
    }
    return .text(text)
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String { value.textValue ?? "" }

  /// A version, then the text.
  func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] { [1] + (value.textValue ?? "").utf8 }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard bytes.first == 1 else { throw BinaryFormat.invalid }
    return try parse(BinaryFormat.text(Array(bytes.dropFirst())), context)
  }
}

/// An `lquery`.
package struct LabelPattern {
  private struct Level {
    /// With their flags. None: any label.
    var variants: [(label: Substring, flags: Substring)] = []
    var isNegated = false
    var count = 1...1

    func matches(_ label: Substring) -> Bool {
      variants.isEmpty
        || isNegated
          != variants.contains { wanted, flags in
            let (own, other) =
              flags.contains("@") ? (wanted.lowercased(), label.lowercased()) : (String(wanted), String(label))
            func agree(_ one: Substring, _ two: Substring) -> Bool {
              flags.contains("*") ? two.hasPrefix(one) : one == two
            }
            guard flags.contains("%") else { return agree(own[...], other[...]) }
            return own.split(separator: "_").allSatisfy { word in
              other.split(separator: "_").contains { agree(word, $0) }
            }
          }
    }
  }

  private var levels: [Level] = []

  static func isLabel(_ text: Substring) -> Bool {
    !text.isEmpty && text.count <= 255 && text.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" }
  }

  package init(_ text: String) throws(SQLError) {
    let invalid = SQLError(.syntaxError, "lquery syntax error in \"\(text)\"")
    for part in text.split(separator: ".", omittingEmptySubsequences: false) {
      var (level, head) = (Level(), part.prefix { $0 != "{" })
      if head == "*" { level.count = 0...Int(UInt16.max) }
      if head.endIndex < part.endIndex {
        let bounds = part[head.endIndex...].dropFirst().dropLast().split(
          separator: ",", omittingEmptySubsequences: false)
        guard part.last == "}", bounds != [""], bounds.count <= 2,
          bounds.allSatisfy({ $0.isEmpty || UInt16($0) != nil }),
          case let (low, high) = (Int(bounds[0]) ?? 0, Int(bounds[bounds.count - 1]) ?? Int(UInt16.max)), low <= high
        else { throw invalid }
        level.count = low...high
      }
      level.isNegated = head.first == "!"
      for variant in head.dropFirst(level.isNegated ? 1 : 0).split(separator: "|", omittingEmptySubsequences: false)
      where head != "*" {
        let label = variant.prefix { !"@*%".contains($0) }
        guard Self.isLabel(label), variant[label.endIndex...].allSatisfy("@*%".contains) else { throw invalid }
        level.variants.append((label, variant[label.endIndex...]))
      }
      levels.append(level)
    }
  }

  package func matches(_ path: String) -> Bool {
    let labels = path.split(separator: ".")
    // The numbers of labels that the levels so far can have taken.
    var reached: Set = [0]
    for level in levels where !Interruption.isRequested {
      var (next, end) = (Set<Int>(), 0)
      for start in reached.sorted() {
        end = max(end, start)
        while end < labels.count, end - start < level.count.upperBound, level.matches(labels[end]) { end += 1 }
        if start + level.count.lowerBound <= end { next.formUnion(start + level.count.lowerBound...end) }
      }
      reached = next
    }
    return reached.contains(labels.count)
  }
}
