import Cancellation
import EventLoop
import Execution
import Testing

/// Waits for what happens in the background, and records an issue if it does not.
@LoopActor
func expectEventually(
  _ comment: @autoclosure () -> Comment = "the condition does not come true",
  sourceLocation: SourceLocation = #_sourceLocation, _ condition: @LoopActor () -> Bool
) async {
  let deadline = Loop.now + 20_000_000_000
  while !condition() {
    guard Loop.now < deadline, (try? await loopSleep(milliseconds: 1)) != nil else {
      Issue.record(comment(), sourceLocation: sourceLocation)
      return
    }
  }
}

/// While nothing runs, nothing is held; a connection of the local SQLite may take a moment to come back.
///
/// - Parameters:
///   - isInBlock: the session is in a transaction block, which it holds.
///   - hasCursors: it has open cursors, which hold their queries.
@LoopActor
func expectNothingHeld(_ counter: HoldingCounter, isInBlock: Bool = false, hasCursors: Bool = false) async {
  await expectEventually("held after the statement has ended: \(counter.holdings)") {
    var held = counter.holdings
    if isInBlock { held[.transaction] = 0 }
    if hasCursors { (held[.statement], held[.shardRequest], held[.localConnection]) = (0, 0, 0) }
    return held.isEmpty
  }
}
