import Metadata
import MetadataClient
import RPC
import SQLTypes
import Testing

struct AppendAttemptsTests {
  private let duplicate = MetadataError.rejected(Rejection(.duplicateTable, "it exists"))

  @Test func anErrorIsCertainOnlyIfNoAttemptCanTakeEffect() {
    var attempts = AppendAttempts()
    attempts.failed(RPCError(.resourceExhausted, "full"))
    attempts.failed(RPCError(.permissionDenied, "no"))
    for error in [duplicate, .unavailable("full"), .refused("no"), .stopped] {
      #expect(attempts.outcome(after: error) == error)
    }
    attempts.failed(RPCError(.unavailable, "reset"))
    #expect(attempts.outcome(after: duplicate) == duplicate)
    #expect(attempts.outcome(after: .unavailable("reset")) == .outcomeUnknown("reset"))
    #expect(attempts.outcome(after: .stopped) == .outcomeUnknown("the metadata client is stopped"))
    attempts.failed(RPCError(.deadlineExceeded, "late"))
    #expect(attempts.outcome(after: duplicate) == .outcomeUnknown("it exists (SQLSTATE 42P07)"))
  }
}
