import EventLoop
import Execution
import Metadata
import OperationsWire
import SQLTypes
import SessionCore
import SessionModel
import ShardClient

/// The background work of a loop, and the commands that ask for it.
@LoopActor
package final class NodeMaintenance: Maintainer {
  package let statistics = StatisticsKeeper()
  package let globalIndexes = GlobalIndexKeeper()
  private var views: [ObjectID: ViewKeeper] = [:]

  package init() {}

  /// Starts and stops the keepers of continuous views as the catalog says.
  package func adjustViewKeepers(_ host: SessionHost, dialect: any Dialect) {
    let image = host.services.metadata.image
    let wanted = BackgroundWork.isPaused(in: image) ? [] : image.continuousViews
    for id in views.keys where !wanted.contains(id) { views.removeValue(forKey: id)?.stop() }
    for id in wanted where views[id] == nil { views[id] = ViewKeeper(id, host, dialect: dialect) }
  }

  package func stop() {
    for keeper in views.values { keeper.stop() }
    statistics.stop()
    globalIndexes.stop()
  }

  package func analyze(_ tables: [ObjectID], in session: ComputeSession) async throws(SQLError) {
    try await AnalyzeCommand(session: session, keeper: statistics).analyze(tables)
  }

  package func maintain(_ tables: [ObjectID], _ upkeep: TabletUpkeep, in session: ComputeSession) async throws(SQLError)
  {
    try await VacuumCommand(session: session).run(tables, upkeep)
  }

  package func count(_ outcome: StatementOutcome, in table: ObjectID) { statistics.count(outcome, in: table) }

  package func viewStatus() async -> [UInt32: NodeActivity.View] {
    var all: [UInt32: NodeActivity.View] = [:]
    for (id, keeper) in views { all[id.rawValue] = await keeper.status() }
    return all
  }
}
