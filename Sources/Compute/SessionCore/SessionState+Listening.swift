import ProtocolOperations
import SQLTypes

package typealias Notification = Kunlog_Operations_V1_Notifications.Item

// The notifications that a session receives. They reach its client between transactions.
extension SessionState {
  /// Of one transaction, and of those that wait for the end of a listener's transaction.
  package static let maximumNotifications = 100_000

  /// Call it when the outcome of a commit with LISTEN or UNLISTEN is known.
  package func listen(to channels: Set<ExactText>) {
    (self.channels, channelsBeforeCommit) = (channels, nil)
    unheard.removeAll { !channels.contains($0.item.channel) }
    if transaction == nil { deliverNotifications() }
  }

  package func receive(_ sent: Kunlog_Operations_V1_Notifications) {
    guard !channels.isEmpty, sent.databaseID == databaseID.rawValue else { return }
    unheard += sent.items.filter { channels.contains($0.channel) }.map { (sent.pid, $0) }
    if transaction == nil, channelsBeforeCommit == nil {
      deliverNotifications()
    } else if unheard.count > Self.maximumNotifications {
      client?.stop(ends: true)
    }
  }

  func deliverNotifications() {
    for (pid, item) in exchange(&unheard, with: []) {
      client?.notify(item.channel, payload: item.payload, from: pid)
    }
  }
}
