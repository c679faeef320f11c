import MySQLValues
import SQLTypes
import SessionModel

package struct ServerStatus: OptionSet, Sendable {
  package var rawValue: UInt16
  package init(rawValue: UInt16) { self.rawValue = rawValue }

  package static let inTransaction = ServerStatus(rawValue: 1)
  package static let autocommit = ServerStatus(rawValue: 2)
  package static let moreResults = ServerStatus(rawValue: 8)
  package static let cursorIsOpen = ServerStatus(rawValue: 0x40)
  package static let lastRowSent = ServerStatus(rawValue: 0x80)
  /// Clients quote their users' texts by it.
  package static let noBackslashEscapes = ServerStatus(rawValue: 0x200)
  package static let outParameters = ServerStatus(rawValue: 0x1000)
  package static let inReadOnlyTransaction = ServerStatus(rawValue: 0x2000)
  static let sessionChanged = ServerStatus(rawValue: 0x4000)
}

/// How a statement has ended.
package struct Completion: Sendable {
  package enum Change: Sendable { case database(String), variable(String, String) }

  package var affectedRows = 0
  package var insertID: Int64 = 0
  package var status = ServerStatus.autocommit
  package var warnings = 0
  /// For clients that track the session's state.
  package var changes: [Change] = []

  package init() {}
}

// The server's messages.
extension PacketStream {
  package mutating func sendOK(_ completion: Completion, _ capabilities: Capabilities, header: UInt8 = 0) {
    let tracks = capabilities.contains(.sessionTracking) && !completion.changes.isEmpty && header == 0
    var bytes = [header]
    bytes.add(count: completion.affectedRows)
    bytes.add(count: Int(completion.insertID))
    bytes.add(completion.status.union(tracks ? .sessionChanged : []).rawValue, bytes: 2)
    bytes.add(UInt16(clamping: completion.warnings), bytes: 2)
    guard tracks else { return send(bytes) }
    var changes: [UInt8] = []
    for change in completion.changes {
      let (kind, texts): (UInt8, [String]) =
        switch change {
        case .variable(let name, let value): (0, [name, value])
        case .database(let name): (1, [name])
        }
      changes.append(kind)
      changes.add(counted: texts.reduce(into: [UInt8]()) { $0.add(counted: $1.utf8) })
    }
    bytes.append(0)
    bytes.add(counted: changes)
    send(bytes)
  }

  /// The end of rows.
  package mutating func sendEnd(_ completion: Completion, _ capabilities: Capabilities) {
    var end = Completion()
    (end.status, end.warnings) = (completion.status, completion.warnings)
    if capabilities.contains(.noEOF) { return sendOK(end, capabilities, header: 0xfe) }
    var bytes: [UInt8] = [0xfe]
    bytes.add(UInt16(clamping: end.warnings), bytes: 2)
    bytes.add(end.status.rawValue, bytes: 2)
    send(bytes)
  }

  /// The start of a result.
  package mutating func sendColumns(_ fields: [Field], _ status: ServerStatus, _ capabilities: Capabilities) {
    var count: [UInt8] = []
    count.add(count: fields.count)
    send(count)
    sendFields(fields, status, capabilities)
  }

  private mutating func sendFields(_ fields: [Field], _ status: ServerStatus, _ capabilities: Capabilities) {
    for field in fields { send(field.message) }
    var end = Completion()
    end.status = status
    if !fields.isEmpty, !capabilities.contains(.noEOF) || status.contains(.cursorIsOpen) { sendEnd(end, capabilities) }
  }

  package mutating func sendPrepared(
    _ id: Int, parameters: Int, _ fields: [Field], _ status: ServerStatus, _ capabilities: Capabilities
  ) {
    var bytes: [UInt8] = [0]
    bytes.add(id, bytes: 4)
    bytes.add(fields.count, bytes: 2)
    // Then a filler and no warnings.
    bytes.add(parameters, bytes: 5)
    send(bytes)
    sendFields(Array(repeating: Field(ResultColumn(name: "?", type: .bytea)), count: parameters), status, capabilities)
    sendFields(fields, status, capabilities)
  }

  /// Asks for the file of LOAD DATA LOCAL.
  package mutating func sendFileRequest(_ name: String, _ encoding: ClientEncoding) {
    send([0xfb] + encoding.bytes(name))
  }

  package mutating func send(_ error: MySQLError, _ encoding: ClientEncoding = .utf8) {
    var bytes: [UInt8] = [0xff]
    bytes.add(error.number, bytes: 2)
    send(bytes + encoding.bytes("#\(error.sqlState)\(error.message.prefix(500))"))
  }
}
