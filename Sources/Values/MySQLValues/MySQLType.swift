import SQLTypes

/// A column's type as MySQL declares it. Its values are those of a `SQLType`, which may be wider.
package struct MySQLType: Sendable, Hashable {
  package enum Name: String, Sendable, CaseIterable {
    case int, varchar, bigint, char, tinyint, smallint, mediumint, decimal, float, double, bit, year
    case tinytext, text, mediumtext, longtext, binary, varbinary, tinyblob, blob, mediumblob, longblob
    case date, time, datetime, timestamp, json, uuid, set
    case enumeration = "enum"
  }

  /// Where CAST or CONVERT gets the collation of its text. The raw value is a flag in `encoded`.
  package enum Cast: String, Sendable {
    case toConnection = "s"
    case toNamed = "e"
  }

  package var name: Name
  /// Characters, bytes, bits, digits of a number, or digits of a second's fraction.
  package var length: Int?
  package var scale: Int?
  package var isUnsigned = false
  package var isZeroFilled = false
  /// The members of ENUM and SET.
  package var labels: [String] = []
  package var collation: MySQLCollation?
  /// ON UPDATE CURRENT_TIMESTAMP.
  package var followsUpdates = false
  /// A generated column was declared without STORED. It is stored all the same.
  package var isVirtual = false
  /// Columns from before feature level 29 accept all of Unicode, whatever their character set.
  package var repertoire = Repertoire.unicode
  /// A `uuid` column has MariaDB's order. Those from before feature level 29 sort by their bytes.
  package var hasUUIDOrder = false
  /// A `timestamp` column has MariaDB's range, and reads local times as MariaDB does. Since feature level 29.
  package var isLimited = false
  package var cast: Cast?

  package init(_ name: Name, length: Int? = nil, scale: Int? = nil, isUnsigned: Bool = false) {
    self.name = name
    self.length = length
    self.scale = scale
    self.isUnsigned = isUnsigned
  }

  /// How a type of PostgreSQL's dialect appears.
  package init(showing type: SQLType) {
    let digits = type.fractionalSecondDigits ?? 6
    switch type.base {
    case .bool: self.init(.tinyint, length: 1)
    case .int2: self.init(.smallint)
    case .int4: self.init(.int)
    case .xid8: self.init(.bigint, isUnsigned: true)
    case .int8, .oid: self.init(.bigint, isUnsigned: type == .unsignedBigint)
    case _ where type == .unsignedInteger || type == .wholeNumber:
      self.init(.bigint, isUnsigned: type == .unsignedInteger)
    case .numeric:
      self.init(
        .decimal, length: type.numericPrecision?.precision ?? 65, scale: max(0, type.numericPrecision?.scale ?? 30))
    case .float4: self.init(.float)
    case .float8: self.init(.double)
    case .varchar where type.modifier >= 0: self.init(.varchar, length: type.characterLength)
    case .bpchar where type.modifier >= 0: self.init(.char, length: type.characterLength)
    case .bytea: self.init(.longblob)
    case .date: self.init(.date)
    case .time: self.init(.time, length: digits)
    case .timestamp: self.init(.datetime, length: digits)
    case .timestamptz: self.init(.timestamp, length: digits)
    case .json, .jsonb: self.init(.json)
    case .uuid, .mysqlUUID:
      self.init(.uuid)
      hasUUIDOrder = type == .mysqlUUID
    default:
      let enumeration = type.isArray ? nil : type.definition?.enumeration
      self.init(enumeration == nil ? .longtext : .enumeration)
      labels = enumeration?.labels.map(\.name) ?? []
    }
    guard isText else { return }
    collation =
      type.folding.flatMap { try? MySQLCollation.named(($0 == .latin1 ? $0 : $0.former).name) }
      ?? (type.isCitext ? .standard : .byCodePoint)
  }

  /// The type of its values.
  package var stored: SQLType {
    let digits = Int32(clamping: length ?? 0)
    return switch name {
    case .tinyint, .year: .int2
    case .smallint: isUnsigned ? .int4 : .int2
    case .mediumint: .int4
    case .int: isUnsigned ? .int8 : .int4
    case .bigint: isUnsigned ? .unsignedBigint : .int8
    case .bit: length == 64 ? .unsignedBigint : .int8
    case .decimal: .numeric.with(modifier: SQLType.numericModifier(precision: length ?? 10, scale: scale ?? 0))
    case .float: .float4
    case .double: .float8
    case .char, .varchar: .varchar.with(modifier: max(1, digits) &+ 4).with(collation: collation?.order)
    case .tinytext, .text, .mediumtext, .longtext, .enumeration, .set: .text.with(collation: collation?.order)
    case .binary, .varbinary, .tinyblob, .blob, .mediumblob, .longblob: .bytea
    case .date: .date
    case .time: .time.with(modifier: digits)
    case .datetime: .timestamp.with(modifier: digits)
    case .timestamp: .timestamptz.with(modifier: digits)
    case .json: .json
    case .uuid: hasUUIDOrder ? .mysqlUUID : .uuid
    }
  }

  package var isText: Bool { stored.category == .string }

  /// The values of an integer type, as far as `bigint` has them.
  package var range: ClosedRange<Int64>? {
    let bits: Int
    switch name {
    case .tinyint: bits = 8
    case .smallint: bits = 16
    case .mediumint: bits = 24
    case .int: bits = 32
    case .bigint: bits = 64
    case .bit: return 0...(Int64.max >> max(0, 63 - (length ?? 1)))
    case .year: return 0...2155
    default: return nil
    }
    return isUnsigned ? 0...(Int64.max >> max(0, 63 - bits)) : (Int64.min >> (64 - bits))...(Int64.max >> (64 - bits))
  }

  /// The longest value of a text or binary type.
  package var maximumLength: Int? {
    switch name {
    case .char, .varchar, .binary, .varbinary: length ?? 1
    case .tinytext, .tinyblob: 0xff
    case .text, .blob: 0xffff
    case .mediumtext, .mediumblob: 0xff_ffff
    case .longtext, .longblob, .json: 0xffff_ffff
    case .enumeration: labels.map(\.unicodeScalars.count).max()
    case .set: labels.joined(separator: ",").unicodeScalars.count
    default: nil
    }
  }

  /// The characters that an integer is shown with.
  package var width: Int? {
    guard let range else { return nil }
    if let length { return length }
    return name == .bigint
      ? 20
      : name == .mediumint && !isUnsigned
        ? 9 : String(isUnsigned || name == .year ? range.upperBound : range.lowerBound).count
  }

  /// The width to which a number is filled with leading zeros; nil if it has none.
  package var filledWidth: Int? {
    guard isZeroFilled || name == .year else { return nil }
    if name == .decimal { return (length ?? 10) + (scale ?? 0 > 0 ? 1 : 0) }
    return width ?? length ?? (name == .float ? 12 : 22)
  }

  /// A quotient shows this many digits more than its dividend (`div_precision_increment`).
  package static let quotientDigits = 4

  /// As SHOW CREATE TABLE prints it: `int(10) unsigned`.
  package var text: String {
    let parts: [String] =
      switch name {
      case .enumeration, .set: labels.map(MySQLQuoting.text)
      case .decimal: ["\(length ?? 10)", "\(scale ?? 0)"]
      case .char, .varchar, .binary, .varbinary: ["\(length ?? 1)"]
      default: [width ?? (length == 0 ? nil : length), scale].compactMap { $0.map(String.init) }
      }
    return name.rawValue + (parts.isEmpty ? "" : "(\(parts.joined(separator: ",")))") + (isUnsigned ? " unsigned" : "")
      + (isZeroFilled ? " zerofill" : "")
  }

  /// The type in a table with this default collation. Texts of the character set `binary` are bytes.
  package func completed(_ standard: MySQLCollation) -> MySQLType {
    var type = self
    (type.collation, type.repertoire) = (isText ? collation ?? standard : nil, .unicode)
    let binary: [Name: Name] = [
      .char: .binary, .varchar: .varbinary, .tinytext: .tinyblob, .text: .blob, .mediumtext: .mediumblob,
      .longtext: .longblob,
    ]
    if type.collation == .binary, let name = binary[name] { (type.name, type.collation) = (name, nil) }
    return type
  }

  /// Makes a text type accept only the characters of its character set.
  package mutating func enforceCharacterSet() {
    repertoire = labels.isEmpty ? Repertoire(characterSet: collation?.characterSet) : .unicode
  }

  /// Whether each value of the other type is one of this, as it is stored.
  package func contains(_ other: MySQLType) -> Bool {
    if repertoire.rawValue > other.repertoire.rawValue { return false }
    if other.stored == .unsignedBigint { return stored == .unsignedBigint }
    if let range, let others = other.range { return range.contains(others) && (name == .year) == (other.name == .year) }
    if !labels.isEmpty { return name == other.name && labels.starts(with: other.labels) { $0 == $1 } }
    if name != .binary, name != .json, other.name != .json, let maximumLength, let others = other.maximumLength {
      // CHAR drops trailing blanks, and the limit of TEXT counts bytes.
      let countsCharacters = { (type: MySQLType) in type.name == .char || type.name == .varchar || !type.labels.isEmpty
      }
      let grows = countsCharacters(other) || other.repertoire == .latin1
      let width = grows && !countsCharacters(self) && repertoire != .latin1 ? 4 : 1
      return isText == other.isText && maximumLength >= others * width && (name != .char || other.name == .char)
    }
    return text == other.text
  }

  // MARK: In the catalog

  /// An array's literal: name, length, scale, flags, collation, labels.
  package var encoded: String {
    let flags: String =
      (isUnsigned ? "u" : "") + (isZeroFilled ? "z" : "") + (followsUpdates ? "n" : "") + (isVirtual ? "v" : "")
      + (isLimited ? "l" : "")
    let allFlags = hasUUIDOrder ? flags + "o" : repertoire == .unicode ? flags + (cast?.rawValue ?? "") : flags + "c"
    return ArrayText.text(
      [name.rawValue, length.map(String.init), scale.map(String.init), allFlags, collation?.name] + labels)
  }

  package init?(encoded: String) {
    guard let parts = try? ArrayText.parse(encoded).texts, parts.count >= 5, let name = parts[0].flatMap(Name.init),
      let flags = parts[3]
    else { return nil }
    let numbers = parts[1...2].map { $0.flatMap { Int($0) }.flatMap(name.validLength) }
    // An older `year(2)` has always had four digits.
    self.init(
      name, length: name == .year && numbers[0] == 2 ? nil : numbers[0], scale: numbers[1],
      isUnsigned: flags.contains("u"))
    (isZeroFilled, followsUpdates, isVirtual) = (flags.contains("z"), flags.contains("n"), flags.contains("v"))
    collation = MySQLCollation.all.first { $0.name == parts[4] }
    labels = parts[5...].map { $0 ?? "" }
    (hasUUIDOrder, isLimited) = (flags.contains("o"), flags.contains("l"))
    cast = flags.isEmpty ? nil : Cast(rawValue: flags)
    if flags.contains("c") { enforceCharacterSet() }
  }
}

extension SQLType {
  /// Results of MySQL's functions that are unsigned and have 64 bits. The odd precision tells them from decimals.
  package static let unsignedInteger = SQLType.numeric.with(modifier: numericModifier(precision: 998, scale: 0))
  /// A decimal that clients get as an integer.
  package static let wholeNumber = SQLType.numeric.with(modifier: numericModifier(precision: 997, scale: 0))
  /// `0x41`: bytes that are a number where one is needed.
  package static let hexadecimalLiteral = SQLType.bytea.with(modifier: 0)
  /// `x'41'`: bytes that are a number only for a `bit`.
  package static let hexadecimalString = SQLType.bytea.with(modifier: 2)
  /// `_binary 'A'` or a BLOB parameter: bytes that are a text where they meet a text column.
  package static let binaryLiteral = SQLType.bytea.with(modifier: 1)
}

extension MySQLType.Name {
  /// A length or scale that was read from a text or an argument; nil if the type cannot have it. Only a cast has a long string.
  func validLength(_ number: Int) -> Int? {
    (0...(self == .varchar || self == .binary || self == .varbinary ? 1 << 24 : 65_535)).contains(number) ? number : nil
  }
}
