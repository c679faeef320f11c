import Metadata

/// Every object that the records so far have named: what it was called, what it belongs to, and when it lived.
package struct ObjectRegister: Sendable {
  /// One object that had a name.
  package struct Life: Sendable, Equatable {
    package var identity: ObjectIdentity
    /// The record that created it; nil if that is before the history.
    package var createdAt: UInt64?
    /// The record that dropped it; nil while it exists.
    package var droppedAt: UInt64?

    package init(_ identity: ObjectIdentity, createdAt: UInt64?, droppedAt: UInt64?) {
      (self.identity, self.createdAt, self.droppedAt) = (identity, createdAt, droppedAt)
    }
  }

  private struct Name {
    var since: UInt64
    /// The schema, or the table of a trigger or policy.
    var containerID: ObjectID?
    var text: String
  }

  private struct Entry {
    var kind: ObjectKind
    var life: Life
    var names: [Name] = []
    var owners: [ObjectIdentity] = []
    var parts: [ObjectIdentity] = []
  }

  private var entries: [ObjectIdentity: Entry] = [:]
  /// By any name that they had, in lower case.
  private var named: [String: [ObjectIdentity]] = [:]
  /// By record and event: objects that it concerns without naming them.
  private var implied: [UInt64: [Int: [ObjectIdentity]]] = [:]
  /// For each open transaction, what its definitions concern, each with the last record that does.
  private var pending: [GlobalTransactionID: [ObjectIdentity: UInt64]] = [:]

  package init() {}

  var count: Int { entries.count }

  // MARK: Learning

  /// Adds the objects of an image, for a history that does not reach back to their creation.
  package mutating func add(_ image: Image) {
    var events = SnapshotEvents(image)
    while let some = events.take(1024) { for defined in some.compactMap(\.definedObject) { learn(defined, at: 0) } }
    for topic in image.notes.keys { learn(DefinedObject(.topic, .topic(topic), topic), at: 0) }
  }

  /// Whether the outcome of a transaction may concern objects that it has defined.
  var hasOpenDefinitions: Bool { !pending.isEmpty }

  package mutating func learn(_ record: Record) {
    for (ordinal, event) in record.events.enumerated() {
      // A topic is the same with each further note.
      if case .noteRecorded(let topic, _) = event, entries[.topic(topic)]?.life.createdAt != nil { continue }
      let effect = event.effect
      var others = requalified(by: event)
      if let defined = effect.defined {
        let isNew = entries[defined.identity] == nil || effect.isCreation
        learn(defined, at: record.index)
        if isNew, entries[defined.identity]?.life.createdAt == nil, effect.isCreation || defined.kind.beginsByUse {
          entries[defined.identity]?.life.createdAt = record.index
        }
      }
      if let ended = effect.ended, let entry = entries[ended] {
        others = entry.parts.filter { entries[$0]?.kind.endsWithOwner == true && entries[$0]?.life.droppedAt == nil }
        for identity in [ended] + others { entries[identity]?.life.droppedAt = record.index }
      }
      if case .transaction(let step) = event { others = undone(by: step, at: record.index) }
      if !others.isEmpty { implied[record.index, default: [:]][ordinal] = others }
    }
  }

  private mutating func learn(_ defined: DefinedObject, at index: UInt64) {
    let identity = defined.identity
    var entry =
      entries.removeValue(forKey: identity)
      ?? Entry(kind: defined.kind, life: Life(identity, createdAt: nil, droppedAt: nil))
    entry.life.droppedAt = nil
    if entry.names.last?.text != defined.name || entry.names.last?.containerID != defined.schemaID {
      if !entry.names.contains(where: { $0.text == defined.name }) {
        named[defined.name.lowercased(), default: []].append(identity)
      }
      entry.names.append(Name(since: index, containerID: defined.schemaID, text: defined.name))
    }
    for owner in defined.owners where !entry.owners.contains(owner) {
      entry.owners.append(owner)
      entries[owner]?.parts.append(identity)
    }
    entries[identity] = entry
  }

  /// The objects that get another qualified name, because the event renames their schema.
  private func requalified(by event: Event) -> [ObjectIdentity] {
    guard case .schemaAltered(let schema) = event, entries[.object(schema.id)]?.names.last?.text != schema.name else {
      return []
    }
    return entries.values.filter { $0.names.last?.containerID == schema.id && $0.life.droppedAt == nil }.map(
      \.life.identity)
  }

  /// The objects whose definitions the event rolls back. A commit repeats its definitions in its own record.
  private mutating func undone(by event: TransactionEvent, at index: UInt64) -> [ObjectIdentity] {
    switch event {
    case .definitionsAdded(let id, let events):
      for subject in events.flatMap(\.subjects) { pending[id, default: [:]][subject] = index }
      return []
    case .definitionsUndone(let id, let savepoint): return pending[id]?.filter { $0.value > savepoint }.map(\.key) ?? []
    case .decided(let id, let outcome, _):
      guard !pending.isEmpty, let subjects = pending.removeValue(forKey: id), outcome == .abort else { return [] }
      return Array(subjects.keys)
    case .resolved, .settled: return []
    }
  }

  // MARK: Events

  /// What an event of a learned record concerns.
  func subjects(ofEvent ordinal: Int, in record: Record) -> [ObjectIdentity] {
    let named = record.events[ordinal].subjects
    return implied[record.index]?[ordinal].map { named + $0 } ?? named
  }

  /// The places of those lives that an event concerns, by itself or by what belongs to them.
  func lives(among lives: [ObjectIdentity], touchedBy ordinal: Int, in record: Record) -> [Int] {
    let reached = closure(of: subjects(ofEvent: ordinal, in: record), along: \.owners)
    return lives.indices.filter { reached.contains(lives[$0]) }
  }

  /// The objects with all that belongs to them: a table's tablets, indexes, sequences, triggers and partitions; a shard's tablets.
  func members(of identities: [ObjectIdentity]) -> Set<ObjectIdentity> { closure(of: identities, along: \.parts) }

  private func closure(of first: [ObjectIdentity], along next: (Entry) -> [ObjectIdentity]) -> Set<ObjectIdentity> {
    var (reached, open) = (Set<ObjectIdentity>(), first)
    while let identity = open.popLast() {
      if reached.insert(identity).inserted, let entry = entries[identity] { open += next(entry) }
    }
    return reached
  }

  /// The object that an event is about, as it was called then. Tablets and migrations stand for their table.
  func object(of event: Event, at index: UInt64) -> ShownObject? {
    if event.family == .transactions { return nil }
    guard var entry = event.subjects.lazy.compactMap({ entries[$0] }).first else { return nil }
    while entry.kind == .tablet || entry.kind == .migration, let owner = entry.owners.first.flatMap({ entries[$0] }) {
      entry = owner
    }
    return ShownObject(kind: entry.kind, id: "\(entry.life.identity)", name: name(of: entry, at: index))
  }

  // MARK: Names

  private func name(of entry: Entry, at index: UInt64) -> String {
    guard let name = entry.names.last(where: { $0.since <= index }) ?? entry.names.first else { return "" }
    guard let container = name.containerID else { return name.text }
    return (entries[.object(container)].map { self.name(of: $0, at: index) } ?? "\(container)") + "." + name.text
  }

  /// The objects that had the name or have the number, one after another.
  package func lives(of reference: ObjectReference) -> [Life] {
    var found = (named[reference.name.lowercased()] ?? []).filter { identity in
      entries[identity]?.names.contains { $0.text == reference.name && isMeant($0.containerID, by: reference) } == true
    }
    if UInt64(reference.name) != nil, let numbered = ObjectIdentity(reference.kind, reference.name),
      !found.contains(numbered)
    {
      found.append(numbered)
    }
    return found.compactMap { entries[$0] }.filter { $0.kind == reference.kind }.map(\.life)
  }

  private func isMeant(_ container: ObjectID?, by reference: ObjectReference) -> Bool {
    guard let container, reference.kind.isInSchema || reference.kind.isAttached && !reference.schema.isEmpty else {
      return true
    }
    return entries[.object(container)]?.names.contains { $0.text == reference.schema } == true
  }

  /// At least the objects that `object(of:at:)` may call so, in any letter case.
  func objects(shownAs name: String) -> [ObjectIdentity] {
    let lower = name.lowercased()
    let starts = [lower.startIndex] + lower.indices.filter { lower[$0] == "." }.map(lower.index(after:))
    return starts.flatMap { named[String(lower[$0...])] ?? [] }
  }

  /// Why nothing was found, with names like the one asked for.
  package func notFound(_ reference: ObjectReference) -> String {
    func short(_ name: String) -> String { name.hasPrefix("public.") ? String(name.dropFirst(7)) : name }
    let others = entries.values.lazy.filter { $0.kind == reference.kind }.map {
      $0.kind.isAttached ? $0.names.last?.text ?? "" : short(name(of: $0, at: .max))
    }
    let asked = reference.kind.isInSchema ? short("\(reference.schema).\(reference.name)") : reference.name
    let near = NearNames.of(asked, in: Set(others))
    return "There is no \(reference), and never was, as far as the history reaches."
      + (near.isEmpty ? "" : " Did you mean \(near.joined(separator: ", "))?")
  }
}

/// An object as listings of the history name it.
package struct ShownObject: Sendable, Equatable {
  package var kind: ObjectKind
  package var id: String
  /// With its schema, and with the table of a trigger or policy.
  package var name: String

  package init(kind: ObjectKind, id: String, name: String) { (self.kind, self.id, self.name) = (kind, id, name) }
}

extension ObjectKind {
  /// Whether no kind of event tells its creation from a change.
  fileprivate var beginsByUse: Bool { endsWithOwner || [.setting, .topic, .slot, .import].contains(self) }

  /// Whether dropping its table or database drops it without an event.
  fileprivate var endsWithOwner: Bool { isAttached || self == .publication || self == .statistics }
}
