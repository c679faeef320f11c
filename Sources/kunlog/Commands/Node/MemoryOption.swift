import ArgumentParser
import EventLoop
import SQLite

/// `--query-memory`, for the nodes that run statements.
struct MemoryOption: ParsableArguments {
  @Option(
    name: .long,
    help: "Memory limit in MB for all running statements together (default: a quarter of the machine's memory).")
  var queryMemory: UInt32?

  func validate() throws {
    guard queryMemory ?? .max >= 16 else { throw ValidationError("--query-memory must be at least 16 (MB).") }
  }

  /// Sets the limit of this process.
  func apply() {
    let standard = min(ProcessMemory.limitBytes, (ContainerLimits().memoryBytes ?? .max) / 4)
    ProcessMemory.limitBytes = queryMemory.map { Int($0) << 20 } ?? standard
  }
}
