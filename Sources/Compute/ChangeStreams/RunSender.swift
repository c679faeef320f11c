import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// Sends the changes that a transaction has made with one catalog. It joins the halves of moved rows, and applies `ChangeOrder` to the
/// tables that need it.
@LoopActor
final class RunSender {
  typealias Run = LoggedTransaction.Run
  /// Where a change is in the spool.
  private typealias Place = (offset: Int, lengthBytes: UInt32, source: UInt32)

  private let runs: ArraySlice<Run>
  private let sources: [LoggedTransaction.Source]
  private let decoder: CommitDecoder
  /// Of the published sources.
  private var shapes: [Int: ChangeEncoder.Shape] = [:]
  private var order = ChangeOrder()
  /// For each change of `order`. A moved row has a second one.
  private var places: [(first: Place, arrival: Place?)] = []
  /// The changes of rows that have not arrived yet, by the numbers of their moves.
  private var departures: [UInt64: Int] = [:]

  init(_ runs: ArraySlice<Run>, _ sources: [LoggedTransaction.Source], _ decoder: CommitDecoder) {
    (self.runs, self.sources, self.decoder) = (runs, sources, decoder)
  }

  func run() async throws(SQLError) {
    for run in runs where shapes[run.source] == nil {
      shapes[run.source] = try decoder.encoder.shape(of: sources[run.source], in: decoder.commit)
    }
    let (targets, encoder) = (runs.count > 1 ? orderedTargets : [], decoder.encoder)
    var ends: ArraySlice<Int> = []
    for run in runs where !targets.isEmpty {
      guard let shape = shapes[run.source], targets.contains(shape.targetID) else { continue }
      try await note(run, shape)
      ends.append(places.count)
    }
    departures = [:]
    order.seal()
    for run in runs {
      guard let shape = shapes[run.source] else { continue }
      if targets.contains(shape.targetID) {
        try await sendOrdered(below: ends.removeFirst())
      } else {
        for change in try await read(run.range, of: run.source) {
          decoder.send(try await encoder.messages(change, .whole, shape))
        }
      }
    }
  }

  /// The tables in which rows move, or keys may pass between tablets. The order within one tablet is valid.
  private var orderedTargets: Set<UInt32> {
    var uses: [UInt32: (tablet: TabletID, hasOthers: Bool, takes: Bool, gives: Bool, isAltered: Bool)] = [:]
    var targets: Set<UInt32> = []
    for run in runs {
      guard let shape = shapes[run.source] else { continue }
      if !run.moves.isEmpty { targets.insert(shape.targetID) }
      guard !shape.uniqueKeys.isEmpty else { continue }
      let source = sources[run.source]
      let shift = source.columnCount - shape.written.attributeCount - 1
      let updatesKey = shape.uniqueKeys.contains {
        $0.inputs.contains { run.effects.updatedColumns &>> ($0 + shift) & 1 == 1 }
      }
      var use = uses[shape.targetID] ?? (source.tablet, false, false, false, false)
      if source.tablet != use.tablet { use.hasOthers = true }
      if updatesKey || run.effects.inserts { use.takes = true }
      if updatesKey || run.effects.deletes { use.gives = true }
      // Below feature level 29, DDL may lie between the runs, so that rows cannot be recognized.
      if !source.definition.isEmpty, run.metadataIndex == 0 { use.isAltered = true }
      uses[shape.targetID] = use
    }
    for (id, use) in uses where use.hasOthers && use.takes && use.gives && !use.isAltered { targets.insert(id) }
    return targets
  }

  private func note(_ run: Run, _ shape: ChangeEncoder.Shape) async throws(SQLError) {
    var (offset, moves) = (run.range.lowerBound, run.moves[...])
    for change in try await read(run.range, of: run.source) {
      let (place, move): (Place, UInt64) = (
        (offset, UInt32(change.lengthBytes), UInt32(run.source)), moves.popFirst() ?? 0
      )
      offset += change.lengthBytes
      var rows: [ChangeOrder.Row?] = [nil, nil]
      for case (let side, let values?) in [change.old, change.new].enumerated() {
        let tablet = StoredValue.integer(Int64(truncatingIfNeeded: sources[run.source].tablet.rawValue))
        rows[side] = ChangeOrder.Row(identity: (values + [tablet, change.hiddenKey]).hashValue, keys: [])
        for key in shape.uniqueKeys where key.mayDiffer(in: change) {
          if let hash = try await key.hash(of: values, decoder.encoder.expressions) { rows[side]?.keys.append(hash) }
        }
      }
      let number = (change.old == nil ? departures.removeValue(forKey: move) : nil) ?? order.begin(from: rows[0])
      if number == places.count { places.append((place, nil)) } else { places[number].arrival = place }
      if let new = rows[1] { order.complete(number, with: new) } else if move > 0 { departures[move] = number }
    }
  }

  private func sendOrdered(below end: Int) async throws(SQLError) {
    while let (number, part) = order.next(below: end) {
      let (first, arrival) = places[number]
      guard let shape = shapes[Int(first.source)], var change = try await read(first) else { continue }
      if let arrival { change.new = try await read(arrival)?.new }
      decoder.send(try await decoder.encoder.messages(change, part, shape))
    }
  }

  private func read(_ place: Place) async throws(SQLError) -> RowChange? {
    try await read(place.offset..<(place.offset + Int(place.lengthBytes)), of: Int(place.source)).first
  }

  private func read(_ range: Range<Int>, of source: Int) async throws(SQLError) -> [RowChange] {
    guard let table = shapes[source]?.written else { return [] }
    try await decoder.receiver.serve(waits: false)
    return try await RowChange.all(
      ChangeFormat.header(columnCount: sources[source].columnCount) + decoder.spool.read(range), of: table)
  }
}
