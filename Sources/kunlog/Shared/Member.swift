import ArgumentParser
import CommandSupport

/// A member of a replication group on the command line: `id=host:port`.
struct Member: Hashable, Sendable, ExpressibleByArgument, CustomStringConvertible {
  var id: UInt64
  var endpoint: Endpoint
  var description: String { "\(id)=\(endpoint)" }

  init(id: UInt64, endpoint: Endpoint) {
    self.id = id
    self.endpoint = endpoint
  }

  init?(argument: String) {
    let parts = argument.split(separator: "=", maxSplits: 1)
    guard parts.count == 2, let id = UInt64(parts[0]), let endpoint = try? Endpoint(String(parts[1])) else {
      return nil
    }
    self.init(id: id, endpoint: endpoint)
  }
}
