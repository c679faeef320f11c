/// `tsvector`, stored as its text.
struct TextVectorForm: TypeForm {
  var storedType: SQLType { .text }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    .text(try TextVector(parsing: text).text)
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String { value.textValue ?? "" }

  /// The number of words; then each with a zero, the number of its positions, and these.
  func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    let entries = try TextVector(parsing: value.textValue ?? "").entries
    var bytes = BinaryFormat.bigEndian(Int32(entries.count))
    for entry in entries {
      bytes += entry.word + [0]
      for number in [entry.positions.count] + entry.positions.map({ Int($0.weight) << 14 | $0.place }) {
        bytes += [UInt8(number >> 8), UInt8(number & 0xff)]
      }
    }
    return bytes
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var reader = BinaryFields(rest: bytes[...])
    var entries: [TextVector.Entry] = []
    for _ in 0..<max(0, try reader.word()) {
      var entry = TextVector.Entry(try reader.lexeme())
      for _ in 0..<(try reader.unsigned(bytes: 2)) {
        let number = try reader.unsigned(bytes: 2)
        guard number & 0x3fff > 0 else { throw BinaryFormat.invalid }
        entry.positions.append(.init(number & 0x3fff, weight: UInt8(number >> 14)))
      }
      entries.append(entry)
    }
    guard reader.rest.isEmpty else { throw BinaryFormat.invalid }
    return .text(TextVector(entries).text)
  }
}

/// `tsquery`, stored as its text.
struct TextQueryForm: TypeForm {
  var storedType: SQLType { .text }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    .text(try TextQueryParser.parse(text)?.text ?? "")
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String { value.textValue ?? "" }

  /// The number of nodes, then each operator before its right and left operands.
  func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    let query = try TextQueryParser.parse(value.textValue ?? "")
    var bytes = BinaryFormat.bigEndian(Int32(query?.nodeCount ?? 0))
    func append(_ node: TextQuery) {
      switch node {
      case .term(let term): bytes += [1, term.weights, term.isPrefix ? 1 : 0] + term.word + [0]
      case .not: bytes += [2, 1]
      case .phrase(_, let distance, _): bytes += [2, 4, UInt8(distance >> 8), UInt8(distance & 0xff)]
      case .and, .or: break
      }
      for (index, child) in node.children.enumerated().reversed() {
        if index > 0, case .and = node { bytes += [2, 2] }
        if index > 0, case .or = node { bytes += [2, 3] }
        append(child)
      }
    }
    query.map(append)
    return bytes
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var reader = BinaryFields(rest: bytes[...])
    var nodes: [(term: TextQuery.Term?, operation: TextQuery.Operator?)] = []
    for _ in 0..<max(0, try reader.word()) {
      switch (try reader.unsigned(bytes: 1), try reader.unsigned(bytes: 1)) {
      case (1, let weights) where weights < 16:
        let isPrefix = try reader.unsigned(bytes: 1) != 0
        var term = TextQuery.Term(try reader.lexeme())
        (term.weights, term.isPrefix) = (UInt8(weights), isPrefix)
        nodes.append((term, nil))
      case (2, let code) where (1...3).contains(code): nodes.append((nil, [nil, .and, .or][code - 1]))
      case (2, 4): nodes.append((nil, .phrase(try reader.unsigned(bytes: 2))))
      default: throw BinaryFormat.invalid
      }
    }
    var operands: [PartialQuery] = []
    for (term, operation) in nodes.reversed() {
      if let term {
        operands.append(PartialQuery(.term(term)))
      } else if let operation, operands.count >= 2 {
        let right = operands.removeLast()
        try operands[operands.count - 1].append(operation, right)
      } else if operation == nil, !operands.isEmpty {
        try operands[operands.count - 1].negate()
      } else {
        throw BinaryFormat.invalid
      }
    }
    guard reader.rest.isEmpty, operands.count <= 1 else { throw BinaryFormat.invalid }
    return .text(operands.first?.query?.text ?? "")
  }
}

extension BinaryFields {
  fileprivate mutating func unsigned(bytes count: Int) throws(SQLError) -> Int {
    guard rest.count >= count else { throw BinaryFormat.invalid }
    defer { rest.removeFirst(count) }
    return rest.prefix(count).reduce(0) { $0 << 8 | Int($1) }
  }

  fileprivate mutating func lexeme() throws(SQLError) -> [UInt8] {
    let word = Array(rest.prefix { $0 != 0 })
    guard (1...TextVector.maximumWordBytes).contains(word.count), word.count < rest.count else {
      throw BinaryFormat.invalid
    }
    rest.removeFirst(word.count + 1)
    return Array(try BinaryFormat.text(word).utf8)
  }
}

/// `regconfig` and `regdictionary`. Shards know the names of the built-in objects, and only compute nodes those of users.
struct SearchObjectForm: TypeForm {
  let isDictionary: Bool

  var storedType: SQLType { .oid }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    if let number = UInt32(text) { return .integer(Int64(number)) }
    if !isDictionary, context.hasCatalog, let own = try? context.findObject(.regconfig, text, false) {
      return .integer(Int64(own))
    }
    let parts = text.split(separator: ".").map { part in
      let written = trimSpaces(String(part))
      return written.hasPrefix("\"") ? String(written.dropFirst().dropLast()) : lowercaseASCII(written)
    }
    guard let oid = names.first(where: { $0.name == parts.last })?.oid else {
      throw SQLError(
        .undefinedObject,
        "text search \(isDictionary ? "dictionary" : "configuration") \"\(parts.joined(separator: "."))\" does not exist",
        hint: "pg_ts_\(isDictionary ? "dict" : "config") lists them.")
    }
    return .integer(Int64(oid))
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    let oid = UInt32(truncatingIfNeeded: value.integerValue ?? 0)
    return context.nameObject(isDictionary ? .regdictionary : .regconfig, oid) ?? names.first { $0.oid == oid }?.name
      ?? String(oid)
  }

  func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] {
    BinaryFormat.bigEndian(Int32(truncatingIfNeeded: value.integerValue ?? 0))
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var reader = BinaryFields(rest: bytes[...])
    return .integer(Int64(try reader.unsigned(bytes: 4)))
  }

  private var names: [(name: String, oid: UInt32)] {
    isDictionary ? SearchLanguage.dictionaries : SearchLanguage.configurations
  }
}
