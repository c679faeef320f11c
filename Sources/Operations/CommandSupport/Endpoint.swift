import ArgumentParser

/// A host and a port.
package struct Endpoint: Codable, Hashable, Sendable, CustomStringConvertible {
  package var host: String
  package var port: Int
  package var description: String { "\(host):\(port)" }

  package init(host: String, port: Int) {
    self.host = host
    self.port = port
  }

  /// Parses `host:port`, with IPv6 addresses in brackets.
  package init(_ text: String) throws {
    guard let colon = text.lastIndex(of: ":"), let port = Int(text[text.index(after: colon)...]),
      (1...65535).contains(port)
    else {
      throw ValidationError("'\(text)' is not HOST:PORT.")
    }
    let host = text[..<colon]
    self.init(
      host: host.hasPrefix("[") && host.hasSuffix("]") ? String(host.dropFirst().dropLast()) : String(host), port: port)
  }

  package static func list(_ text: String) throws -> [Endpoint] {
    let all = try text.split(separator: ",").map { try Endpoint(String($0)) }
    guard !all.isEmpty else { throw ValidationError("'\(text)' names no address: write HOST:PORT,HOST:PORT,…") }
    return all
  }
}
