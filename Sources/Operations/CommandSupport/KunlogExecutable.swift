import FoundationEssentials

/// This program's own path, to start it again in another role.
package enum KunlogExecutable {
  package static let path = path(of: "self") ?? CommandLine.arguments[0]

  /// The file that a process was started from, even if another has taken its place.
  package static func path(of process: String) -> String? {
    (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\(process)/exe"))?.replacing(
      " (deleted)", with: "")
  }
}
