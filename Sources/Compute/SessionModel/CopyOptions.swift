import SQLTypes

/// A column that COPY reads or writes.
package struct CopyColumn: Sendable, Equatable {
  /// Its name.
  package let name: String
  /// Its type with modifier.
  package let type: SQLType

  /// A column.
  package init(name: String, type: SQLType) {
    self.name = name
    self.type = type
  }
}

/// The formats of COPY data (PostgreSQL 15 manual, COPY, File Formats).
package enum CopyFormat: Sendable, Equatable {
  /// One line per row, with backslash escapes.
  case text
  /// Comma-separated values.
  case csv
  /// Binary values with their lengths.
  case binary
}

/// The columns to which an option applies.
package enum CopyColumnSet: Sendable, Equatable {
  /// The columns of these names.
  case named([String])
  /// `*`
  case all

  /// Whether a column is one of them.
  package func contains(_ name: String) -> Bool {
    switch self {
    case .named(let names): names.contains(name)
    case .all: true
    }
  }
}

/// The format of COPY data, validated as PostgreSQL does.
package struct CopyOptions: Sendable, Equatable {
  /// Whether the first line contains column names.
  package enum Header: Sendable, Equatable {
    case none
    /// Written by COPY TO, skipped by COPY FROM.
    case present
    /// Read and compared with the columns.
    case match
  }

  /// What the client is told of skipped rows.
  package enum Verbosity: String, Sendable { case silent, `default`, verbose }

  /// text, csv or binary.
  package private(set) var format = CopyFormat.text
  /// The byte between columns.
  package private(set) var delimiter = UInt8(ascii: "\t")
  /// The text that represents NULL.
  package private(set) var null = Array("\\N".utf8)
  /// Whether there is a line of column names.
  package private(set) var header = Header.none
  /// The quote character of CSV.
  package private(set) var quote = UInt8(ascii: "\"")
  /// The escape character within CSV quotes.
  package private(set) var escape = UInt8(ascii: "\"")
  /// Columns that are always quoted.
  package private(set) var forceQuote = CopyColumnSet.named([])
  /// Columns whose unquoted null string means text.
  package private(set) var forceNotNull = CopyColumnSet.named([])
  /// Columns whose quoted null string means NULL.
  package private(set) var forceNull = CopyColumnSet.named([])
  /// The encoding of the data; nil uses the client's.
  package private(set) var encoding: ClientEncoding?
  /// Whether the rows are stored values, to be taken as they are. PostgreSQL has no such option.
  package private(set) var isVerbatim = false
  /// ON_ERROR ignore: how many rows with a malformed value may be skipped.
  package private(set) var rejectLimit = 0
  /// LOG_VERBOSITY.
  package private(set) var verbosity = Verbosity.default

  /// COPY's defaults: text.
  package init() {}
}

/// Parses the options of a statement.
extension CopyOptions {
  /// An option's argument.
  package enum Argument: Sendable, Equatable {
    /// `HEADER` alone.
    case absent
    /// A word, string or number.
    case text(String)
    /// `(a, b)`
    case list([String])
    /// `*`
    case star
  }

  /// An option of `COPY … WITH (…)`, its name in lower case.
  package struct Option: Sendable, Equatable {
    /// `format`, `delimiter`, …
    package let name: String
    /// The option's value.
    package let argument: Argument
    /// Position in the statement in characters, from 1; nil if unknown.
    package let position: Int?

    /// An option.
    package init(name: String, argument: Argument, position: Int? = nil) {
      self.name = name
      self.argument = argument
      self.position = position
    }
  }

  /// Checks the options and throws PostgreSQL's errors.
  ///
  /// - Parameter isFrom: whether this is COPY FROM rather than COPY TO.
  package init(_ options: [Option], isFrom: Bool) throws(SQLError) {
    var given: [String: Option] = [:]
    for option in options {
      guard Self.knownNames.contains(option.name) else {
        throw SQLError(.syntaxError, "option \"\(option.name)\" not recognized", position: option.position)
      }
      guard given.updateValue(option, forKey: option.name) == nil else {
        throw SQLError(.syntaxError, "conflicting or redundant options", position: option.position)
      }
    }
    if let option = given["format"] { format = try Self.format(option) }
    if let option = given["encoding"] { encoding = try Self.encoding(option) }
    if let option = given["verbatim"] {
      guard isFrom else { throw SQLError(.featureNotSupported, "COPY verbatim only available using COPY FROM") }
      guard option.argument == .absent else {
        throw SQLError(.syntaxError, "verbatim takes no parameter", position: option.position)
      }
      isVerbatim = true
    }
    try rejectForBinary(given)
    if format == .csv {
      delimiter = UInt8(ascii: ",")
      null = []
    }
    if let option = given["header"] { header = try Self.header(option, isFrom: isFrom) }
    if let option = given["delimiter"] { delimiter = try Self.oneByte(option, what: "delimiter") }
    if let option = given["null"] { null = Array(try Self.text(option).utf8) }
    try readCSVOptions(given, isFrom: isFrom)
    try checkCharacters()
    try readErrorOptions(given, isFrom: isFrom)
  }

  private mutating func readErrorOptions(_ given: [String: Option], isFrom: Bool) throws(SQLError) {
    func unknown(_ option: Option) throws(SQLError) -> SQLError {
      SQLError(
        .invalidParameterValue, "COPY \(option.name.uppercased()) \"\(try Self.text(option))\" not recognized",
        position: option.position)
    }
    if let option = given["on_error"] {
      guard isFrom else { throw SQLError(.invalidParameterValue, "COPY ON_ERROR cannot be used with COPY TO") }
      guard let limit = ["stop": 0, "ignore": Int.max][try Self.text(option).lowercased()] else {
        throw try unknown(option)
      }
      guard limit == 0 || format != .binary else {
        throw SQLError(.syntaxError, "only ON_ERROR STOP is allowed in BINARY mode")
      }
      rejectLimit = limit
    }
    if let option = given["reject_limit"] {
      guard rejectLimit > 0, let limit = Int(try Self.text(option)), limit > 0 else {
        throw SQLError(.invalidParameterValue, "COPY REJECT_LIMIT needs ON_ERROR IGNORE and a number greater than zero")
      }
      rejectLimit = limit
    }
    if let option = given["log_verbosity"] {
      guard let chosen = Verbosity(rawValue: try Self.text(option).lowercased()) else { throw try unknown(option) }
      verbosity = chosen
    }
  }

  private static func columns(_ option: Option) throws(SQLError) -> CopyColumnSet {
    option.argument == .star ? .all : .named(try list(option))
  }

  private static let knownNames: Set<String> = [
    "format", "freeze", "delimiter", "null", "header", "quote", "escape", "force_quote", "force_not_null",
    "force_null", "encoding", "verbatim", "on_error", "reject_limit", "log_verbosity",
  ]

  private static func format(_ option: Option) throws(SQLError) -> CopyFormat {
    switch try text(option) {
    case "text": return .text
    case "csv": return .csv
    case "binary": return .binary
    case let other:
      throw SQLError(
        .invalidParameterValue, "COPY format \"\(other)\" not recognized", position: option.position)
    }
  }

  private static func encoding(_ option: Option) throws(SQLError) -> ClientEncoding {
    let name = try text(option)
    do {
      return try ClientEncoding(named: name)
    } catch {
      guard error.sqlState == .featureNotSupported else {
        throw SQLError(
          .invalidParameterValue, "argument to option \"encoding\" must be a valid encoding name",
          position: option.position)
      }
      throw SQLError(
        .featureNotSupported, "COPY encoding \"\(name)\" is not supported", detail: error.detail,
        position: option.position)
    }
  }

  private func rejectForBinary(_ given: [String: Option]) throws(SQLError) {
    guard format == .binary else { return }
    if given["delimiter"] != nil { throw SQLError(.syntaxError, "cannot specify DELIMITER in BINARY mode") }
    if given["null"] != nil { throw SQLError(.syntaxError, "cannot specify NULL in BINARY mode") }
    if given["header"] != nil { throw SQLError(.featureNotSupported, "cannot specify HEADER in BINARY mode") }
  }

  private static func header(_ option: Option, isFrom: Bool) throws(SQLError) -> Header {
    guard option.argument != .absent else { return .present }
    switch try text(option).lowercased() {
    case "true", "on", "1", "yes", "t", "y": return .present
    case "false", "off", "0", "no", "f", "n": return .none
    case "match":
      guard isFrom else {
        throw SQLError(.featureNotSupported, "cannot use \"match\" with HEADER in COPY TO")
      }
      return .match
    default: throw SQLError(.syntaxError, "header requires a Boolean value or \"match\"")
    }
  }

  private mutating func readCSVOptions(_ given: [String: Option], isFrom: Bool) throws(SQLError) {
    let csvOnly = [
      ("quote", "quote"), ("escape", "escape"), ("force_quote", "force quote"),
      ("force_not_null", "force not null"), ("force_null", "force null"),
    ]
    for (name, words) in csvOnly where format != .csv && given[name] != nil {
      throw SQLError(.featureNotSupported, "COPY \(words) available only in CSV mode")
    }
    if let option = given["quote"] { quote = try Self.oneByte(option, what: "quote") }
    escape = quote
    if let option = given["escape"] { escape = try Self.oneByte(option, what: "escape") }
    if let option = given["force_quote"] {
      guard !isFrom else {
        throw SQLError(.featureNotSupported, "COPY force quote only available using COPY TO")
      }
      forceQuote = try Self.columns(option)
    }
    if let option = given["force_not_null"] {
      guard isFrom else {
        throw SQLError(.featureNotSupported, "COPY force not null only available using COPY FROM")
      }
      forceNotNull = try Self.columns(option)
    }
    if let option = given["force_null"] {
      guard isFrom else {
        throw SQLError(.featureNotSupported, "COPY force null only available using COPY FROM")
      }
      forceNull = try Self.columns(option)
    }
  }

  private func checkCharacters() throws(SQLError) {
    let lineEnds = [UInt8(ascii: "\n"), UInt8(ascii: "\r")]
    guard !lineEnds.contains(delimiter) else {
      throw SQLError(.invalidParameterValue, "COPY delimiter cannot be newline or carriage return")
    }
    guard !null.contains(where: lineEnds.contains) else {
      throw SQLError(.invalidParameterValue, "COPY null representation cannot use newline or carriage return")
    }
    if format == .text, "\\.abcdefghijklmnopqrstuvwxyz0123456789".utf8.contains(delimiter) {
      throw SQLError(
        .invalidParameterValue, "COPY delimiter cannot be \"\(Character(Unicode.Scalar(delimiter)))\"")
    }
    guard format != .binary else { return }
    if format == .csv, delimiter == quote {
      throw SQLError(.invalidParameterValue, "COPY delimiter and quote must be different")
    }
    guard !null.contains(delimiter) else {
      throw SQLError(.featureNotSupported, "COPY delimiter must not appear in the NULL specification")
    }
    if format == .csv, null.contains(quote) {
      throw SQLError(.featureNotSupported, "CSV quote character must not appear in the NULL specification")
    }
  }

  private static func text(_ option: Option) throws(SQLError) -> String {
    guard case .text(let text) = option.argument else {
      throw SQLError(.syntaxError, "\(option.name) requires a parameter", position: option.position)
    }
    return text
  }

  private static func list(_ option: Option) throws(SQLError) -> [String] {
    guard case .list(let names) = option.argument else {
      throw SQLError(
        .invalidParameterValue, "argument to option \"\(option.name)\" must be a list of column names",
        position: option.position)
    }
    return names
  }

  private static func oneByte(_ option: Option, what: String) throws(SQLError) -> UInt8 {
    let bytes = Array(try text(option).utf8)
    guard bytes.count == 1, bytes[0] < 0x80 else {
      throw SQLError(.featureNotSupported, "COPY \(what) must be a single one-byte character")
    }
    return bytes[0]
  }
}
