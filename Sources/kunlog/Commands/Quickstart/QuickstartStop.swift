import ArgumentParser
import Deployment
import FoundationEssentials
import Glibc

/// `kunlog quickstart stop --data DIR`.
struct QuickstartStop: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "stop", abstract: "Stop all processes of a quick start (a cluster started by kunlog quickstart).")

  @OptionGroup var location: QuickstartLocation

  func run() async throws {
    _ = try location.directory.requireLayout()
    print(try await location.directory.stopProcesses() ?? "No quick start is running in \(location.directory.path).")
  }
}

extension ClusterDirectory {
  /// Ends the supervisor and its nodes, and says how that went; nil if none was running.
  func stopProcesses() async throws -> String? {
    let names = ["supervisor"] + (try loadLayout()?.supervised.map(\.name) ?? [])
    let pids = { names.compactMap { runningProcess($0) } }
    guard !pids().isEmpty else {
      return nil
    }
    // The supervisor stops the others in order; without it, they are signalled directly.
    if let supervisor = runningProcess("supervisor") {
      kill(supervisor, SIGTERM)
      if await ended(pids, within: .seconds(30)) { return "Stopped." }
    }
    for pid in pids() { kill(pid, SIGTERM) }
    if await ended(pids, within: .seconds(10)) { return "Stopped." }
    for pid in pids() { kill(pid, SIGKILL) }
    guard await ended(pids, within: .seconds(10)) else {
      throw ValidationError("These processes did not end: \(pids().map(String.init).joined(separator: ", ")).")
    }
    return "Stopped; some processes had to be killed."
  }

  private func ended(_ pids: () -> [Int32], within limit: Duration) async -> Bool {
    let began = ContinuousClock.now
    while !pids().isEmpty {
      guard ContinuousClock.now - began < limit else { return false }
      try? await Task.sleep(for: .milliseconds(20))
    }
    return true
  }
}
