/// A message of the plugin `pgoutput` (PostgreSQL 15 manual, 55.9). Times are microseconds since 2000-01-01 UTC.
package enum LogicalMessage: Sendable, Equatable {
  package enum Value: Sendable, Equatable {
    case null
    /// A large value that an update has not changed.
    case unchanged
    case text([UInt8])
    case binary([UInt8])
  }

  package struct Column: Sendable, Equatable {
    package var name: String
    package var isKey: Bool
    package var typeID: UInt32
    package var modifier: Int32
    package init(name: String, isKey: Bool, typeID: UInt32, modifier: Int32) {
      (self.name, self.isKey, self.typeID, self.modifier) = (name, isKey, typeID, modifier)
    }
  }

  /// The row before an update or delete.
  package struct OldRow: Sendable, Equatable {
    /// If not, the columns outside of the key are null.
    package var isWhole: Bool
    package var values: [Value]
    package init(isWhole: Bool, _ values: [Value]) { (self.isWhole, self.values) = (isWhole, values) }
  }

  case begin(commitLSN: UInt64, time: Int64, transactionID: UInt32)
  case commit(commitLSN: UInt64, endLSN: UInt64, time: Int64)
  /// `identity` is the letter of `pg_class.relreplident`.
  case relation(UInt32, schema: String, name: String, identity: UInt8, [Column])
  case type(UInt32, schema: String, name: String)
  case insert(UInt32, [Value])
  case update(UInt32, old: OldRow?, [Value])
  case delete(UInt32, OldRow)
  case truncate([UInt32], restartsIdentity: Bool, cascades: Bool)
  /// Names the origin of a transaction.
  case origin

  package var bytes: [UInt8] {
    var bytes: [UInt8] = []
    func start(_ tag: Unicode.Scalar, _ id: UInt32) {
      bytes.append(UInt8(ascii: tag))
      bytes.append(bigEndian: id)
    }
    func add(_ tag: Unicode.Scalar, _ values: [Value]) {
      bytes.append(UInt8(ascii: tag))
      bytes.append(bigEndian: UInt16(truncatingIfNeeded: values.count))
      for value in values { value.append(to: &bytes) }
    }
    switch self {
    case .begin(let lsn, let time, let id):
      bytes.append(UInt8(ascii: "B"))
      for number in [lsn, UInt64(bitPattern: time)] { bytes.append(bigEndian: number) }
      bytes.append(bigEndian: id)
    case .commit(let lsn, let end, let time):
      bytes += [UInt8(ascii: "C"), 0]
      for number in [lsn, end, UInt64(bitPattern: time)] { bytes.append(bigEndian: number) }
    case .relation(let id, let schema, let name, let identity, let columns):
      start("R", id)
      for text in [schema, name] { bytes.append(terminated: text) }
      bytes.append(identity)
      bytes.append(bigEndian: UInt16(truncatingIfNeeded: columns.count))
      for column in columns {
        bytes.append(column.isKey ? 1 : 0)
        bytes.append(terminated: column.name)
        for number in [column.typeID, UInt32(bitPattern: column.modifier)] { bytes.append(bigEndian: number) }
      }
    case .type(let id, let schema, let name):
      start("Y", id)
      for text in [schema, name] { bytes.append(terminated: text) }
    case .insert(let id, let values):
      start("I", id)
      add("N", values)
    case .update(let id, let old, let values):
      start("U", id)
      if let old { add(old.isWhole ? "O" : "K", old.values) }
      add("N", values)
    case .delete(let id, let old):
      start("D", id)
      add(old.isWhole ? "O" : "K", old.values)
    case .truncate(let ids, let restartsIdentity, let cascades):
      start("T", UInt32(ids.count))
      bytes.append((restartsIdentity ? 2 : 0) | (cascades ? 1 : 0))
      for id in ids { bytes.append(bigEndian: id) }
    case .origin: bytes = [UInt8(ascii: "O")] + [UInt8](repeating: 0, count: 9)
    }
    return bytes
  }

  package init(_ bytes: ArraySlice<UInt8>) throws(FormatError) {
    var cursor = ByteCursor(bytes)
    func id() throws(FormatError) -> UInt32 { UInt32(try cursor.bigEndian(4)) }
    func time() throws(FormatError) -> Int64 { Int64(bitPattern: try cursor.bigEndian(8)) }
    func row() throws(FormatError) -> OldRow {
      let isWhole = try cursor.byte() != UInt8(ascii: "K")
      return OldRow(
        isWhole: isWhole, try (0..<cursor.bigEndian(2)).map { (_) throws(FormatError) in try Value(&cursor) })
    }
    switch Unicode.Scalar(try cursor.byte()) {
    case "B": self = .begin(commitLSN: try cursor.bigEndian(8), time: try time(), transactionID: try id())
    case "C":
      _ = try cursor.byte()
      self = .commit(commitLSN: try cursor.bigEndian(8), endLSN: try cursor.bigEndian(8), time: try time())
    case "R":
      let (table, schema, name, identity) = (
        try id(), try cursor.terminated(), try cursor.terminated(), try cursor.byte()
      )
      let columns = try (0..<cursor.bigEndian(2)).map { (_) throws(FormatError) in
        let isKey = try cursor.byte() & 1 == 1
        return Column(
          name: try cursor.terminated(), isKey: isKey, typeID: try id(), modifier: Int32(bitPattern: try id()))
      }
      self = .relation(table, schema: schema, name: name, identity: identity, columns)
    case "Y": self = .type(try id(), schema: try cursor.terminated(), name: try cursor.terminated())
    case "I": self = .insert(try id(), try row().values)
    case "U": self = .update(try id(), old: cursor.rest.first == UInt8(ascii: "N") ? nil : try row(), try row().values)
    case "D": self = .delete(try id(), try row())
    case "T":
      let count = try id()
      let options = try cursor.byte()
      guard count <= cursor.rest.count else { throw FormatError("a message ends early") }
      self = .truncate(
        try (0..<count).map { (_) throws(FormatError) in try id() }, restartsIdentity: options & 2 != 0,
        cascades: options & 1 != 0)
    case "O": self = .origin
    case let tag: throw FormatError("unknown message \(tag) of pgoutput")
    }
  }
}

extension LogicalMessage.Value {
  fileprivate func append(to output: inout [UInt8]) {
    switch self {
    case .null: output.append(UInt8(ascii: "n"))
    case .unchanged: output.append(UInt8(ascii: "u"))
    case .text(let bytes), .binary(let bytes):
      if case .text = self { output.append(UInt8(ascii: "t")) } else { output.append(UInt8(ascii: "b")) }
      output.append(bigEndian: UInt32(bytes.count))
      output += bytes
    }
  }

  fileprivate init(_ cursor: inout ByteCursor) throws(FormatError) {
    switch Unicode.Scalar(try cursor.byte()) {
    case "n": self = .null
    case "u": self = .unchanged
    case "t": self = .text(Array(try cursor.take(Int(cursor.bigEndian(4)))))
    case "b": self = .binary(Array(try cursor.take(Int(cursor.bigEndian(4)))))
    case let tag: throw FormatError("unknown kind \(tag) of a value of pgoutput")
    }
  }
}
