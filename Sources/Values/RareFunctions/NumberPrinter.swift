import SQLTypes

/// Puts the digits and the sign of one number into the places of a pattern. The point counts as a place.
struct NumberPrinter {
  private let pattern: NumberPattern
  private let digits: [Unicode.Scalar]
  /// The number of places before the first digit.
  private let padding: Int
  private let isNegative: Bool
  private let blank: String
  /// With FM, the index of the last digit to print, or of the point.
  private var lastShown: Int?
  /// The sign before the first digit; nil once it is printed, or if there is none.
  private var opening: String?
  private var closing = ""
  /// `closing` follows this many places.
  private var placeCount: Int
  private var place = 0
  private var followsDigit = false
  private var result = ""

  init(_ pattern: NumberPattern, digits text: String, padding: Int, isNegative: Bool) {
    (self.pattern, digits, self.padding, self.isNegative) = (pattern, Array(text.unicodeScalars), padding, isNegative)
    blank = pattern.has(.trimmed) ? "" : " "
    let integerPlaces = pattern.integerPlaces + pattern.shift
    placeCount = integerPlaces + pattern.fractionPlaces + (pattern.hasPoint ? 1 : 0)
    if pattern.has(.anchoredSign) {
      if pattern.placesBeforeSign ?? integerPlaces < integerPlaces { opening = sign } else { closing = sign }
    } else {
      if pattern.has(.brackets) { closing = isNegative ? ">" : pattern.hasFixedSign ? " " : blank }
      if !pattern.hasMinus {
        opening = pattern.has(.brackets) ? (isNegative ? "<" : closing) : isNegative ? "-" : blank
      } else if padding == 0 {
        placeCount -= 1
      }
    }
    if pattern.has(.trimmed), pattern.hasPoint, digits.contains("."), let last = digits.lastIndex(where: { $0 != "0" })
    {
      lastShown = max(last, min(digits.count - 1, pattern.placesToLastZero - padding))
    }
  }

  private var sign: String { isNegative ? "-" : "+" }

  mutating func text() throws(SQLError) -> String {
    for element in pattern.elements {
      switch element {
      case .literal(let character): result.unicodeScalars.append(character)
      case .keyword(let keyword, let isUpper):
        switch keyword {
        case .nine, .zero, .point, .localPoint:
          guard pattern.has(.roman) || fillPlace(isZero: keyword == .zero) else { return result }
        case .comma, .localComma: result += followsDigit ? "," : blank
        case .currency: result += pattern.currencySymbol
        case .minus: result += isNegative ? "-" : blank
        case .plus: result += isNegative || pattern.has(.roman) ? blank : "+"
        case .eitherSign where pattern.has(.roman): return result
        case .eitherSign: result += sign
        case .roman: result += String(repeating: blank, count: padding) + (isUpper ? number : number.lowercased())
        case .ordinal: result += try ordinal(isUpper: isUpper)
        default: break
        }
      }
    }
    return result
  }

  private var number: String { String(String.UnicodeScalarView(digits)) }

  /// false if no digit is left for the place. PostgreSQL then drops the rest of the pattern.
  private mutating func fillPlace(isZero: Bool) -> Bool {
    let index = min(max(0, place - padding), digits.count)
    let isPadding = place < min(padding, pattern.firstZero ?? padding)
    // 0.5 is printed as .5.
    let hidesZero =
      index == 0 && digits[0] == "0" && pattern.firstZero == nil && pattern.fractionPlaces > 0
      && lastShown.map { digits[$0] } != "."
    if !isPadding, !hidesZero { result += opening.take() ?? "" }
    followsDigit = false
    if isPadding || hidesZero {
      result += blank
    } else if place < padding || isZero || index <= lastShown ?? index {
      guard index < digits.count else { return false }
      let digit = place < padding ? "0" : digits[index]
      result.unicodeScalars.append(digit)
      followsDigit =
        digit != "." && (index > 0 || digit != "0" || pattern.firstZero != nil || pattern.fractionPlaces == 0)
    }
    place += 1
    if place == placeCount, lastShown != max(0, place - padding), opening == nil { result += closing }
    return true
  }

  private func ordinal(isUpper: Bool) throws(SQLError) -> String {
    guard !pattern.has(.roman), !pattern.hasPoint, !isNegative, digits[0] != "#" else { return "" }
    guard let value = Int(number.suffix(2)) else {
      throw SQLError(.invalidTextRepresentation, "\"\(number)\" is not a number")
    }
    return NumberTemplate.ordinalSuffix(value, isUpper)
  }
}
