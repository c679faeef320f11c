/// Statistics of one or more runs of the profile `fencing`.
package struct FencingResult: Sendable {
  package var commits: UInt64 = 0
  /// Commits whose tickets had to be resolved.
  package var lostAnswers: UInt64 = 0
  /// Answers with SQLSTATE 08007.
  package var unknownOutcomes: UInt64 = 0
  package var fences: UInt64 = 0
  package var exclusiveLocks: UInt64 = 0
  /// Confirmed definitions.
  package var definitions: UInt64 = 0
  /// At leaders and followers.
  package var reads: UInt64 = 0
  /// Notifications that listeners have heard.
  package var notifications: UInt64 = 0

  /// All zero.
  package init() {}

  /// Adds the statistics of another run.
  package mutating func add(_ other: FencingResult) {
    commits += other.commits
    lostAnswers += other.lostAnswers
    unknownOutcomes += other.unknownOutcomes
    fences += other.fences
    exclusiveLocks += other.exclusiveLocks
    definitions += other.definitions
    reads += other.reads
    notifications += other.notifications
  }
}
