import SQLTypes

extension FrontendMessage {
  /// The first byte of each message.
  enum Tag {
    static let bind = UInt8(ascii: "B")
    static let close = UInt8(ascii: "C")
    static let describe = UInt8(ascii: "D")
    static let execute = UInt8(ascii: "E")
    static let functionCall = UInt8(ascii: "F")
    static let flush = UInt8(ascii: "H")
    static let parse = UInt8(ascii: "P")
    static let query = UInt8(ascii: "Q")
    static let sync = UInt8(ascii: "S")
    static let terminate = UInt8(ascii: "X")
    static let copyDone = UInt8(ascii: "c")
    static let copyData = UInt8(ascii: "d")
    static let copyFail = UInt8(ascii: "f")
    static let authenticationResponse = UInt8(ascii: "p")
  }

  /// Whether clients may send messages with this tag.
  static func isTag(_ byte: UInt8) -> Bool {
    switch byte {
    case Tag.bind, Tag.close, Tag.describe, Tag.execute, Tag.functionCall, Tag.flush, Tag.parse, Tag.query,
      Tag.sync, Tag.terminate, Tag.copyDone, Tag.copyData, Tag.copyFail, Tag.authenticationResponse:
      true
    default: false
    }
  }

  /// Whether the message contains only names and numbers.
  static func isSmall(_ tag: UInt8) -> Bool {
    switch tag {
    case Tag.close, Tag.describe, Tag.execute, Tag.flush, Tag.sync, Tag.terminate, Tag.copyDone, Tag.copyFail: true
    default: false
    }
  }

  /// Reads the body of a tagged message.
  init(tag: UInt8, _ reader: inout MessageReader) throws(SQLError) {
    switch tag {
    case Tag.query: self = .query(try reader.readString())
    case Tag.parse: self = .parse(try ParseMessage(&reader))
    case Tag.bind: self = .bind(try BindMessage.read(&reader))
    case Tag.describe: self = .describe(try PreparedObject(&reader, of: "DESCRIBE"))
    case Tag.close: self = .close(try PreparedObject(&reader, of: "CLOSE"))
    case Tag.execute:
      let portal = try reader.readString()
      // A negative limit means no limit, as in PostgreSQL.
      self = .execute(portal: portal, rowLimit: max(0, Int(try reader.readInt32())))
    case Tag.flush: self = .flush
    case Tag.sync: self = .sync
    case Tag.terminate: self = .terminate
    case Tag.copyData: self = .copyData(reader.readRest())
    case Tag.copyDone: self = .copyDone
    case Tag.copyFail: self = .copyFail(try reader.readString())
    case Tag.authenticationResponse: self = .authenticationResponse(reader.readRest())
    case Tag.functionCall:
      _ = reader.readRest()
      self = .functionCall
    default: throw SQLError(.protocolViolation, "invalid frontend message type \(tag)")
    }
    try reader.expectEnd()
  }
}

extension ParseMessage {
  /// Reads Parse's body.
  init(_ reader: inout MessageReader) throws(SQLError) {
    let name = try reader.readString()
    let sql = try reader.readString()
    let count = try reader.readCount(itemBytes: 4)
    var types: [UInt32] = []
    types.reserveCapacity(count)
    for _ in 0..<count { types.append(try reader.readUInt32()) }
    self.init(name: name, sql: sql, parameterTypes: types)
  }
}

extension BindMessage {
  /// Reads Bind's body.
  static func read(_ reader: inout MessageReader) throws(SQLError) -> BindMessage {
    let portal = try reader.readString()
    let statement = try reader.readString()
    let parameterFormats = try Self.readFormats(&reader)
    let count = try reader.readCount(itemBytes: 4)
    if parameterFormats.count > 1, parameterFormats.count != count {
      throw SQLError(
        .protocolViolation,
        "bind message has \(parameterFormats.count) parameter formats but \(count) parameters")
    }
    let parameters = try ParameterBytes(&reader, count: count)
    let resultFormats = try Self.readFormats(&reader)
    return BindMessage(
      portal: portal, statement: statement, parameterFormats: parameterFormats, parameters: parameters,
      resultFormats: resultFormats)
  }

  private static func readFormats(_ reader: inout MessageReader) throws(SQLError) -> [FormatCode] {
    let count = try reader.readCount(itemBytes: 2)
    guard count > 0 else { return [] }
    guard count > 1 else { return try readFormat(&reader) == .text ? allText : allBinary }
    var formats: [FormatCode] = []
    formats.reserveCapacity(count)
    for _ in 0..<count { formats.append(try readFormat(&reader)) }
    return formats
  }

  /// The most frequent formats need no array of their own.
  private static let allText = [FormatCode.text]
  private static let allBinary = [FormatCode.binary]

  private static func readFormat(_ reader: inout MessageReader) throws(SQLError) -> FormatCode {
    let code = try reader.readInt16()
    guard let format = FormatCode(rawValue: code) else {
      throw SQLError(.invalidParameterValue, "unsupported format code: \(code)")
    }
    return format
  }
}

extension PreparedObject {
  /// Reads the kind and name of Describe's or Close's target.
  init(_ reader: inout MessageReader, of message: String) throws(SQLError) {
    let kind = try reader.readByte()
    let name = try reader.readString()
    switch kind {
    case UInt8(ascii: "S"): self = .statement(name)
    case UInt8(ascii: "P"): self = .portal(name)
    default: throw SQLError(.protocolViolation, "invalid \(message) message subtype \(kind)")
    }
  }
}

extension StartupPacket {
  private static let cancelCode: UInt32 = 80_877_102
  private static let tlsCode: UInt32 = 80_877_103
  private static let gssEncryptionCode: UInt32 = 80_877_104

  /// Reads a startup packet's body.
  init(_ reader: inout MessageReader) throws(SQLError) {
    let version = try reader.readUInt32()
    switch version {
    case Self.cancelCode:
      let processID = try reader.readInt32()
      self = .cancelRequest(processID: processID, secretKey: try reader.readInt32())
    case Self.tlsCode: self = .tlsRequest
    case Self.gssEncryptionCode: self = .gssEncryptionRequest
    default:
      // Packets of other major versions cannot be parsed. The state machine refuses them by version.
      guard version >> 16 == 3 else {
        self = .startup(version: version, parameters: [])
        return
      }
      self = .startup(version: version, parameters: try Self.readParameters(&reader))
    }
  }

  private static func readParameters(_ reader: inout MessageReader) throws(SQLError) -> [StartupParameter] {
    let layout = SQLError(
      .protocolViolation, "invalid startup packet layout: expected terminator as last byte")
    var parameters: [StartupParameter] = []
    while true {
      guard reader.remainingCount > 0 else { throw layout }
      let name = try reader.readString()
      if name.isEmpty { break }
      guard reader.remainingCount > 0 else { throw layout }
      parameters.append(StartupParameter(name: name, value: try reader.readString()))
    }
    guard reader.remainingCount == 0 else { throw layout }
    return parameters
  }
}
