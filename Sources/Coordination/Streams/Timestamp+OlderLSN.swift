import Metadata

// The LSNs of feature levels without an `LSNRange`. They keep the order only while clocks agree.
extension Timestamp {
  /// What each record of the metadata log adds to an LSN. Half of it, 8 s, is the skew of clocks that the order tolerates.
  private static let recordStep: UInt64 = 1 << 24

  /// The LSN of a commit: a number with the order of the timestamps. It is the same for all slots, because PostgreSQL's
  /// subscribers compare the positions of several.
  ///
  /// - Parameter recordMicroseconds: the time of the record at `metadataIndex`; needed only without own microseconds.
  package func lsn(recordMicroseconds: Int64) -> UInt64 {
    metadataIndex &* Self.recordStep
      &+ (microseconds > 0 ? Self.recordStep / 2 &+ microseconds : UInt64(clamping: recordMicroseconds))
  }

  /// An LSN above those of all commits up to this timestamp, and not above those of later ones.
  ///
  /// - Parameter now: the wall clock, for a timestamp without microseconds that is about as recent.
  package func nextLSN(now: Int64) -> UInt64 { lsn(recordMicroseconds: now + Int64(Self.recordStep / 4)) &+ 1 }
}
