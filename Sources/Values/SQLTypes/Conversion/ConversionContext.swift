/// The order in which an ambiguous date is read (the second half of `DateStyle`).
package enum DateOrder: String, Sendable {
  case monthDayYear = "MDY"
  case dayMonthYear = "DMY"
  case yearMonthDay = "YMD"
}

/// What the text forms of types depend on besides the value: the session's settings and the transaction's start time.
package struct ConversionContext: Sendable {
  /// The session's time zone.
  package var timeZone: TimeZoneRule
  /// How ambiguous dates are read, and the order in which some styles print them.
  package var dateOrder: DateOrder
  /// How dates and timestamps are printed.
  package var dateStyle = DateStyle.iso
  /// How intervals are printed.
  package var intervalStyle = IntervalStyle.postgres
  /// How bytea is printed.
  package var byteaOutput = ByteaOutput.hexadecimal
  /// The setting `extra_float_digits`: above 0 floats are printed exactly, otherwise with 15 (6) digits plus this many.
  package var extraFloatDigits = 1
  package private(set) var modes: SessionModes = []
  /// The start of the transaction, in microseconds since 2000-01-01 UTC: the meaning of `now` and `today`.
  package var transactionTimestamp: Int64
  /// What seldom changes. A class, because each statement copies its context several times.
  private final class Lookups: Sendable {
    struct Fields {
      var findTimeZone: @Sendable (String) -> TimeZoneRule? = { _ in nil }
      var findObject: @Sendable (SQLType, String, Bool) throws(SQLError) -> UInt32 = {
        (type, name, _) throws(SQLError) in try ConversionContext.noObject(type, name)
      }
      var nameObject: @Sendable (SQLType, UInt32) -> String? = ConversionContext.typeName
      var findType: @Sendable (UInt32) -> SQLType? = { _ in nil }
      var warn: (@Sendable (SQLError) -> Void)?
      var search = SearchSettings("")
      var hasCatalog = false
      var storesOIDs = true
    }

    static let standard = Lookups(Fields())
    let fields: Fields

    init(_ fields: Fields) { self.fields = fields }
  }

  private var lookups = Lookups.standard

  private mutating func change(_ body: (inout Lookups.Fields) -> Void) {
    var fields = lookups.fields
    body(&fields)
    lookups = Lookups(fields)
  }

  /// Finds a time zone by its full name in any letter case; nil for an unknown one.
  package var findTimeZone: @Sendable (String) -> TimeZoneRule? {
    get { lookups.fields.findTimeZone }
    set { change { $0.findTimeZone = newValue } }
  }
  /// Finds the oid of a name in `regclass` and similar types.
  /// - Throws: 42P01, 42704… if there is none.
  package var findObject: @Sendable (SQLType, String, _ isStored: Bool) throws(SQLError) -> UInt32 {
    get { lookups.fields.findObject }
    set { change { ($0.findObject, $0.hasCatalog) = (newValue, true) } }
  }
  /// Whether `findObject` is set. On a shard it is not.
  package var hasCatalog: Bool { lookups.fields.hasCatalog }
  /// The name printed for an oid in `regclass` and similar types; nil if there is none (then the number is printed).
  package var nameObject: @Sendable (SQLType, UInt32) -> String? {
    get { lookups.fields.nameObject }
    set { change { $0.nameObject = newValue } }
  }
  /// Whether arrays store users' objects with their oids: see `StoredObject`.
  package var storesOIDs: Bool {
    get { lookups.fields.storesOIDs }
    set { change { $0.storesOIDs = newValue } }
  }
  /// A user's type as the catalog defines it now; nil if there is none.
  package var findType: @Sendable (UInt32) -> SQLType? {
    get { lookups.fields.findType }
    set { change { $0.findType = newValue } }
  }
  /// Takes note of a value that was made to fit; nil if nobody asks.
  package var warn: (@Sendable (SQLError) -> Void)? {
    get { lookups.fields.warn }
    set { change { $0.warn = newValue } }
  }
  /// A type as the catalog defines it now: a prepared statement may know an older definition.
  func current(_ type: SQLType) -> SQLType {
    type.oid < SQLType.firstUserOID ? type : findType(type.oid)?.with(modifier: type.modifier) ?? type
  }
  /// Whether the texts are those of elements in stored arrays, rather than those that users see.
  package private(set) var isStored = false

  /// UTC, ISO, MDY, no catalog: for texts that every session reads alike, never for what a client has written.
  package static let standard = ConversionContext()
  /// For the texts within stored arrays and records.
  package static let stored = standard.forElements

  /// A context with these settings; the rest as in ``standard``.
  package init(
    timeZone: TimeZoneRule = .utc, dateOrder: DateOrder = .monthDayYear, transactionTimestamp: Int64 = 0
  ) {
    self.timeZone = timeZone
    self.dateOrder = dateOrder
    self.transactionTimestamp = transactionTimestamp
  }

  /// The configuration of text search and the thresholds of `pg_trgm`.
  package var search: SearchSettings { lookups.fields.search }

  /// Takes a session's settings.
  package mutating func setFormats(_ formats: ValueFormats) {
    let parts = formats.dateStyle.split(separator: ",").map { trimSpaces(String($0)) }
    dateStyle = parts.first.flatMap { DateStyle(rawValue: $0) } ?? .iso
    dateOrder = parts.last.flatMap { DateOrder(rawValue: $0) } ?? .monthDayYear
    intervalStyle = IntervalStyle(rawValue: formats.intervalStyle) ?? .postgres
    byteaOutput = ByteaOutput(rawValue: formats.byteaOutput) ?? .hexadecimal
    extraFloatDigits = Int(formats.extraFloatDigits) ?? 1
    modes = formats.modes
    change { $0.search = SearchSettings(formats.search) }
  }

  /// The settings for storing array elements: UTC and the default styles, so that all sessions read them alike.
  package var forElements: ConversionContext {
    var context = self
    context.timeZone = .utc
    context.dateStyle = .iso
    context.intervalStyle = .postgres
    context.byteaOutput = .hexadecimal
    context.extraFloatDigits = 1
    context.modes = []
    context.isStored = true
    return context
  }

  /// A time zone by its full name in any letter case, or from a POSIX definition such as `FOO+3`, which counts west.
  package func zone(named name: String) -> TimeZoneRule? {
    switch lowercaseASCII(name) {
    case "utc", "gmt", "etc/utc", "uct", "etc/gmt":
      return findTimeZone(name) ?? TimeZoneRule(name: name, offsetSeconds: 0, abbreviation: "UTC")
    default: return findTimeZone(name) ?? TimeZoneRule(posix: name)
    }
  }

  /// The offset in seconds east for the time zone of `make_timestamptz`, where numeric zones count east.
  /// - Throws: 22023 for an unknown zone.
  package func offsetSeconds(written name: String, at wallClock: Int64) throws(SQLError) -> Int {
    if name.utf8.first.map(isDigit) == true {
      throw SQLError(
        .invalidParameterValue, "invalid input syntax for type numeric time zone: \"\(name)\"",
        hint: "Numeric time zones must have \"-\" or \"+\" as first character.")
    }
    do throws(DateTimeFailure) {
      return try ZoneOffset.seconds(Array(name.utf8)[...])
    } catch {
      if case .zoneOverflow = error {
        throw SQLError(.invalidParameterValue, "numeric time zone \"\(name)\" out of range")
      }
      return try offsetSeconds(ofZone: name, at: wallClock, isInstant: false)
    }
  }

  /// The offset in seconds east of a zone in `AT TIME ZONE` at a time: abbreviations take precedence over full names.
  /// - Parameter wallClock: the local time in the zone, or the instant, depending on `isInstant`.
  /// - Throws: 22023 for an unknown zone.
  package func offsetSeconds(ofZone name: String, at wallClock: Int64, isInstant: Bool) throws(SQLError) -> Int {
    let abbreviation = lowercaseASCII(name)
    var zoneName = name
    switch ZoneAbbreviation.named(abbreviation, in: modes) {
    case .fixed(let seconds, _): return seconds
    case .varying(let zone): zoneName = zone
    case nil: break
    }
    guard let zone = zone(named: zoneName) else {
      throw SQLError(.invalidParameterValue, "time zone \"\(name)\" not recognized")
    }
    if zoneName != name {
      return zone.offsetSeconds(
        abbreviation: abbreviation, wallClock: isInstant ? zone.wallClock(at: wallClock) : wallClock)
    }
    return isInstant ? zone.localTime(at: wallClock).offsetSeconds : zone.offsetSeconds(wallClock: wallClock)
  }

  /// Without a catalog only type names are known.
  package static func noObject(_ type: SQLType, _ name: String) throws(SQLError) -> UInt32 {
    if type.oid == SQLType.regtype.oid {
      if let found = SQLType.named(lowercaseASCII(name)) { return found.oid }
      throw SQLError(.undefinedObject, "type \"\(name)\" does not exist")
    }
    if type.oid == SQLType.regclass.oid { throw SQLError(.undefinedTable, "relation \"\(name)\" does not exist") }
    throw SQLError(.undefinedObject, "\(type.displayName) \"\(name)\" does not exist")
  }

  /// Without a catalog only types have names.
  package static func typeName(_ type: SQLType, _ oid: UInt32) -> String? {
    type.oid == SQLType.regtype.oid ? SQLType(oid: oid).entry?.displayName : nil
  }
}
