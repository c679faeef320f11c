/// An HTTP response.
package struct HTTPResponse: Sendable {
  package var status: Int
  var contentType = "text/plain; charset=utf-8"
  var body: [UInt8]
  /// Further ones. They must not come from a request.
  package var headers: [(name: String, value: String)] = []

  /// Makes a response with one line of text.
  package init(_ status: Int, _ text: String) {
    self.status = status
    body = Array((text + "\n").utf8)
  }

  package init(_ contentType: String, _ body: [UInt8]) {
    status = 200
    self.contentType = contentType
    self.body = body
  }

  /// The bytes to send; without the body for a HEAD request.
  func bytes(keepsAlive: Bool, omitsBody: Bool) -> [UInt8] {
    var head = "HTTP/1.1 \(status) \(Self.reason(status))\r\n"
    head += "Content-Type: \(contentType)\r\nContent-Length: \(body.count)\r\nCache-Control: no-store\r\n"
    for (name, value) in headers { head += "\(name): \(value)\r\n" }
    head += "Connection: \(keepsAlive ? "keep-alive" : "close")\r\n\r\n"
    return Array(head.utf8) + (omitsBody ? [] : body)
  }

  private static func reason(_ status: Int) -> String {
    switch status {
    case 200: "OK"
    case 400: "Bad Request"
    case 401: "Unauthorized"
    case 403: "Forbidden"
    case 404: "Not Found"
    case 405: "Method Not Allowed"
    case 408: "Request Timeout"
    case 413: "Content Too Large"
    case 414: "URI Too Long"
    case 431: "Request Header Fields Too Large"
    case 503: "Service Unavailable"
    default: "Error"
    }
  }
}
