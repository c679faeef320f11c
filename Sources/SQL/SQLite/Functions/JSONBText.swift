import Glibc
import SQLTypes

/// The stored text of a jsonb value, in which a member is found without parsing the others.
struct JSONBText {
  private let bytes: UnsafeRawBufferPointer

  /// - Parameter bytes: valid JSON without repeated keys.
  init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  func parsed() throws(SQLError) -> JSONValue { try JSONParser.parse(String(decoding: bytes, as: UTF8.self)) }

  func value(at path: [String]) throws(SQLError) -> JSONValue? {
    guard let key = path.first, isObject else { return try parsed().value(at: path) }
    return try member(key)?.value(at: Array(path.dropFirst()))
  }

  /// nil also if it is no object.
  func member(_ key: String) throws(SQLError) -> JSONBText? {
    var place = 1
    while isObject, let start = next(Self.quote, from: place) {
      let keyEnd = endOfString(at: start)
      guard let colon = next(UInt8(ascii: ":"), from: keyEnd) else { break }
      let valueStart = bytes[(colon + 1)...].firstIndex { $0 > 0x20 } ?? bytes.count
      place = endOfValue(at: valueStart)
      if try part(start..<keyEnd).isString(key) { return part(valueStart..<place) }
    }
    return nil
  }

  private static let quote = UInt8(ascii: "\"")
  private static let backslash = UInt8(ascii: "\\")

  private var isObject: Bool { bytes.first { $0 > 0x20 } == UInt8(ascii: "{") }

  private func part(_ range: Range<Int>) -> JSONBText { JSONBText(UnsafeRawBufferPointer(rebasing: bytes[range])) }

  private func isString(_ text: String) throws(SQLError) -> Bool {
    guard bytes.contains(Self.backslash) else {
      return bytes.count == text.utf8.count + 2 && bytes.dropFirst().starts(with: text.utf8)
    }
    return try parsed().unquotedText?.utf8.elementsEqual(text.utf8) == true
  }

  private func next(_ byte: UInt8, from place: Int) -> Int? {
    guard let base = bytes.baseAddress, place < bytes.count else { return nil }
    return memchr(base + place, Int32(byte), bytes.count - place).map { UnsafeRawPointer($0) - base }
  }

  private func endOfString(at start: Int) -> Int {
    var place = start + 1
    while let quote = next(Self.quote, from: place) {
      var before = quote - 1
      while bytes[before] == Self.backslash { before -= 1 }
      place = quote + 1
      if (quote - before) % 2 == 1 { return place }
    }
    return bytes.count
  }

  /// The place of the comma or bracket after it.
  private func endOfValue(at start: Int) -> Int {
    var (place, depth) = (start, 0)
    while place < bytes.count {
      switch bytes[place] {
      case Self.quote: place = endOfString(at: place) - 1
      case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
      case UInt8(ascii: ",") where depth == 0: return place
      case UInt8(ascii: "}"), UInt8(ascii: "]"):
        if depth == 0 { return place }
        depth -= 1
      default: break
      }
      place += 1
    }
    return place
  }
}
