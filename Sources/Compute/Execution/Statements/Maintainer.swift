import EventLoop
import Metadata
import OperationsWire
import SQLPlanner
import SQLTypes
import SessionModel
import ShardClient

/// Keeps statistics and continuous views current, and runs ANALYZE and VACUUM. Callers check the role's rights.
@LoopActor
package protocol Maintainer: AnyObject {
  func analyze(_ tables: [ObjectID], in session: ComputeSession) async throws(SQLError)
  func maintain(_ tables: [ObjectID], _ upkeep: TabletUpkeep, in session: ComputeSession) async throws(SQLError)
  /// Notes a write, after enough of which the table is analyzed.
  func count(_ outcome: StatementOutcome, in table: ObjectID)
  /// The continuous views that this loop keeps current, by their ids.
  func viewStatus() async -> [UInt32: NodeActivity.View]
}

extension Image {
  package var continuousViews: [ObjectID] {
    materializedViews.values.filter { $0.isPopulated && tables[$0.tableID]?.options[ContinuousPlan.option] != nil }.map(
      \.tableID
    ).sorted()
  }
}
