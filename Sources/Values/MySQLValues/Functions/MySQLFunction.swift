import SQLTypes

/// A function of MySQL's dialect. Arguments of any type are converted to those of its signature.
///
/// A signature has a letter for each argument, then `>` and the result's. Arguments after `|` may be left out; those
/// after `*` may be repeated.
///
///     i integer   u unsigned integer   n decimal   f double    t text   b bytes
///     s text, or bytes if one of these arguments is   j a value as JSON   d date   h time   m date and time
///     v a value of any type; the body gets three arguments for it: see `MySQLArguments.value`   w the same, for a date or time
///     c how texts are compared: see `TextCollation.argument`; the caller does not write this argument
///
/// Names that begin with `_` are the planner's.
package struct MySQLFunction: Sendable {
  package typealias Body = @Sendable (MySQLArguments) throws(SQLError) -> StoredValue

  private(set) var names: [String]
  package var name: String { names[0] }
  let signature: String
  /// SQLite's SQL with `$1`, `$2` …, for a function without a body.
  package private(set) var sql: String?
  var body: Body?
  private(set) var acceptsNull = false
  /// Whether `DateRules` can follow its arguments.
  package internal(set) var takesDateRules = false
  /// Whether it needs `DateRules.commonYearZero` even for arguments that are dates already.
  package internal(set) var countsDays = false

  package init(_ names: String, _ signature: String, acceptsNull: Bool = false, _ body: Body?) {
    self.names = names.split(separator: ",").map(String.init)
    self.signature = signature
    self.acceptsNull = acceptsNull
    self.body = body
  }

  /// Reads lines of names, a signature and SQL.
  package static func table(_ text: String) -> [MySQLFunction] {
    text.split(separator: "\n").map { line in
      let words = line.split(separator: " ", maxSplits: 2).map(String.init)
      var function = MySQLFunction(words[0], words[1], nil)
      function.sql = words[2]
      return function
    }
  }

  package static let all = conversions + numbers + texts + dates + ranks + former + revised
  /// The functions of feature level 29. Their names have a suffix, because some of them replace a `former` one.
  private static let revised = [
    DateFunctions.all, NumberFunctions.all, StringFunctions.all, AddressFunctions.all, DocumentFunctions.all,
  ].joined().map { function in
    var function = function
    function.names = function.names.map { $0 + revisedSuffix }
    return function
  }
  package static let revisedSuffix = "@24"
  private static let byName = Dictionary(
    grouping: all.flatMap { function in function.names.map { ($0, function) } }, by: \.0
  ).mapValues { $0.map(\.1) }

  /// The forms of a function; empty if there is none of this name.
  package static func named(_ name: String, isRevised: Bool) -> [MySQLFunction] {
    (isRevised ? byName[name + revisedSuffix] : nil) ?? byName[name] ?? []
  }

  package var result: Character { signature.last! }
  /// Whether it needs to be told the collation, before its other arguments.
  package var needsCollation: Bool { signature.first == "c" }

  /// The letters of this many written arguments; nil if it does not take so many.
  package func letters(count: Int) -> [Character]? {
    let all = signature.dropLast(2).dropFirst(needsCollation ? 1 : 0)
    let (required, rest) = (Array(all.prefix { $0.isLetter }), all.drop { $0.isLetter })
    let (further, extra) = (Array(rest.dropFirst()), count - required.count)
    guard extra >= 0, rest.first == "*" ? extra % further.count == 0 : extra <= further.count else { return nil }
    return required + (0..<extra).map { further[$0 % further.count] }
  }

  package static func call(_ name: String, _ values: [StoredValue], _ context: ConversionContext) throws(SQLError)
    -> StoredValue
  {
    guard let function = byName[name]?.first, function.body != nil else {
      throw SQLError(.undefinedFunction, "function \(name) does not exist")
    }
    return try function.call(values, context)
  }

  package func call(_ values: [StoredValue], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard let body, acceptsNull || !values.contains(where: \.isNull) else { return .null }
    return try body(MySQLArguments(values: values, context: context))
  }

  /// Their first arguments are a value, its type's oid and its type's modifier.
  private static let conversions = [
    MySQLFunction("_convert", "tiiii>t") { a throws(SQLError) in
      try MySQLValue(a[0], a.type(1)).converted(to: a.type(3), a.context)
    },
    // The last arguments are a `MissingDay` and, from `StoredGeneration` 25 on, the `DateRules`.
    MySQLFunction("_compared", "tiiiii>m") { a throws(SQLError) in
      guard MySQLValue.Kind(a.type(3)).isTemporal else { return .null }
      return try DateRules(rawValue: a.small(6)).compared(
        a.value(0), as: a.type(3), MissingDay(rawValue: a.integer(5)) ?? .unequal, a.context)
    },
    MySQLFunction("_existing_date", "tii>t") { a throws(SQLError) in
      let value = MySQLValue(a[0], a.type(1))
      var date = value.writtenDate(a.context)
      date?.hasCommonYearZero = true
      guard date?.isPossible == false else { return a[0] }
      throw SQLError(
        .featureNotSupported, "The invalid date '\(value.text())' is not supported, even with ALLOW_INVALID_DATES")
    },
    MySQLFunction("_fit", "tiitiiitiit>t", acceptsNull: true) { a throws(SQLError) in
      if a[0].isNull, !ColumnFit.replacesNull(a.integer(9)) { return .null }
      return try ColumnFit(a, from: 3).fitted(MySQLValue(a[0], a.type(1)), a.context)
    },
  ]
}

/// The arguments of a call. Those that are left out are NULL.
package struct MySQLArguments {
  let values: [StoredValue]
  package let context: ConversionContext
  var readsEscapedZero = false
  var readsDuplicateKeys = false
  var dateRules: DateRules = []

  package var count: Int { values.count }
  package subscript(place: Int) -> StoredValue { place < count ? values[place] : .null }

  package func text(_ place: Int) -> String { self[place].textValue ?? "" }
  func scalars(_ place: Int) -> [Unicode.Scalar] { Array(text(place).unicodeScalars) }
  package func bytes(_ place: Int) -> [UInt8] { self[place].blobValue ?? [] }
  package func integer(_ place: Int) -> Int64 { self[place].integerValue ?? 0 }
  /// A position or count, small enough to compute with.
  package func small(_ place: Int, or standard: Int = 0) -> Int {
    place < count ? Int(Int32(clamping: integer(place))) : standard
  }
  /// The low 32 bits, which are all that MariaDB reads of some counts.
  func wrapped(_ place: Int) -> Int { Int(Int32(truncatingIfNeeded: integer(place))) }
  /// A value that is followed by its type's oid and modifier.
  package func value(_ place: Int) -> MySQLValue { MySQLValue(self[place], type(place + 1)) }
  func double(_ place: Int) -> Double { MySQLValue(self[place], .float8).double() }
  func decimal(_ place: Int) -> NumericValue { MySQLValue(self[place], .numeric).decimal(context).value }
  func time(_ place: Int) -> Int64 { MySQLTime.clamped(integer(place)) }

  /// A number's 64 bits.
  func bits(_ place: Int) -> UInt64 {
    let whole = decimal(place).rounded(toScale: 0)
    return whole.isNegative ? UInt64(bitPattern: whole.int64Value ?? .min) : UInt64(whole.text) ?? .max
  }

  /// nil for the zero date.
  func moment(_ place: Int) -> MySQLMoment? {
    integer(place) == .min ? nil : MySQLMoment(timestamp: integer(place)).following(dateRules)
  }

  package func type(_ place: Int) -> SQLType {
    SQLType(oid: UInt32(clamping: integer(place)), modifier: Int32(clamping: integer(place + 1)))
  }
}

extension StoredValue {
  init(_ number: (some BinaryInteger)?) { self = number.map { .integer(Int64(clamping: $0)) } ?? .null }
  init(_ text: String?) { self = text.map { .text($0) } ?? .null }
  init(scalars: some Sequence<Unicode.Scalar>) { self = .text(String(String.UnicodeScalarView(scalars))) }
}
