import SQLTypes
import TabletSQL

/// SQLite's SQL while it is being written. Only typed pieces get in: literals of the source code, numbers, quoted names
/// and values, parameters and slots. Slots stand beside the text, so no byte of a name or a value has a meaning.
package struct SQLText: Hashable {
  /// A part of the template that follows this many bytes of the text.
  private struct Slot: Hashable {
    var offsetBytes: Int
    var part: SQLTemplate.Part
  }

  private var text = ""
  private var slots: [Slot] = []
  /// The highest n of a `?n` in it; 0 if there is none.
  private(set) var lastParameter = 0

  /// SQL that no client wrote: from the tables of functions and types, or a stored definition that a writer made.
  package init(trusted sql: String) { text = sql }
  package init(name: String) { text = TabletSchema.quoted(name) }
  package init(value: StoredValue) { text = SQLLiteral.text(value) }
  package init(parameter number: Int) { (text, lastParameter) = ("?\(number)", number) }
  package init(slot part: SQLTemplate.Part) { slots = [Slot(offsetBytes: 0, part: part)] }

  typealias Path = (test: SQLText, probe: SQLText, sql: SQLText)

  /// A `PathChoice`.
  init(standard: SQLText, paths: [Path]) {
    let parts = paths.map { SQLTemplate.Path(test: $0.test.parts, probe: $0.probe.parts, sql: $0.sql.parts) }
    self.init(slot: .choice(standard: standard.parts, paths: parts))
    lastParameter = paths.flatMap { [$0.test, $0.probe, $0.sql] }.map(\.lastParameter).reduce(
      standard.lastParameter, max)
  }

  var isEmpty: Bool { text.isEmpty && slots.isEmpty }

  /// The SQL of what names no tablet: a definition, or what the compute node runs.
  package var plain: String {
    assert(slots.isEmpty, "SQL with slots needs a template")
    return text
  }

  /// The texts and the slots between them.
  package var parts: [SQLTemplate.Part] {
    var parts: [SQLTemplate.Part] = []
    var start = text.startIndex
    for slot in slots {
      let end = text.utf8.index(text.startIndex, offsetBy: slot.offsetBytes)
      if start < end { parts.append(.text(String(text[start..<end]))) }
      parts.append(slot.part)
      start = end
    }
    return start < text.endIndex ? parts + [.text(String(text[start...]))] : parts
  }

  package static func += (left: inout SQLText, right: SQLText) {
    for slot in right.slots {
      left.slots.append(Slot(offsetBytes: left.text.utf8.count + slot.offsetBytes, part: slot.part))
    }
    left.text += right.text
    left.lastParameter = max(left.lastParameter, right.lastParameter)
  }

  package static func + (left: consuming SQLText, right: SQLText) -> SQLText {
    left += right
    return left
  }
}

extension SQLText: ExpressibleByStringInterpolation {
  /// Takes other SQL and numbers, but no `String` without a label.
  package struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var sql = SQLText(trusted: "")

    package init(literalCapacity: Int, interpolationCount: Int) {}
    package mutating func appendLiteral(_ literal: String) { sql.text += literal }
    package mutating func appendInterpolation(_ piece: SQLText) { sql += piece }
    package mutating func appendInterpolation(_ number: some BinaryInteger) { sql.text += String(number) }
    package mutating func appendInterpolation(trusted piece: String) { sql.text += piece }
    package mutating func appendInterpolation(name: String) { sql += SQLText(name: name) }
    package mutating func appendInterpolation(parameter number: Int) { sql += SQLText(parameter: number) }
    package mutating func appendInterpolation(slot part: SQLTemplate.Part) { sql += SQLText(slot: part) }
  }

  package init(stringLiteral: String) { self.init(trusted: stringLiteral) }
  package init(stringInterpolation: StringInterpolation) { self = stringInterpolation.sql }
}

extension DefaultStringInterpolation {
  @available(*, deprecated, message: "a String loses the slots and parameters; give the literal the type SQLText")
  mutating func appendInterpolation(_ piece: SQLText) { appendLiteral(piece.plain) }
}

extension Sequence<SQLText> {
  package func joined(separator: SQLText) -> SQLText {
    var result: SQLText = ""
    for (place, piece) in enumerated() {
      if place > 0 { result += separator }
      result += piece
    }
    return result
  }
}

extension FunctionImplementation {
  /// The call; see `pieces`.
  func sql(arguments: [SQLText], types: [SQLType], isStored: Bool = false) -> SQLText {
    switch self {
    case .sqlite(let name): .call(name, arguments, isStored: isStored)
    case .sqliteTyped(let name):
      .call(name, zip(types, arguments).flatMap { [SQLText(trusted: $0.argument), $1] }, isStored: isStored)
    case .inline: pieces(arguments: arguments, types: types, text: SQLText.init(trusted:)).joined(separator: "")
    }
  }
}

// SQLite's functions take at most 127 arguments.
extension SQLText {
  private static let maximumArguments = 127

  /// A call of one of PostgreSQL's functions. Beyond the limit, the arguments travel as one packed row.
  ///
  /// - Parameter isStored: tablets keep the SQL. It is then not packed, because older storage nodes must be able to read it.
  static func call(_ name: String, _ arguments: [SQLText], isStored: Bool = false) -> SQLText {
    guard arguments.count > maximumArguments, !isStored else {
      return "\(trusted: name)(\(arguments.joined(separator: ", ")))"
    }
    return "pg_apply('\(trusted: name)', \(packed(arguments)))"
  }

  /// One text for all values, from which `pg_row_value` takes them.
  static func packed(_ values: [SQLText]) -> SQLText {
    guard values.count > maximumArguments else { return call("pg_row_pack", values) }
    return "(" + groups(values).map(packed).joined(separator: " || ") + ")"
  }

  static func coalesce(_ values: [SQLText]) -> SQLText {
    guard values.count <= maximumArguments else { return coalesce(groups(values).map(coalesce)) }
    return values.count == 1 ? values[0] : call("coalesce", values)
  }

  private static func groups(_ values: [SQLText]) -> [[SQLText]] {
    let size = max(maximumArguments, values.count / maximumArguments + 1)
    return stride(from: 0, to: values.count, by: size).map { Array(values[$0...].prefix(size)) }
  }
}

/// Formats values as literals of SQLite's SQL. Stored definitions of indexes have this spelling, and are matched by it.
package enum SQLLiteral {
  package static func text(_ value: StoredValue) -> String {
    switch value {
    // The smallest integer has no literal.
    case .integer(.min): "(-9223372036854775807 - 1)"
    case .real(-.infinity): "(-9e999)"
    case .blob: "x" + TabletSchema.literal(value).dropFirst()
    default: TabletSchema.literal(value)
    }
  }
}
