import AccessControl
import EventLoop
import Metadata
import MetadataLog
import MetadataWire
import ProtocolMetadata
import RPC

/// Records as sent to subscribers, serialized once for all. Keeps the most recently requested ones.
@LoopActor
final class SealedRecords {
  typealias Message = RPCSerialized<Kunlog_Metadata_V1_SealedSubscribeResponse>

  private static let limitBytes = 1024 * 1024
  private var messages: [UInt64: Message] = [:]
  private var sizeBytes = 0

  let disclosure: Disclosure

  nonisolated init(_ disclosure: Disclosure) { self.disclosure = disclosure }

  func message(_ element: RecentRecords.Element) throws(RPCError) -> Message {
    if let known = messages[element.index] { return known }
    let record: Kunlog_Metadata_V1_SealedRecord
    do throws(WireError) { record = try element.disclosed(disclosure) } catch {
      throw RPCError(.dataLoss, error.description)
    }
    let message = try Message(.with { $0.record = record })
    // Subscribers that keep up request the same few records, so it does not matter which one is the oldest.
    if sizeBytes + message.sizeBytes > Self.limitBytes {
      messages.removeAll(keepingCapacity: true)
      sizeBytes = 0
    }
    messages[element.index] = message
    sizeBytes += message.sizeBytes
    return message
  }

  /// Several messages joined into one.
  func messages(_ elements: [RecentRecords.Element]) throws(RPCError) -> Message {
    guard elements.count != 1 else { return try message(elements[0]) }
    var all: [Message] = []
    all.reserveCapacity(elements.count)
    for element in elements { all.append(try message(element)) }
    return Message(joining: all)
  }
}

extension RPCContext {
  /// What the caller may see.
  @LoopActor func disclosure(withSecrets: Bool = false) -> Disclosure {
    let isTrusted = AppendDesk.Asker(self)?.caller.identity.roles.isDisjoint(with: [.nodes, .admin]) != true
    if metadata[Disclosure.waiverName] != nil, !(isTrusted && withSecrets) { return .withoutVerifiers }
    return !isTrusted ? .withoutPasswords : withSecrets ? .secrets : .hashed
  }
}
