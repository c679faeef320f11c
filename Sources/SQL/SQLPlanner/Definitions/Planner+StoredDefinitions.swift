import Metadata
import MySQLValues
import SQLTree
import SQLTypes

// What the system catalog shows of definitions that are stored as text.
extension Planner {
  private var analyzer: Analyzer { Analyzer(planner: self, text: nil) }

  /// For each column of a view, whether UPDATE can set it without a trigger; nil if nothing can be written so.
  package func writableColumns(of view: ViewDefinition) -> [Bool]? {
    (try? analyzer.writes.lookThrough(view, .delete)).flatMap { $0.isView ? nil : $0.places.map { $0 != nil } }
  }

  /// What was written in MySQL's dialect; nil for an expression of PostgreSQL's.
  package func mysqlSource(_ stored: String) -> String? {
    guard case .function(let call)? = try? analyzer.parseExpression(stored), call.name == ["mysql", "expression"],
      case .constant(.string(let text), _)? = call.arguments.dropFirst().first
    else { return nil }
    return text
  }

  /// A check or a generated column, without its parentheses.
  package func mysqlText(_ stored: String) -> String {
    mysqlSource(stored).map { String($0.unicodeScalars.dropFirst().dropLast()) } ?? stored
  }

  /// A column's default as SQL, and without quotes.
  package func mysqlDefault(_ column: ColumnDefinition, _ type: MySQLType, _ context: ConversionContext = .standard)
    -> (sql: String, value: String)?
  {
    guard let stored = column.defaultExpression, column.sequenceID == nil else { return nil }
    if column.isGenerated { return (mysqlText(stored), "") }
    if let text = mysqlSource(stored) { return (text, text) }
    let typed = try? analyzer.writes.defaultValue(column)
    // The precision of a time is applied by a call.
    guard let literal = typed?.literal ?? (stored.hasPrefix("'") ? typed?.children.first?.literal : nil) else {
      let text = ["now()", "CURRENT_TIMESTAMP"].contains(stored) ? "current_timestamp(6)" : "(\(stored))"
      return (text, text)
    }
    if literal.isNull { return nil }
    var value = MySQLValue(literal, column.type.withoutDomain)
    if value.type.base == .timestamptz { value = .text(value.text(context)) }
    let bits = type.name == .bit ? "b'\(String(value.integer(), radix: 2))'" : nil
    return (bits ?? value.sql, bits ?? value.text())
  }
}

extension MySQLValue {
  /// The value as a literal of MySQL.
  package var sql: String {
    if type == .bytea, let bytes = value.blobValue, String(validating: bytes, as: UTF8.self) == nil {
      return "x'\(ByteaText.hexadecimal(bytes))'"
    }
    return value.isNull ? "NULL" : Kind(type).isNumber ? text() : MySQLQuoting.text(text())
  }
}
