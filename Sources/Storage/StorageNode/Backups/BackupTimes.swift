import Metrics

/// When this shard was last backed up, in microseconds since 1970; 0 if this replica knows of no backup.
struct BackupTimes {
  private static let clockErrorMicroseconds: Int64 = 60_000_000
  private var base: Int64 = 0
  private var archive: Int64 = 0

  init(text: String = "") {
    let numbers = text.split(whereSeparator: \.isWhitespace).compactMap { Int64($0) }
    if numbers.count == 2 { (base, archive) = (numbers[0], numbers[1]) }
  }

  var text: String { "\(base) \(archive)\n" }

  /// Notes that a step of this backup is stored.
  ///
  /// - Parameter isBase: nil from an older program. The first step that this replica hears of then counts as the base.
  mutating func confirm(_ backup: Int64, isBase: Bool?, now: Int64) {
    let isNew = backup > base || backup < base && base > now + Self.clockErrorMicroseconds
    if isNew { base = backup }
    if !(isBase ?? isNew) { archive = now }
  }

  func collect(into set: inout MetricSet, now: Int64) {
    // A time in the future comes from a wrong clock, and must not count as recent.
    func age(_ time: Int64) -> Double { time > 0 ? Double(abs(now - time) / 1_000_000) : .infinity }
    set.gauge("kunlog_storage_backup_age_seconds", "Age of the newest base backup; +Inf without one.", age(base))
    set.gauge(
      "kunlog_storage_backup_archive_age_seconds", "Time since the log was last archived; +Inf if it never was.",
      age(archive))
  }
}
