import CatalogAccess
import EventLoop
import LocalSQL
import Metadata
import SessionCore
import ShardClient

/// A loop's open sessions, and the parts of the node that run commands for them.
@LoopActor
package final class SessionHost {
  package let services: ExecutionServices
  package let activity: ClusterActivity
  package let definitions: any DefinitionRunner
  package let maintenance: any Maintainer
  let systemViews: any SystemViewReader
  let utilities: any UtilityRunner
  /// nil if there is no network, in tests.
  package weak var slots: (any SlotFunctions)?

  package init(
    metadata: any MetadataAccess, shards: any ShardAccess, local: any LocalEngine,
    definitions: any DefinitionRunner, maintenance: any Maintainer, systemViews: any SystemViewReader,
    utilities: any UtilityRunner, nodeID: NodeID,
    clock: @escaping @LoopActor () -> Int64 = { Loop.wallClockMicroseconds() }
  ) {
    let sessions = OpenSessions()
    services = ExecutionServices(
      metadata: metadata, shards: shards, local: local, sessions: sessions, nodeID: nodeID, clock: clock)
    activity = ClusterActivity(services, maintenance)
    sessions.activity = activity
    (self.definitions, self.maintenance) = (definitions, maintenance)
    (self.systemViews, self.utilities) = (systemViews, utilities)
  }
}
