import Metadata
import MetadataDecisions
import MySQLParser
import SQLTypes

/// The text of a check, as the catalog keeps it: which columns it names.
package struct CheckText {
  private let expression: ExpressionNames
  private var parts: [ExpressionNames.Part] { expression.parts }
  private var isMySQL: Bool { expression.isMySQL }

  package init(_ text: String) { expression = ExpressionNames(text) }

  /// Whether the column stands in it.
  package func names(_ column: String) -> Bool {
    parts.contains { if case .name(let name, _, .column) = $0 { isSame(name, column) } else { false } }
  }

  /// Whether it selects this field of a composite value.
  package func names(field: String) -> Bool {
    parts.contains {
      if case .name(let name, let text, .field) = $0 { name == field || text.lowercased() == field } else { false }
    }
  }

  private func isSame(_ name: String, _ column: String) -> Bool {
    name == column || isMySQL && name.lowercased() == column.lowercased()
  }

  /// The text for use within a statement, where the search path could lead to a user's overload of a built-in function. The
  /// catalog names users' functions with their schemas, so the other calls are built-in ones.
  package func qualifyingBuiltIns(in image: Image) -> String {
    func gap(_ place: Int) -> String {
      if parts.indices.contains(place), case .other(let text) = parts[place] { text } else { "" }
    }
    return parts.indices.map { place in
      guard case .name(let name, let text, let role) = parts[place] else { return gap(place) }
      guard role == .other, !isMySQL, gap(place + 1).hasPrefix("("), !gap(place - 1).hasSuffix("."),
        !image.functions(named: name).isEmpty, !FunctionCatalog.planning.functions(named: name).isEmpty
      else { return text }
      return "pg_catalog." + text
    }.joined()
  }

  /// The text with another name, in quotes where it needs them, for the column.
  package func renaming(_ column: String, to newName: String) -> String {
    let text = expression.renaming(to: newName) { name, _ in isSame(name, column) }
    return isMySQL ? MySQLScript.renaming(column, to: newName, inSourceOf: text) : text
  }
}
