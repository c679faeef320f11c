/// The session of a statement whose expression replicas evaluate later, each by itself: see `ColumnConversion`.
package struct RecordedSession: Sendable, Hashable {
  package var timeZone: String
  package var formats: ValueFormats
  /// The result of now(), in microseconds since 2000-01-01 UTC.
  package var transactionMicroseconds: Int64
  package var user: String
  package var sessionUser: String
  package var database: String

  package init(
    timeZone: String, formats: ValueFormats, transactionMicroseconds: Int64, user: String, sessionUser: String,
    database: String
  ) {
    (self.timeZone, self.formats, self.transactionMicroseconds) = (timeZone, formats, transactionMicroseconds)
    (self.user, self.sessionUser, self.database) = (user, sessionUser, database)
  }

  /// The form in the log: a record literal. New fields go at its end.
  package var text: String {
    RecordText.text(
      [
        timeZone, formats.dateStyle, formats.intervalStyle, formats.byteaOutput, formats.extraFloatDigits,
        String(transactionMicroseconds), user, sessionUser, database, formats.search,
      ] + (formats.modes.isEmpty ? [] : [String(formats.modes.rawValue)]))
  }

  /// Reads `text`; nil if it is malformed.
  package init?(text: String) {
    guard let fields = try? RecordText.parse(text).map({ $0 ?? "" }), fields.count >= 9, let time = Int64(fields[5])
    else { return nil }
    var formats = ValueFormats()
    (formats.dateStyle, formats.intervalStyle) = (fields[1], fields[2])
    (formats.byteaOutput, formats.extraFloatDigits) = (fields[3], fields[4])
    if fields.count > 9 { formats.search = fields[9] }
    if fields.count > 10 { formats.modes = SessionModes(rawValue: UInt32(fields[10]) ?? 0) }
    self.init(
      timeZone: fields[0], formats: formats, transactionMicroseconds: time, user: fields[6], sessionUser: fields[7],
      database: fields[8])
  }
}
