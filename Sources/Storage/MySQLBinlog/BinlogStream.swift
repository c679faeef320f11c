import MySQLClient
import StreamFormats

/// The events that MySQL or MariaDB sends from its binlog. All methods block.
package final class BinlogStream {
  package enum Start {
    /// With all transactions that the set lacks.
    case after(GTIDSet)
    case file(String, offset: UInt32)
  }

  /// MySQL's error for a start that it cannot serve, as when it has purged that part of the binlog.
  package static let refusal: UInt32 = 1236

  private let connection: MySQLConnection
  private let inflater = BinlogInflater()
  package private(set) var decoder: BinlogDecoder

  /// The connection can do nothing else afterwards. `BinlogDecoder` describes the other parameters.
  package init(
    _ connection: MySQLConnection, from start: Start, database: String, tables: [String: [BinlogColumn]],
    skipsDeletions: Bool = false
  ) throws(MySQLFailure) {
    let checksum = try connection.rows("SELECT @@global.binlog_checksum").first?[0] ?? "NONE"
    self.connection = connection
    decoder = BinlogDecoder(
      database: database, tables: tables, hasChecksums: checksum != "NONE", skipsDeletions: skipsDeletions)
    // The heartbeat is in nanoseconds. The capability asks MariaDB for its own events.
    let settings = ["master", "source"].map {
      "@\($0)_binlog_checksum = '\(checksum)', @\($0)_heartbeat_period = 20000000, "
    }
    try connection.run("SET \(settings.joined())@mariadb_slave_capability = 4, net_write_timeout = 3600")
    let reader = UInt32.random(in: 1 << 30..<1 << 31)
    let request: BinlogRequest
    switch start {
    case .after(let gtids):
      try connection.run("SET @slave_connect_state = '\(gtids.text)'")
      request = BinlogRequest(after: gtids, reader: reader)
    case .file(let name, let offset): request = BinlogRequest(file: name, offset: offset, reader: reader)
    }
    // The library cannot ask MySQL by GTIDs, so it only sends the command.
    try connection.send(command: request.command, body: request.body)
  }

  /// See `BinlogDecoder.decode`. Throws a `MySQLFailure` or a `FormatError`.
  package func next() throws -> (event: BinlogEvent, next: UInt64) {
    try decoder.decode(inflater.next(from: receive))
  }

  private func receive() throws -> [UInt8] {
    let packet = try connection.nextPacket()
    guard packet.count > 8, packet[0] == 0 else {
      throw MySQLFailure(
        number: 2013, sqlState: "HY000", message: "the server has ended the binlog's stream", isConnectionLost: true)
    }
    return Array(packet.dropFirst())
  }
}
