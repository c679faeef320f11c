import Raft

/// A region of a log whose bytes were durable and are now damaged or missing.
package struct LogDamage: Sendable, Equatable, CustomStringConvertible {
  /// The file.
  package var path: String
  /// Start of the damage, in bytes.
  package var offset: Int
  /// Its length, in bytes.
  package var lengthBytes: Int

  package init(path: String, offset: Int, lengthBytes: Int) {
    self.path = path
    self.offset = offset
    self.lengthBytes = lengthBytes
  }

  package var description: String { "\(path) is damaged from byte \(offset) to byte \(offset + lengthBytes)" }
}

/// The entries that a log lost to damage.
package struct LogLoss: Sendable, Equatable, CustomStringConvertible {
  /// The first missing entry.
  package var firstIndex: UInt64
  /// The position that the log had promised to hold; an upper bound if unknown.
  package var promised: LogPosition

  /// Makes a loss.
  package init(firstIndex: UInt64, promised: LogPosition) {
    self.firstIndex = firstIndex
    self.promised = promised
  }

  package var description: String {
    "entries \(firstIndex) to \(promised.index) (of term \(promised.term)) are lost here. This member does not campaign and "
      + "votes for no member that lacks them, until a leader brings them. If no running member has them, the group halts: "
      + "start the members that have them, or restore the group from a backup"
  }
}
