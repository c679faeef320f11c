import CommandSupport
import Metadata
import MySQLClient

/// Where a wrapper finds its server, and the account that it uses there: `mysql://USER@HOST:PORT`. It holds no password.
package struct MySQLServerURL: Hashable, Sendable, CustomStringConvertible {
  private let address: MySQLAddress

  package var description: String { address.url }
  /// The part that the metadata log records.
  package var server: MySQLReplication.Server { .init(host: address.host, port: address.port) }

  /// No error repeats the text, which may contain a password.
  package init(_ text: String) throws(CommandFailure) {
    let parsed = Result { () throws(MySQLAddress.InvalidURL) in try MySQLAddress(url: text) }
    guard (try? parsed.get())?.password == nil, !text.lowercased().contains("password=") else {
      throw CommandFailure(
        description: "A password in a URL would show in lists of processes. Put it in a file, or in the variable "
          + "\(MySQLServerFile.passwordVariable).")
    }
    address = try parsed.mapError { CommandFailure(description: "Cannot read a server's URL: \($0).") }.get()
  }

  /// Parses the servers of one shard.
  package static func list(_ texts: [String]) throws(CommandFailure) -> [MySQLServerURL] {
    let urls = try texts.map(MySQLServerURL.init)
    guard (1...7).contains(urls.count) else { throw CommandFailure(description: "A shard has 1 to 7 servers.") }
    var seen: Set<MySQLReplication.Server> = []
    for url in urls where !seen.insert(url.server).inserted {
      throw CommandFailure(description: "The server \(url.server) is given twice.")
    }
    return urls
  }

  package func address(password: String) -> MySQLAddress {
    var address = address
    address.password = password
    return address
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(description) }
}

extension MySQLServerURL: Codable {
  package init(from decoder: any Decoder) throws { try self.init(String(from: decoder)) }

  package func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}
