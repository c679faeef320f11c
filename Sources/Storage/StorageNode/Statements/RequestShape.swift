import Metadata
import ProtocolStorage
import StorageModel

/// What follows from a request's plan alone. It is worked out once for all uses of the plan.
final class RequestShape: Sendable {
  /// How a fragment uses a tablet that is still on this shard.
  struct Use {
    let tablet: ShardFragment.Tablet
    let isWrite: Bool
    /// See `ShardFragment.needsOnlyCopy`.
    let needsOnlyCopy: Bool
  }

  let uses: [Use]
  let writes: Bool
  /// It neither writes nor locks rows.
  let onlyReads: Bool
  let locksGaps: Bool
  /// It neither reads nor is likely to lock a whole tablet.
  let onlyWritesRows: Bool
  /// It is likely to wait for a whole tablet.
  let mayNeedTablets: Bool
  /// It returns rows that no commit vouches for, so the leadership must be confirmed.
  let returnsUnloggedRows: Bool
  let reportsChanges: Bool
  let namesFormerTablet: Bool
  /// A fragment was planned for a definition that its transaction has made.
  let namesOwnDefinition: Bool
  let isAdvisory: Bool
  // The message copies a nested field to tell whether it is set.
  let hasClockQuestion: Bool
  let hasSnapshot: Bool
  let hasReplicaPoint: Bool
  /// It asks the leader for nothing but the rows of one query on present tablets.
  let isSingleQuery: Bool
  /// One write on one tablet that is a transaction by itself, and not a SERIALIZABLE one.
  let isSingleWrite: Bool
  /// Why its fragments violate the protocol.
  let violation: String?

  init(_ request: Kunlog_Storage_V1_ExecuteRequest, _ fragments: [ShardFragment]) {
    var (uses, violation): ([Use], String?) = ([], nil)
    for fragment in fragments {
      for (place, tablet) in fragment.tablets.enumerated() where !tablet.isFormer {
        uses.append(
          Use(
            tablet: tablet, isWrite: fragment.isWrite && place == 0,
            needsOnlyCopy: fragment.needsOnlyCopy(ofTablet: place)))
      }
      if fragment.tablets.isEmpty, fragment.advisoryLock == nil { violation = "a fragment must name its tablets" }
      if fragment.parameterRows > 1 << 20 || max(fragment.parameterColumns, fragment.resultColumns) > 1 << 16 {
        violation = "a fragment has too many parameters or columns"
      }
    }
    (self.uses, self.violation) = (uses, violation)
    writes = fragments.contains(where: \.isWrite)
    onlyReads = fragments.allSatisfy { !$0.isWrite && $0.rowLocks.isEmpty }
    locksGaps = fragments.contains(where: \.locksGaps)
    mayNeedTablets =
      request.serializable
      || fragments.contains {
        $0.isWrite
          ? $0.locking == .tablet || $0.locking == .rows && $0.kind == .change : $0.locksGaps || !$0.rowLocks.isEmpty
      }
    onlyWritesRows = !mayNeedTablets && fragments.allSatisfy(\.isWrite)
    returnsUnloggedRows = fragments.contains { !$0.isWrite || !request.commit && $0.resultColumns > 0 }
    reportsChanges = fragments.contains(where: \.reportsChanges)
    namesFormerTablet = fragments.contains(where: \.namesFormerTablet)
    namesOwnDefinition = fragments.contains {
      $0.tablets.contains { TableDefinition.isProvisional($0.definitionIndex) }
    }
    isAdvisory = fragments.first?.advisoryLock != nil
    hasClockQuestion = request.hasClockQuestion
    (hasSnapshot, hasReplicaPoint) = (request.hasSnapshot, request.hasReplicaPoint)
    let isSingle =
      fragments.count == 1 && !namesFormerTablet && !namesOwnDefinition && !request.hasClockQuestion
      && !request.hasSnapshot
      && !request.hasReplicaPoint && request.rollbackToSavepoint == 0 && !isAdvisory
    isSingleQuery = isSingle && onlyReads && !locksGaps && !request.commit
    isSingleWrite =
      isSingle && writes && request.commit && !request.continues && !request.readOnly && !request.serializable
      && fragments[0].tablets.count == 1
  }
}
