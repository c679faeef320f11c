import Metadata
import RPC

/// What the failed attempts of one append may have done.
package struct AppendAttempts: Sendable {
  private var mayBeRecorded = false
  /// The client gave up an attempt, which may still reach the leader.
  private var mayArriveLater = false

  package init() {}

  /// Notes an attempt that has ended without a response.
  package mutating func failed(_ error: RPCError) {
    // A node that is out of space, or refuses the client, says so before it does anything.
    if error.isUnsent || error.code == .resourceExhausted { return }
    if case .refused = MetadataError(error) { return }
    mayBeRecorded = true
    if error.code == .deadlineExceeded || error.code == .cancelled { mayArriveLater = true }
  }

  /// The error for the caller: `outcomeUnknown` unless it is certain that no attempt takes effect.
  package func outcome(after error: MetadataError) -> MetadataError {
    switch error {
    case .rejected(let rejection):
      // The log keeps no refusals, so it would decide a late attempt afresh.
      mayArriveLater || rejection.sqlState == .transactionResolutionUnknown ? .outcomeUnknown(error.description) : error
    case .malformed, .outdated: .outcomeUnknown(error.description)
    case .unavailable(let reason): mayBeRecorded ? .outcomeUnknown(reason) : error
    default: mayBeRecorded ? .outcomeUnknown(error.description) : error
    }
  }
}
