import Metadata

/// Says which records a search must read, and which of their events it finds. It holds no records.
package struct HistoryIndex: Sendable {
  private enum Key: Hashable {
    case object(ObjectIdentity)
    case kind(String)
    case family(EventFamily)
    case principal(String)
  }

  private typealias Block = RepeatedRecords.Span

  /// Consecutive records with the same keys, as a busy client writes them.
  private struct Run {
    var keys: [Key]
    var isRoutine: Bool
    /// Of its first record.
    var principal: String
    var event: Event?
    var indexes: ClosedRange<UInt64>
  }

  private static let blockRecords = 256

  private var register = ObjectRegister()
  private var names: ObjectNames
  private var drops = FormerDrops()
  private var routine: [Key: IndexRanges] = [:]
  private var others: [Key: IndexRanges] = [:]
  /// The latest records. They are not yet in `routine` or `others`.
  private var run: Run?
  private var blocks: [Block] = []
  /// By the record that they are about.
  private var notes: [UInt64: [UInt64]] = [:]
  private var isComplete = false

  /// - Parameter image: names the objects whose creation is before the first record.
  package init(_ image: Image) {
    register.add(image)
    names = ObjectNames(image)
    drops.learn(image)
  }

  package var lastIndex: UInt64 { blocks.last?.indexes.upperBound ?? 0 }

  /// Grows with its memory.
  package var size: Int { register.count * 20 + blocks.count + notes.count }

  /// Adds the next record. Earlier ones are ignored.
  package mutating func add(_ logged: Record) {
    guard logged.index > lastIndex else { return }
    if repeatsRun(logged.soleEvent, by: logged.principal) { extendRun(through: logged.index) } else { learn(logged) }
    addToBlock(Block(index: logged.index, time: logged.timeMicroseconds))
  }

  /// Adds those of the records that come next, if they teach nothing new. `lastIndex` shows whether it did.
  package mutating func add(_ repeated: RepeatedRecords) {
    guard repeatsRun(repeated.event, by: repeated.principal) else { return }
    while let last = blocks.last,
      let span = repeated.span(after: lastIndex, limit: Self.blockRecords - last.count % Self.blockRecords)
    {
      extendRun(through: span.indexes.upperBound)
      addToBlock(span)
    }
  }

  /// Whether a record with only this event teaches nothing new, and has the keys of the run. Under load, most are such.
  private func repeatsRun(_ event: Event?, by principal: String) -> Bool {
    guard let event, !register.hasOpenDefinitions, let first = run?.event else { return false }
    return run!.principal == principal && event.repeats(first)
  }

  private mutating func extendRun(through index: UInt64) {
    names.pass(index)
    run!.indexes = run!.indexes.lowerBound...index
  }

  private mutating func learn(_ logged: Record) {
    let record = drops.typed(logged)
    drops.learn(logged)
    if blocks.isEmpty { isComplete = record.previousIndex == 0 }
    let (index, isRoutine) = (record.index, record.isRoutine)
    register.learn(record)
    names.learn(record)
    let keys = keys(of: record)
    if let run, run.isRoutine == isRoutine, run.keys == keys {
      self.run?.indexes = run.indexes.lowerBound...index
    } else {
      endRun()
      run = Run(
        keys: keys, isRoutine: isRoutine, principal: record.principal,
        event: record.events.count == 1 ? record.events[0] : nil, indexes: index...index)
    }
    if let cause = record.cause, record.events.contains(where: { $0.family == .notes }) {
      notes[cause, default: []].append(index)
    }
  }

  private mutating func addToBlock(_ records: Block) {
    guard let last = blocks.last, last.count < Self.blockRecords else { return blocks.append(records) }
    blocks[blocks.count - 1].extend(by: records)
  }

  private func keys(of record: Record) -> [Key] {
    var keys: [Key] = []
    keys.reserveCapacity(8)
    keys.append(.principal(record.shownPrincipal))
    for (ordinal, event) in record.events.enumerated() {
      if ordinal > 0, case .transaction(.resolved) = event, event.repeats(record.events[ordinal - 1]) { continue }
      for kind in event.searchedKinds { keys.append(.kind(kind)) }
      keys.append(.family(event.family))
      for subject in register.subjects(ofEvent: ordinal, in: record) { keys.append(.object(subject)) }
    }
    return keys
  }

  private mutating func endRun() {
    guard let run = run.take() else { return }
    for key in run.keys {
      if run.isRoutine {
        routine[key, default: .init()].append(run.indexes)
      } else {
        others[key, default: .init()].append(run.indexes)
      }
    }
  }

  /// The head of the answer, and at least the indexes of the records that it has.
  package mutating func plan(_ query: HistoryQuery, present: Image) -> (head: HistoryHead, candidates: IndexRanges) {
    endRun()
    names.image = present
    var head = HistoryHead()
    head.isComplete = isComplete
    let selection = query.selection
    let (since, until) = (selection.since ?? .min, selection.until ?? .max)
    var candidates = IndexRanges(
      blocks.filter { $0.times.upperBound >= since && $0.times.lowerBound <= until }.map(\.indexes)
    )
    .intersection(IndexRanges(query.from <= query.to ? [query.from...query.to] : []))
    func require(_ keys: some Sequence<Key>) {
      let found = keys.flatMap { (others[$0]?.ranges ?? []) + (query.skipsRoutine ? [] : routine[$0]?.ranges ?? []) }
      candidates = candidates.intersection(IndexRanges(found))
    }
    if let object = query.object {
      head.lives = register.lives(of: object)
      if head.lives.isEmpty { head.notFound = register.notFound(object) }
      require(register.members(of: head.lives.map(\.identity)).map(Key.object))
    }
    if !query.names.isEmpty { require(register.members(of: query.names.flatMap(register.objects)).map(Key.object)) }
    if !selection.kinds.isEmpty {
      require(
        Event.kinds.filter { selection.kinds.contains($0.lowercased()) }.map(Key.kind)
          + selection.kinds.compactMap(EventFamily.init).map(Key.family))
    }
    if selection.principal != nil {
      require(
        Set(others.keys).union(routine.keys).filter {
          if case .principal(let name) = $0 { selection.admits(name) } else { false }
        })
    }
    if query.skipsRoutine { require(EventFamily.allCases.map(Key.family)) }
    return (head, candidates)
  }

  /// What a search finds in a record that was added; nil: nothing.
  package func find(_ query: HistoryQuery, _ head: HistoryHead, in logged: Record) -> FoundRecord? {
    guard !query.skipsRoutine || !logged.isRoutine else { return nil }
    var found = FoundRecord(drops.typed(logged), events: [], notes: notes[logged.index] ?? [])
    let (record, lives) = (found.record, head.lives.map(\.identity))
    for ordinal in query.selection.places(in: record) {
      let touched = lives.isEmpty ? [] : register.lives(among: lives, touchedBy: ordinal, in: record)
      guard query.object == nil || !touched.isEmpty else { continue }
      let event = record.events[ordinal]
      let object = register.object(of: event, at: record.index)
      guard query.names.isEmpty || query.names.contains(where: { $0.lowercased() == object?.name.lowercased() }) else {
        continue
      }
      let text = query.withTexts ? RecordText.text(of: event, in: record, names) : ""
      found.events.append(FoundEvent(ordinal: ordinal, lives: touched, object: object, text: text))
    }
    return found.events.isEmpty ? nil : found
  }
}
