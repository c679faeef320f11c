import Raft

/// The contents of a log's directory.
package struct RecoveredLog: Sendable {
  /// The owner of the log and the directory's id.
  package var identity: LogIdentity
  /// Term and vote.
  package var hardState = HardState()
  /// The position that the log had promised to hold, while it does not.
  package var promised: LogPosition?
  /// The log's start and latest snapshot.
  package var base: LogBase
  /// The term of every entry.
  package var terms: TermIndex
  /// The configurations after the base, in order.
  package var configurations: [(index: UInt64, configuration: Configuration)] = []
  /// The positions of the entries.
  package var positions = EntryPositions()
  /// The segments, oldest first.
  package var segments: [LiveSegment] = []
  /// Spare files for later segments.
  package var spares: [String] = []
  /// Segments that were dropped from the log and kept.
  package var archive = LogArchive()
  /// The highest segment number ever used.
  package var lastSegment: UInt64 = 0
  /// Where the next batch goes in the last segment; nil: start a new segment.
  package var endOffset: Int?
  /// Where the last segment ends.
  package var previousEndOffset = 0
  /// Damaged regions.
  package var damages: [LogDamage] = []
  /// The valid entries lost to damage; nil if none.
  package var loss: LogLoss?
  /// Records that make the loss durable; written before anything else.
  var repairs: [LogWrite] = []
  var stateFile: StateFile
  var stateWrites: UInt64 = 0
  var wasClosed = false
  /// Of the last segment so far; nil if it is damaged, or the log keeps none.
  var openIndex: SegmentIndex?

  /// The part that consensus needs.
  package var forRaft: Raft.Recovered {
    var recovered = Raft.Recovered(
      hardState: hardState, snapshot: base.snapshot, terms: terms, baseConfiguration: base.base.configuration,
      configurations: configurations, commitIndex: base.snapshot.index, promised: promised)
    recovered.disk = identity.disk
    return recovered
  }

  /// Whether nothing was ever written.
  package var isNew: Bool { lastSegment == 0 }
}

/// A segment in use.
package struct LiveSegment: Sendable {
  /// Its number; numbers rise.
  package var number: UInt64
  /// Its file.
  package var file: any LogFile
  /// The file's length.
  package var sizeBytes: Int
  /// Its first valid entry; 0 if there is none.
  package var firstIndex: UInt64 = 0
  /// Its last valid entry; 0 if there is none.
  package var lastIndex: UInt64 = 0
}
