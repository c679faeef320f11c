/// PostgreSQL's `timetz`: a time of day with an offset from UTC. It is stored as its text.
package struct TimeWithZone: Sendable, Hashable {
  /// The time of day, in microseconds.
  package var microseconds: Int64
  /// The offset, in seconds east of UTC.
  package var offsetSeconds: Int

  package init(microseconds: Int64, offsetSeconds: Int) {
    self.microseconds = microseconds
    self.offsetSeconds = offsetSeconds
  }

  /// From its stored text.
  /// - Throws: XX001 for anything else.
  package init(stored text: String) throws(SQLError) {
    do throws(DateTimeFailure) {
      let bytes = Array(text.utf8)
      guard let sign = bytes.firstIndex(where: { $0 == 0x2b || $0 == 0x2d }) else { throw .badFormat }
      let time = try ClockTime(bytes[..<sign], minutesFirst: false)
      microseconds =
        Int64((time.hour * 60 + time.minute) * 60 + time.second) * CivilCalendar.microsecondsPerSecond
        + Int64(time.microsecond)
      offsetSeconds = try ZoneOffset.seconds(bytes[sign...])
    } catch {
      throw SQLError(.dataCorrupted, "invalid stored time with time zone: \"\(text)\"")
    }
  }

  /// The value as printed by PostgreSQL, also its stored form: `04:05:06.7+02`.
  package var text: String { DateTimeText.time(microseconds) + DateTimeText.offset(offsetSeconds) }

  /// A number with the order of the values: by the time in UTC, then from east to west.
  package var comparisonKey: Int64 {
    let instant = microseconds - Int64(offsetSeconds) * CivilCalendar.microsecondsPerSecond
    return instant << 18 - Int64(offsetSeconds)
  }

  /// The same instant at another offset.
  package func at(offsetSeconds newOffset: Int) -> TimeWithZone {
    let shift = Int64(newOffset - offsetSeconds) * CivilCalendar.microsecondsPerSecond
    return TimeWithZone(
      microseconds: floorModulo(microseconds + shift, CivilCalendar.microsecondsPerDay), offsetSeconds: newOffset)
  }

  /// Adds an interval's time, wrapping at midnight.
  package func adding(_ interval: IntervalValue) -> TimeWithZone {
    TimeWithZone(
      microseconds: DateTimeArithmetic.add(time: microseconds, interval), offsetSeconds: offsetSeconds)
  }
}
