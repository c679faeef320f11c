import Metadata

/// A process of the `FencingWorld`, with timers, calls and a feed of the metadata log. Deadlines are on the world's clock.
class ModelProcess {
  private struct Waiter {
    let deadline: UInt64
    let condition: () -> Bool
    let then: (Bool) -> Void
  }

  unowned let world: FencingWorld
  let machine: Int
  private(set) var isAlive = true
  var pausedUntil: UInt64 = 0
  var feedStalledUntil: UInt64 = 0
  /// How far it has followed the metadata log, and when it last heard of it.
  private(set) var imageIndex: UInt64 = 0
  private(set) var heardAt: UInt64 = 0
  private var waiters: [Waiter] = []

  init(machine: Int, _ world: FencingWorld) {
    (self.machine, self.world) = (machine, world)
    world.processes.append(self)
    after(milliseconds: world.chance.between(1, 500)) { self.repeatTick() }
  }

  /// Called twice a second.
  func tick() {}

  func imageChanged() {}

  func kill() { (isAlive, waiters) = (false, []) }

  // MARK: Time

  final func run(_ body: @escaping () -> Void) {
    guard isAlive else { return }
    // After a pause, timers and messages come in any order.
    guard pausedUntil <= world.now else {
      return world.schedule(at: pausedUntil + world.chance.between(0, 2000), on: self, body)
    }
    body()
    let now = world.now
    while isAlive, let place = waiters.firstIndex(where: { $0.deadline <= now || $0.condition() }) {
      let waiter = waiters.remove(at: place)
      waiter.then(waiter.condition())
    }
  }

  final func after(milliseconds: UInt64, _ body: @escaping () -> Void) {
    world.schedule(at: world.time(inMilliseconds: milliseconds), on: self, body)
  }

  /// Tells whether the condition holds by the deadline. It is checked after each step of this process.
  final func wait(until deadline: UInt64 = .max, for condition: @escaping () -> Bool, then: @escaping (Bool) -> Void) {
    if condition() { return then(true) }
    waiters.append(Waiter(deadline: deadline, condition: condition, then: then))
    if deadline < .max { world.schedule(at: deadline, on: self) {} }
  }

  private func repeatTick() {
    readFeed()
    tick()
    after(milliseconds: 500) { self.repeatTick() }
  }

  // MARK: Other processes

  /// Runs `serve` at the receiver. The answer is nil after the timeout, but the request may still arrive.
  ///
  /// - Parameter isSentOnce: nothing repeats the request, so the network does not duplicate it either.
  final func call<Answer>(
    _ receiver: ModelProcess, timeoutMilliseconds: UInt64 = 500, isSentOnce: Bool = false,
    serve: @escaping (@escaping (Answer?) -> Void) -> Void, then: @escaping (Answer?) -> Void
  ) {
    var pending = Optional(then)
    let faults = world.faults
    faults.transmit(from: self, to: receiver, mayDuplicate: !isSentOnce) {
      serve { answer in faults.transmit(from: receiver, to: self, mayDuplicate: false) { pending.take()?(answer) } }
    }
    after(milliseconds: timeoutMilliseconds) { pending.take()?(nil) }
  }

  final var image: Image { world.log.images[Int(imageIndex)] }

  final func readFeed() {
    let log = world.log
    guard max(feedStalledUntil, log.pausedUntil, world.faults.cutUntil[log.machine][machine]) <= world.now else {
      return
    }
    heardAt = world.now
    if exchange(&imageIndex, with: log.lastIndex) != log.lastIndex { imageChanged() }
  }

  final func follow(to index: UInt64, until deadline: UInt64, then: @escaping (Bool) -> Void) {
    wait(until: deadline, for: { self.imageIndex >= index }, then: then)
  }
}
