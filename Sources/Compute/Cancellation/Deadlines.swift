import EventLoop

/// The first answer that is not nil, within that time. The questions run side by side, and are not cancelled.
@LoopActor
package func firstAnswer<Answer: Sendable>(
  withinMilliseconds milliseconds: Int, of questions: [@LoopActor @Sendable () async -> Answer?]
) async -> Answer? {
  var timer: LoopTimer?
  defer { timer?.cancel() }
  return await withUnsafeContinuation { (continuation: UnsafeContinuation<Answer?, Never>) in
    let first = FirstAnswer(continuation)
    timer = LoopTimer(afterMilliseconds: milliseconds) { first.give(nil) }
    let tasks = questions.map { question in LoopActor.start { if let answer = await question() { first.give(answer) } }
    }
    LoopActor.start {
      for task in tasks { await task.value }
      first.give(nil)
    }
  }
}

/// The time on `Loop.now`'s clock after so many milliseconds.
@LoopActor
package func loopTime(inMilliseconds milliseconds: Int) -> UInt64 { Loop.now + UInt64(milliseconds) * 1_000_000 }

/// The time that is left until then, rounded up.
@LoopActor
package func millisecondsLeft(until deadline: UInt64) -> Int {
  let now = Loop.now
  return deadline > now ? Int((deadline - now) / 1_000_000) + 1 : 0
}

extension WakeUp {
  /// Whether the condition holds by the deadline. It is checked at each `wake`.
  package func wait(until deadline: UInt64, for condition: () -> Bool) async -> Bool {
    while !condition() {
      guard Loop.now < deadline else { return false }
      await wait(milliseconds: min(60_000, millisecondsLeft(until: deadline)))
    }
    return true
  }
}
