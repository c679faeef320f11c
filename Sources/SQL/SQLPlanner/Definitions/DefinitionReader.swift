import Metadata
import SQLTree
import SQLTypes

/// Resolves definitions that the catalog keeps as text, and words them for a session.
///
/// A text is only shown if it reads back to the same definition; else the stored one is.
package struct DefinitionReader {
  let names: SessionNames
  let parse: any StoredSQLParser
  /// Writes IN as IN. PostgreSQL prints `= ANY (ARRAY[…])`, which for some types reads back as another expression.
  let keepsInLists: Bool
  /// For conditions. With `display`, one that calls an overload of `citext` stays as it was written.
  var purpose = Analyzer.Purpose.stored

  package init(names: SessionNames, keepsInLists: Bool = false, parse: any StoredSQLParser) {
    self.keepsInLists = keepsInLists
    self.names = names
    self.parse = parse
  }

  /// A view's query.
  package func query(_ view: ViewDefinition, isPretty: Bool) -> String? {
    // Older views are stored with the names as they were typed.
    let schema = names.image.schemas[view.schemaID]?.name
    let path = names.session.searchPath + [schema, "public"].compactMap { $0 }
    guard let (analyzer, query) = try? resolve(view.query, path), analyzer.dependencies.called.isEmpty else {
      return nil
    }
    // Since version 16, a query of one relation names only its columns.
    var forms = [(showsAllCasts: false, namesTables: true), (true, true)]
    if names.session.version >= .v16, case .select(let select) = query.body, select.from.flatMap(\.relations).count == 1
    {
      forms.insert(contentsOf: [(false, false), (true, false)], at: 0)
    }
    for (showsAllCasts, namesTables) in forms {
      var writer = DefinitionWriter(names: names, analyzer: analyzer, isPretty: isPretty, namesTables: namesTables)
      (writer.showsAllCasts, writer.keepsInLists) = (showsAllCasts, keepsInLists)
      guard (try? writer.query(query, names: view.columns.map(\.name))) != nil else { return nil }
      if let (other, same) = try? resolve(writer.text, names.session.searchPath),
        DefinitionShape(query, analyzer) == DefinitionShape(same, other)
      {
        return writer.text
      }
    }
    return nil
  }

  private func resolve(_ text: String, _ path: [String]) throws(SQLError) -> (Analyzer, Query) {
    var session = names.session
    session.searchPath = path
    guard case .select(let select)? = try parse(text).first?.statement else {
      throw DefinitionWriter.unwritable
    }
    let analyzer = Analyzer(
      planner: Planner(image: names.image, session: session, parse: parse).forStoredText, text: nil)
    analyzer.purpose = .display
    return (analyzer, try analyzer.analyzeQuery(select, parent: Scope(parent: nil)))
  }

  /// An expression over a table's columns: a check, a key or the condition of an index.
  package struct Condition {
    package var text: String
    /// Whether it is the call of a function, which needs no parentheses as the key of an index.
    package var isCall: Bool
  }

  /// The columns that a condition reads, from 1, in the order of their first use.
  package func columns(of condition: String, _ table: TableDefinition) -> [Int] {
    var columns: [Int] = []
    (try? resolve(condition, of: table))?.typed.visit {
      if case .column(_, let index, _) = $0, !columns.contains(index + 1) { columns.append(index + 1) }
    }
    return columns
  }

  /// - Parameter rows: `old` and `new` for the condition of a trigger.
  package func condition(_ text: String, of table: TableDefinition, rows: [String] = [], isPretty: Bool) -> Condition? {
    guard let (analyzer, typed) = try? resolve(text, of: table, rows: rows) else { return nil }
    // The analyzer may have replaced a call by the function's body, which the definition must not show.
    guard analyzer.dependencies.called.isSubset(of: analyzer.notes.shownCalls ?? []) else { return nil }
    // A dump has plain UUIDs, so only MySQL's own text keeps their order.
    if typed.ordersMySQLUUIDs, StoredExpression(text, parse: parse).isMySQL { return nil }
    // Only in MySQL's dialect can a default read columns, or a generated column read another.
    for column in table.columns where column.defaultExpression == text && text.hasPrefix("mysql.expression(") {
      if columns(of: text, table).contains(where: { !column.isGenerated || table.columns[$0 - 1].isGenerated }) {
        return nil
      }
    }
    for (showsAllCasts, quotesNumbers) in [(false, false), (true, false), (true, true)] {
      var writer = DefinitionWriter(names: names, analyzer: analyzer, isPretty: isPretty, namesTables: !rows.isEmpty)
      (writer.showsAllCasts, writer.quotesNumbers) = (showsAllCasts, quotesNumbers)
      writer.keepsInLists = keepsInLists
      guard (try? writer.write(typed)) != nil else { break }
      if let same = try? resolve(writer.text, of: table, rows: rows).typed, same.flattened == typed.flattened {
        return Condition(text: writer.text, isCall: writer.isCall(typed))
      }
    }
    return nil
  }

  private func resolve(
    _ text: String, of table: TableDefinition, rows: [String] = []
  ) throws(SQLError) -> (analyzer: Analyzer, typed: TypedExpression) {
    let analyzer = Analyzer(
      planner: Planner(image: names.image, session: names.session, parse: parse), text: nil)
    (analyzer.clause, analyzer.purpose, analyzer.notes.shownCalls) = (.check, purpose, [])
    let scope = Scope(parent: nil)
    for alias in rows.isEmpty ? [nil] : rows as [String?] { _ = analyzer.writes.addWritten(table, alias: alias, scope) }
    return (analyzer, try analyzer.expressions.analyze(analyzer.parseExpression(text), scope))
  }
}

extension DefinitionWriter {
  fileprivate func isCall(_ expression: TypedExpression) -> Bool {
    switch expression {
    case .call(let call): call.signature.kind == .function && castSource(call) == nil
    case .coalesce, .extreme, .nullIf: true
    default: false
    }
  }
}

extension TypedExpression {
  /// Without what the printed form can change, but not the meaning: the nesting of AND in AND and of OR in OR,
  /// whether IN is spelled as single comparisons, and whether a text is called `varchar` or an address `cidr`.
  var flattened: TypedExpression {
    let inner = mapChildren { $0.flattened }
    switch inner {
    case .and(let items): return .and(items.flatMap { if case .and(let more) = $0 { more } else { [$0] } })
    case .or(let items): return .or(items.flatMap { if case .or(let more) = $0 { more } else { [$0] } })
    case .inList(let value, let items, let isNegated) where items.count > 1:
      let tests = items.map { TypedExpression.inList(value, [$0], isNegated: isNegated) }
      return isNegated ? .and(tests) : .or(tests)
    case .call(let call)
    where ["=", "<>"].contains(call.signature.name) && call.arguments.count == 2 && !call.isRoutine:
      let (value, item) = (call.arguments[0], call.arguments[1])
      guard value.comparedOID == item.comparedOID, item.relations.isEmpty else { return inner }
      return .inList(value, [item], isNegated: call.signature.name == "<>")
    case .subquery(var subquery):
      // Compared by itself.
      subquery.query = Query(body: .values([]), columns: [])
      return .subquery(subquery)
    case .constant(let value, let type): return .constant(value, type.comparedAs ?? type)
    case .call(let call) where call.signature.implementation == .inline("$1") && call.arguments.count == 1:
      let source = call.arguments[0]
      let isRelabeled = [SQLType.text.oid, SQLType.inet.oid].contains(source.comparedOID)
      return isRelabeled && source.comparedOID == inner.comparedOID ? source : inner
    default: return inner
    }
  }

  private var comparedOID: UInt32 { (type.comparedAs ?? type).oid }
}

/// What two queries have in common if they mean the same: everything but the nesting of conditions.
struct DefinitionShape: Equatable {
  private var expressions: [TypedExpression] = []
  private var relations: [UInt32?] = []
  private var clauses: [String] = []

  init(_ query: Query, _ analyzer: Analyzer) {
    var expressions: [TypedExpression] = []
    var relations: [UInt32?] = []
    var clauses: [String] = []
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onExpression = { expressions.append($0.flattened) }
    walker.onRelation = { relations.append(analyzer.origins[$0].oid) }
    walker.onQuery = { clauses.append(Self.clauses(of: $0)) }
    walker.walk(query)
    (self.expressions, self.relations, self.clauses) = (expressions, relations, clauses)
  }

  private static func clauses(of query: Query) -> String {
    var text = query.orderBy.map { "\($0.isDescending)\($0.nullsFirst)" }.joined(separator: ",")
    text += " \(query.limit != nil) \(query.offset != nil) \(query.columns.map(\.type.oid))"
    switch query.body {
    case .select(let select):
      let distinct = if case .on = select.distinct { "on" } else { select.distinct == .all ? "all" : "" }
      text += " \(distinct) \(select.targets.count) \(select.groupBy.count) \(select.having != nil)"
      text += " \(select.condition != nil) \(select.from.map(\.shape))"
    case .values(let rows): text += " values \(rows.count)"
    case .setOperation(let operation, let isAll, _, _): text += " \(operation) \(isAll)"
    }
    return text
  }
}

extension FromNode {
  fileprivate var shape: String {
    switch self {
    case .relation(let id): "\(id)"
    case .join(let kind, let left, let right, let condition):
      "(\(left.shape) \(kind)\(condition != nil) \(right.shape))"
    }
  }
}
