import ArgumentParser

/// `--failover-timeout-ms`, for meta and storage nodes.
struct FailoverOption: ParsableArguments {
  @Option(
    name: .customLong("failover-timeout-ms"),
    help: "How long replicas keep a leader that hangs or is cut off: 300 (about the default) to 3000.")
  var milliseconds: UInt64?

  func validate() throws {
    // Replicas close a connection after 3 s without an answer to a ping, so a longer timeout would not hold.
    guard (300...3000).contains(milliseconds ?? 300) else {
      throw ValidationError("--failover-timeout-ms must be between 300 and 3000.")
    }
  }
}
