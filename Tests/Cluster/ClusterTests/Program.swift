import Foundation
import Testing

/// What a program printed, and how it ended.
struct ProgramResult {
  var output: String
  var errors: String
  var status: Int32
}

/// A running program, which ends with this object at the latest. If it crashes or hangs, the test fails.
final class Program {
  /// The sources of these tests.
  static let folder = URL(filePath: #filePath).deletingLastPathComponent().path

  /// The programs that play clients.
  static let clients = folder + "/Clients"

  /// The package.
  static let root = URL(filePath: folder + "/../../..").standardized.path

  /// The executable under test.
  static let kunlog = ProcessInfo.processInfo.environment["KUNLOG_PROGRAM"] ?? root + "/.build/release/kunlog"

  static let python = root + "/.build/python/bin/python3"

  private let commandLine: String
  private let files = temporaryPath("run")
  private var pid: pid_t = 0
  /// As `waitpid` gives it; nil while the program runs.
  private var waitStatus: Int32?

  /// Runs a program to its end.
  static func run(
    _ executable: String, _ arguments: [String], input: String = "", environment: [String: String] = [:]
  ) throws -> ProgramResult {
    try Program(executable, arguments, input: input, environment: environment).wait()
  }

  /// Runs a script of `Clients`, which must succeed; answers its standard output.
  @discardableResult
  static func script(_ name: String, _ arguments: String...) throws -> String {
    let result = try run(python, ["-B", "\(clients)/\(name).py"] + arguments)
    guard result.status == 0 else { throw Failure(description: "\(name).py: \(result.errors)\(result.output)") }
    return result.output
  }

  /// Starts a program. It reads `inputDescriptor` if there is one, else `input`.
  init(
    _ executable: String, _ arguments: [String], input: String = "", inputDescriptor: Int32? = nil,
    environment: [String: String] = [:]
  ) throws {
    commandLine = ([executable] + arguments).joined(separator: " ")
    guard FileManager.default.isExecutableFile(atPath: executable) else {
      let advice =
        executable == Self.kunlog ? "Run tools/build, or set KUNLOG_PROGRAM." : "Run tools/test to install it."
      throw Failure(description: "There is no program \(executable). \(advice)")
    }
    try FileManager.default.createDirectory(atPath: files, withIntermediateDirectories: true)
    try Data(input.utf8).write(to: URL(filePath: files + "/input"))
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, 0, files + "/input", O_RDONLY, 0)
    if let inputDescriptor { posix_spawn_file_actions_adddup2(&actions, inputDescriptor, 0) }
    // Files, not pipes: a pipe that nobody empties stops the program.
    posix_spawn_file_actions_addopen(&actions, 1, files + "/output", O_WRONLY | O_CREAT, 0o600)
    posix_spawn_file_actions_addopen(&actions, 2, files + "/errors", O_WRONLY | O_CREAT, 0o600)
    // The threads of tests block signals, and a program would inherit that.
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var noSignals = sigset_t()
    posix_spawnattr_setsigmask(&attributes, &noSignals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
    let variables = ProcessInfo.processInfo.environment.merging(environment) { _, new in new }.map { "\($0)=\($1)" }
    let (words, settings) = (([executable] + arguments).map { strdup($0) }, variables.map { strdup($0) })
    defer { for text in words + settings { free(text) } }
    let error = posix_spawn(&pid, executable, &actions, &attributes, words + [nil], settings + [nil])
    guard error == 0 else { throw Failure(description: "\(executable): \(String(cString: strerror(error)))") }
  }

  deinit {
    end()
    try? FileManager.default.removeItem(atPath: files)
  }

  var output: String { text(ofFile: files + "/output") }
  var errors: String { text(ofFile: files + "/errors") }

  var isRunning: Bool {
    guard pid != 0, waitStatus == nil else { return false }
    var status: Int32 = 0
    guard waitpid(pid, &status, WNOHANG) == pid else { return true }
    waitStatus = status
    if status & 0x7f != 0 { Issue.record("\(commandLine) has crashed with signal \(status & 0x7f):\n\(errors)") }
    return false
  }

  /// Waits for the end. The limit only ends a test that would hang.
  func wait(limitSeconds: Int = 600) throws -> ProgramResult {
    let began = ContinuousClock.now
    while isRunning {
      let waited = ContinuousClock.now - began
      guard waited < .seconds(limitSeconds) else {
        end()
        throw Failure(
          description: "\(commandLine) hangs: it has not ended within \(limitSeconds) s.\n\(errors)\(output)")
      }
      usleep(waited < .seconds(1) ? 3_000 : 30_000)
    }
    let status = waitStatus ?? 0
    return ProgramResult(output: output, errors: errors, status: status & 0x7f == 0 ? status >> 8 : 128 + status & 0x7f)
  }

  /// Interrupts first: a Python script then stops what it has started, and prints where it was.
  private func end() {
    guard isRunning else { return }
    kill(pid, SIGINT)
    let limit = ContinuousClock.now + .seconds(10)
    var status: Int32 = 0
    while waitpid(pid, &status, WNOHANG) == 0 {
      if ContinuousClock.now > limit { kill(pid, SIGKILL) }
      usleep(10_000)
    }
    waitStatus = status
  }
}

/// A path that nothing has yet.
func temporaryPath(_ kind: String) -> String {
  FileManager.default.temporaryDirectory.appending(path: "kunlog-\(kind)-\(UUID().uuidString)").path
}

/// Empty if there is no such file.
func text(ofFile path: String) -> String {
  String(decoding: FileManager.default.contents(atPath: path) ?? Data(), as: UTF8.self)
}
