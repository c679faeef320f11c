import Metadata
import StorageModel

/// How often requests have used each tablet, and with which others. Dropped tablets stay in until the process ends.
package struct TabletUses {
  package struct Counts {
    package var reads: UInt64 = 0
    package var writes: UInt64 = 0
    /// Uses that were not the only one of their statement and transaction.
    package var tied: UInt64 = 0
    /// How often it was used after each other tablet. Only a few are counted.
    fileprivate var partners: [TabletID: UInt64] = [:]

    package var partner: (id: TabletID, count: UInt64)? {
      partners.max { ($0.value, $0.key) < ($1.value, $1.key) }.map { ($0.key, $0.value) }
    }
  }

  fileprivate static let maximumPartners = 8

  package private(set) var counts: [TabletID: Counts] = [:]

  package init() {}

  /// Counts a request.
  ///
  /// - Parameters:
  ///   - last: the tablet that its transaction has used last here.
  ///   - isInTransaction: other requests may belong to it.
  mutating func add(_ uses: [RequestShape.Use], after last: inout TabletID?, isInTransaction: Bool) {
    let isTied = isInTransaction || uses.count != 1
    for use in uses {
      let tablet = use.tablet.id
      counts[tablet, default: Counts()].add(
        isWrite: use.needsOnlyCopy, isTied: isTied, after: last == tablet ? nil : last)
      last = tablet
    }
  }
}

extension TabletUses.Counts {
  fileprivate mutating func add(isWrite: Bool, isTied: Bool, after other: TabletID?) {
    if isWrite { writes &+= 1 } else { reads &+= 1 }
    if isTied { tied &+= 1 }
    guard let other else { return }
    if partners[other] == nil, partners.count == TabletUses.maximumPartners,
      let rarest = partners.min(by: { $0.value < $1.value })
    {
      partners[rarest.key] = nil
    }
    partners[other, default: 0] &+= 1
  }
}
