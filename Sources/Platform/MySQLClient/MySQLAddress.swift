/// A MySQL server and the account to log in with. Its descriptions never show the password.
package struct MySQLAddress: Sendable, Equatable, CustomStringConvertible {
  /// A URL is not valid. The text does not repeat the URL, which may hold a password.
  package struct InvalidURL: Error, Equatable, CustomStringConvertible {
    package let description: String
  }

  package var host: String
  package var port: Int
  package var user: String
  package var password: String?
  /// `sslmode` and `sslrootcert`, as libpq has them.
  package var options: [String: String]

  package init(host: String, port: Int, user: String, password: String? = nil, options: [String: String] = [:]) {
    (self.host, self.port, self.user, self.password, self.options) = (host, port, user, password, options)
  }

  /// Reads `mysql://USER[:PASSWORD]@HOST[:PORT][?sslmode=…&sslrootcert=…]`.
  package init(url: String) throws(InvalidURL) {
    let form = InvalidURL(description: "a MySQL server is written mysql://USER@HOST:PORT")
    let scheme = "mysql://"
    guard url.prefix(scheme.count).lowercased() == scheme, case let rest = url.dropFirst(scheme.count),
      let at = rest.lastIndex(of: "@")
    else { throw form }
    let (account, place) = (rest[..<at], rest[at...].dropFirst())
    let user = account.prefix { $0 != ":" }
    let location = place.prefix { $0 != "?" }
    let server = location.prefix { $0 != "/" }
    guard location.count <= server.count + 1 else {
      throw InvalidURL(description: "the URL of a MySQL server names no database: write mysql://USER@HOST:PORT")
    }
    let colon = server.lastIndex { $0 == ":" || $0 == "]" }.flatMap { server[$0] == ":" ? $0 : nil }
    let host = server[..<(colon ?? server.endIndex)]
    let isBracketed = host.first == "[" && host.last == "]"
    let name = isBracketed ? host.dropFirst().dropLast() : host
    guard let port = colon.map({ Int(server[$0...].dropFirst()) }) ?? 3306, (1...65_535).contains(port),
      !user.isEmpty, !name.isEmpty,
      name.allSatisfy({ $0.isLetter || $0.isNumber || (isBracketed ? ":.%" : ".-_").contains($0) })
    else { throw form }
    self.init(
      host: String(name), port: port, user: Self.percentDecoded(user),
      password: user.count < account.count ? Self.percentDecoded(account.dropFirst(user.count + 1)) : nil,
      options: try Self.options(place[location.endIndex...].dropFirst()))
  }

  /// Reads what follows a URL's question mark.
  package static func options(_ query: Substring) throws(InvalidURL) -> [String: String] {
    var options: [String: String] = [:]
    for option in query.split(separator: "&" as Character) {
      let (name, value) = (option.prefix { $0 != "=" }, percentDecoded(option.drop { $0 != "=" }.dropFirst()))
      guard
        name == "sslrootcert" || name == "sslmode" && ["disable", "prefer", "require", "verify-full"].contains(value)
      else {
        throw InvalidURL(
          description: "the URL's option \(name.lowercased() == "password" ? name : option) is not known: "
            + "there are sslrootcert, and sslmode disable, prefer, require or verify-full")
      }
      options[String(name)] = value
    }
    return options
  }

  /// Replaces each `%XX` in a part of a URL by its byte.
  package static func percentDecoded(_ text: Substring) -> String {
    var (rest, bytes) = (ArraySlice(text.utf8), [UInt8]())
    while let byte = rest.popFirst() {
      let code =
        byte == UInt8(ascii: "%") && rest.count >= 2
        ? UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) : nil
      bytes.append(code ?? byte)
      if code != nil { rest.removeFirst(2) }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  private static func percentEncoded(_ text: String) -> String {
    text.utf8.map { byte in
      let character = Character(Unicode.Scalar(byte))
      let isPlain = character.isASCII && (character.isLetter || character.isNumber || "-._~/".contains(character))
      return isPlain ? String(character) : (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
    }.joined()
  }

  /// `HOST:PORT`.
  package var text: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

  package var description: String { text }

  /// The URL without the password.
  package var url: String {
    let query = options.sorted { $0.key < $1.key }.map { "\($0.key)=\(Self.percentEncoded($0.value))" }
    return "mysql://\(Self.percentEncoded(user))@\(text)" + (query.isEmpty ? "" : "?" + query.joined(separator: "&"))
  }

  /// The `sslmode` in effect. By default, a connection uses TLS if it leaves the machine and the server offers it.
  package var sslMode: String { options["sslmode"] ?? (isLoopback ? "disable" : "prefer") }

  package var isLoopback: Bool {
    host == "localhost" || host == "::1" || host.hasPrefix("127.") && host.allSatisfy { $0 == "." || $0.isNumber }
  }
}
