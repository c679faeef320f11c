import ProtocolStorage
import StorageEngine
import SwiftProtobuf
import WireFormat

// The parts of a transaction make up one `TransactionEntry`. It may be larger than the memory, and than protobuf's library
// allows. So the fields that hold the changes are framed here.
extension ShardEntry {
  /// The number of `TransactionEntry.changesets`, and of `LoggedChangeset.changes`.
  private static let largeField: UInt64 = 2
  private static let lengthDelimited: UInt64 = 2

  /// Encodes transactions, to be cut into pieces.
  package static func encoded(_ body: Body) throws -> LargeBytes {
    var writer = FieldWriter()
    try writer.transactions(body.members, [], body.preparation)
    var all = LargeBytes(writer.bytes)
    for var changeset in body.changesets {
      let changes = exchange(&changeset.bytes, with: [])
      var inner = LargeBytes(try message(changeset).serializedBytes())
      inner.append(field(changes))
      all.append(field(inner))
    }
    return all
  }

  /// Decodes transactions from their joined pieces. Blocks.
  package static func body(_ bytes: LargeBytes) throws -> Body {
    let (changesets, rest) = try separate(bytes)
    var body = try body(of: Kunlog_Storage_V1_TransactionEntry(serializedBytes: rest))
    body.changesets = try changesets.map { bytes in
      let (changes, rest) = try separate(bytes)
      var changeset = try changeset(Kunlog_Storage_V1_LoggedChangeset(serializedBytes: rest))
      changeset.bytes = changes.last ?? []
      return changeset
    }
    return body
  }

  private static func field(_ value: LargeBytes) -> LargeBytes {
    var prefix = FieldWriter()
    prefix.varint(largeField << 3 | lengthDelimited)
    prefix.varint(UInt64(value.count))
    var field = LargeBytes(prefix.bytes)
    field.append(value)
    return field
  }

  /// The values of a message's large field, and the message without it.
  private static func separate(_ message: LargeBytes) throws -> (large: [LargeBytes], rest: [UInt8]) {
    let damage = DamagedEntry(reason: "the parts of a transaction do not make up a message")
    var (large, rest, offset) = ([LargeBytes](), [UInt8](), 0)
    func number() throws -> UInt64 {
      var value: UInt64 = 0
      for (place, byte) in try message[offset..<min(offset + 10, message.count)].read().enumerated() {
        value |= UInt64(byte & 0x7F) << (7 * place)
        offset += 1
        if byte < 0x80 { return value }
      }
      throw damage
    }
    while offset < message.count {
      let (start, tag, value) = (offset, try number(), try number())
      // These messages have only integers and fields with a length.
      let length = tag & 7 == lengthDelimited ? value : 0
      guard tag & 7 == 0 || tag & 7 == lengthDelimited, length <= message.count - offset else { throw damage }
      offset += Int(length)
      if tag == largeField << 3 | lengthDelimited {
        large.append(message[(offset - Int(length))..<offset])
      } else {
        rest += try message[start..<offset].read()
      }
    }
    return (large, rest)
  }
}
