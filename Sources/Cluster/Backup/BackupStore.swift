import EventLoop
import Glibc

/// Why a backup cannot be written or read, with what to do.
package struct BackupError: Error, CustomStringConvertible {
  package let description: String
  package init(_ description: String) { self.description = description }
}

/// A place with named files, without folders. Its functions block.
package protocol BackupStore: Sendable {
  func names() throws -> [String]
  func get(_ name: String) throws -> [UInt8]
  /// Returns once the file is durable.
  func put(_ name: String, _ bytes: [UInt8]) throws
  func delete(_ name: String) throws
}

package struct FolderStore: BackupStore {
  private let path: String
  package init(_ path: String) { self.path = path }

  package func names() throws -> [String] { FileSystem.exists(path) ? try FileSystem.list(path) : [] }
  package func get(_ name: String) throws -> [UInt8] { try FileSystem.read("\(path)/\(name)") }
  package func delete(_ name: String) throws { try FileSystem.remove("\(path)/\(name)") }

  package func put(_ name: String, _ bytes: [UInt8]) throws {
    try FileSystem.createDirectory(path)
    // Several writers may have the same piece.
    let temporary = "\(path)/\(UInt64.random(in: 0...UInt64.max)).partial"
    defer { unlink(temporary) }
    try FileSystem.write(temporary, bytes, at: 0)
    try FileSystem.syncFile(temporary)
    try FileSystem.rename(temporary, "\(path)/\(name)")
  }
}

/// Runs the operator's shell commands, in which %f stands for the file's name and %p for a local path.
package struct CommandStore: BackupStore {
  private let commands: [String: String]

  /// - Parameter commands: by their verbs: list, get, put and delete.
  package init(_ commands: [String: String]) { self.commands = commands }

  /// The last word of each line, without folders.
  package func names() throws -> [String] {
    String(decoding: try run("list", ""), as: UTF8.self).split(whereSeparator: \.isNewline).compactMap { line in
      line.split { $0.isWhitespace || $0 == "/" }.last.map(String.init)
    }
  }

  package func get(_ name: String) throws -> [UInt8] { try run("get", name) }
  package func put(_ name: String, _ bytes: [UInt8]) throws { try run("put", name, content: bytes) }
  package func delete(_ name: String) throws { try run("delete", name) }

  @discardableResult
  private func run(_ verb: String, _ name: String, content: [UInt8]? = nil) throws -> [UInt8] {
    guard let command = commands[verb] else { throw BackupError("This needs --\(verb)-command.") }
    let folder = "\(FileSystem.temporaryDirectory)/kunlog-\(UInt64.random(in: 0...UInt64.max))"
    try FileSystem.createDirectory(folder)
    defer { try? FileSystem.remove(folder) }
    if let content { try FileSystem.write(folder + "/file", content, at: 0) }
    // Names consist of digits, letters, '-' and '.'. The local path is relative, so that it needs no quotes either.
    let text = command.split(separator: "%%", omittingEmptySubsequences: false)
      .map { $0.replacing("%f", with: name).replacing("%p", with: "./file") }.joined(separator: "%")
    let status = Self.shell(["sh", "-c", #"cd "$1" && sh -c "$2" < /dev/null > output"#, "sh", folder, text])
    guard status == 0 else {
      let end = status & 0x7f == 0 ? "exit code \(status >> 8)" : "signal \(status & 0x7f)"
      throw BackupError("--\(verb)-command has failed with \(end): \(text)")
    }
    return try FileSystem.read(folder + (verb == "get" ? "/file" : "/output"))
  }

  private static func shell(_ words: [String]) -> Int32 {
    let arguments = words.map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    var (pid, status): (pid_t, Int32) = (0, 127 << 8)
    guard posix_spawn(&pid, "/bin/sh", nil, nil, arguments, environ) == 0 else { return status }
    while waitpid(pid, &status, 0) < 0, errno == EINTR {}
    return status
  }
}
