import BinaryCoding

extension AppendRequest {
  /// Whether its record needs a digest. Notes and outcomes of transactions are frequent, and their events repeat them.
  package var needsDigest: Bool {
    requestID != nil && !decidesTransactions
      && !commands.allSatisfy { if case .recordNote = $0 { true } else { false } }
  }

  /// The digest in a record with these events; 0: none.
  package func recordedDigest(_ events: [Event]) -> UInt64 {
    guard let digest else { return 0 }
    var hasher = SHA256()
    // The salts keep readers from testing their guesses of a password against the digest.
    hasher.update(digest.bytes + events.secrets.flatMap(\.utf8))
    return hasher.finish().prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
  }

  /// Whether a record can be the result of this request: false if it belongs to another request with the same id. Without a
  /// digest, only the requester and the record's notes, outcomes, settings and objects can be compared.
  package func mayHaveBecome(_ record: Record) -> Bool {
    guard record.principal == principal, record.cause == cause else { return false }
    if record.requestDigest != 0 { return record.requestDigest == recordedDigest(record.events) }
    let notes = record.events.compactMap { event -> Command? in
      if case .noteRecorded(let topic, let content) = event { .recordNote(topic: topic, content: content) } else { nil }
    }
    if !notes.isEmpty, notes.count == record.events.count { return notes == commands }
    return commands.allSatisfy { hasWitness($0, in: record.events.flatMap(\.parts)) }
      && record.events.allSatisfy(isAskedFor)
  }

  /// For a command that always produces an event: whether that event exists.
  private func hasWitness(_ command: Command, in events: [Event]) -> Bool {
    switch command {
    case .recordNote(let topic, let content): events.contains(.noteRecorded(topic: topic, content: content))
    case .createTable(let draft):
      events.contains {
        if case .tableCreated(let table) = $0 {
          table.name == draft.name && table.schemaID == draft.schemaID
        } else {
          false
        }
      }
    case .dropTables(let tables, _): tables.allSatisfy { events.contains(.tableDropped($0)) }
    case .createIndex(let draft):
      events.contains {
        guard case .indexCreated(let index) = $0 else { return false }
        return index.tableID == draft.tableID && (draft.name == nil || index.name == draft.name)
      }
    case .createSequence(let draft):
      events.contains { if case .sequenceCreated(let sequence) = $0 { sequence.name == draft.name } else { false } }
    case .reserveSequence(let id, _):
      events.contains { if case .sequenceReserved(id, _, _, _) = $0 { true } else { false } }
    case .dropRole(let role): events.contains(.roleDropped(role))
    default: true
    }
  }

  /// For an event produced by only one command: whether that command was requested.
  private func isAskedFor(_ event: Event) -> Bool {
    // The decision on a transaction is recorded with its definitions.
    if decidesTransactions { return true }
    return switch event {
    case .noteRecorded(let topic, let content): commands.contains(.recordNote(topic: topic, content: content))
    case .transaction(.decided): false
    case .settingChanged(let name, let value):
      commands.contains(.setSetting(name: name, value: value))
        || !commands.contains { if case .setSetting = $0 { true } else { false } }
    case .tableCreated(let table):
      commands.contains {
        switch $0 {
        case .createTable(let draft), .materializedView(.create(let draft, _, _)):
          draft.name == table.name && draft.schemaID == table.schemaID
        default: false
        }
      }
    default: true
    }
  }
}
