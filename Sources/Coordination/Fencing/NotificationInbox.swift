import Metadata

/// The transactions of other loops that have announced notifications to this one. It lets each part through once, and knows which
/// listeners may have missed something.
package struct NotificationInbox<Channel: Hashable & Sendable>: Sendable {
  private struct Sender {
    /// All transactions before this one have ended.
    var firstOpen: UInt64 = 0
    /// `channels` is empty once the last part has come.
    var transactions: [UInt64: (nextPart: UInt32, channels: Set<Channel>)] = [:]
  }

  private var senders: [UInt64: Sender] = [:]

  package init() {}

  /// The epochs from which parts are due.
  package var awaitedEpochs: [UInt64] {
    senders.filter { $0.value.transactions.values.contains { !$0.channels.isEmpty } }.keys.sorted()
  }

  /// False if the part has come before, or was overtaken.
  ///
  /// - Parameter channels: those on which further parts may notify.
  package mutating func accept(
    part: UInt32, of transaction: UInt64, from epoch: UInt64, firstOpen: UInt64, channels: Set<Channel>
  ) -> Bool {
    var sender = senders.removeValue(forKey: epoch) ?? Sender()
    defer { senders[epoch] = sender }
    if firstOpen > sender.firstOpen {
      (sender.firstOpen, sender.transactions) = (firstOpen, sender.transactions.filter { $0.key >= firstOpen })
    }
    guard transaction >= sender.firstOpen, part >= sender.transactions[transaction]?.nextPart ?? 0, part < .max else {
      return false
    }
    sender.transactions[transaction] = (part + 1, channels)
    return true
  }

  /// Returns the channels on which senders that are no longer live may have committed notifications. A fenced sender can
  /// still commit, so it is forgotten only when it is retired.
  package mutating func removeEnded(_ epochs: EpochTable) -> Set<Channel> {
    var lost: Set<Channel> = []
    for (epoch, sender) in senders where [.fenced, .retired].contains(epochs.state(of: epoch)) {
      for transaction in sender.transactions.values { lost.formUnion(transaction.channels) }
      if epochs.state(of: epoch) == .retired { senders[epoch] = nil }
    }
    return lost
  }
}
