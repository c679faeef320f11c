import MySQLValues
import SQLTypes

/// A value of XPath that is not a set of nodes. MariaDB converts and computes these by the rules of SQL.
enum XPathValue {
  case null
  case boolean(Bool)
  case integer(Int64)
  /// The scale is that of the literals that it was computed from.
  case double(Double, scale: Int? = nil)
  case text(String)

  /// The value of a variable.
  init(_ value: MySQLValue, _ context: ConversionContext) {
    switch MySQLValue.Kind(value.type) {
    case _ where value.value.isNull: self = .null
    case .integer: self = .integer(value.integer())
    case .decimal: self.init(number: value.text())
    case .double: self = .double(value.double())
    default: self = .text(value.text(context))
    }
  }

  init(number digits: String) {
    self =
      Int64(digits).map(Self.integer)
      ?? .double(MySQLValue.text(digits).double(), scale: min(30, digits.drop { $0 != "." }.dropFirst().count))
  }

  var isNull: Bool { if case .null = self { true } else { false } }

  var text: String {
    switch self {
    case .null: ""
    case .boolean, .integer: String(integer)
    case .double(let value, let scale?): MySQLValue.text(value, scale: scale)
    case .double(let value, nil): MySQLValue(.float(value), .float8).text()
    case .text(let text): text
    }
  }

  var double: Double {
    switch self {
    case .double(let value, _): value
    case .text(let text): MySQLValue.text(text).double()
    default: Double(integer)
    }
  }

  var integer: Int64 {
    switch self {
    case .null: 0
    case .boolean(let value): value ? 1 : 0
    case .integer(let value): value
    case .double(let value, _): Int64(exactly: value.rounded(.toNearestOrEven)) ?? (value < 0 ? .min : .max)
    case .text(let text): MySQLValue.text(text).integer()
    }
  }

  private var isInteger: Bool {
    switch self {
    case .boolean, .integer: true
    default: false
    }
  }

  private var scale: Int? { if case .double(_, let scale) = self { scale } else { isInteger ? 0 : nil } }

  func compared(_ symbol: String, with other: XPathValue, _ collation: TextCollation) -> XPathValue {
    if isNull || other.isNull { return .null }
    var (isLess, isEqual) = (double < other.double, double == other.double)
    if case .text = self, case .text = other {
      let (left, right) = (collation.key(text).utf8, collation.key(other.text).utf8)
      (isLess, isEqual) = (left.lexicographicallyPrecedes(right), left.elementsEqual(right))
    } else if isInteger || other.isInteger, let left = Int64(text), let right = Int64(other.text) {
      (isLess, isEqual) = (left < right, left == right)
    }
    return .boolean(symbol == "!=" ? !isEqual : symbol.utf8.contains(UInt8(ascii: isEqual ? "=" : isLess ? "<" : ">")))
  }

  /// Arithmetic. Unlike XPath's, `div` gives an integer.
  func combined(_ symbol: String, with other: XPathValue) throws(SQLError) -> XPathValue {
    if isNull || other.isNull || ["div", "mod"].contains(symbol) && other.double == 0 { return .null }
    func computed<Number: Numeric>(_ left: Number, _ right: Number) -> Number? {
      symbol == "+" ? left + right : symbol == "-" ? left - right : symbol == "*" ? left * right : nil
    }
    let result: XPathValue?
    if isInteger, other.isInteger {
      let (left, right) = (Int128(integer), Int128(other.integer))
      result = Int64(exactly: computed(left, right) ?? (symbol == "div" ? left / right : left % right)).map(
        Self.integer)
    } else if symbol == "div" {
      let operands = try [self, other].map { value throws(SQLError) in
        try MySQLValue.text(value.text).converted(to: .numeric, .standard)
      }
      result = try MySQLFunction.call("_div", operands, .standard).integerValue.map(Self.integer)
    } else {
      let value = computed(double, other.double) ?? double.truncatingRemainder(dividingBy: other.double)
      result = value.isFinite ? .double(value, scale: scale.flatMap { own in other.scale.map { max(own, $0) } }) : nil
    }
    guard let result else { throw SQLError(.numericValueOutOfRange, "A value is out of range in an XPath expression") }
    return result
  }
}
