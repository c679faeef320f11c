import Metadata
import MySQLBinlog
import MySQLClient
import StreamFormats

/// A connection that ends with the import's other sockets, and whose errors say how the import can go on.
final class MySQLImportConnection {
  private static let causes: [UInt32: ImportFailure.Cause] = [
    1205: .lock, 1213: .lock, 1062: .duplicateKey, 1146: .missingObject, 1305: .missingObject, 1017: .missingObject,
    1044: .denied, 1142: .denied, 1143: .denied,
  ]

  private let connection: MySQLConnection
  private let server: String
  private let sockets: Sockets
  private let socket: Int32

  /// - Parameter silenceSeconds: how long the server may be silent; 0: for any time.
  init(_ address: ServerAddress, _ sockets: Sockets, silenceSeconds: UInt32 = 0) throws {
    let target = MySQLAddress(
      host: address.host, port: address.port, user: address.user, password: address.password,
      options: address.options.merging(["sslmode": "prefer"]) { given, _ in given })
    do {
      connection = try MySQLConnection(
        target, silenceSeconds: silenceSeconds, database: address.database, allowsSeveralStatements: false)
    } catch { throw Self.failure(error, of: address.text) }
    (server, self.sockets, socket) = (address.text, sockets, try sockets.add(connection.socket))
  }

  deinit { sockets.remove(socket) }

  private static func failure(_ error: MySQLFailure, of server: String) -> ImportFailure {
    let (number, text) = (error.number, error.message)
    // Logins, connections, shutdowns, locks, interruptions; and the cluster's failovers.
    let passes =
      (2000..<3000).contains(number) || [1040, 1045, 1053, 1205, 1213, 1317, 1927].contains(number)
      || ["08", "40"].contains { error.sqlState.hasPrefix($0) }
    guard error != .noTLS else { return ImportFailure("\(server) offers no TLS") }
    guard number != 1412 else { return ImportFailure("it was altered or truncated after the snapshot began", .retry) }
    guard number != BinlogStream.refusal || text.lowercased().contains("same server_") else {
      return ImportFailure(
        "\(server) no longer has the binlog that the import needs; let it keep binlogs for longer (\(text))",
        .copyAgain)
    }
    // These quote a value, which the metadata log would keep for ever.
    let shown =
      [1062, 1292, 1300, 1366, 1411, 1586].contains(number) ? "\(RecordedMessage.cut(text)) (\(number))" : "\(error)"
    return ImportFailure("\(server): \(shown)", passes || number == BinlogStream.refusal ? .retry : .resume).caused(
      by: causes[number])
  }

  var warningCount: Int { connection.warningCount }

  /// Passes on the rows as they come, and returns how many the statement has met.
  @discardableResult
  func run(_ sql: [UInt8], each: ([Field]) throws -> Void = { _ in }) throws -> Int {
    var thrown: (any Error)?
    do {
      return try connection.run(sql) { row in
        do { try each((0..<row.count).map { row[$0].map(Array.init) }) } catch {
          thrown = error
          // Otherwise the library would read the other rows first.
          connection.interrupt()
        }
      }
    } catch { throw thrown ?? Self.failure(error, of: server) }
  }

  /// Starts a statement that returns no rows. `awaitResult` must follow.
  func send(_ sql: String) throws {
    do { try connection.send(Array(sql.utf8)) } catch { throw Self.failure(error, of: server) }
  }

  func awaitResult() throws {
    do { try connection.awaitResults() } catch { throw Self.failure(error, of: server) }
  }

  /// From now on the server sends its binlog.
  func binlog(from start: BinlogStream.Start, database: String, tables: [String: [BinlogColumn]]) throws -> BinlogStream
  {
    do { return try BinlogStream(connection, from: start, database: database, tables: tables) } catch {
      throw Self.failure(error, of: server)
    }
  }

  func nextEvent(of binlog: BinlogStream) throws -> (event: BinlogEvent, next: UInt64) {
    do { return try binlog.next() } catch let error as MySQLFailure {
      throw Self.failure(error, of: server)
    } catch {
      throw ImportFailure("\(server): \(error)", .copyAgain)
    }
  }
}
