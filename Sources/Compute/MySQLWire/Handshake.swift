import MySQLValues
import SQLTypes

/// What both sides of a connection can do.
package struct Capabilities: OptionSet, Sendable {
  package var rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  package static let foundRows = Capabilities(rawValue: 1 << 1)
  static let database = Capabilities(rawValue: 1 << 3)
  package static let compression = Capabilities(rawValue: 1 << 5)
  package static let localFiles = Capabilities(rawValue: 1 << 7)
  static let protocol41 = Capabilities(rawValue: 1 << 9)
  static let tls = Capabilities(rawValue: 1 << 11)
  package static let severalStatements = Capabilities(rawValue: 1 << 16)
  package static let severalPreparedResults = Capabilities(rawValue: 1 << 18)
  static let plugins = Capabilities(rawValue: 1 << 19)
  static let longProof = Capabilities(rawValue: 1 << 21)
  static let sessionTracking = Capabilities(rawValue: 1 << 23)
  /// Results end with an OK packet, and nothing ends their columns.
  static let noEOF = Capabilities(rawValue: 1 << 24)

  /// All bits up to `noEOF`, but TLS and expired passwords.
  package static let offered = Capabilities(rawValue: 0x01bf_f7ff)
}

/// The server's first message.
package enum Greeting {
  /// Drivers and frameworks choose their SQL by it.
  package static let version = mysqlServerVersion

  /// - Parameter nonce: 20 bytes that are not zero.
  package static func message(connection: Int32, nonce: [UInt8], offersTLS: Bool) -> [UInt8] {
    let capabilities = Capabilities.offered.union(offersTLS ? .tls : []).rawValue
    // Clients expect the prefix before MariaDB's versions.
    var bytes = Array("\u{0a}5.5.5-\(version)\0".utf8)
    bytes.add(connection, bytes: 4)
    bytes += nonce[..<8] + [0]
    bytes.add(capabilities, bytes: 2)
    bytes.add(MySQLCollation.standard.number, bytes: 1)
    bytes.add(ServerStatus.autocommit.rawValue, bytes: 2)
    bytes.add(capabilities >> 16, bytes: 2)
    bytes += [21] + repeatElement(0, count: 10)
    bytes += nonce[8...]
    return bytes + "\0\(Authentication.nativePlugin)\0".utf8
  }
}

/// The client's answer to the greeting, or COM_CHANGE_USER.
package struct LoginRequest: Sendable {
  package var capabilities: Capabilities
  package var collation = MySQLCollation.standard
  package var user = ""
  /// Empty: none.
  package var database = ""
  /// The whole request follows after the handshake of TLS.
  package var asksForTLS = false
  var proof: [UInt8] = []
  var plugin = Authentication.nativePlugin

  package init(_ message: [UInt8]) throws(SQLError) {
    var reader = PayloadReader(message[...])
    capabilities = Capabilities(rawValue: UInt32((try? reader.integer(4)) ?? 0))
    guard capabilities.contains(.protocol41), message.count >= 32 else { throw SQLError(mysql: 1043, "Bad handshake") }
    setCollation(Int(message[8]))
    _ = try reader.bytes(28)
    asksForTLS = reader.rest.isEmpty && capabilities.contains(.tls)
    if asksForTLS { return }
    user = reader.terminated()
    proof = Array(try capabilities.contains(.longProof) ? reader.counted() : reader.bytes(reader.count(1)))
    if capabilities.contains(.database) { database = reader.terminated() }
    if capabilities.contains(.plugins) { plugin = reader.terminated() }
  }

  init(changingUser reader: inout PayloadReader, _ capabilities: Capabilities) throws(SQLError) {
    self.capabilities = capabilities
    user = reader.terminated()
    proof = Array(try reader.bytes(reader.count(1)))
    database = reader.terminated()
    if !reader.rest.isEmpty { setCollation(try reader.count(2)) }
    // Asks for a new proof: clients differ in which nonce they have kept.
    if capabilities.contains(.plugins) { plugin = "" }
  }

  private mutating func setCollation(_ number: Int) {
    collation = MySQLCollation.all.first { $0.number == number } ?? .standard
  }
}
