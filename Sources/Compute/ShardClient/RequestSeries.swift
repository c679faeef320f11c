import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import RPC
import StorageModel
import StorageWire

/// An open call of `ExecuteSeries`. It carries one request at a time, so that cancelling and flow control work as for a
/// call of its own.
@LoopActor
final class RequestSeries {
  let reader: RPCReader<Kunlog_Storage_V1_ExecuteResponse>
  private let writer: RPCWriter<Kunlog_Storage_V1_SeriesRequest>
  /// A request without what differs from one use to the next. The parameters of its fragments are empty.
  private final class Plan {
    /// Without its fragments.
    let request: ShardRequest
    let fragments: [ShardFragment]

    init(_ request: ShardRequest, _ fragments: [ShardFragment]) {
      (self.request, self.fragments) = (request, fragments)
    }
  }

  /// The plans that the node knows, by their numbers.
  private var plans: [Plan] = []
  /// For each, a number that most other plans do not have.
  private var marks: [UInt64] = []
  /// When its last request ended, on the loop's clock.
  var idleSince: UInt64 = 0

  init(_ channel: RPCChannel) { (writer, reader) = channel.bidirectional(StorageMethods.executeSeries) }

  /// Whether a request is small, and likely to come again.
  ///
  /// - Parameter maximumFragments: what the node takes.
  static func suits(_ request: ShardRequest, maximumFragments: Int) -> Bool {
    ((request.commits ? 0 : 1)...maximumFragments).contains(request.fragments.count)
      // The read of a past moment carries the time at which it is sent.
      && request.replicaPoint?.timeMicroseconds == nil
      && request.fragments.allSatisfy {
        $0.beganAt == nil && $0.sql.utf8.count <= 4 << 10 && $0.parameters.count <= 64 << 10
      }
  }

  /// Sends a request that `suits`; false if the call has ended.
  func send(_ request: ShardRequest, _ clusterID: ClusterID, image: @LoopActor () -> Image) -> Bool {
    var use = Kunlog_Storage_V1_SeriesRequest()
    var plan = request
    swap(&use.metadataIndex, &plan.metadataIndex)
    swap(&use.slot, &plan.slot)
    swap(&use.sequence, &plan.sequence)
    swap(&use.transactionTimeMicroseconds, &plan.session.transactionTimeMicroseconds)
    swap(&use.statementTimeMicroseconds, &plan.session.statementTimeMicroseconds)
    if !plan.transactionID.isEmpty { use.transactionID = .init(exchange(&plan.transactionID, with: [])) }
    var fragments = exchange(&plan.fragments, with: [])
    if !fragments.isEmpty { use.parameters = .init(fragments[0].parameters) }
    for place in fragments.indices.dropFirst() { use.furtherParameters.append(.init(fragments[place].parameters)) }
    plan.isResumable = false
    // In MySQL's dialect, each statement of a transaction has a new savepoint.
    if !plan.savepoints.isEmpty, image().featureLevel >= FeatureLevel.applications {
      swap(&use.savepoints, &plan.savepoints)
    }
    if let readAt = plan.readAt.take() { use.readAt = readAt.wire }
    if let clock = plan.clock.take() { use.clock = clock.wire }
    if let preparation = plan.preparation.take() { use.prepare = preparation.wire }
    let mark =
      fragments.isEmpty
      ? 0 : UInt64(fragments[0].sql.utf8.count) &+ (fragments[0].tablets.first?.id.rawValue ?? 0) << 16
    for number in marks.indices where marks[number] == mark {
      let known = plans[number]
      guard known.request == plan, known.fragments.elementsEqual(fragments, by: { $0.isLike($1) }) else { continue }
      use.plan = UInt32(number)
      return writer.trySend(use)
    }
    for place in fragments.indices { fragments[place].parameters = [] }
    let new = Plan(plan, fragments)
    plan.fragments = fragments
    do { use.definition = try StorageMessages.execute(plan, clusterID).serializedBytes() } catch { return false }
    if plans.count == StorageMethods.seriesPlans { (plans, marks) = ([], []) }
    use.plan = UInt32(plans.count)
    plans.append(new)
    marks.append(mark)
    return writer.trySend(use)
  }
}
