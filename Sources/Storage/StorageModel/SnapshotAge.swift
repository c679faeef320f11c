import SQLTypes

/// How long a snapshot may be used. Shards keep pages and changes for it, so it must end even if its session is idle.
package enum SnapshotAge {
  package static let maximumMilliseconds = 24 * 3_600_000

  package static let exceeded = SQLError.snapshotTooOld("A snapshot lasts at most 24 hours.")
}

extension SQLError {
  package static func snapshotTooOld(_ reason: String) -> SQLError {
    SQLError(.snapshotTooOld, "snapshot too old", detail: reason, hint: "Retry the transaction.")
  }
}
