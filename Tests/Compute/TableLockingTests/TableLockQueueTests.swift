import Metadata
import TableLocking
import Testing

private typealias Queue = TableLockQueue<Int>

private func lock(_ mode: TableLock.Mode, _ relation: UInt32 = 1) -> TableLock {
  TableLock(ObjectID(rawValue: relation), mode)
}

extension TableLockQueue<Int> {
  fileprivate mutating func ask(
    _ owner: Int, _ locks: TableLock..., held: [TableLock] = [], isPassive: Bool = false
  ) -> [Int] {
    set(owner, held: held, request: Request(number: 1, locks: locks, isPassive: isPassive))
  }

  fileprivate mutating func end(_ owner: Int) -> [Int] { set(owner, held: [], request: nil) }
}

struct TableLockQueueTests {
  /// PostgreSQL 15 manual, table 13.2.
  static let conflicts = [
    ".......X", "......XX", "....XXXX", "...XXXXX", "..XX.XXX", "..XXXXXX", ".XXXXXXX", "XXXXXXXX",
  ]

  @Test("Modes conflict as in PostgreSQL, on one relation and between two sessions")
  func modes() {
    for (held, expected) in zip(TableLock.Mode.allCases, Self.conflicts) {
      var queue = Queue()
      queue.hold(lock(held), 1)
      #expect(String(TableLock.Mode.allCases.map { queue.admits([lock($0)], 2) ? "." : "X" }) == expected)
      #expect(queue.admits([lock(.accessExclusive)], 1) && queue.admits([lock(.accessExclusive, 2)], 2))
    }
  }

  @Test("Readers wait behind a request, unless it waits for them; a repeated request keeps its place")
  func order() {
    var queue = Queue()
    queue.hold(lock(.accessShare), 1)
    #expect(queue.ask(2, lock(.accessExclusive)) == [])
    #expect(queue.ask(3, lock(.accessShare)) == [])
    #expect(queue.ask(2, lock(.accessExclusive)) == [])
    #expect(queue.admits([lock(.rowExclusive)], 1))
    #expect(queue.waits == [TableLockWait(2, for: 1), TableLockWait(3, for: 2, isBehindRequest: true)])
    #expect(queue.end(1) == [2])
    #expect(queue.set(2, held: [lock(.accessExclusive)], request: nil) == [])
    #expect(queue.waits == [TableLockWait(3, for: 2)])
    #expect(queue.end(2) == [3])
    #expect(queue.end(3) == [] && queue.isQuiet)
  }

  @Test("A passive request waits only for the present holders, and nobody waits for it")
  func passive() {
    var queue = Queue()
    queue.hold(lock(.rowExclusive), 1)
    #expect(queue.ask(2, lock(.share), isPassive: true) == [])
    #expect(queue.ask(3, lock(.rowExclusive)) == [3])
    #expect(queue.set(3, held: [lock(.rowExclusive)], request: nil) == [])
    #expect(queue.end(1) == [2])
    #expect(queue.admits([lock(.rowExclusive)], 1))
  }

  @Test(
    "Random sessions never have conflicting locks, and a request waits only while somebody is in its way",
    arguments: 1...20)
  func random(seed: UInt64) {
    var state = seed
    func next(_ count: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % count
    }
    var queue = Queue()
    var (held, wanted) = ([[TableLock]](repeating: [], count: 5), [TableLock?](repeating: nil, count: 5))
    for step in 1...UInt64(200) {
      let owner = next(5)
      if next(3) == 0 {
        (held[owner], wanted[owner]) = (Array(held[owner].prefix(next(2))), nil)
      } else if let lock = wanted[owner] {
        guard queue.isGranted(to: owner) else { continue }
        (held[owner], wanted[owner]) = (held[owner] + [lock], nil)
      } else {
        wanted[owner] = lock(TableLock.Mode.allCases[next(8)], UInt32(next(2)))
      }
      _ = queue.set(owner, held: held[owner], request: wanted[owner].map { .init(number: step, locks: [$0]) })
      let had = (0..<5).flatMap { owner in
        (held[owner] + (queue.isGranted(to: owner) ? [wanted[owner]!] : [])).map { (owner: owner, lock: $0) }
      }
      let isSafe = had.allSatisfy { one in
        had.allSatisfy { other in
          one.owner == other.owner || one.lock.relation != other.lock.relation
            || Array(Self.conflicts[one.lock.mode.rawValue - 1])[other.lock.mode.rawValue - 1] == "."
        }
      }
      #expect(isSafe)
      #expect(Set(queue.waits.map(\.waiter)) == Set((0..<5).filter { wanted[$0] != nil && !queue.isGranted(to: $0) }))
    }
  }

  @Test("In a circle of held locks the last to ask for a table lock fails; in another one a request steps back")
  func deadlocks() {
    let circle: Set = [TableLockWait(1, for: 2), TableLockWait(2, for: 3), TableLockWait(3, for: 1)]
    #expect(DeadlockRemedy.choose(for: circle, starts: [1: 20, 2: 10]) == [1: .fail])
    #expect(DeadlockRemedy.choose(for: circle, starts: [:]).isEmpty)
    #expect(DeadlockRemedy.choose(for: circle.subtracting([TableLockWait(3, for: 1)]), starts: [1: 20, 2: 10]).isEmpty)
    let queued: Set = [
      TableLockWait(1, for: 2, isBehindRequest: true), TableLockWait(2, for: 3), TableLockWait(3, for: 1),
    ]
    #expect(DeadlockRemedy.choose(for: queued, starts: [1: 20, 2: 10]) == [2: .stepBack])
  }
}
