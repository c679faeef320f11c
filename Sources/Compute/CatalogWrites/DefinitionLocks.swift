import Metadata
import TableLocking

/// The table locks that DDL takes.
package struct DefinitionLocks {
  private let image: Image

  package init(_ image: Image) { self.image = image }

  /// The table locks that commands need. They follow from the commands' events, so they include what CASCADE reaches.
  package func locks(for commands: [Command], by principal: String) -> [TableLock] {
    // The log will say why it refuses them.
    guard case .success(let events) = image.decision(on: commands, by: principal) else {
      return []
    }
    return events.flatMap(locks)
  }

  private func locks(for change: AttachmentChange) -> [TableLock] {
    let parent = change.parentID
    let given: Attachment? = if case .set(let attachment) = change { attachment } else { nil }
    switch (given ?? image.attachments[parent]?.first { $0.id == change.id })?.content {
    case .trigger where given != nil, .property(.triggerFiring): return [TableLock(parent, .shareRowExclusive)]
    case .property(.unvalidatedCheck) where given == nil: return [TableLock(parent, .shareUpdateExclusive)]
    case .publication, .membership, .statisticsObject:
      return image.tables[parent] == nil ? [] : [TableLock(parent, .shareUpdateExclusive)]
    default: return [TableLock(parent, .accessExclusive)]
    }
  }

  private func locks(for event: Event) -> [TableLock] {
    func lock(_ id: ObjectID?, _ mode: TableLock.Mode) -> [TableLock] { id.map { [TableLock($0, mode)] } ?? [] }
    switch event {
    case .tableDropped(let id), .viewDropped(let id), .sequenceDropped(let id), .columnDefaultChanged(let id, _, _):
      return lock(id, .accessExclusive)
    case .sequenceAltered, .sequenceValueSet: return lock(event.resetSequence, .shareRowExclusive)
    case .viewReplaced(let view): return lock(view.id, .accessExclusive)
    case .tabletCleared(let id, _), .tabletDropped(let id): return lock(image.tablets[id]?.tableID, .accessExclusive)
    case .indexCreated(let index): return lock(index.tableID, .share)
    case .indexDropped(let id): return lock(image.indexes[id]?.tableID, .accessExclusive)
    case .tableOptionsChanged(let id, _): return lock(id, .shareUpdateExclusive)
    case .attachment(let change): return locks(for: change)
    case .tableCreated(let table), .tableAltered(let table, _):
      let old = image.tables[table.id]
      var locks = old.map { [TableLock($0.id, table.lockMode(from: $0))] } ?? []
      if old?.partition == nil, let parent = table.partition?.parentID {
        locks += self.locks(forNewPartitionOf: parent)
      }
      for key in table.foreignKeys where old?.foreignKeys.contains(where: { $0.id == key.id }) != true {
        locks += lock(key.referencedTableID, .shareRowExclusive)
      }
      return locks
    default: return []
    }
  }

  /// Who deletes a row to which the table refers must know all of its partitions.
  package func locks(forNewPartitionOf parent: ObjectID) -> [TableLock] {
    [TableLock(parent, .shareUpdateExclusive)]
      + image.foreignKeys(of: parent).map { TableLock($0.key.referencedTableID, .shareRowExclusive) }
  }
}

extension TableDefinition {
  /// What the change from a former definition needs. Queries cannot tell if a foreign key is new, nor writes if one is
  /// found valid.
  fileprivate func lockMode(from old: TableDefinition) -> TableLock.Mode {
    guard (schemaID, name, ownerID) == (old.schemaID, old.name, old.ownerID),
      (columns, checks, partition) == (old.columns, old.checks, old.partition),
      Set(foreignKeys.map(\.id)).isSuperset(of: old.foreignKeys.map(\.id))
    else { return .accessExclusive }
    var validated = old.foreignKeys
    for place in validated.indices where foreignKeys[place].options.isValidated {
      validated[place].options.isValidated = true
    }
    return validated == foreignKeys && definitionIndex == old.definitionIndex
      ? .shareUpdateExclusive : .shareRowExclusive
  }
}

extension Image {
  /// Whether other sessions can use the relation: it is committed, and not temporary.
  package func isShared(_ relation: ObjectID) -> Bool {
    (asTable(relation)?.schemaID ?? sequences[relation]?.schemaID).map {
      $0 != GlobalIndexes.schemaID && schemas[$0]?.session == nil
    } ?? false
  }
}
