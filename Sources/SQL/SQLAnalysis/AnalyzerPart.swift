import MySQLValues
import SQLTree
import SQLTypes

/// One job of a statement's analysis. All parts share the statement's text, dialect and catalog.
package protocol AnalyzerPart {
  var analyzer: Analyzer { get }
}

extension AnalyzerPart {
  package var planner: Planner { analyzer.planner }
  package var catalog: FunctionCatalog { analyzer.planner.functions }
  package var mysql: MySQLMode? { analyzer.mysql }
  package var typing: TypeResolver { TypeResolver(analyzer: analyzer) }
  package var expressions: ExpressionAnalyzer { ExpressionAnalyzer(analyzer: analyzer) }

  /// In MySQL's dialect, names of columns may be in any letter case.
  package func isSameName(_ one: String, _ other: String) -> Bool {
    one == other || mysql != nil && one.utf8.count == other.utf8.count && one.lowercased() == other.lowercased()
  }

  /// Whether a name may be that of a built-in function or operator. Those of extensions are in their extension's schema.
  func isBuiltIn(_ name: QualifiedName) -> Bool {
    guard let schema = name.dropLast().last, schema != "pg_catalog" else { return true }
    return planner.image.extensions.values.contains { planner.image.schemas[$0.schemaID]?.name == schema }
  }

  /// Refuses what older storage nodes would not understand.
  package func requireLevel(_ level: UInt32, for subject: String, at location: SourceLocation) throws(SQLError) {
    guard level > planner.image.featureLevel else { return }
    throw failure(
      .featureNotSupported, "\(subject) needs feature level \(level)", at: location,
      hint: "Once all nodes run this version: kunlog cluster upgrade")
  }

  /// An error with its position.
  package func failure(
    _ state: SQLState, _ message: String, at location: SourceLocation = -1, detail: String? = nil, hint: String? = nil
  ) -> SQLError {
    SQLError(state, message, detail: detail, hint: hint, position: position(location))
  }

  /// SQLSTATE 0A000 for unsupported features.
  package func unsupported(_ construct: String, at location: SourceLocation = -1, hint: String? = nil) -> SQLError {
    failure(.featureNotSupported, "\(construct) is not supported", at: location, hint: hint)
  }

  /// Where an expression starts, or the fallback if the tree has no location.
  package func location(_ expression: Expression, _ fallback: SourceLocation = -1) -> SourceLocation {
    let own: SourceLocation
    switch expression {
    case .column(_, _, let location), .constant(_, let location), .parameter(_, let location): own = location
    case .cast(let value, _, let location):
      let inner = self.location(value)
      own = inner >= 0 && location >= 0 ? min(inner, location) : max(inner, location)
    case .binary(_, let left, _, let location):
      let inner = left.map { self.location($0) } ?? -1
      own = inner >= 0 && location >= 0 ? min(inner, location) : max(inner, location)
    case .quantified(_, _, let left, _, let location), .distinct(let left, _, _, let location),
      .inList(let left, _, _, let location), .like(_, let left, _, _, let location),
      .between(let left, _, _, _, _, let location), .isNull(let left, _, let location),
      .booleanTest(let left, _, let location), .nullIf(let left, _, let location):
      let inner = self.location(left)
      own = inner >= 0 && location >= 0 ? min(inner, location) : max(inner, location)
    case .and(let items, let location), .or(let items, let location):
      let inner = items.first.map { self.location($0) } ?? -1
      own = inner >= 0 && location >= 0 ? min(inner, location) : max(inner, location)
    case .not(_, let location), .caseWhen(_, _, _, let location), .coalesce(_, let location),
      .greatest(_, let location), .least(_, let location), .array(_, let location), .row(_, let location),
      .sqlValue(_, _, let location), .defaultValue(let location), .groupingSet(_, _, let location):
      own = location
    case .collate(let value, _, _), .indirection(let value, _, _): own = self.location(value)
    case .function(let call): own = call.location
    case .subquery(let subquery): own = subquery.location
    }
    return own >= 0 ? own : fallback
  }

  /// Converts a byte offset to a position in characters, from 1; nil if there is none.
  func position(_ location: SourceLocation) -> Int? {
    guard location >= 0, let bytes = analyzer.context.text?.utf8, location <= bytes.count else { return nil }
    return bytes.prefix(location).reduce(into: 1) { count, byte in if byte & 0xC0 != 0x80 { count += 1 } }
  }
}
