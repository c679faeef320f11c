import Coordination
import Metadata
import Testing

struct CommitOrderTests {
  private typealias Order = CommitOrder<String>
  private typealias Entry = (step: Order.Step, stamp: Timestamp)

  private func at(_ index: UInt64, _ microseconds: UInt64 = 0) -> Timestamp {
    Timestamp(metadataIndex: index, microseconds: microseconds)
  }

  private func id(_ number: UInt64) -> GlobalTransactionID {
    GlobalTransactionID(coordinator: NodeID(rawValue: 1), incarnation: 1, sequence: number)
  }

  /// Reads a log, whose first entry has the index 1, and releases after each entry.
  private func read(_ log: [Entry], after place: StreamPosition.Place = .init())
    -> [(commits: [(timestamp: Timestamp, changes: String)], closed: Timestamp, place: StreamPosition.Place)]
  {
    var (order, open) = (Order(after: place), [GlobalTransactionID: UInt64]())
    return zip(UInt64(1)..., log).dropFirst(Int(place.index)).map { index, entry in
      var step = entry.step
      if case .prepare(let id) = step { open[id] = index }
      if case .finish(let id, let decision, _) = step, open.removeValue(forKey: id) == nil {
        step = .finish(id, decisionIndex: decision, nil)
      }
      order.add(step, at: index, stamp: entry.stamp, safeStart: open.values.min().map { $0 - 1 } ?? index)
      return order.release()
    }
  }

  @Test func aCommitWaitsForATransactionThatWasPreparedBeforeIt() {
    let steps = read([
      (.prepare(id(1)), at(4, 10)), (.commit("later"), at(6, 20)),
      (.finish(id(1), decisionIndex: 5, "decided"), at(6, 20)),
    ])
    #expect(steps.map { $0.commits.map(\.changes) } == [[], [], ["decided", "later"]])
    #expect(steps.map(\.closed) == [at(4, 10), at(4, 10), at(6, 20)])
    #expect(steps.map(\.place.index) == [0, 0, 3])
  }

  @Test func aLeaderWhoseClockIsBehindCommitsAfterWhatTheLogHasClosed() {
    let steps = read([(.other, at(9, 500)), (.commit("a"), at(7, 100)), (.commit("b"), at(7, 101))])
    #expect(steps.flatMap(\.commits).map(\.timestamp) == [at(9, 501), at(9, 502)])
  }

  @Test(arguments: 1...50 as ClosedRange<UInt64>)
  func aReaderThatStartsAgainAtAnyPlaceFindsTheSameCommits(seed: UInt64) {
    var state = seed
    func chance(_ bound: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % bound
    }
    var (log, record, known, clock) = ([Entry](), UInt64(1), UInt64(1), UInt64(1))
    var decided: [(id: GlobalTransactionID, index: UInt64)] = []
    var stamp = at(1, 1)
    for number in 0..<80 as Range<UInt64> {
      let choice = chance(6)
      if choice == 0 { known = record }
      if choice == 1 { clock -= min(clock - 1, 3) }
      if choice < 3 {
        clock += 1
        stamp = at(known, clock)
        log.append((.commit("c\(number)"), stamp))
      } else if choice == 3 || decided.isEmpty {
        log.append((.prepare(id(number)), stamp))
        record += 1
        decided.append((id(number), record))
      } else {
        let (id, index) = decided.remove(at: chance(decided.count))
        known = max(known, index)
        log.append((.finish(id, decisionIndex: index, "t\(id.sequence)"), stamp))
      }
    }
    let steps = read(log)
    let all = steps.flatMap(\.commits)
    #expect(all.count > 10 && all.map(\.timestamp) == all.map(\.timestamp).sorted())
    for (place, step) in steps.enumerated() {
      let later = steps[(place + 1)...].flatMap(\.commits)
      #expect(later.allSatisfy { $0.timestamp > step.closed })
      let again = read(log, after: step.place).flatMap(\.commits).filter { $0.timestamp > step.closed }
      #expect(again.map(\.changes) == later.map(\.changes) && again.map(\.timestamp) == later.map(\.timestamp))
    }
  }

  @Test func numbersHaveTheOrderOfTimestampsAlthoughClocksDifferBySeconds() {
    let time: Int64 = 1_800_000_000_000_000
    let numbers = [
      at(7, UInt64(time + 7_000_000)).lsn(recordMicroseconds: 0), at(8).lsn(recordMicroseconds: time),
      at(8).nextLSN(now: time), at(8, UInt64(time - 3_000_000)).lsn(recordMicroseconds: 0),
      at(9).lsn(recordMicroseconds: time),
    ]
    #expect(numbers == numbers.sorted() && Set(numbers).count == 5)
  }
}
