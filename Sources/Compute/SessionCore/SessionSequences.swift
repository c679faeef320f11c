import CatalogAccess
import Metadata
import SQLTypes
import SessionModel

/// The sequence values that a session was given.
package struct SessionSequences {
  /// The last value of each sequence, for currval.
  package fileprivate(set) var values: [ObjectID: Int64] = [:]
  /// The sequence that nextval used last, for lastval.
  package fileprivate(set) var last: ObjectID?
  /// The first value of AUTO_INCREMENT that the running statement has generated.
  package var firstOfStatement: Int64?
  /// The last value that the running statement has named for an AUTO_INCREMENT column.
  package var givenInStatement: Int64?
  /// The highest used value of each AUTO_INCREMENT counter that must outlive a rollback of its temporary table.
  package var keptCounters: [ObjectID: Int64] = [:]
  /// The number of calls of nextval and setval.
  private(set) var changeCount: Int64 = 0
  /// The last `SequenceCache.currentOutage` of which the client was warned.
  fileprivate var reportedOutage: UInt64?

  package init() {}

  /// Records a result of nextval.
  package mutating func gave(_ value: Int64, _ id: ObjectID) {
    values[id] = value
    last = id
    changeCount += 1
    used(value, id)
  }

  /// Records a generated or explicit value, if the sequence is one of `keptCounters`.
  package mutating func used(_ value: Int64, _ id: ObjectID) {
    if let highest = keptCounters[id], value > highest { keptCounters[id] = value }
  }

  /// Records a setval, which affects currval but not lastval.
  package mutating func set(_ value: Int64, _ id: ObjectID) { (values[id], changeCount) = (value, changeCount + 1) }
}

extension SessionState {
  /// The claims for which the caller is about to take or skip values of this sequence.
  package func claims(on id: ObjectID) -> [SequenceCache.Claim] {
    if !claimedSequences.contains(where: { $0.id == id }) {
      claimedSequences.append((id, sequences.values[id], sequences.last))
    }
    return sequenceClaims
  }

  /// Returns the number of values.
  @discardableResult
  func giveBackValues(of claim: SequenceCache.Claim) -> Int64 {
    claimedSequences.reduce(0) { $0 &+ services.sequences.giveBack($1.id, for: claim) }
  }

  /// Lets the next run of the client's statement draw the same values. The first run must have been undone.
  package func giveBackStatementValues() {
    giveBackValues(of: sequenceClaims[0])
    for (id, value, last) in claimedSequences.reversed() { (sequences.values[id], sequences.last) = (value, last) }
    (sequences.firstOfStatement, sequences.givenInStatement) = (nil, nil)
  }

  /// Records a value from the loop's `SequenceCache`. Warns once per outage if the log could not confirm its order.
  package func took(_ value: Int64, ofSequence id: ObjectID) {
    sequences.gave(value, id)
    guard let outage = services.sequences.currentOutage, outage != sequences.reportedOutage else { return }
    sequences.reportedOutage = outage
    report(
      .warning(
        .warning, "no meta node answers, so generated values may be lower than earlier ones of other sessions",
        detail: "The values of sequences and AUTO_INCREMENT are still unique."))
  }
}
