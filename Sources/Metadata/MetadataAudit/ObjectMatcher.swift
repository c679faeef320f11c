import Metadata

/// Finds, record by record, the events that concern an object named by an operator: those about itself and those about
/// what belongs to it (a table's tablets, indexes, owned sequences and partitions; a shard's tablets).
///
/// Several objects may have had the name, one after another: each is a life of its own, by its id.
package struct ObjectMatcher: Sendable {
  /// An event of a record that belongs to a life.
  package struct Touch: Sendable, Equatable {
    /// Position in `lives`.
    package var life: Int
    /// Position in the record's events.
    package var event: Int
    package init(life: Int, event: Int) {
      self.life = life
      self.event = event
    }
  }

  package let reference: ObjectReference
  /// The objects that had the name, in the order found.
  package private(set) var lives: [ObjectIdentity] = []
  /// Names of other objects of the same kind, to suggest for a misspelled one.
  package private(set) var otherNames: Set<String> = []

  /// The lives to which an object belongs.
  private var members: [ObjectIdentity: [Int]] = [:]
  private var schemaNames: [ObjectID: String] = [:]
  /// For each open transaction, the lives that its definitions concern, each with the last record that does.
  private var pending: [GlobalTransactionID: [Int: UInt64]] = [:]

  /// - Parameters:
  ///   - image: the current one, or the one before the first record. An object with the name is a life, with all that
  ///     belongs to it.
  ///   - known: lives already known from an earlier pass.
  package init(_ reference: ObjectReference, image: Image, known: [ObjectIdentity] = []) {
    self.reference = reference
    for identity in known { begin(identity) }
    add(image)
  }

  /// Adds the image's objects with this name, and what belongs to them.
  package mutating func add(_ image: Image) {
    for schema in image.schemas.values { schemaNames[schema.id] = schema.name }
    var events = SnapshotEvents(image)
    while let some = events.take(1024) { for event in some { _ = learn(event) } }
    for topic in image.notes.keys { _ = learn(.noteRecorded(topic: topic, content: [])) }
  }

  /// The events of the next record that concern the object, in order.
  package mutating func take(_ record: Record) -> [Touch] {
    var touches: [Touch] = []
    for (position, event) in record.events.enumerated() {
      var touched = learn(event)
      if case .transaction(let step) = event { touched = follow(step, touching: touched, at: record.index) }
      for life in touched { touches.append(Touch(life: life, event: position)) }
    }
    return touches
  }

  /// Adds the lives whose definitions the event rolls back. A commit repeats its definitions in its own record.
  private mutating func follow(_ event: TransactionEvent, touching touched: [Int], at index: UInt64) -> [Int] {
    var undone: [Int: UInt64] = [:]
    switch event {
    case .definitionsAdded(let id, _):
      for life in touched { pending[id, default: [:]][life] = index }
    case .definitionsUndone(let id, let savepoint):
      undone = pending[id]?.filter { $0.value > savepoint } ?? [:]
    case .decided(let id, let outcome, _):
      if let lives = pending.removeValue(forKey: id), outcome == .abort { undone = lives }
    case .resolved, .settled: break
    }
    return Set(touched).union(undone.keys).sorted()
  }

  /// Lives that the event concerns; also registers new objects.
  private mutating func learn(_ event: Event) -> [Int] {
    if case .schemaCreated(let schema) = event { schemaNames[schema.id] = schema.name }
    let defined = event.definedObject
    if let defined, defined.kind == reference.kind {
      if isMeant(defined) {
        begin(defined.identity)
      } else if otherNames.count < Self.maximumNames {
        otherNames.insert(name(of: defined))
      }
    }
    var touched: Set<Int> = []
    for subject in event.subjects { touched.formUnion(members[subject] ?? []) }
    if let defined {
      let owned = defined.owners.flatMap { members[$0] ?? [] }
      for life in owned where !(members[defined.identity] ?? []).contains(life) {
        members[defined.identity, default: []].append(life)
      }
    }
    return touched.sorted()
  }

  private static let maximumNames = 100_000

  private mutating func begin(_ identity: ObjectIdentity) {
    guard !lives.contains(identity) else { return }
    members[identity, default: []].append(lives.count)
    lives.append(identity)
  }

  private func name(of defined: DefinedObject) -> String {
    guard let schema = defined.schemaID.map({ schemaNames[$0] ?? "\($0)" }) else { return defined.name }
    return schema == "public" ? defined.name : "\(schema).\(defined.name)"
  }

  private func isMeant(_ defined: DefinedObject) -> Bool {
    if reference.name == "\(defined.identity)", UInt64(reference.name) != nil { return true }
    guard defined.name == reference.name else { return false }
    guard reference.isRelation else { return true }
    return defined.schemaID.flatMap { schemaNames[$0] } == reference.schema
  }

  /// Why nothing was found, with names like the one asked for.
  package var notFound: String {
    let asked =
      reference.isRelation && reference.schema != "public" ? "\(reference.schema).\(reference.name)" : reference.name
    let near = NearNames.of(asked, in: otherNames.sorted())
    return "There is no \(reference), and never was, as far as the history reaches."
      + (near.isEmpty ? "" : " Did you mean \(near.joined(separator: ", "))?")
  }
}
