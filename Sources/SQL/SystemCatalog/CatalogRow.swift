import SQLPlanner
import SQLTypes

/// A row of a system relation by column name; columns that are not set get their neutral value.
///
/// Stored as a list: few columns of many rows are read, and hashing all names would take most of the time.
struct CatalogRow: ExpressibleByDictionaryLiteral {
  private var cells: [(String, StoredValue)]

  init(dictionaryLiteral elements: (String, StoredValue)...) { cells = elements }

  var names: [String] { cells.map { $0.0 } }

  /// Adds cells that it does not have yet.
  mutating func add(_ other: CatalogRow) { cells += other.cells }

  /// Of two cells with the same name, the left one counts.
  static func + (left: consuming CatalogRow, right: CatalogRow) -> CatalogRow {
    left.add(right)
    return left
  }

  subscript(name: String) -> StoredValue? {
    get { cells.first { $0.0 == name }?.1 }
    set {
      let place = cells.firstIndex { $0.0 == name }
      switch (place, newValue) {
      case (let place?, let value?): cells[place].1 = value
      case (let place?, nil): cells.remove(at: place)
      case (nil, let value?): cells.append((name, value))
      case (nil, nil): break
      }
    }
  }
}

extension StoredValue {
  static func name(_ value: String) -> StoredValue { .text(value) }
  static func oid(_ value: UInt32) -> StoredValue { .integer(Int64(value)) }
  static func number(_ value: Int) -> StoredValue { .integer(Int64(value)) }
}

extension VirtualRelation.Column {
  /// The value of a column without data: false, 0, or NULL for text.
  var neutralValue: StoredValue {
    switch type {
    case .bool, .int2, .int4, .int8, .oid, .regproc, .xid: .integer(0)
    case .float4, .float8: .real(0)
    default: .null
    }
  }
}

// Values of cells.
extension CatalogRow {
  /// An array's literal form.
  static func array(_ values: [String]) -> StoredValue {
    .text(
      "{"
        + values.map { $0.contains { " ,{}\"\\".contains($0) } || $0.isEmpty ? "\"\($0)\"" : $0 }.joined(separator: ",")
        + "}")
  }

  static func optional(_ text: String, _ form: (String) -> String = { $0 }) -> StoredValue {
    text.isEmpty ? .null : .text(form(text))
  }

  static func condition(_ text: String) -> StoredValue { optional(text) { "(\($0))" } }

  static func list(_ settings: [(name: String, value: String)]) -> StoredValue {
    settings.isEmpty ? .null : .text(ArrayText.text(settings.map { "\($0)=\($1)" }))
  }
}
