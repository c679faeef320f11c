import EventLoop
import Logging
import Metadata
import MetadataClient
import RPC

/// Ensures that a single manager acts: its epoch is in the log, and each of its appends names it. A manager takes over
/// if the acting one resigned, was removed, or does not answer.
@LoopActor
final class ManagerElection {
  /// How long the acting manager may be silent before another takes over.
  private static var patienceMilliseconds: UInt64 { UInt64(RoundTrip.extend(1500)) }

  private let nodeID: NodeID
  private let client: MetadataClient
  private let logger = Logger(label: "manager")
  /// The epoch for which this process was elected; nil: it is not acting.
  private(set) var epoch: UInt64?
  private var silentSince: UInt64?
  private(set) var elections: UInt64 = 0
  /// Called when this manager starts or stops acting.
  var onChange: (@LoopActor (UInt64?) -> Void)?

  init(nodeID: NodeID, client: MetadataClient) {
    self.nodeID = nodeID
    self.client = client
    client.observe(withOutcomes: false) { [weak self] _ in self?.look() }
  }

  /// Stops acting if another manager was elected meanwhile.
  private func look() {
    guard let epoch, client.image.manager.epoch != epoch || client.image.manager.nodeID != nodeID else { return }
    logger.notice("no longer the acting manager: epoch \(epoch) has ended")
    self.epoch = nil
    onChange?(nil)
  }

  /// Runs one round.
  /// - Parameter isServing: whether a node answered the last probe; nil: not probed yet.
  func run(isServing: (NodeID) -> Bool?) async {
    let image = client.image
    guard epoch == nil, client.isReady, image.featureLevel >= FeatureLevel.coordination, image.nodes[nodeID] != nil
    else { return }
    if let acting = image.manager.nodeID, acting != nodeID, image.nodes[acting] != nil {
      guard isServing(acting) == false else {
        silentSince = nil
        return
      }
      silentSince = silentSince ?? Loop.now
      guard Loop.now - silentSince! >= Self.patienceMilliseconds * 1_000_000 else { return }
    }
    silentSince = nil
    do throws(MetadataError) {
      _ = try await client.append([.manager(.elect(nodeID, after: image.manager.epoch))], timeoutMilliseconds: 3000)
    } catch {
      logger.info("election failed: \(error)")
      return
    }
    let manager = client.image.manager
    guard manager.nodeID == nodeID, manager.epoch > image.manager.epoch else { return }
    epoch = manager.epoch
    elections &+= 1
    logger.notice("acting manager of the cluster, epoch \(manager.epoch)")
    onChange?(manager.epoch)
  }

  /// Lets another manager take over at once.
  func resign() async {
    guard let epoch else { return }
    self.epoch = nil
    onChange?(nil)
    _ = try? await client.append(
      AppendRequest(
        principal: client.configuration.principal, managerEpoch: epoch, commands: [.manager(.resign(epoch: epoch))]),
      timeoutMilliseconds: 1000)
  }
}
