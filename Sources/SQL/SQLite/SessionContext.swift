import MySQLValues
import SQLTypes
import TextSearch

/// The session data that functions use: clock, time zone, user, settings. The connection's owner sets it before each
/// statement. Confined to the thread of its database.
package final class SessionContext {
  /// Time zone, date order, transaction timestamp, and the catalog's names.
  package var conversion: ConversionContext
  /// The start of the statement, in microseconds since 2000-01-01 UTC.
  package var statementTimestamp: Int64 = 0
  /// The effective user.
  package var user = ""
  /// The user that logged in.
  package var sessionUser = ""
  /// The database.
  package var database = ""
  /// The schemas that unqualified names are looked up in.
  package var searchPath = ["public"]
  /// The process number for the client's cancel requests.
  package var backendProcessID: Int32 = 0
  /// The number of the current transaction, for `txid_current()`.
  package var transactionID: Int64 = 0
  /// The session's other settings, for `current_setting`, by lower-case name.
  package var settings: [ExactText: String] = [:]
  /// The defaults of the settings that `settings` has only if they are set.
  package var unusedSettings: [ExactText: String] = [:]
  /// Called when `set_config` changes a setting, with name, value, and whether it is for the transaction only.
  package var onSetConfig: ((String, String, Bool) throws -> Void)?
  /// Takes the warnings of `mysql_note`.
  package var noteError: (@Sendable (SQLError) -> Void)?
  /// Whether a query leaves out a row because others have locked it.
  package var isRowHeld: ((_ tablet: Int64, _ key: [UInt8]) -> Bool)?
  /// The values of volatile calls in the expressions that are being computed, by their places.
  package var keptValues: [Int64: StoredValue] = [:]
  /// Lends the state that `setseed` has left in the client's session. Without one, `random()` uses the system's generator.
  package var withRandomState: (((inout UInt64?) -> Void) -> Void)?

  /// Whether functions that may take long fail, see `SQLiteDatabase.briefly`.
  package internal(set) var isBrief = false

  /// For functions that run SQL themselves. Only this connection's statements call them.
  unowned var connection: SQLiteDatabase?

  /// The sessions to return to, and the last recorded one that was read: see `RecordedSessionFunctions`.
  var outerSessions: [State] = []
  var lastRecorded: (text: String, state: State)?

  /// How elements of arrays are stored.
  var elements: ConversionContext { conversion.forElements }

  var textQueries: [(text: String, query: TextQuery?)] = []
  var lastAnalyzer: (argument: StoredValue, analyzer: TextAnalyzer)?
  private var jsonPaths: [ExactText: JSONPath] = [:]
  private var regularExpressions: [ExactText: RegularExpression] = [:]
  private var perlExpressions: [ExactText: PerlExpression] = [:]

  /// By default in UTC, with the system's time zones and without a catalog.
  package init(conversion: ConversionContext? = nil) {
    var standard = ConversionContext.standard
    standard.findTimeZone = { TimeZoneDatabase.zone(named: $0) }
    self.conversion = conversion ?? standard
  }

  /// A parsed path, from a cache.
  func jsonPath(_ text: String) throws(SQLError) -> JSONPath {
    if let known = jsonPaths[text] { return known }
    let path = try JSONPath(text)
    if jsonPaths.count >= 200 { jsonPaths.removeAll() }
    jsonPaths[text] = path
    return path
  }

  /// A compiled regular expression, from a cache.
  /// - Throws: 2201B for a malformed one.
  func regularExpression(_ pattern: String, flags: String = "", isPerl: Bool = false) throws(SQLError)
    -> RegularExpression
  {
    let key = "\(isPerl ? "P" : "A")\(flags)/\(pattern)"
    if let known = regularExpressions[key] { return known }
    let expression = try RegularExpression(pattern, flags: flags, isPerl: isPerl)
    if regularExpressions.count >= 50 { regularExpressions.removeAll() }
    regularExpressions[key] = expression
    return expression
  }

  /// The same for PCRE2.
  func perlExpression(_ pattern: String, _ flags: RegexFlags) throws(SQLError) -> PerlExpression {
    let key = "\(flags.rawValue)/\(pattern)"
    if let known = perlExpressions[key] { return known }
    let expression = try PerlExpression(pattern, flags)
    if perlExpressions.count >= 50 { perlExpressions.removeAll() }
    perlExpressions[key] = expression
    return expression
  }
}
