import Metadata
import SQLTypes

// Rewrites the casts in the SQL that the catalog stores, when a type or a label is renamed.

/// A user's type, as stored casts name it.
struct QualifiedType {
  var schema: String
  var name: String

  init?(_ id: ObjectID, in image: Image) {
    guard let type = image.types[id], let schema = image.schemas[type.schemaID] else { return nil }
    (self.schema, name) = (schema.name, type.name)
  }

  var full: String { quotedIdentifier(schema) + "." + quotedIdentifier(name) }
  /// After `::`, the schema `public` is left out.
  var short: String { schema == "public" ? quotedIdentifier(name) : full }
}

/// SQL with another type in each `::old` and `CAST(… AS old)` outside of quotes. No alias has a schema.
func replacingCasts(in sql: String, to old: QualifiedType, with new: QualifiedType) -> String {
  var (result, rest, quote) = ([UInt8](), Array(sql.utf8)[...], UInt8?.none)
  func take(_ name: String) -> Bool {
    guard let next = rest.after(name) else { return false }
    rest = next
    return true
  }
  var followsAs: Bool {
    let word = result.reversed().drop { $0 <= 0x20 }.prefix(while: continuesName)
    return result.last.map { $0 <= 0x20 } == true && word.map { $0 | 0x20 }.elementsEqual("sa".utf8)
  }
  while let byte = rest.first {
    if quote == nil, result.suffix(2).elementsEqual("::".utf8), take(old.full) || take(old.short) {
      result += new.short.utf8
      continue
    }
    if quote == nil, byte > 0x20, followsAs, take(old.full) {
      result += new.full.utf8
      continue
    }
    if byte == quote {
      quote = nil
    } else if quote == nil, "'\"".utf8.contains(byte) {
      quote = byte
    }
    result.append(rest.removeFirst())
  }
  return String(decoding: result, as: UTF8.self)
}

/// SQL with new names in the literals that are cast to an enum or to its array.
func replacingLabels(in sql: String, of type: QualifiedType, by names: [ExactText: String]) -> String {
  var (result, rest) = ([UInt8](), Array(sql.utf8)[...])
  while let first = rest.first {
    guard "'\"".utf8.contains(first) else {
      result.append(rest.removeFirst())
      continue
    }
    // Two quotes in a row end the token and open it again.
    var isOpen = false
    let token = rest.prefix { byte in
      if byte == first { isOpen.toggle() }
      return isOpen || byte == first
    }
    rest = rest[token.endIndex...]
    guard first == UInt8(ascii: "'"), let next = rest.after("::" + type.full) ?? rest.after("::" + type.short) else {
      result += token
      continue
    }
    let backslash = result.last == UInt8(ascii: "E") ? "\\\\" : "\\"
    let content = String(decoding: token.dropFirst().dropLast(), as: UTF8.self)
    let text = content.replacing("''", with: "'").replacing(backslash, with: "\\")
    let renamed =
      next.first == UInt8(ascii: "[")
      ? try? ArrayText.text(ArrayText.parse(text).mapped { names[$0] ?? $0 }) : names[text]
    result += renamed.map { Array($0.replacing("\\", with: backslash).quoted(with: "'").utf8) } ?? Array(token)
  }
  return String(decoding: result, as: UTF8.self)
}

extension ArraySlice<UInt8> {
  /// What follows a whole name at its start; nil if it starts with something else.
  fileprivate func after(_ name: String) -> ArraySlice<UInt8>? {
    let next = dropFirst(name.utf8.count)
    return starts(with: name.utf8) && next.first.map(continuesName) != true ? next : nil
  }
}

private func continuesName(_ byte: UInt8) -> Bool {
  byte >= 0x80 || "_$.\"".utf8.contains(byte) || Unicode.Scalar(byte).properties.isIDContinue
}

/// Text as an SQL literal.
func quotedLiteral(_ text: String) -> String { text.quoted(with: "'") }
