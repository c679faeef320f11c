import Metadata
import SQLTypes

/// Formats a record for humans: a line for the record, and one for each event.
package enum RecordText {
  package static func text(_ record: Record, _ names: ObjectNames) -> String {
    text(record, texts: record.events.map { text(of: $0, in: record, names) })
  }

  static func text(of event: Event, in record: Record, _ names: ObjectNames) -> String {
    EventText.text(event, names) + changes(event, in: record, names)
  }

  /// - Parameter texts: of its events.
  package static func text(_ record: Record, texts: [String]) -> String {
    let statements = record.events.compactMap(\.statement)
    var head =
      "\(record.index)  \(AuditTime.text(record.timeMicroseconds))  term \(record.term)  by \(record.principal)"
    if let cause = record.cause { head += "  because of \(cause)" }
    let events = zip(record.events, texts).filter { $0.0.statement == nil }
    return
      ([head] + statements.map { "    \(text($0, at: record.timeMicroseconds))" }
      + events.map { "    \(padded($0.kind)) \($1)" })
      .joined(separator: "\n")
  }

  /// A statement, and how long it took until it was recorded.
  package static func text(_ statement: SchemaStatement, at time: Int64) -> String {
    let milliseconds = max(0, time - statement.startedMicroseconds) / 1000
    let text = statement.text.split(whereSeparator: \.isNewline).joined(separator: " ")
    return "\(text); took \(milliseconds) ms"
  }

  /// What an event has changed about a role, which the role's new definition alone does not show.
  private static func changes(_ event: Event, in record: Record, _ names: ObjectNames) -> String {
    guard case .roleAltered(let role) = event, let former = names.role(role.id, before: record) else { return "" }
    var changes: [String] = []
    if former.name != role.name { changes.append("renamed from \(former.name)") }
    if former.verifier != role.verifier { changes.append(role.verifier == nil ? "password removed" : "new password") }
    let (before, after) = (EventText.attributes(former), EventText.attributes(role))
    changes += before.filter { !after.contains($0) }.map { "no longer \($0)" }
    changes += after.filter { !before.contains($0) }.map { "now \($0)" }
    return changes.isEmpty ? "" : ": " + changes.joined(separator: ", ")
  }

  private static func padded(_ kind: String) -> String {
    kind + String(repeating: " ", count: max(0, 20 - kind.count))
  }
}

extension Event {
  /// The statement that has led to the other events of its record.
  package var statement: SchemaStatement? {
    if case .schemaChange(.stated(let statement)) = self { statement } else { nil }
  }
}

/// Formats an event on one line.
enum EventText {
  static func text(_ event: Event, _ names: ObjectNames) -> String {
    switch event {
    case .clusterCreated(let id, let name, let level):
      return "\(name), id \(ByteaText.hexadecimal(id.rawValue)), feature level \(level)"
    case .featureLevelRaised(let level): return "\(level)"
    case .clusterRestored(let restored):
      return "\(restored.name), id \(ByteaText.hexadecimal(restored.clusterID.rawValue)), from index "
        + "\(restored.originIndex) of cluster \(ByteaText.hexadecimal(restored.originID.rawValue))"
    case .settingChanged(let name, let value): return "\(name) = \(value ?? "(default)")"
    case .nodeRegistered(let node): return "\(node.role) node \(node.name) (\(node.id)) at \(address(node))"
    case .nodeAddressChanged(let id, let host, let port, let postgresPort):
      return "\(names[id]) at \(host):\(port)" + (postgresPort.map { ", psql \($0)" } ?? "")
    case .nodeRemoved(let id): return names[id]
    case .shardCreated(let shard):
      let ofClass = shard.shardClass == ShardClass.hot ? "" : ", class \(shard.shardClass)"
      return "\(shard.name) (\(shard.id)) on \(shard.replicas.map { names[$0] }.joined(separator: ", "))" + ofClass
    case .replicaAdded(let shard, let node): return "\(names[node]) to shard \(shard)"
    case .replicaRemoved(let shard, let node): return "\(names[node]) from shard \(shard)"
    case .roleCreated(let role), .roleAltered(let role): return text(role)
    case .roleDropped(let id): return names[id]
    case .tabletCreated(let tablet):
      let place =
        tablet.isMirror
        ? "shards " + tablet.copies.map(\.description).joined(separator: ", ") : "shard \(tablet.shardID)"
      return "\(tablet.id) of \(names[tablet.tableID]) on \(place), epoch \(tablet.epoch)"
        + (tablet.piece == nil ? "" : ", a piece")
    case .tabletDropped(let id): return names[id]
    case .tabletCleared(let id, let generation): return "\(names[id]), generation \(generation)"
    case .noteRecorded(let topic, let content): return "\(topic): \(text(content))"
    case .transaction(let event): return event.text(names)
    case .manager(let event): return event.text(names)
    case .migration(let event): return event.text(names)
    case .privilege(let event): return text(event, names)
    case .materializedView(let event): return text(event, names)
    case .function(let event): return text(event, names)
    case .type(let event): return text(event, names)
    case .schemaChange(let event): return event.text(names)
    case .shard(let event): return event.text(names)
    case .node(let event): return event.text(names)
    case .stream(let event): return event.text(names)
    default: return catalogText(event, names)
    }
  }

  private static func address(_ node: NodeDefinition) -> String {
    "\(node.host):\(node.port)" + (node.postgresPort.map { ", psql \($0)" } ?? "")
  }

  /// A note's content: as text if it is printable, otherwise hexadecimal.
  private static func text(_ content: [UInt8]) -> String {
    let text = String(decoding: content, as: UTF8.self)
    let isText = text.utf8.elementsEqual(content) && text.unicodeScalars.allSatisfy { $0.value >= 32 || $0 == "\t" }
    return isText ? text : ByteaText.text(content)
  }

  private static func text(_ role: RoleDefinition) -> String {
    (["\(role.name) (\(role.id))"] + attributes(role)).joined(separator: " ")
  }

  static func attributes(_ role: RoleDefinition) -> [String] {
    var words: [String] = []
    if role.isSuperuser { words.append("superuser") }
    if role.canLogin { words.append("login") }
    if role.canCreateRole { words.append("createrole") }
    if role.canCreateDatabase { words.append("createdb") }
    if role.connectionLimit >= 0 { words.append("connection limit \(role.connectionLimit)") }
    return words
  }

  /// An option's value; a time as the log's other times.
  private static func value(of part: Attachment) -> String {
    if case .statistics(let statistics) = part.property { return "\(statistics.rowCount) rows" }
    guard case .role(.validUntil(let time)) = part.property else {
      return part.option ?? part.property?.optionText ?? ""
    }
    if time == .min { return "-infinity" }
    let (sinceUnixEpoch, overflows) = time.addingReportingOverflow(CivilCalendar.unixEpochMicroseconds)
    return overflows ? "infinity" : AuditTime.text(sinceUnixEpoch)
  }

  private static func catalogText(_ event: Event, _ names: ObjectNames) -> String {
    switch event {
    case .databaseCreated(let database), .databaseAltered(let database): return "\(database.name) (\(database.id))"
    case .schemaCreated(let schema), .schemaAltered(let schema): return "\(schema.name) (\(schema.id))"
    case .attachment(.set(let part)), .attachment(.dropped(let part)):
      return "\(names[part.parentID]): \(part.kind) \(part.name) (\(part.id)) \(value(of: part))"
    case .attachment(.drop(let id, let parent)): return "\(names[parent]): \(names[id])"
    case .commentChanged(let comment): return "\(names[comment.objectID]): \(comment.text ?? "(none)")"
    case .databaseDropped(let id), .schemaDropped(let id), .tableDropped(let id), .indexDropped(let id),
      .sequenceDropped(let id),
      .viewDropped(let id):
      return names[id]
    case .tableCreated(let table), .tableAltered(let table, _): return text(table, names)
    case .tableOptionsChanged(let id, let options): return "\(names[id]): \(options.isEmpty ? "(none)" : text(options))"
    case .columnDefaultChanged(let id, let column, let expression):
      return "column \(column) of \(names[id]): \(expression ?? "(none)")"
    case .indexCreated(let index), .indexAltered(let index): return text(index, names)
    case .sequenceCreated(let sequence), .sequenceAltered(let sequence):
      return
        "\(sequence.name) (\(sequence.id)) \(sequence.type.displayName) from \(sequence.start) by \(sequence.increment)"
    case .sequenceReserved(let id, let first, let last, let count):
      return "\(names[id]) \(first)…\(last), \(count) values"
    case .sequenceValueSet(let id, let last, let resumesAt):
      return "\(names[id]) " + (last.map { "after \($0)" } ?? "to \(resumesAt)")
    case .viewCreated(let view), .viewReplaced(let view): return "\(view.name) (\(view.id)) as \(view.query)"
    default: return ""
    }
  }

  private static func text(_ options: [String: String]) -> String {
    options.sorted { $0.key < $1.key }.map { "\($0.key) = \($0.value)" }.joined(separator: ", ")
  }

  private static func text(_ table: TableDefinition, _ names: ObjectNames) -> String {
    var text = "\(table.name) (\(table.id))"
    if let partition = table.partition {
      text += " partition of \(names[partition.parentID]) \(PartitionText.text(partition.bound))"
    }
    text +=
      ": "
      + table.columns.map { column in
        "\(column.name) \(column.type.displayName)" + (column.isNotNull ? " not null" : "")
      }.joined(separator: ", ")
    for check in table.checks { text += "; check \(check.name) (\(check.expression))" }
    for key in table.foreignKeys {
      let columns = table.names(of: key.columns).joined(separator: ", ")
      text += "; foreign key \(key.name) (\(columns)) to \(names[key.referencedTableID])"
    }
    if let partitioning = table.partitioning {
      let columns = table.partitionKey.map(\.text).joined(separator: ", ")
      text += "; partition by \(partitioning.strategy) (\(columns))"
    }
    if !table.options.isEmpty { text += "; with \(self.text(table.options))" }
    return text
  }

  private static func text(_ index: IndexDefinition, _ names: ObjectNames) -> String {
    let kind =
      switch index.constraint {
      case .primaryKey: "primary key"
      case .unique: "unique constraint"
      case nil: index.isUnique ? "unique" : "index"
      }
    let columns = index.parts.map { "\($0.expression?.shown ?? "\($0.column)")\($0.isDescending ? " desc" : "")" }
      .joined(separator: ", ")
    return "\(index.name) (\(index.id)) on \(names[index.tableID]): \(kind) of column \(columns)"
  }
}
