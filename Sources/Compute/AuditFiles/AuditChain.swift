import BinaryCoding
import SQLTypes

/// The hashes that link the lines of an audit file. docs/reference/history-format.md specifies them.
package struct AuditChain: Sendable {
  private static let member = Array(",\"hash\":\"".utf8)
  private static let suffixBytes = member.count + 64 + 3

  /// That of the last line; at first, the file's name.
  package private(set) var hash: String
  package private(set) var lines = 0

  package init(file: String) { hash = file }

  /// The next line, with its hash and line feed.
  ///
  /// - Parameter members: a JSON object without its closing brace.
  package mutating func link(_ members: ArraySlice<UInt8>) -> [UInt8] {
    var hasher = SHA256()
    hasher.update(Array(hash.utf8))
    members.withUnsafeBytes { hasher.update($0) }
    (hash, lines) = (ByteaText.hexadecimal(hasher.finish()), lines + 1)
    return Array(members) + Self.member + Array("\(hash)\"}\n".utf8)
  }

  /// Whether the line, with its line feed, is a possible next one.
  mutating func accepts(_ line: ArraySlice<UInt8>) -> Bool { link(line.dropLast(Self.suffixBytes))[...] == line }
}
