import Coordination
import EventLoop
import Metadata
import ProtocolOperations
import SQLTypes

/// Carries notifications between loops, so that a listener hears everything or loses its session. A transaction announces its
/// channels before its commit. If its loop is fenced before the notifications have followed, their listeners are ended.
@LoopActor
package final class NodeNotifications {
  package typealias Batch = Kunlog_Operations_V1_Notifications
  private typealias Part = Kunlog_Operations_V1_NotificationPart

  /// A transaction that other loops expect to hear from.
  package struct Announcement {
    fileprivate var epoch: UInt64
    fileprivate var first: Kunlog_Operations_V1_NotificationPart
  }

  private struct Channel: Hashable {
    var database: UInt32
    var name: ExactText
  }

  private let services: LoopServices
  private var inbox = NotificationInbox<Channel>()
  private var lastTransaction: UInt64 = 0
  private var open: Set<UInt64> = []
  /// Those of them without an outcome.
  private var undecided: [UInt64: Announcement] = [:]

  init(_ services: LoopServices) { self.services = services }

  // MARK: Sending

  /// `finish` or `abandon` must follow.
  package func begin(_ channels: [String], in database: ObjectID, epoch: UInt64) -> Announcement {
    lastTransaction += 1
    open.insert(lastTransaction)
    let announcement = Announcement(
      epoch: epoch,
      first: .with {
        ($0.transaction, $0.channels, $0.notifications.databaseID) = (lastTransaction, channels, database.rawValue)
      })
    undecided[lastTransaction] = announcement
    return announcement
  }

  /// For a loop that joins after they were announced.
  var announcements: [Kunlog_Operations_V1_NotificationPart] {
    undecided.values.filter { $0.epoch == services.membership.number }.map(\.first)
  }

  /// False if a loop can be neither reached nor fenced.
  package func announce(_ announcement: Announcement) async -> Bool {
    await send(announcement.first, announcement.epoch, until: nil)
  }

  /// The transaction is committed. Returns when every loop has the notifications or is fenced.
  package func finish(_ announcement: Announcement, _ batches: [Batch]) async {
    var part = announcement.first
    undecided[part.transaction] = nil
    for batch in batches { deliver(batch) }
    for batch in batches {
      part.part += 1
      (part.notifications, part.isLast) = (batch, part.part == batches.count)
      _ = await send(part, announcement.epoch, until: .max)
    }
    open.remove(part.transaction)
  }

  /// The transaction is rolled back, or its outcome is unknown.
  package func abandon(_ announcement: Announcement, mayHaveCommitted: Bool) {
    var part = announcement.first
    undecided[part.transaction] = nil
    (part.part, part.isLast, part.isLost) = (1, true, mayHaveCommitted)
    if mayHaveCommitted { endListeners(of: channels(part)) }
    LoopActor.start { [self, part] in
      _ = await send(part, announcement.epoch, until: mayHaveCommitted ? .max : nil)
      open.remove(part.transaction)
    }
  }

  private func send(_ part: Part, _ epoch: UInt64, until deadline: UInt64?) async -> Bool {
    var part = part
    part.firstOpen = open.min() ?? part.transaction
    return await services.peers.broadcast(from: epoch, until: deadline) { _ in .notifications(part) } != nil
  }

  // MARK: Receiving

  var awaitedEpochs: [UInt64] { inbox.awaitedEpochs }

  func receive(_ part: Kunlog_Operations_V1_NotificationPart, from epoch: UInt64) {
    guard
      inbox.accept(
        part: part.part, of: part.transaction, from: epoch, firstOpen: part.firstOpen,
        channels: part.isLast ? [] : channels(part))
    else { return }
    if part.isLost { endListeners(of: channels(part)) } else { deliver(part.notifications) }
  }

  func epochsChanged() { endListeners(of: inbox.removeEnded(services.membership.epochs)) }

  func deliver(_ batch: Batch) {
    guard !batch.items.isEmpty else { return }
    services.sessions.deliver(batch)
  }

  private func channels(_ part: Part) -> Set<Channel> {
    Set(part.channels.map { Channel(database: part.notifications.databaseID, name: ExactText($0)) })
  }

  private func endListeners(of lost: Set<Channel>) {
    services.sessions.endListeners { lost.contains(Channel(database: $0.rawValue, name: $1)) }
  }
}
