import SQLTypes

/// Finds time zones by name. It comes from the compute node, because the planner reads no files.
package struct TimeZoneSource: Sendable, Hashable {
  let find: @Sendable (String) -> TimeZoneRule?
  package init(_ find: @escaping @Sendable (String) -> TimeZoneRule?) { self.find = find }

  // A process has one database of zones, so sessions do not differ in it.
  package static func == (left: Self, right: Self) -> Bool { true }
  package func hash(into hasher: inout Hasher) {}
}

/// The settings that decide what a date or time literal means.
package struct LiteralSettings: Sendable, Hashable {
  private let timeZone: String
  private let dateStyle: String?
  private let intervalStyle: String?

  package init(_ session: SessionInfo) {
    (timeZone, dateStyle, intervalStyle) = (
      session.timeZone, session.settings["datestyle"], session.settings["intervalstyle"]
    )
  }

  package func conversion(in present: SessionInfo) -> ConversionContext? {
    var session = present
    (session.timeZone, session.settings["datestyle"], session.settings["intervalstyle"]) = (
      timeZone, dateStyle, intervalStyle
    )
    return session.conversion
  }
}

extension SessionInfo {
  /// How the session reads and prints values, without the catalog; nil if its time zone is unknown.
  package var conversion: ConversionContext? {
    var context = ConversionContext(transactionTimestamp: transactionMicroseconds)
    context.findTimeZone = timeZones.find
    guard let zone = context.zone(named: timeZone) else { return nil }
    context.timeZone = zone
    context.setFormats(ValueFormats(settings))
    return context
  }
}

extension SQLType {
  /// The collation with which GROUP BY, DISTINCT and UNION find equal values; nil if their bytes tell.
  package var equalityCollation: String? {
    if self == .json { return sqliteOrderCollation }
    guard isArray || composite != nil else { return sqliteCollation }
    // After ADD ATTRIBUTE, older values of a composite type have fewer fields. A float in an array may be -0.
    let hasSeveralForms = hasPart {
      $0.sqliteCollation != nil || $0.groupingFunction != nil || $0.sqliteColumnType == "REAL"
        || $0.composite != nil && $0.oid != SQLType.record.oid
    }
    return hasSeveralForms ? sqliteOrderCollation : nil
  }

  /// The collation for a type that `holdsNames`.
  package var namesCollation: String { sqliteOrderCollation ?? Self.namesCollationPrefix + String(stored.oid) }

  /// The function that gives equal values the same bytes for grouping and sorting, if no collation can compare them.
  package var groupingFunction: String? {
    switch withoutDomain.oid {
    case SQLType.numrange.oid: "pg_numrange_key"
    case SQLType.nummultirange.oid: "pg_nummultirange_key"
    default: sqliteKeyFunction
    }
  }

  /// Whether the meaning of its texts depends on TimeZone, DateStyle, IntervalStyle or the clock.
  package var isTemporal: Bool { hasPart { $0.category == .dateTime || $0.category == .timespan } }
}
