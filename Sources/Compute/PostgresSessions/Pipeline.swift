import Execution
import PostgresWire
import Running
import SQLTypes

/// Finds the runs of one statement that a driver has sent without waiting for answers, and keeps their answers until their
/// messages are handled.
struct Pipeline {
  private static let maximumRuns = 500
  /// The last one may go beyond it.
  private static let maximumBytes = 256 << 10

  /// The parameters of the runs that are about to be executed together.
  var runs: [[StoredValue]] = []
  var answers: ArraySlice<ShortAnswer> = []
  /// So many statements run one by one, after a try has failed.
  var singles = 0

  /// Reads on in copies of the decoder and the machine, as if each run had succeeded.
  mutating func find(from first: SessionMachine.ExecuteRequest, _ decoder: FrontendDecoder, _ machine: SessionMachine) {
    var (ahead, machine, found) = (decoder, machine, [first.parameters])
    _ = machine.completed(.command(""), status: .inTransaction)
    reading: while found.count < Self.maximumRuns, decoder.bufferedBytes - ahead.bufferedBytes < Self.maximumBytes,
      let message = try? ahead.nextMessage()
    {
      switch message {
      case .bind, .describe, .execute: break
      default: break reading
      }
      switch machine.receive(message).effect {
      case .awaitMessage: break
      case .execute(let next) where next.statement == first.statement && next.rowLimit == 0:
        found.append(next.parameters)
        _ = machine.completed(.command(""), status: .inTransaction)
      default: break reading
      }
    }
    runs = found.count > 1 ? found : []
  }
}
