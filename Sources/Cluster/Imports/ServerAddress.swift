import Glibc
import Metadata
import MySQLClient
import SQLTypes

/// A database on a server: `mysql://USER@HOST:PORT/DATABASE` or `postgresql://…`.
package struct ServerAddress: Sendable, Equatable {
  package enum Dialect: Sendable { case mysql, postgresql }

  /// Holds the source's password, unless a file is named.
  package static let passwordVariable = "KUNLOG_IMPORT_PASSWORD"

  package var dialect: Dialect
  var user: String
  var host: String
  var port: Int
  package var database: String
  /// `sslmode` and `sslrootcert`, as libpq has them.
  var options: [String: String] = [:]
  var password = ""
  /// Whether it is the operator's server, not the cluster.
  private(set) var isSource = false

  init(_ dialect: Dialect, user: String, password: String, host: String, port: Int, database: String) {
    (self.dialect, self.user, self.password, self.host, self.port, self.database) = (
      dialect, user, password, host, port, database
    )
  }

  package init(url: String) throws(ImportFailure) {
    let form = ImportFailure(
      "a source is written mysql://USER@HOST:PORT/DATABASE or postgresql://USER@HOST:PORT/DATABASE")
    let dialects: [String: Dialect] = [
      "mysql": .mysql, "mariadb": .mysql, "postgresql": .postgresql, "postgres": .postgresql,
    ]
    guard let mark = url.firstRange(of: "://"), let dialect = dialects[url[..<mark.lowerBound].lowercased()],
      case let rest = url[mark.upperBound...], let at = rest.lastIndex(where: { $0 == "@" }),
      let slash = rest[at...].firstIndex(where: { $0 == "/" })
    else { throw form }
    let (server, path) = (rest[at..<slash].dropFirst(), rest[slash...].dropFirst().split(separator: "?" as Character))
    guard !rest[..<at].contains(where: { $0 == ":" }), !url.lowercased().contains("password=") else {
      throw ImportFailure("a password in the URL would show in lists of processes: use --password-file")
    }
    let colon = server.lastIndex { $0 == ":" || $0 == "]" }.flatMap { server[$0] == ":" ? $0 : nil }
    guard let port = colon.map({ Int(server[$0...].dropFirst()) }) ?? (dialect == .mysql ? 3306 : 5432),
      (1...65_535).contains(port),
      let database = path.first, rest[slash...].dropFirst().first != "?", at > rest.startIndex,
      server.first ?? ":" != ":"
    else { throw form }
    self.init(
      dialect, user: MySQLAddress.percentDecoded(rest[..<at]), password: "",
      host: server[..<(colon ?? server.endIndex)].filter { $0 != "[" && $0 != "]" }, port: port,
      database: MySQLAddress.percentDecoded(database))
    isSource = true
    do { options = try MySQLAddress.options(path.dropFirst().joined(separator: "&")[...]) } catch {
      throw ImportFailure(error.description)
    }
  }

  /// With the password from the first line of a file, or else from the environment.
  package func withPassword(from file: String) throws(ImportFailure) -> ServerAddress {
    var address = self
    address.password = getenv(Self.passwordVariable).map { String(cString: $0) } ?? ""
    guard !file.isEmpty else { return address }
    guard let stream = fopen(file, "re") else {
      if errno == ENOENT, !address.password.isEmpty { return address }
      throw ImportFailure("cannot read the password's file \(file): \(String(cString: strerror(errno)))")
    }
    defer { fclose(stream) }
    var bytes = [UInt8](repeating: 0, count: 4096)
    let count = fread(&bytes, 1, bytes.count, stream)
    let mark: [UInt8] = [0xEF, 0xBB, 0xBF]
    let line = bytes[(bytes.starts(with: mark) ? mark.count : 0)..<count].prefix { $0 != 10 && $0 != 13 }
    address.password = String(decoding: line, as: UTF8.self)
    return address
  }

  var text: String { "\(host):\(port)" }

  func with(database: String) -> ServerAddress {
    var address = self
    address.database = database
    return address
  }

  func connect(_ sockets: Sockets) throws -> any Database {
    try adapter.connect(to: self, sockets)
  }
}

extension ImportPlan {
  /// The name of a file with the password that is made for the import, and removed at its end.
  package var ownPasswordFile: String { ownName + ".password" }
}
