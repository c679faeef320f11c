/// The command that makes a server send its binlog.
package struct BinlogRequest: Sendable {
  package private(set) var command: UInt32 = 18
  package private(set) var body: [UInt8] = []

  /// - Parameter reader: a server id that no other replica has.
  package init(file: String, offset: UInt32, reader: UInt32) {
    body.append(littleEndian: offset)
    body.append(littleEndian: UInt16(0))
    body.append(littleEndian: reader)
    body += file.utf8
  }

  /// For all transactions that the set lacks. MariaDB takes the set from the variable `@slave_connect_state`.
  package init(after set: GTIDSet, reader: UInt32) {
    self.init(file: "", offset: 4, reader: reader)
    guard !set.isOfMariaDB else { return }
    (command, body) = (30, [4, 0])
    body.append(littleEndian: reader)
    // A file without a name, and its first offset.
    body.append(littleEndian: UInt32(0))
    body.append(littleEndian: UInt64(4))
    body.append(littleEndian: UInt32(set.encoded.count))
    body += set.encoded
  }
}
