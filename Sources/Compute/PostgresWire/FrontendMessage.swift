import SQLTypes

/// Messages from a client after the start of the session (PostgreSQL 15 manual, 55.7, marked F).
package enum FrontendMessage: Sendable, Equatable {
  /// `Q`: a simple query of any number of statements.
  case query(String)
  /// `P`: prepares a statement.
  indirect case parse(ParseMessage)
  /// `B`: creates a portal from a statement and its parameters.
  case bind(BindMessage)
  /// `D`: asks for the columns and parameters of a statement or portal.
  case describe(PreparedObject)
  /// `E`: runs a portal up to a number of rows (0 for all).
  case execute(portal: String, rowLimit: Int)
  /// `B`, perhaps `D`, and `E` for all rows, each of the unnamed portal. Drivers run most statements in this way.
  case run(BindMessage, describes: Bool)
  /// `C`: closes a statement or portal.
  case close(PreparedObject)
  /// `H`: asks the server to send pending output.
  case flush
  /// `S`: ends a pipeline. After an error, the server continues here.
  case sync
  /// `F`: the obsolete function call, which is refused.
  case functionCall
  /// `d`: COPY data.
  case copyData([UInt8])
  /// `c`: the end of COPY's data.
  case copyDone
  /// `f`: the client aborts COPY, with the reason.
  case copyFail(String)
  /// `p`: the answer to an authentication request, which determines its format.
  case authenticationResponse([UInt8])
  /// `X`: the client ends the session.
  case terminate
  /// A complete message with invalid content. The session can continue.
  case malformed(tag: UInt8, SQLError)
}

/// The first packet of a connection (PostgreSQL 15 manual, 55.2.1).
package enum StartupPacket: Sendable, Equatable {
  /// Protocol version (major << 16 | minor) and settings in the client's order.
  case startup(version: UInt32, parameters: [StartupParameter])
  /// Asks for TLS.
  case tlsRequest
  /// Asks for GSSAPI encryption.
  case gssEncryptionRequest
  /// Asks to cancel the statement of another session.
  case cancelRequest(processID: Int32, secretKey: Int32)
}

/// One setting of the startup packet.
package struct StartupParameter: Sendable, Equatable {
  /// `user`, `database`, `application_name`, …
  package let name: String
  /// The value as sent by the client.
  package let value: String

  /// A name and its value.
  package init(name: String, value: String) {
    self.name = name
    self.value = value
  }
}

/// Parse: prepares a statement under a name; an empty name means the unnamed statement.
package struct ParseMessage: Sendable, Equatable {
  /// The statement's name.
  package let name: String
  /// One statement.
  package let sql: String
  /// Type OIDs of the parameters as far as the client declares them; 0 means to infer the type.
  package let parameterTypes: [UInt32]

  /// A statement to prepare.
  package init(name: String, sql: String, parameterTypes: [UInt32] = []) {
    self.name = name
    self.sql = sql
    self.parameterTypes = parameterTypes
  }
}

/// Bind: creates a portal from a statement and values for its parameters. A class, so that passing it on copies no fields.
package final class BindMessage: Sendable, Equatable {
  /// The portal's name; empty for the unnamed portal.
  package let portal: String
  /// The statement's name.
  package let statement: String
  /// Empty: all text. One: applies to all. Otherwise one per parameter.
  package let parameterFormats: [FormatCode]
  /// The parameters' bytes.
  package let parameters: ParameterBytes
  /// Empty: all text. One: applies to all. Otherwise one per column.
  package let resultFormats: [FormatCode]

  /// A portal to make.
  package init(
    portal: String = "", statement: String = "", parameterFormats: [FormatCode] = [],
    parameters: ParameterBytes = ParameterBytes([]), resultFormats: [FormatCode] = []
  ) {
    self.portal = portal
    self.statement = statement
    self.parameterFormats = parameterFormats
    self.parameters = parameters
    self.resultFormats = resultFormats
  }

  package static func == (left: BindMessage, right: BindMessage) -> Bool {
    (left.portal, left.statement, left.parameterFormats, left.parameters, left.resultFormats)
      == (right.portal, right.statement, right.parameterFormats, right.parameters, right.resultFormats)
  }
}

/// The values of a Bind message as they were sent, so that values need no allocations.
package struct ParameterBytes: Sendable, Equatable {
  /// Each value follows its length, which is -1 for NULL. They share the decoder's buffer.
  private let bytes: ArraySlice<UInt8>
  /// Number of values.
  package let count: Int

  /// Reads this many values and checks their lengths.
  init(_ reader: inout MessageReader, count: Int) throws(SQLError) {
    let start = reader.offset
    for _ in 0..<count {
      let length = try reader.readInt32()
      if length != -1 { try reader.skip(count: Int(length)) }
    }
    (bytes, self.count) = (reader.slice(from: start), count)
  }

  /// Values one by one; nil is NULL.
  package init(_ values: [[UInt8]?]) {
    var writer = MessageWriter()
    for value in values {
      writer.append(Int32(value?.count ?? -1))
      if let value { writer.append(value) }
    }
    (bytes, count) = (writer.bytes[...], values.count)
  }

  /// The bytes of one value, nil for NULL. Moves the offset, which starts at 0, to the next value.
  func next(at offset: inout Int) -> ArraySlice<UInt8>? {
    let length = bytes.withUnsafeBytes { Int32(bigEndian: $0.loadUnaligned(fromByteOffset: offset, as: Int32.self)) }
    let start = offset + 4
    offset = start + max(0, Int(length))
    return length < 0 ? nil : bytes[bytes.startIndex + start..<bytes.startIndex + offset]
  }
}

/// The target of Describe and Close.
package enum PreparedObject: Sendable, Equatable {
  /// `S`: a prepared statement.
  case statement(String)
  /// `P`: a portal.
  case portal(String)
}
