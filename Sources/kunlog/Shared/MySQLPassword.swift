import ArgumentParser
import Deployment
import EventLoop
import FoundationEssentials

/// The password of the wrappers' account on MySQL servers.
enum MySQLPassword {
  /// From the file, or else from the environment.
  /// - Parameter option: the option that names the file, for the error.
  static func read(file: String?, option: String) throws -> String {
    let variable = MySQLServerFile.passwordVariable
    guard let text = try file.map(FileSystem.readText) ?? ProcessInfo.processInfo.environment[variable] else {
      throw ValidationError("The MySQL servers' password is missing. Use \(option) FILE, or set \(variable).")
    }
    return try PasswordText.parse(text, from: file ?? variable)
  }
}
