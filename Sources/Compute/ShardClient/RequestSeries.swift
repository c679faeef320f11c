import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import RPC
import StorageModel
import StorageWire
import WireFormat

/// An open call of `ExecuteSeries`. It carries one request at a time, so that cancelling and flow control work as for a
/// call of its own.
@LoopActor
final class RequestSeries {
  let reader: RPCReader<ShardResponse>
  private let writer: RPCWriter<Kunlog_Storage_V1_SeriesRequest>

  /// The plans that the node knows, by their numbers.
  private var plans: [SeriesPlan] = []
  /// For each, a number that most other plans do not have.
  private var marks: [UInt64] = []
  /// When its last request ended, on the loop's clock.
  var idleSince: UInt64 = 0

  var hasPlans: Bool { !plans.isEmpty }

  init(_ channel: RPCChannel) {
    (writer, reader) = channel.bidirectional(StorageMethods.executeSeries, decode: ShardResponse.init)
  }

  /// Whether a request is small, and likely to come again.
  ///
  /// - Parameter maximumFragments: what the node takes.
  static func suits(_ request: ShardRequest, maximumFragments: Int, image: @LoopActor () -> Image) -> Bool {
    if let question = request.clockQuestion { return question.recurs && image().featureLevel >= FeatureLevel.scaling }
    return ((request.commits ? 0 : 1)...maximumFragments).contains(request.fragments.count)
      // The read of a past moment carries the time at which it is sent.
      && request.replicaPoint?.timeMicroseconds == nil
      && request.parameters?.count ?? 0 <= 64 << 10
      && request.fragments.allSatisfy {
        $0.beganAt == nil && $0.sql.utf8.count <= 4 << 10 && $0.parameters.count <= 64 << 10
      }
  }

  /// Sends the serialized request of another method; false if the call has ended.
  func send(_ request: [UInt8], of method: Kunlog_Storage_V1_SeriesMethod) -> Bool {
    writer.trySend { fields in
      fields.array(2, request)
      fields.integer(15, UInt64(method.rawValue))
    }
  }

  /// Sends a request that `suits`; false if the call has ended.
  func send(_ request: ShardRequest, _ clusterID: ClusterID, image: @LoopActor () -> Image) -> Bool {
    // In MySQL's dialect, each statement of a transaction has a new savepoint.
    let varies = request.savepoints.isEmpty || image().featureLevel >= FeatureLevel.applications
    let options = SeriesPlan.Options(request, savepoints: varies ? [] : request.savepoints)
    let mark =
      request.fragments.isEmpty
      ? 0 : UInt64(request.fragments[0].sql.utf8.count) &+ (request.fragments[0].tablets.first?.id.rawValue ?? 0) << 16
    var number = marks.indices.first { marks[$0] == mark && plans[$0].matches(options, request) }
    do {
      var definition: [UInt8] = []
      if number == nil {
        let plan = SeriesPlan(options, request.fragments)
        definition = try StorageMessages.execute(plan.request, clusterID).serializedBytes()
        if plans.count == StorageMethods.seriesPlans { (plans, marks) = ([], []) }
        number = plans.count
        plans.append(plan)
        marks.append(mark)
      }
      return writer.trySend {
        request.writeUse(ofPlan: number ?? 0, definition: definition, withSavepoints: varies, to: &$0)
      }
    } catch { return false }
  }
}
