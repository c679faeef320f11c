import Metadata
import SQLTypes

/// Sequences: their definitions, and the values taken from them.
struct SequenceDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func createSequence(_ draft: SequenceDraft) throws(Rejection) {
    try decision.checkNewRelation(draft.name, in: draft.schemaID)
    try decision.checkRole(draft.ownerID)
    var sequence = SequenceDefinition(
      id: decision.nextID, schemaID: draft.schemaID, name: draft.name, ownerID: draft.ownerID, type: .int8, start: 1,
      increment: 1, minimum: 1, maximum: .max)
    try apply(draft.options, to: &sequence, isNew: true)
    decision.emit(.sequenceCreated(sequence))
  }

  func alterSequence(_ id: ObjectID, _ options: SequenceOptions) throws(Rejection) {
    var sequence = try decision.sequence(id)
    let old = sequence
    if options.owner != nil, let table = sequence.ownerTableID.flatMap({ decision.image.tables[$0] }),
      table.columns.contains(where: { $0.sequenceID == id && $0.identity != nil })
    {
      throw Rejection(
        .featureNotSupported, "cannot change ownership of identity sequence",
        detail: "Sequence \"\(sequence.name)\" is linked to table \"\(table.name)\".")
    }
    try apply(options, to: &sequence, isNew: false)
    if sequence != old { decision.emit(.sequenceAltered(sequence)) }
    if options.owner != nil { try linkSerialColumn(to: sequence) }
    if options.restart != nil, decision.committed?.sequences[id] != nil {
      try restart(sequence, at: sequence.resumesAt)
    }
  }

  /// Makes a column serial if it owns the sequence and has the next value as its default, which is how dumps write it.
  func linkSerialColumn(to sequence: SequenceDefinition) throws(Rejection) {
    guard decision.image.featureLevel >= FeatureLevel.moreDefinitions,
      let owner = sequence.ownerTableID.flatMap({ decision.image.tables[$0] }),
      owner.columns.indices.contains(sequence.ownerColumn - 1), let schema = decision.image.schemas[sequence.schemaID]
    else { return }
    let qualified = quotedIdentifier(schema.name) + "." + quotedIdentifier(sequence.name)
    let defaults: [String?] = [
      AlterTableDecider(decision).nextValue(of: sequence), "nextval(\(quotedLiteral(qualified))::regclass)",
    ]
    let place = sequence.ownerColumn - 1
    for id in decision.family(of: owner.id) {
      guard let column = decision.image.tables[id]?.columns[place], column.sequenceID == nil,
        defaults.contains(column.defaultExpression)
      else { continue }
      try decision.alter(id, changesTablets: false) { $0.columns[place].sequenceID = sequence.id }
    }
  }

  /// Begins again with a value. In a transaction, a sequence from which others take values is replaced by a new one with
  /// the commit: they go on until then, and a rollback leaves it as it is.
  func restart(_ sequence: SequenceDefinition, at value: Int64) throws(Rejection) {
    let old = sequence.id
    guard decision.committed?.sequences[old] != nil else {
      return decision.emit(.sequenceValueSet(old, last: nil, resumesAt: value))
    }
    var new = sequence
    new.id = decision.nextID
    (new.lastReserved, new.resumesAt) = (nil, value)
    let comments = decision.image.comments[old] ?? []
    let grants = decision.image.grants[old] ?? []
    decision.emit(.sequenceDropped(old))
    decision.emit(.sequenceCreated(new))
    for var grant in grants {
      grant.objectID = new.id
      decision.emit(.privilege(.changed(grant)))
    }
    for var comment in comments {
      comment.objectID = new.id
      decision.emit(.commentChanged(comment))
    }
    let fed = decision.image.tables.values.filter { $0.columns.contains { $0.sequenceID == old } }
    for table in fed.sorted(by: { $0.id < $1.id }) {
      try decision.alter(table.id, changesTablets: false) { table in
        for place in table.columns.indices where table.columns[place].sequenceID == old {
          table.columns[place].sequenceID = new.id
        }
      }
    }
  }

  func reserveSequence(_ id: ObjectID, _ count: Int64) throws(Rejection) {
    let sequence = try decision.sequence(id)
    guard count > 0 else { throw Rejection(.invalidParameterValue, "cannot reserve \(count) values") }
    let isAscending = sequence.increment > 0
    var first = sequence.resumesAt
    if let last = sequence.lastReserved {
      let (next, isOverflow) = last.addingReportingOverflow(sequence.increment)
      first = next
      if isOverflow || next > sequence.maximum || next < sequence.minimum {
        guard sequence.isCycle else {
          let (word, limit) =
            isAscending ? ("maximum", sequence.maximum) : ("minimum", sequence.minimum)
          throw Rejection(
            .sequenceGeneratorLimitExceeded,
            "nextval: reached \(word) value of sequence \"\(sequence.name)\" (\(limit))")
        }
        first = isAscending ? sequence.minimum : sequence.maximum
      }
    }
    // Distances as unsigned numbers, which can hold the distance from the lowest to the highest int8.
    let room =
      isAscending
      ? UInt64(bitPattern: sequence.maximum &- first) : UInt64(bitPattern: first &- sequence.minimum)
    let steps = min(UInt64(count - 1), room / sequence.increment.magnitude)
    let last = first &+ Int64(bitPattern: steps) &* sequence.increment
    decision.emit(.sequenceReserved(id, first: first, last: last, count: Int64(steps) + 1))
  }

  func setSequenceValue(_ id: ObjectID, _ value: Int64, _ isCalled: Bool) throws(Rejection) {
    let sequence = try decision.sequence(id)
    guard (sequence.minimum...sequence.maximum).contains(value) else {
      throw Rejection(
        .numericValueOutOfRange,
        "setval: value \(value) is out of bounds for sequence \"\(sequence.name)\" "
          + "(\(sequence.minimum)..\(sequence.maximum))")
    }
    decision.emit(
      .sequenceValueSet(
        id, last: isCalled ? value : nil, resumesAt: isCalled ? sequence.resumesAt : value))
  }

  /// Applies the options, with defaults for a new one (`init_params` in PostgreSQL's sequence.c, with its messages).
  func apply(
    _ options: SequenceOptions, to sequence: inout SequenceDefinition, isNew: Bool
  ) throws(Rejection) {
    if let type = options.type {
      guard let limits = Self.limits[type.oid] else {
        throw Rejection(.invalidParameterValue, "sequence type must be smallint, integer, or bigint")
      }
      // ALTER SEQUENCE AS keeps limits that were set explicitly, and replaces those of the old type.
      let old = Self.limits[sequence.type.oid] ?? limits
      if sequence.increment > 0, sequence.maximum == old.upperBound { sequence.maximum = limits.upperBound }
      if sequence.increment < 0, sequence.minimum == old.lowerBound { sequence.minimum = limits.lowerBound }
      sequence.type = type.base
    }
    if let increment = options.increment {
      guard increment != 0 else { throw Rejection(.invalidParameterValue, "INCREMENT must not be zero") }
      sequence.increment = increment
    }
    try applyLimits(options, to: &sequence, isNew: isNew)
    if let start = options.start {
      sequence.start = start
    } else if isNew {
      sequence.start = sequence.increment > 0 ? sequence.minimum : sequence.maximum
    }
    try checkInside(sequence.start, "START", sequence)
    if isNew { sequence.resumesAt = sequence.start }
    switch options.restart {
    case .atStart: (sequence.lastReserved, sequence.resumesAt) = (nil, sequence.start)
    case .at(let value): (sequence.lastReserved, sequence.resumesAt) = (nil, value)
    case nil: break
    }
    try checkInside(sequence.lastReserved ?? sequence.resumesAt, "RESTART", sequence)
    if let cache = options.cache {
      guard cache > 0 else {
        throw Rejection(.invalidParameterValue, "CACHE (\(cache)) must be greater than zero")
      }
      sequence.cache = cache
    }
    if let isCycle = options.isCycle { sequence.isCycle = isCycle }
    if let owner = options.owner { try applyOwner(owner, to: &sequence) }
  }

  private static let limits: [UInt32: ClosedRange<Int64>] = [
    SQLType.int2.oid: Int64(Int16.min)...Int64(Int16.max),
    SQLType.int4.oid: Int64(Int32.min)...Int64(Int32.max),
    SQLType.int8.oid: Int64.min...Int64.max,
  ]

  private func applyLimits(
    _ options: SequenceOptions, to sequence: inout SequenceDefinition, isNew: Bool
  ) throws(Rejection) {
    let limits = Self.limits[sequence.type.oid] ?? Int64.min...Int64.max
    let isAscending = sequence.increment > 0
    switch options.maximum {
    case .value(let value): sequence.maximum = value
    case .standard: sequence.maximum = isAscending ? limits.upperBound : -1
    case nil: if isNew { sequence.maximum = isAscending ? limits.upperBound : -1 }
    }
    switch options.minimum {
    case .value(let value): sequence.minimum = value
    case .standard: sequence.minimum = isAscending ? 1 : limits.lowerBound
    case nil: if isNew { sequence.minimum = isAscending ? 1 : limits.lowerBound }
    }
    for (word, value) in [("MAXVALUE", sequence.maximum), ("MINVALUE", sequence.minimum)]
    where !limits.contains(value) {
      throw Rejection(
        .invalidParameterValue,
        "\(word) (\(value)) is out of range for sequence data type \(sequence.type.displayName)")
    }
    guard sequence.minimum < sequence.maximum else {
      throw Rejection(
        .invalidParameterValue,
        "MINVALUE (\(sequence.minimum)) must be less than MAXVALUE (\(sequence.maximum))")
    }
  }

  private func checkInside(_ value: Int64, _ word: String, _ sequence: SequenceDefinition) throws(Rejection) {
    if value < sequence.minimum {
      throw Rejection(
        .invalidParameterValue, "\(word) value (\(value)) cannot be less than MINVALUE (\(sequence.minimum))")
    }
    if value > sequence.maximum {
      throw Rejection(
        .invalidParameterValue, "\(word) value (\(value)) cannot be greater than MAXVALUE (\(sequence.maximum))")
    }
  }

  private func applyOwner(
    _ owner: SequenceOptions.Owner, to sequence: inout SequenceDefinition
  ) throws(Rejection) {
    switch owner {
    case .none: (sequence.ownerTableID, sequence.ownerColumn) = (nil, 0)
    case .column(let tableID, let number):
      let table = try decision.table(tableID)
      guard table.columns.indices.contains(number - 1) else {
        throw Rejection(.undefinedColumn, "column number \(number) of table \"\(table.name)\" does not exist")
      }
      guard table.schemaID == sequence.schemaID else {
        throw Rejection(
          .objectNotInPrerequisiteState, "sequence must be in same schema as table it is linked to")
      }
      guard table.ownerID == sequence.ownerID else {
        throw Rejection(
          .objectNotInPrerequisiteState, "sequence must have same owner as table it is linked to")
      }
      (sequence.ownerTableID, sequence.ownerColumn) = (tableID, number)
    }
  }
}
