import FoundationEssentials
import Glibc

/// This program's own path, to start it again in another role.
package enum KunlogExecutable {
  package static let path = path(of: "self") ?? CommandLine.arguments[0]

  /// What starts this program in the user's shell: `kunlog` if PATH leads to it, or else its path.
  package static let shellWord = isOnSearchPath ? "kunlog" : ShellWord.quoted(path)

  private static var isOnSearchPath: Bool {
    var (own, found) = (stat(), stat())
    guard let folders = ProcessInfo.processInfo.environment["PATH"], stat(path, &own) == 0 else { return false }
    for folder in folders.split(separator: ":", omittingEmptySubsequences: false) {
      let file = folder.isEmpty ? "kunlog" : "\(folder)/kunlog"
      guard access(file, X_OK) == 0, stat(file, &found) == 0, found.st_mode & S_IFMT == S_IFREG else { continue }
      return found.st_dev == own.st_dev && found.st_ino == own.st_ino
    }
    return false
  }

  /// The file that a process was started from, even if another has taken its place.
  package static func path(of process: String) -> String? {
    (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\(process)/exe"))?.replacing(
      " (deleted)", with: "")
  }
}
