import EventLoop
import ProtocolOperations
import SQLTree
import SQLTypes

typealias Notification = Kunlog_Operations_V1_Notifications.Item

/// LISTEN and NOTIFY. A transaction sends its notifications to all compute nodes after its commit, before its client hears of it.
@LoopActor
struct Notifications {
  let session: ComputeSession
  /// Of one transaction, and of those that wait for the end of a listener's transaction.
  private static let maximumCount = 100_000

  func run(_ tree: Statement) throws(SQLError) -> String {
    session.transactions.beginImplicitly()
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

  func notify(_ channel: String, _ payload: String) throws(SQLError) {
    guard (1..<64).contains(channel.utf8.count) else {
      throw SQLError(.invalidParameterValue, "channel name \(channel.isEmpty ? "cannot be empty" : "too long")")
    }
    guard payload.utf8.count < 8000 else { throw SQLError(.invalidParameterValue, "payload string too long") }
    let item = Notification.with { ($0.channel, $0.payload) = (channel, payload) }
    guard let transaction = session.transaction, !transaction.pending.notifications.suffix(8).contains(item) else {
      return
    }
    guard transaction.pending.notifications.count < Self.maximumCount else {
      throw SQLError(.programLimitExceeded, "a transaction can send at most \(Self.maximumCount) notifications")
    }
    transaction.pending.notifications.append(item)
  }

  func committed(_ work: PendingWork) async {
    session.channels = work.channels ?? session.channels
    var seen: Set<Notification> = []
    let items = work.notifications.filter { seen.insert($0).inserted }
    for start in stride(from: 0, to: items.count, by: 256) {
      await session.services.activity.notify(
        .with {
          ($0.databaseID, $0.pid, $0.items) = (
            session.databaseID.rawValue, session.client?.processID ?? 0, Array(items[start...].prefix(256))
          )
        })
    }
  }

  func receive(_ sent: Kunlog_Operations_V1_Notifications) {
    guard !session.channels.isEmpty, sent.databaseID == session.databaseID.rawValue else { return }
    session.unheard += sent.items.filter { session.channels.contains($0.channel) }.map { (sent.pid, $0) }
    if session.transaction == nil {
      deliver()
    } else if session.unheard.count > Self.maximumCount {
      session.client?.stop(ends: true)
    }
  }

  func deliver() {
    for (pid, item) in exchange(&session.unheard, with: []) {
      session.client?.notify(item.channel, payload: item.payload, from: pid)
    }
  }
}

extension ComputeSession {
  var notifications: Notifications { Notifications(session: self) }
}
