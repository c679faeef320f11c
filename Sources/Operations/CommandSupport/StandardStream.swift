import Glibc

/// Standard output and standard error, unbuffered.
package enum StandardStream: Int32 {
  case output = 1
  case error = 2

  /// Writes all of it; ignores a closed stream.
  package func write(_ text: String) {
    var bytes = Array(text.utf8)[...]
    while !bytes.isEmpty {
      let count = bytes.withUnsafeBytes { Glibc.write(rawValue, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return }
      bytes = bytes.dropFirst(count)
    }
  }
}
