/// Counts the statements of a loop or a session for MySQL's SHOW STATUS.
package struct StatusCounters: Sendable {
  private var (all, selects, inserts, updates, deletes): (UInt64, UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0, 0)
  /// Those that took longer than MySQL's `long_query_time`.
  private var slow: UInt64 = 0
  private static let slowNanoseconds: UInt64 = 10_000_000_000

  package init() {}

  package var byName: [String: UInt64] {
    [
      "Questions": all, "Slow_queries": slow, "Com_select": selects, "Com_insert": inserts, "Com_update": updates,
      "Com_delete": deletes,
    ]
  }

  package mutating func count(_ kind: StatementKind, nanoseconds: UInt64) {
    all += 1
    if nanoseconds > Self.slowNanoseconds { slow += 1 }
    switch kind {
    case .select: selects += 1
    case .insert: inserts += 1
    case .update: updates += 1
    case .delete: deletes += 1
    default: break
    }
  }
}
