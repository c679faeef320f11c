/// Parses dates and timestamps in their output format, `2000-01-02 03:04:05.678+09:30`: the most common input, parsed
/// here without splitting it into tokens.
struct CanonicalMoment {
  var days: Int64
  var microseconds: Int64 = 0
  var offsetSeconds: Int?

  /// nil for any other format, and for values that need further checks.
  init?(_ text: String) {
    var text = text
    guard let moment = text.withUTF8({ CanonicalMoment($0) }) else { return nil }
    self = moment
  }

  private init?(_ bytes: UnsafeBufferPointer<UInt8>) {
    var reader = Reader(bytes: bytes)
    guard bytes.count >= 10, bytes.count <= 35, let century = reader.pair(), let rest = reader.pair(),
      reader.accept(0x2d), let month = reader.pair(), reader.accept(0x2d), let day = reader.pair()
    else { return nil }
    let year = century * 100 + rest
    guard year > 0, (1...12).contains(month), day >= 1, day <= CivilCalendar.length(ofMonth: month, year: year) else {
      return nil
    }
    days = CivilCalendar.days(year: year, month: month, day: day)
    if reader.isAtEnd { return }
    guard reader.accept(0x20), let hour = reader.pair(), reader.accept(0x3a), let minute = reader.pair(),
      reader.accept(0x3a), let second = reader.pair(), hour < 24, minute < 60, second < 60
    else { return nil }
    microseconds = Int64((hour * 60 + minute) * 60 + second) * CivilCalendar.microsecondsPerSecond
    if reader.accept(0x2e) {
      guard let fraction = reader.fraction() else { return nil }
      microseconds += fraction
    }
    if reader.isAtEnd { return }
    let isWest = reader.accept(0x2d)
    guard isWest || reader.accept(0x2b), let hours = reader.pair(), hours < 16 else { return nil }
    var minutes = 0
    if reader.accept(0x3a) {
      guard let written = reader.pair(), written < 60 else { return nil }
      minutes = written
    }
    guard reader.isAtEnd else { return nil }
    offsetSeconds = (hours * 60 + minutes) * (isWest ? -60 : 60)
  }

  private struct Reader {
    let bytes: UnsafeBufferPointer<UInt8>
    var index = 0

    var isAtEnd: Bool { index == bytes.count }

    mutating func accept(_ byte: UInt8) -> Bool {
      guard index < bytes.count, bytes[index] == byte else { return false }
      index += 1
      return true
    }

    mutating func digit() -> Int? {
      guard index < bytes.count, isDigit(bytes[index]) else { return nil }
      index += 1
      return Int(bytes[index - 1] - 0x30)
    }

    mutating func pair() -> Int? {
      guard let tens = digit(), let ones = digit() else { return nil }
      return tens * 10 + ones
    }

    /// One to six digits, in microseconds.
    mutating func fraction() -> Int64? {
      var value: Int64 = 0
      var count = 0
      while let digit = digit() {
        value = value * 10 + Int64(digit)
        count += 1
        if count > 6 { return nil }
      }
      if count == 0 { return nil }
      while count < 6 {
        value *= 10
        count += 1
      }
      return value
    }
  }
}
