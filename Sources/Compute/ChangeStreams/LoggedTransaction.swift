import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Cuts the logged changes of one transaction at their labels, and sorts them.
struct LoggedTransaction {
  /// A tablet on one shard, with one definition.
  struct Source: Hashable {
    var shard: ShardID
    var tablet: TabletID
    /// See `StreamResponse.Piece`.
    var definition: [UInt8]
    var columnCount = 0
  }

  /// Consecutive changes of one source.
  struct Run {
    /// Its place in `sources`.
    var source: Int
    /// In the `ChangeSpool`.
    var range: Range<Int>
    /// See `ChangeLabel`. Changes without a label come first.
    var sequence: UInt64
    var metadataIndex: UInt64
    /// None, or one for each change: see `ChangeLabel.Role.moves`.
    var moves: [UInt64] = []
    var effects = Effects()
  }

  /// What changes may do to unique keys.
  struct Effects {
    var inserts = false
    var deletes = false
    /// A bit for each updated column of the log, modulo 64.
    var updatedColumns: UInt64 = 0
  }

  private(set) var sources: [Source] = []
  private var runs: [Run] = []
  private let usesLabels: Bool
  /// The label of the last change, its first run, and the number of its changes so far.
  private var open = (label: ChangeLabel(sequence: 0), firstRun: 0, count: 0)

  init(usesLabels: Bool) { self.usesLabels = usesLabels }

  /// Takes the next piece, which lies at that offset of the spool. The pieces of a tablet must follow each other.
  mutating func add(_ changes: [UInt8], _ marks: [ChangeMark], of source: Source, at offset: Int) throws(SQLError) {
    if sources.last?.tablet != source.tablet || sources.last?.shard != source.shard { begin(ChangeLabel(sequence: 0)) }
    do { try changes.withUnsafeBytes { try scan($0, usesLabels ? marks[...] : [], source, offset) } } catch {
      throw .lostChanges("changes of tablet \(source.tablet) are damaged")
    }
  }

  /// Takes all runs, in the order in which they were written.
  mutating func takeRuns() -> [Run] {
    begin(ChangeLabel(sequence: 0))
    runs.sort { ($0.sequence, $0.range.lowerBound) < ($1.sequence, $1.range.lowerBound) }
    return exchange(&runs, with: [])
  }

  private mutating func scan(
    _ bytes: UnsafeRawBufferPointer, _ all: ArraySlice<ChangeMark>, _ given: Source, _ offset: Int
  ) throws {
    var (reader, row, marks, source) = (try ChangeReader(bytes), [Range<Int>](), all, given)
    source.columnCount = reader.columnCount
    if sources.last != source { sources.append(source) }
    while case let start = reader.offset, let kind = try reader.nextKind() {
      while let mark = marks.first, mark.offset <= start { begin(marks.removeFirst().label) }
      if !usesLabels { open.label.continueInFormerOrder(with: kind) }
      try reader.nextRow(into: &row)
      if kind == .update { try reader.nextRow(into: &row) }
      add((offset + start)..<(offset + reader.offset))
      let last = runs.count - 1
      if kind == .insert { runs[last].effects.inserts = true }
      if kind == .delete { runs[last].effects.deletes = true }
      for column in row.indices where kind == .update && bytes[row[column].lowerBound] != ChangeFormat.unchangedTag {
        runs[last].effects.updatedColumns |= 1 &<< UInt64(column)
      }
    }
  }

  private mutating func add(_ change: Range<Int>) {
    let number = open.count < open.label.rowNumbers.count ? open.label.rowNumbers[open.count] : 0
    let (sequence, last) = (open.label.role == .statements ? number : open.label.sequence, runs.count - 1)
    if open.count > 0, runs[last].sequence == sequence, runs[last].range.upperBound == change.lowerBound {
      runs[last].range = runs[last].range.lowerBound..<change.upperBound
    } else {
      runs.append(
        Run(source: sources.count - 1, range: change, sequence: sequence, metadataIndex: open.label.metadataIndex))
    }
    if open.label.role == .moves { runs[runs.count - 1].moves.append(number) }
    open.count += 1
  }

  private mutating func begin(_ label: ChangeLabel) {
    // The numbers fit only if each row has logged one change. An update that changes nothing may log none.
    if let first = open.label.rowNumbers.first, open.count != open.label.rowNumbers.count {
      for place in runs.indices.dropFirst(open.firstRun) {
        if open.label.role == .statements { runs[place].sequence = first } else { runs[place].moves = [] }
      }
    }
    open = (label, runs.count, 0)
  }
}
