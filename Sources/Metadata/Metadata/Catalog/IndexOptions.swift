import SQLTypes

/// An expression over a table's columns: the key of an index, or the condition of a partial one.
package struct IndexExpression: Sendable, Hashable {
  /// PostgreSQL's SQL, without outer parentheses.
  package var expression: String
  /// The same in the storage engine's dialect, with the collation that orders the values.
  package var storageExpression: String
  package var type: SQLType
  /// See `IndexValue.number`; 0: tablets compute the expression.
  package var valueNumber = 0
  /// The `valueNumber` of a computed value whose column is not chosen yet.
  package static let unnumbered = -1
  package var isComputed: Bool { valueNumber != 0 }

  package init(expression: String, storageExpression: String, type: SQLType = .bool) {
    self.expression = expression
    self.storageExpression = storageExpression
    self.type = type
  }
}

/// When a DEFERRABLE key is checked, unless SET CONSTRAINTS says otherwise: at the end of each statement, or
/// of the transaction.
package enum Deferral: Int, Sendable {
  case initiallyImmediate = 1
  case initiallyDeferred = 2
}

/// What defines an index besides its key.
package struct IndexOptions: Sendable, Hashable {
  /// `btree`, `hash`, `brin`, `gin`, `gist` or `spgist`, as declared.
  package var method: String
  /// INCLUDE: column numbers from 1.
  package var includedColumns: [Int]
  /// Only rows for which it is true are in the index.
  package var condition: IndexExpression?
  /// Of a constraint; nil: it is not deferrable.
  package var deferral: Deferral?
  /// Whether tablets know the types and operator classes of its parts, which they need for the keys of texts and of
  /// expressions. Older indexes have no such keys.
  package var hasTypedKeys = false
  /// Whether tablets have keys for its ranges, and also if it is partial. Older indexes have no such keys.
  package var hasExtendedKeys = false
  /// Set if tablets also sort it by languages: the collation of texts without their own. See `IndexDefinition.languages`.
  package var defaultCollation: TextCollation?
  /// NULLS NOT DISTINCT, of a unique index.
  package var nullsAreEqual = false
  /// Of an exclusion constraint: for each part, the operator by which two rows must not agree.
  package var exclusion: [String] = []
  /// WITH (…), each as `name=value`. Except for `global`, they are only shown.
  package var parameters: [String] = []

  package init(
    method: String = "btree", includedColumns: [Int] = [], condition: IndexExpression? = nil, deferral: Deferral? = nil
  ) {
    self.deferral = deferral
    self.method = method
    self.includedColumns = includedColumns
    self.condition = condition
  }

  /// Whether tablets can look up rows by it. B-trees serve the first three methods, and exclusion constraints.
  package var isOrdered: Bool { isExclusion || ["btree", "hash", "brin"].contains(method) }

  package var isExclusion: Bool { !exclusion.isEmpty }

  /// Whether rows can conflict in a way that tablets do not see, so that compute nodes look for it.
  package var hasOwnConflicts: Bool { isExclusion || nullsAreEqual }
}

extension IndexDefinition {
  /// Whether it is what programs below feature level 3 know: a B-tree over columns.
  package var isPlain: Bool { options == IndexOptions() && parts.allSatisfy(\.isPlain) }

  /// Whether it belongs to a primary key, a unique constraint or an exclusion constraint.
  package var isConstraint: Bool { constraint != nil || options.isExclusion }

  /// Whether no two rows ever share a value, not even within a transaction.
  package var isAlwaysUnique: Bool { isUnique && options.deferral == nil }

  /// Whether tablets store rows by it. A deferrable primary key can have duplicates, so it is an index like others.
  package var isRowKey: Bool { constraint == .primaryKey && options.deferral == nil }

  /// Numbers of the columns in its key and in INCLUDE, not those that its expressions read.
  package var columns: [Int] { parts.filter { $0.expression == nil }.map(\.column) + options.includedColumns }
}

extension IndexDraft {
  /// See `IndexDefinition.isPlain`.
  var isPlain: Bool { options == IndexOptions() && parts.allSatisfy(\.isPlain) }
}

extension IndexDefinition.Part {
  /// The operator class of a `tsvector`.
  package static let lexemeClass = "tsvector_ops"
  /// The operator class by which tablets recognize a range or a multirange.
  package static let rangeClass = "range_ops"

  fileprivate var isPlain: Bool { expression == nil && operatorClass == nil && collation == nil }
}

extension SQLType {
  package var isRangeOrMultirange: Bool { withoutDomain.category == .range }
}

extension Image {
  /// The types of an index's parts.
  package func keyTypes(of index: IndexDefinition) -> [SQLType] {
    tables[index.tableID].map { index.parts.map($0.type(of:)) } ?? []
  }
}

extension TableDefinition {
  package func type(of part: IndexDefinition.Part) -> SQLType { part.expression?.type ?? columns[part.column - 1].type }

  /// A key part's column name, or its expression as PostgreSQL shows it: `lower(name)`, `((a + b))`.
  package func name(of part: IndexDefinition.Part) -> String {
    if let expression = part.expression { return expression.shown }
    return columns.indices.contains(part.column - 1) ? columns[part.column - 1].name : "column \(part.column)"
  }

  /// The names of an index's own columns (`pg_attribute`). As in PostgreSQL, an expression is named after the function
  /// that it calls, or `expr`, `expr1` and so on.
  package func indexColumnNames(_ parts: [IndexDefinition.Part]) -> [String] {
    var names: [String] = []
    for part in parts {
      let base = part.expression.map { $0.shown.hasPrefix("(") ? "expr" : String($0.shown.prefix { $0 != "(" }) }
      let wanted = base?.split(separator: ".").last.map { String($0) } ?? name(of: part)
      var name = wanted
      var number = 0
      while names.contains(name) {
        number += 1
        name = "\(wanted)\(number)"
      }
      names.append(name)
    }
    return names
  }
}

extension IndexExpression {
  /// The key of an index: only a function call needs no parentheses.
  package var shown: String { isCall ? expression : "(\(expression))" }

  /// Whether the text is one call: `name(…)`, with the last parenthesis closing the first.
  private var isCall: Bool {
    let bytes = Array(expression.utf8)
    guard let open = bytes.firstIndex(of: UInt8(ascii: "(")), open > 0, bytes.last == UInt8(ascii: ")"),
      bytes[..<open].allSatisfy({ $0 == 95 || $0 == 46 || (48...57).contains($0) || (97...122).contains($0) })
    else { return false }
    var depth = 0
    var quote: UInt8?
    for (place, byte) in bytes.enumerated().dropFirst(open) {
      if let open = quote {
        if byte == open { quote = nil }
        continue
      }
      switch byte {
      case UInt8(ascii: "'"), UInt8(ascii: "\""): quote = byte
      case UInt8(ascii: "("): depth += 1
      case UInt8(ascii: ")"): depth -= 1
      default: break
      }
      if depth == 0 { return place == bytes.count - 1 }
    }
    return false
  }
}
