/// A request without its body.
package struct HTTPRequestHead: Equatable {
  package var method: String
  /// Without the query.
  package var path: String
  /// Decoded. If a name comes twice, the last value counts.
  package var parameters: [String: String] = [:]
  /// By their names in lower case.
  package var headers: [String: String] = [:]
  /// Whether the client may send another request on the connection.
  package var keepsAlive: Bool
  /// Whether a body follows, which no path here accepts.
  package var hasBody: Bool

  package init(method: String, path: String, keepsAlive: Bool, hasBody: Bool) {
    self.method = method
    self.path = path
    self.keepsAlive = keepsAlive
    self.hasBody = hasBody
  }
}

/// Why a request is invalid.
package enum HTTPRequestError: Error, Equatable {
  /// Not HTTP/1.
  case malformed(String)
  case lineTooLong
  case headTooLarge

  /// The HTTP status code (RFC 9110, section 15).
  package var status: Int {
    switch self {
    case .malformed: 400
    case .lineTooLong: 414
    case .headTooLarge: 431
    }
  }

  /// Explains the error to a user.
  var reason: String {
    switch self {
    case .malformed(let what): what
    case .lineTooLong: "the request line exceeds \(HTTPRequestParser.maximumLineBytes) bytes"
    case .headTooLarge: "the headers exceed \(HTTPRequestParser.maximumHeadBytes) bytes"
    }
  }
}

/// Parses HTTP/1.1 requests (RFC 9112) incrementally. Only heads: requests here have no body. Never holds more than
/// `maximumHeadBytes` plus one read.
package struct HTTPRequestParser {
  static let maximumLineBytes = 4096
  package static let maximumHeadBytes = 16 * 1024

  private var buffer: [UInt8] = []
  /// The offset up to which the buffer was searched for the end of the head.
  private var searched = 0

  package init() {}

  /// Whether part of a request has arrived.
  package var isInRequest: Bool { !buffer.isEmpty }

  package mutating func append(_ bytes: UnsafeRawBufferPointer) { buffer += bytes }

  /// The next request; nil if more bytes are needed.
  package mutating func next() throws(HTTPRequestError) -> HTTPRequestHead? {
    // Ignore empty lines before a request (section 2.2).
    let blanks = buffer.prefix { $0 == UInt8(ascii: "\r") || $0 == UInt8(ascii: "\n") }.count
    if blanks > 0 {
      buffer.removeFirst(blanks)
      searched = 0
    }
    guard let end = headEnd() else {
      if buffer.count > Self.maximumHeadBytes { throw buffer.contains(10) ? .headTooLarge : .lineTooLong }
      if buffer.count > Self.maximumLineBytes, !buffer.contains(10) { throw .lineTooLong }
      return nil
    }
    guard end <= Self.maximumHeadBytes else { throw .headTooLarge }
    let lines = buffer[..<end].split(separator: 10, omittingEmptySubsequences: true).map { line in
      line.last == UInt8(ascii: "\r") ? line.dropLast() : line
    }
    let head = try Self.head(lines.filter { !$0.isEmpty })
    buffer.removeFirst(end)
    searched = 0
    return head
  }

  /// The end of the empty line that terminates a head.
  private mutating func headEnd() -> Int? {
    var index = max(searched, 1)
    while index < buffer.count {
      defer { index += 1 }
      guard buffer[index] == 10 else { continue }
      if buffer[index - 1] == 10 || (index > 1 && buffer[index - 1] == 13 && buffer[index - 2] == 10) {
        return index + 1
      }
    }
    searched = max(0, buffer.count - 2)
    return nil
  }

  private static func head(_ lines: [ArraySlice<UInt8>]) throws(HTTPRequestError) -> HTTPRequestHead {
    guard let request = lines.first else { throw .malformed("no request line") }
    guard request.count <= maximumLineBytes else { throw .lineTooLong }
    let parts = request.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
    guard parts.count == 3, let method = text(parts[0]), let target = text(parts[1]), let version = text(parts[2]),
      !method.isEmpty, method.utf8.allSatisfy({ (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) }),
      target.hasPrefix("/")
    else { throw .malformed("the first line is not METHOD /PATH HTTP/1.1") }
    guard version == "HTTP/1.1" || version == "HTTP/1.0" else { throw .malformed("not HTTP/1.1") }
    var head = HTTPRequestHead(
      method: method, path: String(target.prefix { $0 != "?" && $0 != "#" }), keepsAlive: version == "HTTP/1.1",
      hasBody: false)
    for pair in target.drop(while: { $0 != "?" }).dropFirst().prefix(while: { $0 != "#" }).split(separator: "&") {
      let halves = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      head.parameters[decoded(halves[0])] = halves.count == 2 ? decoded(halves[1]) : ""
    }
    for line in lines.dropFirst() {
      guard let colon = line.firstIndex(of: UInt8(ascii: ":")), colon > line.startIndex,
        let name = text(line[..<colon])?.lowercased(), !name.contains(where: { $0 == " " || $0 == "\t" })
      else { throw .malformed("a header is not NAME: VALUE") }
      let value = String(decoding: line[line.index(after: colon)...], as: UTF8.self)
        .split(whereSeparator: { $0 == " " || $0 == "\t" }).joined(separator: " ")
      head.headers[name] = value
      switch name {
      case "connection":
        let options = value.lowercased().split(separator: ",").map { $0.drop { $0 == " " } }
        if options.contains("close") { head.keepsAlive = false }
        if options.contains("keep-alive") { head.keepsAlive = true }
      case "content-length": if value != "0" { head.hasBody = true }
      case "transfer-encoding": head.hasBody = true
      default: break
      }
    }
    return head
  }

  /// A name or value of a query, as the URL standard reads it (application/x-www-form-urlencoded).
  private static func decoded(_ text: Substring) -> String {
    var (bytes, rest) = ([UInt8](), Array(text.utf8)[...])
    while let byte = rest.popFirst() {
      let digits = rest.prefix(2).compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
      if byte == UInt8(ascii: "%"), digits.count == 2 {
        bytes.append(UInt8(digits[0] * 16 + digits[1]))
        rest = rest.dropFirst(2)
      } else {
        bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Printable ASCII; nil for anything else.
  private static func text(_ bytes: ArraySlice<UInt8>) -> String? {
    bytes.allSatisfy { (33...126).contains($0) } ? String(decoding: bytes, as: UTF8.self) : nil
  }
}
