import Coordination

/// `NodeNotifications`, with one client for each channel that listens again whenever its session is ended.
final class ModelNotifications {
  struct Part {
    enum Kind { case announced, committed, rolledBack, lost }

    let transaction: ModelTransaction
    let channel: Int
    let number: UInt64
    var kind = Kind.announced
    var firstOpen: UInt64 = 0
  }

  static let channels = [0, 1]

  private unowned let loop: ModelLoop
  private var world: FencingWorld { loop.world }
  private(set) var inbox = NotificationInbox<Int>()
  private(set) var listeners: [FencingChecker.Listener] = []
  private(set) var open: [UInt64] = []
  /// The first parts of the transactions that may still commit.
  private var undecided: [Part] = []
  private var isConnecting = false

  init(_ loop: ModelLoop) { self.loop = loop }

  // MARK: Sending

  /// For a loop that joins.
  var announcements: [Part] {
    world.has(.joinsWithoutAnnouncements) ? [] : undecided.filter { $0.transaction.epoch.number == loop.number }
  }

  func announce(_ transaction: ModelTransaction, on channel: Int, then: @escaping (Bool) -> Void) {
    let part = Part(transaction: transaction, channel: channel, number: world.nextNumber())
    transaction.channel = channel
    open.append(part.number)
    undecided.append(part)
    send(part, until: nil, then: then)
  }

  /// `finish` and `abandon`.
  func end(_ transaction: ModelTransaction, as kind: Part.Kind) {
    guard let place = undecided.firstIndex(where: { $0.transaction === transaction }) else { return }
    var part = undecided.remove(at: place)
    part.kind = kind
    deliver(part)
    send(part, until: kind == .rolledBack ? nil : .max) { [self, part] isSent in
      open.removeAll { $0 == part.number }
      transaction.hasNotified = isSent
    }
  }

  private func send(_ part: Part, until deadline: UInt64?, then: @escaping (Bool) -> Void) {
    var part = part
    part.firstOpen = open.first ?? part.number
    loop.peers.broadcast(
      from: part.transaction.epoch.number, until: deadline, kind: { _ in .notifications(part) },
      then: { then($0 != nil) })
  }

  // MARK: Receiving

  func receive(_ part: Part, from epoch: UInt64) {
    let isFirst = part.kind == .announced
    let isNew = inbox.accept(
      part: isFirst ? 0 : 1, of: part.number, from: epoch, firstOpen: part.firstOpen,
      channels: isFirst ? [part.channel] : [])
    if isNew { deliver(part) }
  }

  private func deliver(_ part: Part) {
    if part.kind == .lost { endListeners(of: [part.channel]) }
    for listener in listeners where part.kind == .committed && listener.channel == part.channel {
      world.checker.heard(part.transaction, by: listener)
    }
  }

  func epochsChanged() { endListeners(of: inbox.removeEnded(loop.epochs)) }

  func endListeners(of channels: Set<Int> = Set(channels)) { listeners.removeAll { channels.contains($0.channel) } }

  func tick() {
    world.checker.checkListeners(of: loop)
    guard listeners.count < Self.channels.count, loop.isServing, !exchange(&isConnecting, with: true) else { return }
    let epoch = loop.current
    let listen = { [self] (mayCommit: Bool) in
      loop.after(milliseconds: world.chance.between(0, 200)) { [self] in
        isConnecting = false
        guard mayCommit, !epoch.hasEnded else { return }
        for channel in Self.channels where !listeners.contains(where: { $0.channel == channel }) {
          world.tell("epoch \(epoch.number) listens on channel \(channel)")
          listeners.append(FencingChecker.Listener(channel: channel))
        }
      }
    }
    if world.has(.listensBeforeRetirement) { listen(true) } else { loop.fences.awaitRetirements(then: listen) }
  }
}
