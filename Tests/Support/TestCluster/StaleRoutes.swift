import ComputeNode
import EventLoop
import Execution
import ShardClient

/// Refuses one request of a compute node as a shard does when a tablet has moved.
@LoopActor
package final class StaleRoutes {
  private let node: ComputeNode
  private var countdown = 0
  private var sequenceValues = 0
  private var hasRefused = false

  package init(_ node: ComputeNode) {
    self.node = node
    node.storage.refusal = { [weak self] in self?.refusal(of: $0) }
  }

  /// Refuses this one of the next requests that name a tablet, counted from 1.
  package func refuse(request number: Int) {
    (countdown, sequenceValues, hasRefused) = (number, node.services.sequences.givenCount, false)
  }

  /// Whether the request came, and was refused.
  package func stop() -> Bool {
    countdown = 0
    return hasRefused
  }

  private func refusal(of request: ShardRequest) -> ShardFailure? {
    guard request.fragments.contains(where: { !$0.tablets.isEmpty }) else { return nil }
    countdown -= 1
    // After error 40001, the values of sequences stay used, and later answers would show the gap.
    guard countdown == 0, node.services.sequences.givenCount == sequenceValues else { return nil }
    hasRefused = true
    return .staleRoute(requiredIndex: request.metadataIndex)
  }
}
