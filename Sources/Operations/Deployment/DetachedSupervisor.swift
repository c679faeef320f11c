import ArgumentParser
import CommandSupport
import EventLoop
import FoundationEssentials
import Glibc

/// Starts the supervisor as a separate process in its own session, and waits until the cluster is ready.
package struct DetachedSupervisor {
  var directory: ClusterDirectory
  var command: [String]

  package init(directory: ClusterDirectory, command: [String]) {
    self.directory = directory
    self.command = command
  }

  @LoopActor
  package func start(timeoutSeconds: UInt64 = 60) async throws {
    unlink(directory.readyFile)
    let log = directory.logFile("supervisor")
    closeInheritedFilesOnExec()
    let child = try ChildProcess.spawn(
      executable: KunlogExecutable.path,
      arguments: command + ["--data", directory.path], output: .append(log),
      errors: .append(log), detached: true)
    let began = Loop.now
    while access(directory.readyFile, F_OK) != 0 {
      guard child.exit == nil else {
        throw ValidationError("The supervisor ended before it was ready. Its last output:\n\(lastWords())")
      }
      guard Loop.now - began < timeoutSeconds * 1_000_000_000 else {
        child.signal(SIGTERM)
        throw ValidationError(
          "The supervisor was not ready within \(timeoutSeconds) s. Its last output:\n\(lastWords())")
      }
      try await loopSleep(milliseconds: 10)
    }

  }

  /// The background process must not inherit this one's open files: a script that waits for the end of a pipe would
  /// wait for the cluster.
  private func closeInheritedFilesOnExec() {
    for descriptor in Int32(3)..<1024 {
      let flags = fcntl(descriptor, F_GETFD)
      if flags >= 0 { _ = fcntl(descriptor, F_SETFD, flags | FD_CLOEXEC) }
    }
  }

  private func lastWords() -> String {
    let text = FileManager.default.contents(atPath: directory.logFile("supervisor")).map {
      String(decoding: $0, as: UTF8.self)
    }
    return (text ?? "").split(separator: "\n").suffix(10).joined(separator: "\n")
  }
}
