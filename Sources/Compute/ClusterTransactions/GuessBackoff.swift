import Metadata

/// Pauses guessed snapshots for queries whose guesses often fail. A query is known by its first tablet.
package struct GuessBackoff {
  /// A failed guess costs about as much as two good ones save.
  private static let missDebt = 2
  private static let maximumDebt = 8
  private static let pauseNanoseconds: UInt64 = 200_000_000

  private var debts: [TabletID: (amount: Int, notedAt: UInt64)] = [:]

  package func allows(_ tablet: TabletID, now: UInt64) -> Bool {
    debts[tablet].map { $0.amount < Self.maximumDebt || now >= $0.notedAt + Self.pauseNanoseconds } ?? true
  }

  package mutating func note(_ tablet: TabletID, isHit: Bool, now: UInt64) {
    let amount = min(Self.maximumDebt, (debts[tablet]?.amount ?? 0) + (isHit ? -1 : Self.missDebt))
    debts[tablet] = amount > 0 ? (amount, now) : nil
  }
}
