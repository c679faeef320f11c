import Metadata
import ProtocolMetadata

extension StreamEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .slotSet(let slot): .slotSet(slot.wire)
    case .slotAdvanced(let name, let position, let confirmed):
      .slotAdvanced(.with { ($0.name, $0.position, $0.confirmedLsn) = (name, position.wire, confirmed) })
    case .slotDropped(let name): .slotDropped(.with { $0.name = name })
    case .importSet(let state): .importSet(state.wire)
    case .importProgressed(let name, let progress): .importProgressed(progress.wire(name))
    }
  }

}

extension StreamCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .createSlot(let slot): .createSlot(slot.wire)
    case .holdSlot(let name, let holder, let former): .holdSlot(Self.claim(name, holder, former))
    case .advanceSlot(let name, let position, let confirmed, let session):
      .advanceSlot(
        .with { ($0.name, $0.position, $0.confirmedLsn, $0.session) = (name, position.wire, confirmed, session.wire) })
    case .invalidateSlot(let name, let reason): .invalidateSlot(.with { ($0.name, $0.reason) = (name, reason) })
    case .dropSlot(let name, let former): .dropSlot(Self.claim(name, nil, former))
    case .planImport(let plan): .planImport(plan.wire)
    case .requestImport(let name, let request, let tables):
      .requestImport(.with { ($0.name, $0.request, $0.tables) = (name, request.rawValue, tables) })
    case .reportImport(let name, let phase, let progress, let problem, let pauses, let outcome):
      .reportImport(
        .with {
          ($0.progress, $0.phase, $0.problem, $0.pauses) = (progress.wire(name), phase.rawValue, problem, pauses)
          outcome?.write(to: &$0)
        })
    }
  }

  private static func claim(_ name: String, _ holder: ReplicationSlot.Holder?, _ former: SessionReference?)
    -> Kunlog_Metadata_V1_SlotClaim
  {
    .with {
      $0.name = name
      if let holder { $0.holder = holder.wire }
      if let former { $0.former = former.wire }
    }
  }

}

func wireCase<Value: RawRepresentable<String>>(_ name: String) throws(WireError) -> Value {
  guard let value = Value(rawValue: name) else { throw .malformed("import: unknown state or request \"\(name)\"") }
  return value
}

extension ReplicationSlot.Holder {
  fileprivate var wire: Kunlog_Metadata_V1_SlotHolder {
    .with { ($0.session, $0.processID) = (session.wire, processID) }
  }

  init(wire: Kunlog_Metadata_V1_SlotHolder) {
    self.init(SessionReference(wire: wire.session), processID: wire.processID)
  }
}

extension ReplicationSlot {
  fileprivate var wire: Kunlog_Metadata_V1_ReplicationSlot {
    .with {
      ($0.name, $0.databaseID, $0.isTemporary) = (name, databaseID.rawValue, isTemporary)
      ($0.confirmedLsn, $0.invalidation) = (confirmedLSN, invalidation ?? "")
      if let holder { $0.holder = holder.wire }
      if let position { $0.position = position.wire }
    }
  }

  init(wire: Kunlog_Metadata_V1_ReplicationSlot) {
    self.init(
      name: wire.name, databaseID: ObjectID(rawValue: wire.databaseID), isTemporary: wire.isTemporary,
      holder: wire.hasHolder ? Holder(wire: wire.holder) : nil)
    position = wire.hasPosition ? StreamPosition(wire: wire.position) : nil
    (confirmedLSN, invalidation) = (wire.confirmedLsn, wire.invalidation.isEmpty ? nil : wire.invalidation)
  }
}

extension StreamPosition {
  fileprivate var wire: Kunlog_Metadata_V1_StreamPosition {
    .with {
      ($0.lsn, $0.metadataIndex, $0.microseconds) = (lsn, timestamp.metadataIndex, timestamp.microseconds)
      $0.places = places.sorted { $0.key < $1.key }.map { shard, place in
        .with {
          ($0.shardID, $0.index) = (shard.rawValue, place.index)
          ($0.floorIndex, $0.floorMicroseconds) = (place.floor.metadataIndex, place.floor.microseconds)
        }
      }
    }
  }

  init(wire: Kunlog_Metadata_V1_StreamPosition) {
    self.init(
      lsn: wire.lsn, timestamp: Timestamp(metadataIndex: wire.metadataIndex, microseconds: wire.microseconds),
      places: [:])
    for place in wire.places {
      places[ShardID(rawValue: place.shardID)] = Place(
        index: place.index, floor: Timestamp(metadataIndex: place.floorIndex, microseconds: place.floorMicroseconds))
    }
  }
}

extension ImportPlan {
  fileprivate var wire: Kunlog_Metadata_V1_ImportPlan {
    .with {
      ($0.name, $0.source, $0.standby, $0.passwordFile) = (name, source, standby, passwordFile)
      ($0.dumpFolder, $0.keepsRoleAttributes, $0.keepsOwners) = (dumpFolder, keepsRoleAttributes, keepsOwners)
      ($0.database, $0.owner, $0.tables, $0.keepsSource) = (database, owner, tables, keepsSource)
      ($0.maximumLagMilliseconds, $0.bytesPerSecond) = (maximumLagMilliseconds, bytesPerSecond)
    }
  }

  init(wire: Kunlog_Metadata_V1_ImportPlan) {
    self.init(name: wire.name, source: wire.source, database: wire.database, owner: wire.owner)
    (standby, passwordFile, tables, keepsSource) = (wire.standby, wire.passwordFile, wire.tables, wire.keepsSource)
    (dumpFolder, keepsRoleAttributes, keepsOwners) = (wire.dumpFolder, wire.keepsRoleAttributes, wire.keepsOwners)
    (maximumLagMilliseconds, bytesPerSecond) = (wire.maximumLagMilliseconds, wire.bytesPerSecond)
  }
}

extension Import.Progress {
  fileprivate func wire(_ name: String) -> Kunlog_Metadata_V1_ImportProgress {
    .with {
      ($0.name, $0.bytes, $0.totalBytes, $0.rows) = (name, bytes, totalBytes, rows)
      ($0.bytesPerSecond, $0.lagMilliseconds, $0.stopMilliseconds) = (bytesPerSecond, lagMilliseconds, stopMilliseconds)
      ($0.comparedRows, $0.tablesToCompare) = (comparedRows, tablesToCompare)
    }
  }

  init(wire: Kunlog_Metadata_V1_ImportProgress) {
    self.init()
    (bytes, totalBytes, rows, bytesPerSecond) = (wire.bytes, wire.totalBytes, wire.rows, wire.bytesPerSecond)
    (lagMilliseconds, stopMilliseconds) = (wire.lagMilliseconds, wire.stopMilliseconds)
    (comparedRows, tablesToCompare) = (wire.comparedRows, wire.tablesToCompare)
  }
}

extension Import.Proof {
  fileprivate var wire: Kunlog_Metadata_V1_ImportProof {
    .with {
      ($0.position, $0.tables, $0.rows) = (position, tables, rows)
      ($0.rowsChecksum, $0.schemaChecksum, $0.marker) = (rowsChecksum, schemaChecksum, marker)
    }
  }

  fileprivate init(wire: Kunlog_Metadata_V1_ImportProof) {
    self.init()
    (position, tables, rows) = (wire.position, wire.tables, wire.rows)
    (rowsChecksum, schemaChecksum, marker) = (wire.rowsChecksum, wire.schemaChecksum, wire.marker)
  }
}

extension Import.Outcome {
  fileprivate func write(to report: inout Kunlog_Metadata_V1_ReportImport) {
    switch self {
    case .proved(let proof): report.proof = proof.wire
    case .resynced(let tables): report.resyncedTables = tables
    case .counters(let counters):
      report.counters = counters.map { counter in
        .with { ($0.sequenceID, $0.value, $0.isCalled) = (counter.sequence.rawValue, counter.value, counter.isCalled) }
      }
    }
  }

  init?(wire: Kunlog_Metadata_V1_ReportImport) {
    if wire.hasProof {
      self = .proved(Import.Proof(wire: wire.proof))
    } else if !wire.resyncedTables.isEmpty {
      self = .resynced(wire.resyncedTables)
    } else if !wire.counters.isEmpty {
      self = .counters(
        wire.counters.map { Import.Counter(ObjectID(rawValue: $0.sequenceID), value: $0.value, isCalled: $0.isCalled) })
    } else {
      return nil
    }
  }
}

extension Import {
  fileprivate var wire: Kunlog_Metadata_V1_Import {
    .with {
      ($0.plan, $0.phase, $0.request) = (plan.wire, phase.rawValue, request?.rawValue ?? "")
      ($0.isPaused, $0.problem, $0.progress) = (isPaused, problem, progress.wire(""))
      $0.tablesToResync = tablesToResync
      if let proof { $0.proof = proof.wire }
    }
  }

  init(wire: Kunlog_Metadata_V1_Import) throws(WireError) {
    self.init(ImportPlan(wire: wire.plan))
    phase = try wireCase(wire.phase)
    if !wire.request.isEmpty { request = try wireCase(wire.request) as Request }
    (isPaused, problem, progress) = (wire.isPaused, wire.problem, Progress(wire: wire.progress))
    (proof, tablesToResync) = (wire.hasProof ? Proof(wire: wire.proof) : nil, wire.tablesToResync)
  }
}

extension TableDefinition {
  /// For a message of another protocol.
  package func encoded() throws(WireError) -> [UInt8] { try bytes(of: Event.tableCreated(self).wire) }

  package init(encoded: [UInt8]) throws(WireError) {
    guard case .tableCreated(let table) = try Event(wire: decoded(encoded, "table")) else { throw .malformed("table") }
    self = table
  }
}
