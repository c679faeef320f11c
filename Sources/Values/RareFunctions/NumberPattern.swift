import SQLTypes

/// A parsed template of `to_char` or `to_number` (PostgreSQL 15 manual, 9.8, tables 9.29 and 9.30).
package struct NumberPattern {
  /// A keyword comes before those that it begins with.
  enum Keyword: String, CaseIterable {
    case nine = "9"
    case zero = "0"
    case point = "."
    case comma = ","
    case localPoint = "D"
    case localComma = "G"
    case trimmed = "FM"
    case currency = "L"
    case minus = "MI"
    case plus = "PL"
    case eitherSign = "SG"
    case brackets = "PR"
    case roman = "RN"
    case ordinal = "TH"
    case shift = "V"
    case exponent = "EEEE"
    // PostgreSQL reserves these three, and prints nothing for them.
    case blank = "B"
    case currencyCode = "C"
    case spelled = "SP"
    case anchoredSign = "S"
  }

  enum Element {
    case keyword(Keyword, isUpper: Bool)
    case literal(Unicode.Scalar)
  }

  private static let spellings = Keyword.allCases.flatMap { keyword in
    [true, false].map { (keyword, $0, Array(($0 ? keyword.rawValue : keyword.rawValue.lowercased()).unicodeScalars)) }
  }

  private(set) var elements: [Element] = []
  private var keywords: [Keyword] = []
  private(set) var integerPlaces = 0
  var fractionPlaces = 0
  /// The number is multiplied by 10 to this power.
  private(set) var shift = 0
  /// The place of the first `0` before the point.
  private(set) var firstZero: Int?
  /// The number of places up to the last `0`.
  private(set) var placesToLastZero = 0
  /// nil unless there is an `S` before the point.
  private(set) var placesBeforeSign: Int?
  let currencySymbol: String

  func has(_ keyword: Keyword) -> Bool { keywords.contains(keyword) }
  var hasPoint: Bool { has(.point) || has(.localPoint) }
  var hasMinus: Bool { has(.minus) || has(.eitherSign) }
  var hasFixedSign: Bool { hasMinus || has(.plus) }

  /// - Throws: 42601 for contradictory keywords, 0A000 for those that need an unsupported locale.
  package init(_ text: String, modes: SessionModes) throws(SQLError) {
    currencySymbol = modes.contains(.dollars) ? "$" : " "
    var (rest, isQuoted) = (Array(text.unicodeScalars)[...], false)
    while let first = rest.first {
      if !isQuoted, let (keyword, isUpper, word) = Self.spellings.first(where: { rest.starts(with: $0.2) }) {
        if let message = conflict(with: keyword) { throw SQLError(.syntaxError, message) }
        add(keyword, isUpper: isUpper)
        rest.removeFirst(word.count)
        continue
      }
      rest.removeFirst()
      if first == "\"" {
        isQuoted.toggle()
      } else {
        elements.append(.literal(first == "\\" && (isQuoted || rest.first == "\"") ? rest.popFirst() ?? first : first))
      }
    }
    if has(.currency) { try modes.refuse(.otherMoney, "the pattern L") }
    if has(.localPoint) && !modes.contains(.numbersWithPoint) || has(.localComma) {
      try modes.refuse(.otherNumbers, "the pattern D or G")
    }
  }

  private mutating func add(_ keyword: Keyword, isUpper: Bool) {
    switch keyword {
    case .nine where has(.shift): shift += 1
    case .nine, .zero:
      if keyword == .zero, !hasPoint { firstZero = firstZero ?? integerPlaces }
      if hasPoint { fractionPlaces += 1 } else { integerPlaces += 1 }
      if keyword == .zero { placesToLastZero = integerPlaces + fractionPlaces }
    case .anchoredSign where !hasPoint: placesBeforeSign = integerPlaces
    case .blank where integerPlaces + fractionPlaces > 0: return
    default: break
    }
    elements.append(.keyword(keyword, isUpper: isUpper))
    if !has(keyword) { keywords.append(keyword) }
  }

  /// The message if the keyword cannot follow the earlier ones.
  private func conflict(with keyword: Keyword) -> String? {
    switch keyword {
    case .exponent where has(keyword), .anchoredSign where has(keyword): "cannot use \"\(keyword.rawValue)\" twice"
    case _ where has(.exponent): #""EEEE" must be the last pattern used"#
    case .nine, .zero: has(.brackets) ? "\"\(keyword.rawValue)\" must be ahead of \"PR\"" : nil
    case .point where hasPoint, .localPoint where hasPoint: "multiple decimal points"
    case .point where has(.shift), .localPoint where has(.shift), .shift where hasPoint:
      #"cannot use "V" and decimal point together"#
    case .anchoredSign where hasFixedSign || has(.brackets): #"cannot use "S" and "PL"/"MI"/"SG"/"PR" together"#
    case .minus, .plus, .eitherSign: has(.anchoredSign) ? "cannot use \"S\" and \"\(keyword.rawValue)\" together" : nil
    case .brackets where hasFixedSign || has(.anchoredSign): #"cannot use "PR" and "S"/"PL"/"MI"/"SG" together"#
    case .exponent
    where hasFixedSign || [.blank, .trimmed, .anchoredSign, .brackets, .roman, .shift].contains(where: has):
      #""EEEE" is incompatible with other formats"#
    default: nil
    }
  }
}
