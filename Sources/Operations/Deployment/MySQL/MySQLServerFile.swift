import CommandSupport
import EventLoop
import Glibc
import MySQLClient

/// The file from which a wrapper reads its server's URL (first line) and password (second line). Only its owner may read it.
package enum MySQLServerFile {
  /// Gives commands the servers' password, unless a file is named.
  package static let passwordVariable = "KUNLOG_MYSQL_PASSWORD"

  package static func read(_ path: String) throws -> MySQLAddress {
    let lines = try FileSystem.readText(path).drop { $0 == "\u{feff}" }.split(whereSeparator: \.isNewline)
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & 0o077 == 0 else {
      throw CommandFailure(
        description: "Other users have access to the password in \(path). Run: chmod 600 \(ShellWord.quoted(path))")
    }
    guard lines.count == 2 else {
      throw CommandFailure(description: "\(path) must have two lines: mysql://USER@HOST:PORT, and the password.")
    }
    do { return try MySQLServerURL(String(lines[0])).address(password: String(lines[1])) } catch {
      throw CommandFailure(description: "\(path):1: \(error)")
    }
  }

  static func write(_ path: String, _ url: MySQLServerURL, password: String) throws {
    try FileSystem.createDirectory(FileSystem.parent(path))
    try FileSystem.atomicReplace(path, Array("\(url)\n\(password)\n".utf8), permissions: 0o600)
  }
}
