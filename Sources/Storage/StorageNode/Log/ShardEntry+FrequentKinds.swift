import Coordination
import Metadata
import MetadataWire
import StorageEngine
import StorageModel
import StorageWire
import SwiftProtobuf
import WireFormat

// The entries of transactions, coded by hand. See proto/kunlog/storage/v1/shard_log.proto.
extension ShardEntry {
  package func encoded() throws -> [UInt8] {
    let size = payloadBytes
    var writer = FieldWriter(capacity: 256 + size)
    withUnsafeBytes(of: (origin.nodeID.littleEndian, origin.life.littleEndian, origin.sequence.littleEndian)) {
      writer.append($0)
    }
    switch kind {
    case .transactions(let members, let changesets, let preparation):
      let message = writer.begin(1, expectedBytes: size)
      try writer.transactions(members, changesets, preparation)
      writer.end(message)
    case .part(let transaction, let number, let piece, let isLast):
      writer.nested(3, expectedBytes: size) { fields in
        fields.integer(1, transaction)
        fields.integer(2, UInt64(number))
        fields.array(3, piece)
        fields.flag(4, isLast)
      }
    case .finish(let id, let outcome, let decisionIndex):
      writer.nested(5) { fields in
        fields.transactionID(1, id)
        fields.flag(2, outcome == .commit)
        fields.integer(3, decisionIndex)
      }
    default: writer.append(try encodedRareKind())
    }
    writer.integer(8, UInt64(bitPattern: timeMicroseconds))
    writer.integer(9, metadataIndex)
    writer.timestamp(10, timestamp)
    writer.timestamp(11, oldestSnapshot)
    return writer.bytes
  }

  /// An estimate.
  private var payloadBytes: Int {
    switch kind {
    case .transactions(let members, let changesets, _):
      changesets.reduce(48 * members.count) { $0 + 16 + $1.bytes.count }
    case .part(_, _, let piece, _): piece.count
    default: 0
    }
  }

  package init(encoded bytes: [UInt8]) throws {
    let origin = try Self.origin(of: bytes)
    let entry = bytes.withUnsafeBytes {
      Self(origin, frequent: UnsafeRawBufferPointer(rebasing: $0[Origin.lengthBytes...]))
    }
    if let entry { self = entry } else { self = try Self(unusual: bytes) }
  }

  private init?(_ origin: Origin, frequent bytes: UnsafeRawBufferPointer) {
    var fields = FieldReader(bytes)
    let kind: Kind? =
      fields.nested(1) { $0.transactions() }
      ?? fields.nested(3) {
        Kind.part(transaction: $0.integer(1), number: $0.uint32(2), piece: $0.array(3), isLast: $0.flag(4))
      }
      ?? fields.nested(5) {
        Kind.finish($0.transactionID(1), $0.flag(2) ? .commit : .abort, decisionIndex: $0.integer(3))
      }
    guard let kind else { return nil }
    self.init(
      origin: origin, kind: kind, timeMicroseconds: Int64(bitPattern: fields.integer(8)),
      metadataIndex: fields.integer(9))
    (timestamp, oldestSnapshot) = (fields.timestamp(10), fields.timestamp(11))
    guard fields.isComplete else { return nil }
  }
}

extension FieldWriter {
  /// The fields of a `TransactionEntry`.
  mutating func transactions(
    _ members: [ShardEntry.Member], _ changesets: [TabletChangeset], _ preparation: ShardEntry.Preparation?
  ) throws {
    for member in members {
      nested(1) { fields in
        fields.array(1, member.id.bytes)
        if !member.affected.isEmpty { fields.nested(2) { for count in member.affected { $0.varint(count) } } }
        fields.integer(3, member.epoch)
        fields.integer(4, UInt64(member.ticket?.slot ?? 0))
        fields.integer(5, member.ticket?.sequence ?? 0)
      }
    }
    for changeset in changesets {
      guard changeset.definitions.isEmpty, let changes = changeset.bytes.inMemory else {
        message(2, try ShardEntry.message(changeset).serializedBytes())
        continue
      }
      nested(2, expectedBytes: changes.count) { fields in
        fields.integer(1, changeset.tabletID.rawValue)
        fields.array(2, changes)
        for mark in changeset.marks {
          fields.nested(4) {
            $0.integer(1, UInt64(mark.offset))
            $0.label(2, mark.label)
          }
        }
      }
    }
    guard let preparation else { return }
    nested(3) { fields in
      fields.transactionID(1, preparation.id)
      fields.shards(2, preparation.participants)
      fields.integer(3, UInt64(bitPattern: preparation.timeMicroseconds))
    }
  }
}

extension FieldReader {
  /// The fields of a `TransactionEntry` without definitions.
  fileprivate mutating func transactions() -> ShardEntry.Kind {
    let members = repeated(1) { fields in
      let (id, affected) = (TransactionName(fields.array(1)), fields.packed(2) { $0 })
      let ticket = CommitTicket(epoch: fields.integer(3), slot: fields.uint32(4), sequence: fields.integer(5))
      return ShardEntry.Member(
        id: id, affected: affected, epoch: ticket.epoch, ticket: ticket.sequence == 0 ? nil : ticket)
    }
    let changesets = repeated(2) { fields in
      TabletChangeset(
        tabletID: TabletID(rawValue: fields.integer(1)), bytes: LargeBytes(fields.array(2)),
        marks: fields.repeated(4) {
          ChangeMark(offset: Int(clamping: $0.integer(1)), $0.label(2) ?? ChangeLabel(sequence: 0))
        })
    }
    let preparation = nested(3) {
      ShardEntry.Preparation(
        id: $0.transactionID(1), participants: $0.shards(2), timeMicroseconds: Int64(bitPattern: $0.integer(3)))
    }
    return .transactions(members, changesets, preparation)
  }
}
