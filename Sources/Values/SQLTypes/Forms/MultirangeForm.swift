/// Ranges in order that neither overlap nor touch.
package struct Multirange: Sendable {
  package private(set) var ranges: [RangeValue] = []
  /// The first byte of a stored one; that of a stored range is smaller.
  private static let tag: UInt8 = 2

  package init(_ given: [RangeValue]) {
    for range in given.filter({ !$0.isEmpty }).sorted(by: {
      RangeValue.compare($0.lower, isLower: true, $1.lower, isLower: true) < 0
    }) {
      if let last = ranges.last, last.overlaps(range) || last.isAdjacent(to: range) {
        ranges[ranges.count - 1] = last.merged(range)
      } else {
        ranges.append(range)
      }
    }
  }

  /// From a stored multirange or range.
  package init(stored bytes: [UInt8]) {
    guard bytes.first == Self.tag else {
      ranges = [RangeValue(stored: bytes) ?? .empty].filter { !$0.isEmpty }
      return
    }
    var fields = BinaryFields(rest: bytes.dropFirst())
    while let range = (try? fields.counted()).flatMap(RangeValue.init(stored:)) { ranges.append(range) }
  }

  package var stored: [UInt8] { [Self.tag] + ranges.flatMap { BinaryFields.counted($0.stored) } }

  /// Equal for equal values of nummultirange.
  package var numericKey: [UInt8] { [Self.tag] + ranges.flatMap(\.numericKey) }

  /// The smallest range with all.
  package var span: RangeValue { ranges.first.map { $0.merged(ranges[ranges.count - 1]) } ?? .empty }

  package func intersection(_ other: Multirange) -> Multirange {
    var (own, others, found) = (ranges[...], other.ranges[...], [RangeValue]())
    while let one = own.first, let two = others.first {
      found.append(one.intersection(two))
      if RangeValue.compare(one.upper, isLower: false, two.upper, isLower: false) < 0 {
        own.removeFirst()
      } else {
        others.removeFirst()
      }
    }
    return Multirange(found)
  }

  /// All other values.
  package var complement: Multirange {
    let none = RangeValue.Bound(nil, isInclusive: false)
    var (gaps, lower) = ([RangeValue](), Optional(none))
    for range in ranges {
      if let lower, range.lower.value != nil {
        gaps.append(RangeValue(lower: lower, upper: .init(range.lower.value, isInclusive: !range.lower.isInclusive)))
      }
      lower = range.upper.value.map { .init($0, isInclusive: !range.upper.isInclusive) }
    }
    return Multirange(gaps + (lower.map { [RangeValue(lower: $0, upper: none)] } ?? []))
  }

  package func contains(_ other: Multirange) -> Bool { other.intersection(complement).ranges.isEmpty }
}

/// `int4multirange` and its kin.
package struct MultirangeForm: TypeForm {
  package let range: RangeForm

  package init(_ range: RangeForm) { self.range = range }

  package var typtype: String { "m" }
  package var storedType: SQLType { .bytea }

  package func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let malformed = SQLError(
      .invalidTextRepresentation, "malformed multirange literal: \"\(text)\"", hint: "Write {[1,3),[5,7)}.")
    var (scanner, ranges) = (ByteScanner(text), [RangeValue]())
    func accept(_ sign: Unicode.Scalar) -> Bool {
      scanner.skipWhitespace()
      return scanner.accept(UInt8(ascii: sign))
    }
    guard accept("{") else { throw malformed }
    while !accept("}") {
      guard ranges.isEmpty || accept(",") else { throw malformed }
      scanner.skipWhitespace()
      let start = scanner.index
      if !scanner.accept("empty") {
        _ = QuotedPart.read(&scanner, upTo: [0x29, 0x5d])
        guard accept(")") || accept("]") else { throw malformed }
      }
      let written = String(decoding: scanner.bytes[start..<scanner.index], as: UTF8.self)
      ranges.append(RangeValue(stored: try range.parse(written, context).blobValue ?? []) ?? .empty)
    }
    scanner.skipWhitespace()
    guard scanner.isAtEnd else { throw malformed }
    return .blob(Multirange(ranges).stored)
  }

  package func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    "{"
      + Multirange(stored: value.blobValue ?? []).ranges.map { range.text(.blob($0.stored), context) }.joined(
        separator: ",") + "}"
  }

  /// The number of ranges, then each behind its length.
  package func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    let ranges = Multirange(stored: value.blobValue ?? []).ranges
    var bytes = BinaryFormat.bigEndian(Int32(ranges.count))
    for item in ranges { bytes += BinaryFields.counted(try range.encode(.blob(item.stored), context)) }
    return bytes
  }

  package func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var (fields, ranges) = (BinaryFields(rest: bytes[...]), [RangeValue]())
    for _ in 0..<max(0, try fields.word()) {
      ranges.append(RangeValue(stored: try range.decode(fields.counted() ?? [], context).blobValue ?? []) ?? .empty)
    }
    guard fields.rest.isEmpty else { throw BinaryFormat.invalid }
    return .blob(Multirange(ranges).stored)
  }
}
