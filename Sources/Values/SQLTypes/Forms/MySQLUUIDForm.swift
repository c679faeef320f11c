/// A UUID that is stored in MariaDB's order: versions 1 to 5 with their groups of digits from last to first, and all others as
/// they are. A 17th byte marks reversed groups. Rows depend on it, so it must never change.
struct MySQLUUIDForm: TypeForm {
  var storedType: SQLType { .bytea }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    .blob(Self.stored(try ByteaText.parseUUID(text)))
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String { ByteaText.uuid(encode(value, context)) }

  func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] { Self.plain(value.blobValue ?? []) }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    try BinaryFormat.decode(bytes, as: .uuid, context: context).convertingUUID(to: .mysqlUUID)
  }

  fileprivate static func stored(_ bytes: [UInt8]) -> [UInt8] {
    guard bytes.count == 16, (1..<0x60).contains(bytes[6]), bytes[8] >= 0x80 else { return bytes }
    return joined([10..<16, 8..<10, 6..<8, 4..<6, 0..<4], of: bytes) + [0]
  }

  fileprivate static func plain(_ bytes: [UInt8]) -> [UInt8] {
    bytes.count == 17 ? joined([12..<16, 10..<12, 8..<10, 6..<8, 0..<6], of: bytes) : bytes
  }

  private static func joined(_ groups: [Range<Int>], of bytes: [UInt8]) -> [UInt8] {
    var all: [UInt8] = []
    all.reserveCapacity(17)
    for group in groups { all += bytes[group] }
    return all
  }
}

extension SQLType {
  /// The type of MySQL's `uuid` columns since feature level 29. PostgreSQL releases no type with such an oid.
  package static let mysqlUUID = SQLType(oid: 9950)
  static let mysqlUUIDArray = SQLType(oid: 9951)

  /// How pg_dump sees a column of that type. Its name is `dumpedUUIDName`, which PostgreSQL reads as a plain `uuid`.
  package static let dumpedUUID = uuid.with(modifier: 0)
  package static let dumpedUUIDName = "uuid /* mysql_uuid */"

  /// Whether it is `uuid` or `mysqlUUID`.
  package var isUUID: Bool { oid == Self.uuid.oid || oid == Self.mysqlUUID.oid }

  /// The type that PostgreSQL's clients are told. Drivers, subscribers and dumps know only the plain `uuid`.
  package var forClients: SQLType {
    switch oid {
    case Self.mysqlUUID.oid: .uuid
    case Self.mysqlUUIDArray.oid: .uuidArray
    default: self
    }
  }
}

extension StoredValue {
  /// A UUID of either type, as this type stores it. For other types, the value stays as it is.
  package func convertingUUID(to type: SQLType) -> StoredValue {
    guard case .blob(let bytes) = self, case let base = type.withoutDomain, base.isUUID else { return self }
    return .blob(base == .mysqlUUID ? MySQLUUIDForm.stored(bytes) : MySQLUUIDForm.plain(bytes))
  }
}
