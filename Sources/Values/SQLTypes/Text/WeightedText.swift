/// One of MySQL's collations that compare texts by the weights of their characters (Unicode Technical Standard 10).
///
/// Indexes and hash partitions depend on the weights, so they are part of the program and must never change.
package final class WeightedText: Sendable {
  /// Their places give the oids: add new ones at the end.
  package static let names: [String] =
    """
    unicode unicode_520 uca1400_ai 0900_ai uca1400_as 0900_as icelandic latvian romanian slovenian polish estonian spanish
    swedish turkish czech danish lithuanian slovak spanish2 roman persian esperanto hungarian sinhala german2 croatian
    vietnamese
    """.split(whereSeparator: \.isWhitespace).map { "utf8mb4_\($0)_ci" }
    + ["swedish", "general", "german1", "german2", "danish", "spanish"].map { "latin1_\($0)_ci" }
    + ["latin1_general_cs", "utf8mb4_0900_as_cs"]

  /// See `TextCollation.revised`.
  static func hasRevision(_ place: Int) -> Bool { names[place].hasSuffix("_ci") && !names[place].contains("0900") }

  /// A table of weights is read only when a text needs it.
  static let all = names.map(WeightedText.init)

  private let table: @Sendable () -> WeightTable
  private let countsAccents: Bool
  private let countsCase: Bool
  /// Where the language differs from `letters`: for a code point, or for two in the upper and the lower half.
  private let tailoring: [UInt64: [UInt16]]
  /// The first characters of pairs that sort as one.
  private let pairStarts: Set<UInt32>
  private let ignoresTrailingBlanks: Bool
  /// The weight of each ASCII character; 0 if it has none or can begin a pair.
  private let ascii: [UInt16]

  private init(_ name: String) {
    let isNewest = name.contains("1400") || name.contains("0900")
    // Beyond its 256 characters, latin1 needs a table that tells all others apart.
    let isFifth = name.contains("520") || name.hasPrefix("latin1")
    table = { isNewest ? .unicode14 : isFifth ? .unicode5 : .unicode4 }
    // Enough for ASCII.
    let start = WeightTable(
      (isNewest ? CollationWeights.unicode14 : isFifth ? CollationWeights.unicode5 : CollationWeights.unicode4).utf8
        .prefix(1000))
    var tailoring: [UInt64: [UInt16]] = [:]
    for word in (CollationWeights.tailorings[name] ?? "").utf8.split(whereSeparator: { $0 <= 0x20 }) {
      let parts = word.split(separator: UInt8(ascii: "="), omittingEmptySubsequences: false)
      let key = parts[0].split(separator: UInt8(ascii: ".")).reduce(0) { $0 << 32 | UInt64(WeightTable.number($1)) }
      tailoring[key] = WeightTable.weights(parts[1])
    }
    let pairStarts = Set(tailoring.keys.map { UInt32($0 >> 32) }).subtracting([0])
    ascii = (UInt32(0)..<0x80).map { point in
      var weights = tailoring[UInt64(point)] ?? []
      if weights.isEmpty { start.append(weightsOf: point, to: &weights) }
      return weights.count == 1 && !pairStarts.contains(point) ? weights[0] : 0
    }
    (self.tailoring, self.pairStarts, countsAccents) = (tailoring, pairStarts, name.contains("_as_"))
    (ignoresTrailingBlanks, countsCase) = (!name.contains("0900"), name.hasSuffix("_cs"))
  }

  /// The same text for all texts that are equal. Keys are ordered like their texts.
  func key(_ text: String, pads: Bool) -> String {
    let kept = ignoresTrailingBlanks ? CharacterLength.trimmingTrailingBlanks(text) : text
    var weights = weights(kept.unicodeScalars.map(\.value))
    if countsCase, ignoresTrailingBlanks {
      // In latin1, a blank and each control character weigh one more than their code points.
      let scalars = weights.map { Unicode.Scalar($0 <= 0x100 ? UInt32($0) - 1 : 0x10000 + UInt32($0))! }
      return PaddedText.key(String(String.UnicodeScalarView(scalars)))
    }
    // A character without weight may stand behind blanks, and others weigh like a blank.
    while ignoresTrailingBlanks, !countsAccents, weights.last == ascii[0x20] { weights.removeLast() }
    if pads { weights = padded(weights.prefix { $0 != 0 || !countsAccents }) + (countsAccents ? weights : []) }
    return String(String.UnicodeScalarView(weights.map { Unicode.Scalar(0x10000 + UInt32($0))! }))
  }

  /// Does for weights what `PaddedText.key` does for bytes.
  private func padded(_ weights: ArraySlice<UInt16>) -> [UInt16] {
    let blank = ascii[0x20]
    var (result, blanks) = ([UInt16](), 0)
    for weight in weights {
      if weight == blank {
        blanks += 1
        continue
      }
      for _ in 0..<blanks { result += [blank, weight < blank ? 0 : 2] }
      result.append(weight)
      blanks = 0
    }
    return result + [blank, 1]
  }

  /// The order of two texts in UTF-8.
  func compare(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer, pads: Bool) -> Int {
    var place = 0
    while place < left.count, place < right.count, left[place] | right[place] < 0x80 {
      let (one, other) = (ascii[Int(left[place])], ascii[Int(right[place])])
      // A blank may be a trailing one.
      guard one != 0, other != 0, one == other || left[place] != 0x20 && right[place] != 0x20 else { break }
      if one != other { return one < other ? -1 : 1 }
      place += 1
    }
    if place == left.count, place == right.count, !countsCase || left.elementsEqual(right) { return 0 }
    let (first, second) = (String(decoding: left, as: UTF8.self), String(decoding: right, as: UTF8.self))
    return JSONValue.compareBytes(key(first, pads: pads), key(second, pads: pads))
  }

  /// The texts with one character for all that weigh the same, for LIKE and searches. Signs of patterns and lists stay.
  func alike(_ texts: [String]) -> [String] {
    var first: [[UInt16]: Unicode.Scalar] = [:]
    var ofASCII = [Unicode.Scalar?](repeating: nil, count: 0x80)
    for sign in "%_\\,".unicodeScalars { ofASCII[Int(sign.value)] = sign }
    func standIn(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
      if scalar.isASCII, let known = ofASCII[Int(scalar.value)] { return known }
      let weights = weights([scalar.value])
      let found = first[weights] ?? scalar
      first[weights] = found
      if scalar.isASCII { ofASCII[Int(scalar.value)] = found }
      return found
    }
    return texts.map { String(String.UnicodeScalarView($0.unicodeScalars.map(standIn))) }
  }

  /// The range of all texts whose first characters weigh like these; nil if there is no simple one.
  func range(beginningWith prefix: String, pads: Bool) -> (from: String, to: String)? {
    guard pairStarts.isEmpty, !countsAccents || countsCase else { return nil }
    var bytes = Array(prefix.utf8)
    while let last = bytes.last {
      if last > 0x20, last < 0x7e, ascii[Int(last)] != 0, ascii[Int(last) + 1] > ascii[Int(last)] {
        let end = bytes.dropLast() + [last + 1]
        // A longer text can sort before its prefix, so the range starts at the next lighter character.
        if countsCase || pads { bytes = bytes.dropLast() + [character(below: last), UInt8(ascii: "z")] }
        return (String(decoding: bytes, as: UTF8.self), String(decoding: end, as: UTF8.self))
      }
      bytes.removeLast()
    }
    return nil
  }

  private func character(below other: UInt8) -> UInt8 {
    let lighter = (0x20..<0x7f).filter { ascii[$0] < ascii[Int(other)] }
    return UInt8(lighter.max { ascii[$0] < ascii[$1] } ?? 0x20)
  }

  private func weights(_ points: [UInt32]) -> [UInt16] {
    var weights: [UInt16] = []
    var place = 0
    while place < points.count {
      let point = points[place]
      place += 1
      if point < 0x80, ascii[Int(point)] != 0 {
        weights.append(ascii[Int(point)])
      } else if place < points.count, pairStarts.contains(point),
        let pair = tailoring[UInt64(point) << 32 | UInt64(points[place])]
      {
        weights += pair
        place += 1
      } else if let own = tailoring[UInt64(point)] {
        weights += own
      } else {
        table().append(weightsOf: point, to: &weights)
      }
    }
    guard countsAccents else { return weights }
    weights.append(0)
    for point in points { WeightTable.accents14.append(weightsOf: point, to: &weights) }
    guard countsCase else { return weights }
    weights.append(0)
    for point in points { WeightTable.cases14.append(weightsOf: point, to: &weights) }
    return weights
  }
}

/// The weights of all code points, in runs. `tools/collations` describes the text.
private struct WeightTable: Sendable {
  static let unicode4 = WeightTable(CollationWeights.unicode4.utf8)
  static let unicode5 = WeightTable(CollationWeights.unicode5.utf8)
  static let unicode14 = WeightTable(CollationWeights.unicode14.utf8)
  static let accents14 = WeightTable(CollationWeights.accents14.utf8)
  static let cases14 = WeightTable(CollationWeights.cases14.utf8)

  private var runs: [(start: UInt32, weights: Range<Int32>, isRising: Bool)] = []
  private var all: [UInt16] = []

  init(_ text: some Sequence<UInt8>) {
    var start: UInt32 = 0
    for word in Array(text).split(whereSeparator: { $0 <= 0x20 }) {
      let sign = word.firstIndex { $0 == UInt8(ascii: "+") || $0 == UInt8(ascii: "*") }
      let first = Int32(all.count)
      all += Self.weights(word[..<(sign ?? word.endIndex)])
      runs.append((start, first..<Int32(all.count), sign.map { word[$0] } == UInt8(ascii: "+")))
      start += sign.map { Self.number(word[($0 + 1)...]) } ?? 1
    }
  }

  func append(weightsOf point: UInt32, to weights: inout [UInt16]) {
    var (low, high) = (0, runs.count)
    while high - low > 1 {
      let middle = (low + high) / 2
      if runs[middle].start <= point { low = middle } else { high = middle }
    }
    let run = runs[low]
    weights += all[Int(run.weights.lowerBound)..<Int(run.weights.upperBound)]
    if run.isRising { weights[weights.count - 1] += UInt16(point - run.start) }
  }

  static func number(_ digits: some Sequence<UInt8>) -> UInt32 {
    digits.reduce(0) { $0 << 4 | UInt32($1 <= UInt8(ascii: "9") ? $1 - 48 : $1 - 55) }
  }

  static func weights(_ digits: some Collection<UInt8>) -> [UInt16] {
    stride(from: 0, to: digits.count, by: 4).map { UInt16(number(digits.dropFirst($0).prefix(4))) }
  }
}
