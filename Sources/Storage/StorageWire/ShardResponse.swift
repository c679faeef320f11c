import Coordination
import Metadata
import ProtocolStorage
import RPC
import StorageModel
import WireFormat

/// The message `ExecuteResponse`, coded by hand. storage.proto describes the fields.
package struct ShardResponse: Sendable, Equatable {
  package struct Rows: Sendable, Equatable {
    package let fragment: Int
    package let count: Int
    package let values: [UInt8]
    package let isReport: Bool

    package init(fragment: Int, count: Int, values: [UInt8], isReport: Bool) {
      (self.fragment, self.count, self.values, self.isReport) = (fragment, count, values, isReport)
    }
  }

  package struct Done: Sendable, Equatable {
    package let fragment: Int
    package let affected: UInt64

    package init(fragment: Int, affected: UInt64) { (self.fragment, self.affected) = (fragment, affected) }
  }

  /// Indirect, so that the generated types do not make every response large and slow to copy.
  package indirect enum Refusal: Sendable, Equatable {
    case failure(Kunlog_Storage_V1_SQLFailure)
    case notLeader(Kunlog_Storage_V1_NotLeader)
    case staleRoute(TabletID, requiredIndex: UInt64)
  }

  package var rows: [Rows] = []
  package var done: [Done] = []
  package var refusal: Refusal?
  /// Set if the transaction is committed; 0 if it wrote nothing.
  package var committedIndex: UInt64?
  package var isLast = false
  package var allRowCount: UInt32?
  package var allValues: [UInt8] = []
  package var clock: Timestamp?
  package var term: UInt64 = 0
  package var appliedIndex: UInt64 = 0
  package var takesFragments = false
  package var isPrepared = false
  package var unloggedLocks: UnloggedLocks?
  package var warnings: [Kunlog_Storage_V1_SQLFailure] = []
  package var work: [Kunlog_Storage_V1_FragmentWork] = []

  package init() {}

  package var isRefused: Bool { if case .some = refusal { true } else { false } }
  package var hasNotLeader: Bool { if case .notLeader = refusal { true } else { false } }

  package init(_ bytes: UnsafeRawBufferPointer) throws(RPCError) {
    var fields = FieldReader(bytes)
    rows = fields.repeated(1) {
      Rows(fragment: Int($0.uint32(1)), count: Int($0.uint32(2)), values: $0.array(3), isReport: $0.flag(4))
    }
    done = fields.repeated(2) { Done(fragment: Int($0.uint32(1)), affected: $0.integer(2)) }
    committedIndex = fields.nested(6) { $0.integer(1) }
    isLast = fields.flag(7)
    allRowCount = fields.optional(8).map { UInt32(truncatingIfNeeded: $0) }
    (allValues, clock) = (fields.array(9), fields.timestamp(10))
    if fields.isComplete { return }
    (term, appliedIndex) = (fields.integer(11), fields.integer(12))
    (takesFragments, isPrepared) = (fields.flag(13), fields.flag(14))
    unloggedLocks = UnloggedLocks(rawValue: Int(fields.uint32(15)))
    if !fields.isComplete { self = try Self(unusual: bytes) }
  }

  @inline(never) private init(unusual bytes: UnsafeRawBufferPointer) throws(RPCError) {
    self.init(wire: try decodeMessage(Kunlog_Storage_V1_ExecuteResponse.self, bytes))
  }

  package init(wire: Kunlog_Storage_V1_ExecuteResponse) {
    rows = wire.rows.map {
      Rows(fragment: Int($0.fragment), count: Int($0.rowCount), values: Array($0.values), isReport: $0.isReport)
    }
    done = wire.done.map { Done(fragment: Int($0.fragment), affected: $0.affected) }
    if wire.hasNotLeader {
      refusal = .notLeader(wire.notLeader)
    } else if wire.hasFailure {
      refusal = .failure(wire.failure)
    } else if wire.hasStaleRoute {
      let route = wire.staleRoute
      refusal = .staleRoute(TabletID(rawValue: route.tabletID), requiredIndex: route.requiredMetadataIndex)
    }
    if wire.hasCommitted { committedIndex = wire.committed.committedIndex }
    if wire.hasAllRowCount { allRowCount = wire.allRowCount }
    if wire.hasClock { clock = Timestamp(wire: wire.clock) }
    (isLast, allValues, term, appliedIndex) = (wire.isLast, Array(wire.allValues), wire.term, wire.appliedIndex)
    (takesFragments, isPrepared) = (wire.takesFragments, wire.isPrepared)
    unloggedLocks = UnloggedLocks(rawValue: wire.unloggedLocks.rawValue)
    (warnings, work) = (wire.warnings, wire.work)
  }

  package func write(to fields: inout FieldWriter) {
    for batch in rows {
      fields.nested(1, expectedBytes: batch.values.count) {
        $0.integer(1, UInt64(batch.fragment))
        $0.integer(2, UInt64(batch.count))
        $0.array(3, batch.values)
        $0.flag(4, batch.isReport)
      }
    }
    for done in done { fields.pair(2, UInt64(done.fragment), done.affected) }
    refusal?.write(to: &fields)
    if let committedIndex { fields.nested(6) { $0.optional(1, committedIndex) } }
    fields.flag(7, isLast)
    fields.optional(8, allRowCount.map { UInt64($0) })
    fields.array(9, allValues)
    fields.timestamp(10, clock)
    fields.integer(11, term)
    fields.integer(12, appliedIndex)
    fields.flag(13, takesFragments)
    fields.flag(14, isPrepared)
    if let unloggedLocks { fields.integer(15, UInt64(unloggedLocks.rawValue)) }
    for warning in warnings { fields.message(16, encodeSmall(warning)) }
    for part in work { fields.message(17, encodeSmall(part)) }
  }
}

extension ShardResponse.Refusal {
  @inline(never) fileprivate func write(to fields: inout FieldWriter) {
    switch self {
    case .failure(let failure):
      // A failing row can make the message too large to encode.
      let brief = Kunlog_Storage_V1_SQLFailure.with { $0.sqlState = failure.sqlState }
      fields.message(3, (try? failure.serializedBytes()) ?? encodeSmall(brief))
    case .notLeader(let redirect): fields.message(4, encodeSmall(redirect))
    case .staleRoute(let tablet, let index): fields.pair(5, tablet.rawValue, index)
    }
  }
}

extension RPCWriter where Element == Kunlog_Storage_V1_ExecuteResponse {
  package func trySend(_ response: ShardResponse) -> Bool { trySend { response.write(to: &$0) } }

  package func send(_ response: ShardResponse) async throws(RPCError) { try await send { response.write(to: &$0) } }
}
