import Metadata
import ProtocolMetadata
import WireFormat

// Notes and the outcomes of transactions, as commands and as events, coded by hand. The numbers are those of command.proto and
// event.proto. Functions that use the generated code are not inlined, or every call would look its types up.

extension Event {
  /// Writes the event as a field of a message.
  func write(_ field: UInt64, to writer: inout FieldWriter) throws(WireError) {
    switch self {
    case .noteRecorded(let topic, let content): writer.note(field, member: 100, topic, content)
    case .transaction(.decided(let id, let outcome, let shards)):
      writer.transaction(field, member: 110, id, outcome, shards)
    case .transaction(.resolved(let id)): writer.transaction(field, member: 111, id)
    case .transaction(.settled(let id)): writer.transaction(field, member: 112, id)
    default: try writeRare(field, to: &writer)
    }
  }

  @inline(never) private func writeRare(_ field: UInt64, to writer: inout FieldWriter) throws(WireError) {
    if !writeCatalog(field, to: &writer) { writer.message(field, try bytes(of: wire)) }
  }

  /// Reads a list of events.
  static func list(_ field: UInt64, _ message: inout FieldReader) throws(WireError) -> [Event] {
    var events: [Event] = []
    while let bytes = message.slice(field) {
      var fields = FieldReader(bytes)
      if let event = member(&fields), fields.isComplete, event.featureLevel <= FeatureLevel.current {
        events.append(event)
      } else {
        events.append(try rare(bytes))
      }
    }
    return events
  }

  private static func member(_ fields: inout FieldReader) -> Event? {
    if let (topic, content) = fields.note(100) { return .noteRecorded(topic: topic, content: content) }
    if let (id, outcome, shards) = fields.decision(110) {
      return .transaction(.decided(id, outcome, participants: shards))
    }
    if let id = fields.transaction(111) { return .transaction(.resolved(id)) }
    if let id = fields.transaction(112) { return .transaction(.settled(before: id)) }
    return catalog(&fields)
  }

  @inline(never) private static func rare(_ bytes: UnsafeRawBufferPointer) throws(WireError) -> Event {
    try Event(wire: try decoded(Array(bytes), "event"))
  }
}

extension Command {
  /// Writes the command as a field of a message.
  func write(_ field: UInt64, to writer: inout FieldWriter) throws(WireError) {
    switch self {
    case .recordNote(let topic, let content): writer.note(field, member: 8, topic, content)
    case .transaction(.decide(let id, let outcome, let shards)):
      writer.transaction(field, member: 60, id, outcome, shards)
    case .transaction(.resolve(let id)): writer.transaction(field, member: 61, id)
    case .transaction(.settle(let id)): writer.transaction(field, member: 62, id)
    default: try writeRare(field, to: &writer)
    }
  }

  @inline(never) private func writeRare(_ field: UInt64, to writer: inout FieldWriter) throws(WireError) {
    writer.message(field, try bytes(of: wire))
  }

  /// Reads a list of commands.
  static func list(_ field: UInt64, _ message: inout FieldReader) throws(WireError) -> [Command] {
    var commands: [Command] = []
    while let bytes = message.slice(field) {
      var fields = FieldReader(bytes)
      if let command = member(&fields), fields.isComplete {
        commands.append(command)
      } else {
        commands.append(try rare(bytes))
      }
    }
    return commands
  }

  private static func member(_ fields: inout FieldReader) -> Command? {
    if let (topic, content) = fields.note(8) { return .recordNote(topic: topic, content: content) }
    if let (id, outcome, shards) = fields.decision(60) {
      return .transaction(.decide(id, outcome, participants: shards))
    }
    if let id = fields.transaction(61) { return .transaction(.resolve(id)) }
    if let id = fields.transaction(62) { return .transaction(.settle(before: id)) }
    return nil
  }

  @inline(never) private static func rare(_ bytes: UnsafeRawBufferPointer) throws(WireError) -> Command {
    try Command(wire: try decoded(Array(bytes), "command"))
  }
}

extension RequestID {
  init(_ fields: inout FieldReader) { self.init(client: fields.string(1), sequence: fields.integer(2)) }

  func write(to fields: inout FieldWriter) {
    fields.string(1, client)
    fields.integer(2, sequence)
  }
}

extension FieldWriter {
  fileprivate mutating func note(_ field: UInt64, member: UInt64, _ topic: String, _ content: [UInt8]) {
    nested(field, expectedBytes: content.count) { union in
      union.nested(member, expectedBytes: content.count) { fields in
        fields.string(1, topic)
        fields.array(2, content)
      }
    }
  }

  fileprivate mutating func transaction(
    _ field: UInt64, member: UInt64, _ id: GlobalTransactionID, _ outcome: TransactionOutcome? = nil,
    _ shards: [ShardID] = []
  ) {
    nested(field) { union in
      union.nested(member) { fields in
        fields.transactionID(1, id)
        if let outcome { fields.integer(2, outcome == .commit ? 1 : 2) }
        fields.shards(3, shards)
      }
    }
  }

  /// The metadata log and the storage protocol have the same message for it.
  package mutating func transactionID(_ field: UInt64, _ id: GlobalTransactionID) {
    nested(field) { fields in
      fields.integer(1, id.coordinator.rawValue)
      fields.integer(2, id.incarnation)
      fields.integer(3, id.sequence)
    }
  }

  package mutating func shards(_ field: UInt64, _ shards: [ShardID]) {
    if !shards.isEmpty { nested(field) { for shard in shards { $0.varint(UInt64(shard.rawValue)) } } }
  }
}

extension FieldReader {
  fileprivate mutating func note(_ member: UInt64) -> (String, [UInt8])? {
    nested(member) { ($0.string(1), $0.array(2)) }
  }

  fileprivate mutating func transaction(_ member: UInt64) -> GlobalTransactionID? {
    nested(member) { $0.transactionID(1) }
  }

  fileprivate mutating func decision(_ member: UInt64) -> (GlobalTransactionID, TransactionOutcome, [ShardID])? {
    nested(member) { fields in
      let (id, outcome) = (fields.transactionID(1), fields.integer(2))
      if outcome != 1, outcome != 2 { fields.reject() }
      return (id, outcome == 1 ? .commit : .abort, fields.shards(3))
    }
  }

  package mutating func transactionID(_ field: UInt64) -> GlobalTransactionID {
    let numbers = nested(field) { ($0.integer(1), $0.integer(2), $0.integer(3)) }
    if numbers == nil { reject() }
    let (node, incarnation, sequence) = numbers ?? (0, 0, 0)
    return GlobalTransactionID(coordinator: NodeID(rawValue: node), incarnation: incarnation, sequence: sequence)
  }

  package mutating func shards(_ field: UInt64) -> [ShardID] {
    packed(field) { ShardID(rawValue: UInt32(truncatingIfNeeded: $0)) }
  }
}
