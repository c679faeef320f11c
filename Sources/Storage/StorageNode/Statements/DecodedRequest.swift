import Coordination
import FoundationEssentials
import Metadata
import ProtocolStorage
import StorageEngine
import StorageModel
import StorageWire

/// A request to run fragments, in the engine's terms.
struct DecodedRequest {
  /// The message, for the fields that have no property here.
  let options: Kunlog_Storage_V1_ExecuteRequest
  var metadataIndex: UInt64
  var transaction: TransactionName
  var session: ShardSession
  var fragments: [ShardFragment]
  /// The uses of a plan share it: they run one after the other, and each answer empties it.
  let noted = NotedErrors()
  let shape: RequestShape
  var readAt: Timestamp?
  var savepoints: [UInt32]
  var clock: Timestamp
  var slot: UInt32
  var sequence: UInt64
  var preparation: PrepareMessage?

  init(_ message: Kunlog_Storage_V1_ExecuteRequest) {
    (options, savepoints) = (message, message.savepoints)
    (slot, sequence) = (message.slot, message.sequence)
    metadataIndex = message.metadataIndex
    transaction = TransactionName(Array(message.transactionID))
    session = ShardSession(wire: message.session)
    fragments = message.fragments.map { ShardFragment(wire: $0) }
    shape = RequestShape(message, fragments)
    readAt = message.hasReadAt ? Timestamp(wire: message.readAt) : nil
    clock = Timestamp(wire: message.clock)
    preparation = message.hasPrepare ? PrepareMessage(wire: message.prepare) : nil
    session.noteError = noted.add
  }

  mutating func setParameters(of use: SeriesUse) {
    if !fragments.isEmpty { fragments[0].parameters = use.parameters }
    for place in fragments.indices.dropFirst() { fragments[place].parameters = use.furtherParameters[place - 1] }
  }

  mutating func forgetParameters() { for place in fragments.indices { fragments[place].parameters = [] } }

  /// Apart from `fill`, where the optimizer would copy the fragments even if there are no labels.
  @inline(never) private mutating func setLabels(of use: SeriesUse) {
    for (place, label) in zip(fragments.indices, use.labels) where label.sequence > 0 {
      fragments[place].label = label
    }
  }

  /// Fills a plan with the other values of one use.
  mutating func fill(with use: SeriesUse) {
    metadataIndex = use.metadataIndex
    (slot, sequence) = (use.slot, use.sequence)
    transaction = TransactionName(use.transactionID)
    session.transactionTimeMicroseconds = use.transactionTimeMicroseconds
    session.statementTimeMicroseconds = use.statementTimeMicroseconds
    if !use.labels.isEmpty { setLabels(of: use) }
    if !use.savepoints.isEmpty { savepoints = use.savepoints }
    if let time = use.readAt { readAt = time }
    if let given = use.preparation { preparation = given }
    if let time = use.clock { clock = time }
  }
}
