import Coordination
import EventLoop

/// Asks one question for many sessions, when its `RoundSchedule` says so.
@LoopActor
final class SharedRounds<Answer: Sendable> {
  typealias Waiter = @LoopActor (Answer) -> Void

  private var schedule = RoundSchedule<Waiter>()
  private var timer: LoopTimer?

  var isIdle: Bool { schedule.isIdle }

  /// Calls `then` with the answer to a question that is asked after this call. All callers must pass the same question.
  func join(shardCount: Int, asking question: @escaping @LoopActor () async -> Answer, then: @escaping Waiter) {
    schedule.arrive(then, now: Loop.now / 1000)
    proceed(shardCount, question)
  }

  private func proceed(_ shardCount: Int, _ question: @escaping @LoopActor () async -> Answer) {
    timer.take()?.cancel()
    switch schedule.next(shardCount: shardCount, now: Loop.now / 1000) {
    case .idle: break
    case .wait(let microseconds):
      timer = LoopTimer(afterMilliseconds: Int(microseconds + 999) / 1000) { [self] in proceed(shardCount, question) }
    case .start(let round):
      LoopActor.start { [self] in
        let answer = await question()
        for waiter in schedule.end(round) { waiter(answer) }
        proceed(shardCount, question)
      }
    }
  }
}
