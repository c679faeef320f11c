import ArgumentParser
import CommandSupport

/// Where a node is.
struct PlaceOptions: ParsableArguments {
  @Option(name: .long, help: "The address on which this node listens for other nodes: host:port.")
  var listen: String

  @Option(
    name: .long,
    help: "The address to which other nodes connect: host:port, with the port of --listen (default: --listen).")
  var advertise: String?

  @Option(name: .long, help: "The node's zone: a name for the machines that can fail together.")
  var zone: String?

  func listening() throws -> Endpoint { try Endpoint(listen) }

  func advertised() throws -> Endpoint {
    let address = try Endpoint(advertise ?? listen)
    guard try address.port == listening().port else {
      throw ValidationError("--advertise and --listen must have the same port.")
    }
    return address
  }

  /// These options, for another command.
  var words: [String] {
    ["--listen", listen, "--advertise", advertise ?? listen] + (zone.map { ["--zone", $0] } ?? [])
  }
}
