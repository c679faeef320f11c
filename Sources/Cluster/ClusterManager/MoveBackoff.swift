import Metadata

/// Moves planned by this manager, with their subjects, and subjects to skip for a while because their move failed: 5 s,
/// doubled after each further failure, up to 64 times that.
struct MoveBackoff<Subject: Hashable> {
  private static var firstMilliseconds: UInt64 { 5_000 }

  private var planned: [MigrationID: Subject] = [:]
  private var failures: [Subject: (count: UInt64, until: UInt64)] = [:]

  mutating func planned(_ id: MigrationID, for subject: Subject) { planned[id] = subject }

  /// The log has refused a move.
  mutating func refused(_ subject: Subject, _ now: UInt64) {
    let count = (failures[subject]?.count ?? 0) + 1
    failures[subject] = (count, now + Self.firstMilliseconds << min(count - 1, 6))
  }

  /// Records moves that have ended. `now` is in milliseconds, here and below.
  mutating func noteEnded(_ image: Image, _ now: UInt64) {
    for (id, subject) in planned.sorted(by: { $0.key < $1.key }) where image.migrations.open[id] == nil {
      planned[id] = nil
      guard image.migrations.ended[id]?.outcome != .completed else {
        failures[subject] = nil
        continue
      }
      refused(subject, now)
    }
  }

  func isLeftAlone(_ subject: Subject, _ now: UInt64) -> Bool { failures[subject].map { $0.until > now } ?? false }

  /// Forgets failures of subjects that no longer exist.
  mutating func keep(where isThere: (Subject) -> Bool) { failures = failures.filter { isThere($0.key) } }
}
