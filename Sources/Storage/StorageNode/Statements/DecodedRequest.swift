import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import ProtocolStorage
import StorageEngine
import StorageModel
import StorageWire

/// A request to run fragments, in the engine's terms. In a series it is a plan, whose uses supply the values that change.
@LoopActor
final class DecodedRequest {
  /// The message, for the fields that have no property here.
  let options: Kunlog_Storage_V1_ExecuteRequest
  let metadataIndex: UInt64
  let transaction: TransactionName
  private(set) var session: ShardSession
  private(set) var fragments: [ShardFragment]
  /// The uses of a plan share it: they run one after the other, and each answer empties it.
  let noted = NotedErrors()
  let shape: RequestShape
  let readAt: Timestamp?
  let savepoints: [UInt32]
  let clock: Timestamp
  let slot: UInt32
  let sequence: UInt64
  let preparation: PrepareMessage?
  let prepares: Bool

  init(_ message: Kunlog_Storage_V1_ExecuteRequest) {
    (options, savepoints) = (message, message.savepoints)
    (slot, sequence) = (message.slot, message.sequence)
    metadataIndex = message.metadataIndex
    transaction = TransactionName(Array(message.transactionID))
    session = ShardSession(wire: message.session)
    let fragments = message.fragments.map { ShardFragment(wire: $0) }
    (self.fragments, shape) = (fragments, RequestShape(message, fragments))
    readAt = message.hasReadAt ? Timestamp(wire: message.readAt) : nil
    clock = Timestamp(wire: message.clock)
    (preparation, prepares) = (message.hasPrepare ? PrepareMessage(wire: message.prepare) : nil, message.hasPrepare)
    session.noteError = noted.add
  }

  func setParameters(of use: SeriesUse) {
    if !fragments.isEmpty { fragments[0].parameters = use.parameters }
    for place in fragments.indices.dropFirst() { fragments[place].parameters = use.furtherParameters[place - 1] }
  }

  func forgetParameters() { for place in fragments.indices { fragments[place].parameters = [] } }
}
