import MySQLValues
import SQLTypes
import SessionModel

/// A message of a client that has logged in.
package enum ClientCommand: Sendable {
  case quit, ping, statistics, resetConnection
  case useDatabase(String)
  case query([UInt8])
  case fieldList(table: String)
  case kill(Int)
  case changeUser(LoginRequest)
  case allowSeveralStatements(Bool)
  case prepare([UInt8])
  /// The parameters are for `ParameterReader`.
  case execute(statement: Int, opensCursor: Bool, parameters: ArraySlice<UInt8>)
  case longData(statement: Int, parameter: Int, ArraySlice<UInt8>)
  case fetch(statement: Int, rows: Int)
  case reset(statement: Int)
  case close(statement: Int)

  package init(_ message: [UInt8], _ capabilities: Capabilities) throws(SQLError) {
    var reader = PayloadReader(message[...])
    switch try reader.byte() {
    case 0x01: self = .quit
    case 0x02: self = .useDatabase(reader.terminated())
    case 0x03: self = .query(Array(reader.rest))
    case 0x04: self = .fieldList(table: reader.terminated())
    // The first is COM_REFRESH.
    case 0x07, 0x0e: self = .ping
    case 0x09: self = .statistics
    case 0x0c: self = .kill(try reader.count(4))
    case 0x11: self = .changeUser(try LoginRequest(changingUser: &reader, capabilities))
    case 0x16: self = .prepare(Array(reader.rest))
    case 0x17:
      self = .execute(
        statement: try reader.count(4), opensCursor: try reader.count(5) & 1 != 0, parameters: reader.rest)
    case 0x18: self = .longData(statement: try reader.count(4), parameter: try reader.count(2), reader.rest)
    case 0x19: self = .close(statement: try reader.count(4))
    case 0x1a: self = .reset(statement: try reader.count(4))
    case 0x1b: self = .allowSeveralStatements(try reader.count(2) == 0)
    case 0x1c: self = .fetch(statement: try reader.count(4), rows: try reader.count(4))
    case 0x1f: self = .resetConnection
    default: throw SQLError(mysql: 1047, "Unknown command")
    }
  }
}

/// Reads the parameters of a prepared statement. Clients send their types once, and long values in pieces before.
package struct ParameterReader: Sendable {
  private let count: Int
  private var types: [(type: FieldType, isUnsigned: Bool)] = []
  private var longValues: [Int: [UInt8]] = [:]
  private var longBytes = 0

  package init(count: Int) { self.count = count }

  package mutating func add(_ piece: ArraySlice<UInt8>, to parameter: Int) {
    longBytes += piece.count
    if longBytes <= PacketStream.maximumMessageBytes { longValues[parameter, default: []] += piece }
  }

  package mutating func reset() { (longValues, longBytes) = ([:], 0) }

  package mutating func values(_ bytes: ArraySlice<UInt8>, _ encoding: ClientEncoding) throws(SQLError) -> [MySQLValue]
  {
    defer { reset() }
    guard count > 0 else { return [] }
    guard longBytes <= PacketStream.maximumMessageBytes else {
      throw SQLError(mysql: 1105, "The parameters are longer than 'max_allowed_packet' bytes")
    }
    var reader = PayloadReader(bytes)
    let nulls = try reader.bytes((count + 7) / 8)
    if try reader.byte() != 0 {
      types = []
      for _ in 0..<count {
        types.append((FieldType(rawValue: try reader.byte()) ?? .string, try reader.byte() & 0x80 != 0))
      }
    }
    guard types.count == count else { throw PayloadReader.malformed }
    var values: [MySQLValue] = []
    for (place, (type, isUnsigned)) in types.enumerated() {
      if let long = longValues[place] {
        values.append(Self.string(long[...], type, encoding))
      } else if nulls[nulls.startIndex + place / 8] >> (place % 8) & 1 == 1 || type == .null {
        values.append(.null)
      } else {
        values.append(try Self.value(type, isUnsigned, &reader, encoding))
      }
    }
    return values
  }

  private static func value(
    _ type: FieldType, _ isUnsigned: Bool, _ reader: inout PayloadReader, _ encoding: ClientEncoding
  ) throws(SQLError) -> MySQLValue {
    if let width = type.integerBytes {
      let (bits, shift) = (try reader.integer(width), 64 - 8 * width)
      guard isUnsigned else { return .integer(Int64(bitPattern: bits << shift) >> shift) }
      return MySQLValue(StoredValue(unsigned: bits), .unsignedBigint)
    }
    switch type {
    case .float: return MySQLValue(.float(Double(Float(bitPattern: UInt32(try reader.integer(4))))), .float8)
    case .double: return MySQLValue(.float(Double(bitPattern: try reader.integer(8))), .float8)
    case .decimal, .oldDecimal:
      return MySQLValue(try MySQLValue(received: reader.counted(), .utf8).converted(to: .numeric, .standard), .numeric)
    case .date, .datetime, .timestamp, .time:
      // Fields that are zero at the end are left out.
      var fields = PayloadReader(try reader.counted() + repeatElement(0, count: 12))
      let head =
        type == .time
        ? [try fields.count(1), try fields.count(4)] : [try fields.count(2), try fields.count(1), try fields.count(1)]
      let seconds = try fields.count(1) * 3600 + fields.count(1) * 60 + fields.count(1)
      let time = Int64(try seconds * 1_000_000 + fields.count(4))
      if type == .time {
        return MySQLValue(
          .integer((Int64(min(head[1], 35)) * MySQLMoment.dayLength + time) * (head[0] == 0 ? 1 : -1)), .time)
      }
      guard let moment = MySQLMoment(year: head[0], month: head[1], day: head[2], time: time) else {
        return .text("\(head[0])-\(head[1])-\(head[2])")
      }
      return type == .date
        ? MySQLValue(.integer(moment.days), .date) : MySQLValue(.integer(moment.timestamp), .timestamp)
    default: return string(try reader.counted(), type, encoding)
    }
  }

  private static func string(_ bytes: ArraySlice<UInt8>, _ type: FieldType, _ encoding: ClientEncoding) -> MySQLValue {
    type.isBlob ? MySQLValue(.blob(Array(bytes)), .binaryLiteral) : MySQLValue(received: bytes, encoding)
  }
}

extension MySQLValue {
  /// A text, or bytes if they are none.
  package init(received bytes: ArraySlice<UInt8>, _ encoding: ClientEncoding) {
    if encoding.isConverted {
      self = .latin1(MySQLLatin1.text(bytes))
    } else if let text = String(validating: bytes, as: UTF8.self) {
      self = .text(text)
    } else {
      self = MySQLValue(.blob(Array(bytes)), .binaryLiteral)
    }
  }
}
