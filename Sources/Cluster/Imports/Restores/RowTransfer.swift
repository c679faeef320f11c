/// Streams the rows of one table from a restored cluster into the target's table of the same name.
package struct RowTransfer: Sendable {
  private static let batchBytes = 1 << 20
  private static let progressMilliseconds: UInt64 = 2000

  private let table: String
  private let copyOut: String
  private let copyIn: String

  /// The names are quoted. Only a verbatim transfer can have generated columns.
  package init(table: String, columns: [String], isPartitioned: Bool, isVerbatim: Bool) {
    let list = columns.isEmpty ? "" : " (\(columns.joined(separator: ", ")))"
    self.table = table
    copyOut = "COPY (SELECT \(columns.joined(separator: ", ")) FROM \(isPartitioned ? "" : "ONLY ")\(table)) TO STDOUT"
    copyIn = "COPY \(table)\(list) FROM STDIN" + (isVerbatim ? " (VERBATIM)" : "")
  }

  /// Tries COPY VERBATIM without rows, within the target's transaction. Older releases lack the option.
  package static func isVerbatimAccepted(for table: String, by target: RestoreConnection) throws -> Bool {
    try target.run("SAVEPOINT probe")
    let isAccepted = (try? target.run("COPY \(table) FROM STDIN (VERBATIM)")) != nil
    if isAccepted { try target.connection.endCopy() } else { try target.run("ROLLBACK TO probe") }
    try target.run("RELEASE probe")
    return isAccepted
  }

  /// Returns the number of rows. `progress` gets the number so far, every few seconds.
  package func run(from source: RestoreConnection, to target: RestoreConnection, progress: (Int) -> Void) throws -> Int
  {
    var (batch, count, reported) = ([UInt8](), 0, nowMilliseconds)
    func flush() throws {
      guard !batch.isEmpty else { return }
      try ImportFailure.about("the rows of \(table)") {
        try target.run(copyIn)
        try target.connection.send(batch)
        try target.connection.endCopy()
      }
      batch.removeAll(keepingCapacity: true)
    }
    try source.run(copyOut)
    while true {
      switch try source.connection.receive(waitingMilliseconds: 1000) {
      case .nothing: continue
      case .end:
        try flush()
        return count
      case .data(let row):
        batch += row
        count += 1
      }
      guard batch.count >= Self.batchBytes else { continue }
      try flush()
      if nowMilliseconds - reported >= Self.progressMilliseconds {
        progress(count)
        reported = nowMilliseconds
      }
    }
  }
}
