import Metadata
import SQLTree
import SQLTypes

extension Planner {
  /// The oid of a type in any of its spellings; nil if there is no such type.
  package func typeOID(named text: String) throws(SQLError) -> UInt32? {
    guard
      case .cast(.constant, let name, _)? = try? parse("SELECT CAST(NULL AS \(text))").first?.statement.onlyExpression
    else { throw SQLError(.syntaxError, "invalid type name \"\(text)\"") }
    try names.checkUsage(of: name.name.dropLast().last.flatMap(image.schema))
    if let type = try? resolve(name, text: "") {
      guard (type.elementType ?? type).oid == SQLType.record.oid, name.name.last != "record" else { return type.oid }
      // The type of a table's rows has the table's oid, and its array type has none.
      return type.isArray ? nil : try RelationNames.oid(name.name.map(Quoting.name).joined(separator: "."), names)
    }
    // Statements cannot name pseudo-types.
    return SQLType.named(text).flatMap { $0.isOfExtension ? nil : $0.oid }
  }
}
