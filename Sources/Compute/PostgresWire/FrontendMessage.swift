import SQLTypes

/// Messages from a client after the start of the session (PostgreSQL 15 manual, 55.7, marked F).
package enum FrontendMessage: Sendable, Equatable {
  /// `Q`: a simple query of any number of statements.
  case query(String)
  /// `P`: prepares a statement.
  indirect case parse(ParseMessage)
  /// `B`: creates a portal from a statement and its parameters.
  indirect case bind(BindMessage)
  /// `D`: asks for the columns and parameters of a statement or portal.
  case describe(PreparedObject)
  /// `E`: runs a portal up to a number of rows (0 for all).
  case execute(portal: String, rowLimit: Int)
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

/// Bind: creates a portal from a statement and values for its parameters.
package struct BindMessage: Sendable, Equatable {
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
}

/// The values of a Bind message as ranges of one buffer, so that values need no allocations.
package struct ParameterBytes: Sendable, Equatable {
  private let bytes: [UInt8]
  private let ranges: [Range<Int>?]

  /// Values as ranges of a buffer; nil is NULL.
  init(bytes: [UInt8], ranges: [Range<Int>?]) {
    self.bytes = bytes
    self.ranges = ranges
  }

  /// Values one by one; nil is NULL.
  package init(_ values: [[UInt8]?]) {
    var bytes: [UInt8] = []
    var ranges: [Range<Int>?] = []
    for value in values {
      guard let value else {
        ranges.append(nil)
        continue
      }
      ranges.append(bytes.count..<bytes.count + value.count)
      bytes += value
    }
    self.init(bytes: bytes, ranges: ranges)
  }

  /// Number of values.
  package var count: Int { ranges.count }

  /// The bytes of one value, nil for NULL.
  package subscript(index: Int) -> ArraySlice<UInt8>? { ranges[index].map { bytes[$0] } }

  /// Compares the values, not their places in the buffers.
  package static func == (left: ParameterBytes, right: ParameterBytes) -> Bool {
    left.count == right.count && left.ranges.indices.allSatisfy { left[$0] == right[$0] }
  }
}

/// The target of Describe and Close.
package enum PreparedObject: Sendable, Equatable {
  /// `S`: a prepared statement.
  case statement(String)
  /// `P`: a portal.
  case portal(String)
}
