extension SQLType {
  /// MySQL's `bigint unsigned`: a `bigint` that also holds values from 2^63 on. Since feature level 17.
  ///
  /// Those are blobs of 20 digits. SQLite orders blobs behind integers, so keys, indexes and comparisons with any integer
  /// need nothing of their own. For all else, the planner converts the value first.
  package static let unsignedBigint = SQLType(oid: SQLType.int8.oid, modifier: 64)
}

extension StoredValue {
  /// A value of `SQLType.unsignedBigint`.
  package init(unsigned number: UInt64) {
    self = Int64(exactly: number).map(StoredValue.integer) ?? .blob(Array("0\(number)".utf8.suffix(20)))
  }

  /// The digits of such a value from 2^63 on.
  package var largeUnsignedDigits: String? { blobValue.map { String(decoding: $0.drop { $0 == 0x30 }, as: UTF8.self) } }
}
