import EventLoop
import Metadata
import Monitoring

struct ConsoleRefusal: Error {
  let status: Int
  let message: String

  init(_ status: Int, _ message: String) { (self.status, self.message) = (status, message) }
}

/// A request of somebody who has a valid token.
///
/// The token comes in a header, never in a cookie, so a page of another origin cannot make a browser send it.
struct ConsoleRequest {
  let token: String
  let name: String
  let role: AccessRole
  private let parameters: [String: String]

  init(_ head: HTTPRequestHead, _ image: Image) throws(ConsoleRefusal) {
    let host = head.headers["host"] ?? ""
    guard [nil, "same-origin", "none"].contains(head.headers["sec-fetch-site"]),
      [nil, "http://" + host, "https://" + host].contains(head.headers["origin"])
    else { throw ConsoleRefusal(403, "The console takes no requests from other sites.") }
    guard let header = head.headers["authorization"], header.hasPrefix("Bearer "),
      case let token = String(header.dropFirst(7)),
      let known = token.lastIndex(of: ".").flatMap({ image.accessToken(named: String(token[..<$0])) }),
      known.matches(token),
      !known.isExpired(atSeconds: Loop.wallClockMicroseconds() / 1_000_000)
    else { throw ConsoleRefusal(401, "That token is wrong, has expired, or was revoked.") }
    (self.token, name, role, parameters) = (token, known.name, known.role, head.parameters)
  }

  /// nil if it is missing or empty.
  subscript(name: String) -> String? { parameters[name].flatMap { $0.isEmpty ? nil : $0 } }

  func number<Number: FixedWidthInteger>(_ name: String) throws(ConsoleRefusal) -> Number? {
    guard let text = self[name] else { return nil }
    guard let number = Number(text), number >= 0 else {
      throw ConsoleRefusal(400, "'\(text)' is no valid number for '\(name)'.")
    }
    return number
  }

  func choice(_ name: String, among known: some Sequence<String>) throws(ConsoleRefusal) -> String {
    guard let found = known.first(where: { $0 == self[name] }) else {
      throw ConsoleRefusal(404, "There is no \(name) '\(self[name] ?? "")'.")
    }
    return found
  }

  func required<Number: FixedWidthInteger>(_ name: String) throws(ConsoleRefusal) -> Number {
    guard let number: Number = try number(name) else { throw ConsoleRefusal(400, "'\(name)' is missing.") }
    return number
  }
}
