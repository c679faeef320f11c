import Cancellation
import EventLoop
import LoopPeers
import ProtocolOperations
import SQLTree
import SQLTypes
import SessionCore
import TransactionSteps

/// LISTEN and NOTIFY. A transaction sends its notifications to all compute nodes after its commit, before its client hears of it.
@LoopActor
package final class Notifications {
  package let session: SessionState
  package let transactions: TransactionControl
  /// Ends when other loops have the session's last notifications.
  private var lastDelivery: Task<Void, Never>?

  package init(_ session: SessionState, _ transactions: TransactionControl) {
    self.session = session
    self.transactions = transactions
  }

  package func run(_ tree: Statement) throws(SQLError) -> String {
    transactions.beginImplicitly()
    let channels = session.transaction?.pending.channels ?? session.channels
    switch tree {
    case .listen(let channel):
      session.transaction?.pending.channels = channels.union([ExactText(channel)])
      return "LISTEN"
    case .unlisten(let channel):
      session.transaction?.pending.channels = channel.map { channels.subtracting([ExactText($0)]) } ?? []
      return "UNLISTEN"
    case .notify(let channel, let payload): try notify(channel, payload)
    default: break
    }
    return "NOTIFY"
  }

  package func notify(_ channel: String, _ payload: String) throws(SQLError) {
    guard (1..<64).contains(channel.utf8.count) else {
      throw SQLError(.invalidParameterValue, "channel name \(channel.isEmpty ? "cannot be empty" : "too long")")
    }
    guard payload.utf8.count < 8000 else { throw SQLError(.invalidParameterValue, "payload string too long") }
    let item = Notification.with { ($0.channel, $0.payload) = (channel, payload) }
    guard let transaction = session.transaction,
      !transaction.pending.notifications.suffix(8).contains(where: { $0.spelling == item.spelling })
    else { return }
    guard transaction.pending.notifications.count < SessionState.maximumNotifications else {
      throw SQLError(
        .programLimitExceeded, "a transaction can send at most \(SessionState.maximumNotifications) notifications")
    }
    transaction.pending.notifications.append(item)
  }

  /// Before the commit. Throws if a listener could miss the notifications unnoticed.
  func announce(_ transaction: SessionTransaction) async throws(SQLError) {
    let services = session.services
    if let channels = transaction.pending.channels, !channels.isSubset(of: session.channels) {
      // Others can see the commit before this session does, and notify at once.
      session.channelsBeforeCommit = exchange(&session.channels, with: channels.union(session.channels))
      // A fenced loop may still commit notifications that it has not announced to this one.
      try await session.awaitRetirements()
    }
    guard !transaction.pending.notifications.isEmpty, session.epoch.number > 0 else { return }
    let channels = Set(transaction.pending.notifications.map { ExactText($0.channel) }).map(\.text)
    let announcement = services.loop.notifications.begin(channels, in: session.databaseID, epoch: session.epoch.number)
    transaction.announcement = announcement
    try await session.waiting { () throws(SQLError) in
      guard await services.loop.notifications.announce(announcement) else { throw services.loop.fences.unconfirmed }
    }
  }

  /// The commit has failed with this error.
  func abandon(_ transaction: SessionTransaction, _ error: SQLError) {
    let mayHaveCommitted = error.sqlState == .transactionResolutionUnknown
    if let former = session.channelsBeforeCommit { session.listen(to: mayHaveCommitted ? session.channels : former) }
    guard let announcement = transaction.announcement.take() else { return }
    // Listeners that were ended before the commit lands would come back in time to miss it.
    session.epoch.afterCommits { [services = session.services] in
      services.loop.notifications.abandon(announcement, mayHaveCommitted: mayHaveCommitted)
    }
  }

  package func committed(_ transaction: SessionTransaction) async {
    if let channels = transaction.pending.channels { session.listen(to: channels) }
    // A LISTEN that has committed just before the fence.
    if session.epoch.hasEnded, !session.channels.isEmpty { session.epochEnded() }
    var seen: Set<[ExactText]> = []
    let items = transaction.pending.notifications.filter { seen.insert($0.spelling).inserted }
    let batches = stride(from: 0, to: items.count, by: 256).map { start in
      NodeNotifications.Batch.with {
        ($0.databaseID, $0.pid) = (session.databaseID.rawValue, session.client?.processID ?? 0)
        $0.items = Array(items[start...].prefix(256))
      }
    }
    let services = session.services
    guard let announcement = transaction.announcement.take() else {
      for batch in batches { await services.loop.olderPeers.notify(batch) }
      return
    }
    let delivery = LoopActor.start { [earlier = lastDelivery] in
      await earlier?.value
      await services.loop.notifications.finish(announcement, batches)
    }
    lastDelivery = delivery
    _ = await firstAnswer(
      withinMilliseconds: Fences.patienceMilliseconds, of: [{ @LoopActor @Sendable in await delivery.value }])
  }
}

extension Notification {
  /// Protobuf's own comparison takes different spellings of a letter as equal.
  fileprivate var spelling: [ExactText] { [ExactText(channel), ExactText(payload)] }
}
