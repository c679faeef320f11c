import Metadata
import SQLTypes

/// Formats a record for humans: a line for the record, and one for each event.
package enum RecordText {
  package static func text(_ record: Record, _ names: ObjectNames) -> String {
    text(record, texts: record.events.map { text(of: $0, in: record, names) })
  }

  static func text(of event: Event, in record: Record, _ names: ObjectNames) -> String {
    let text = EventText.text(event, names)
    guard let object = event.catalogObject, !event.effect.isCreation,
      let changes = names.changes(of: object.id, in: record)
    else { return text }
    return text + (object.kind == .role ? ": " : "; ") + changes
  }

  /// - Parameter texts: of its events.
  package static func text(_ record: Record, texts: [String]) -> String {
    let statements = record.statements
    var head =
      "\(record.index)  \(AuditTime.text(record.timeMicroseconds))  term \(record.term)  by \(record.principal)"
    if let cause = record.cause { head += "  because of \(cause)" }
    if record.isUnproved { head += "  (kept without a proof)" }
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
    case .tabletCreated(let tablet):
      let place =
        tablet.isMirror
        ? "shards " + tablet.copies.map(\.description).joined(separator: ", ") : "shard \(tablet.shardID)"
      return "\(tablet.id) of \(names[tablet.tableID]) on \(place), epoch \(tablet.epoch)"
        + (tablet.piece == nil ? "" : ", a piece")
    case .tabletDropped(let id): return names[id]
    case .mirrorChanged(let id, let mirror): return "\(names[id]): \(mirror?.text ?? "undone")"
    case .tabletCleared(let id, let generation): return "\(names[id]), generation \(generation)"
    case .noteRecorded(let topic, let content): return "\(topic): \(text(content))"
    case .transaction(let event): return event.text(names)
    case .manager(let event): return event.text(names)
    case .migration(let event): return event.text(names)
    case .schemaChange(let event): return event.text(names)
    case .shard(let event): return event.text(names)
    case .node(let event): return event.text(names)
    case .stream(let event): return event.text(names)
    default: return CatalogEventText(names).text(event)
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
}
