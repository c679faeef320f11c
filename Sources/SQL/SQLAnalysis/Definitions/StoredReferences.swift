import Metadata
import SQLTree
import SQLTypes

/// What the analyzer has found for the names of a text, outside of the views and functions that the text uses.
package struct ResolvedNames {
  package var columns: [SourceLocation: Scope.Column] = [:]
  /// The columns of `*` and `name.*` in select lists and row constructors.
  package var stars: [SourceLocation: [Scope.Column]] = [:]
  /// The columns and stars that are whole items of a select list and have no alias.
  var bareTargets: Set<SourceLocation> = []
  /// The column names of the subqueries whose whole rows are used. Functions such as `to_json` show these names.
  package var rowFields: Set<[String]> = []
  /// The entries of the range table that qualify a column, or stand for a whole row.
  package var rows: [SourceLocation: Int] = [:]
  /// Users' types.
  package var types: [SourceLocation: (schema: String, name: String)] = [:]
  /// The relations whose row types it names.
  package var rowTypes: [SourceLocation: ObjectID] = [:]
  /// The calls of users' functions, with the types that the function takes for the given arguments.
  package var calls: [SourceLocation: (function: ObjectID, types: [SQLType])] = [:]
  /// Output columns and functions in FROM that have no alias.
  package var unnamedTargets: [SelectTarget] = []
  package var unnamedSources: [FunctionCall] = []
  /// Users' collations, by the location of the word COLLATE.
  package var collations: [SourceLocation: FunctionDefinition] = [:]
  /// Users' functions, operators, casts and collations.
  var functions: Set<ObjectID> = []
  /// Users' objects in constants of `regclass` and similar types.
  var constants: Set<UInt32> = []
  var fields: [(type: UInt32, name: String)] = []
  /// The number of columns in USING and NATURAL joins.
  package var joinColumnCount = 0
  /// The tables and views in FROM.
  package var relations: [Analyzer.Reference] = []
  /// The routines that it calls, by the locations of their names.
  package var routines: [SourceLocation: ObjectID] = [:]
  /// The quoted literals that have been read as values.
  package var literals: [Analyzer.Literal] = []

  package init() {}

  /// The relations and routines that the text names. Some parts are analysed twice, so a place may be listed twice.
  package var references: [Analyzer.Reference] {
    let calls = routines.sorted { $0.key < $1.key }.map { Analyzer.Reference(id: $1, location: $0, hasAlias: true) }
    return (relations + calls).filter { $0.location >= 0 }
  }
}

extension Analyzer {
  /// Whether locations refer to the caller's text. Views, checks of domains and a written table's expressions have their own.
  var isInOwnText: Bool { context.depth == 0 && clause != .check && clause != .defaultValue && clause != .generation }

  package var names: ResolvedNames { resolvedNames ?? ResolvedNames() }

  /// Adds to `resolvedNames`, if the caller wants them.
  func noteName(_ change: (inout ResolvedNames) -> Void) {
    if resolvedNames != nil, isInOwnText { change(&resolvedNames!) }
  }

  /// Whether the column belongs to a subquery or a WITH query of the text, rather than to a table or view.
  func isOfSubquery(_ column: Scope.Column) -> Bool {
    guard case .column(let id, _, _) = column.expression, origins[id].oid == nil,
      rangeTable.entries.indices.contains(id)
    else { return false }
    switch rangeTable[id].source {
    case .subquery, .commonTable: return true
    default: return false
    }
  }

  func noteRow(_ item: Scope.Item, at location: SourceLocation) {
    noteName { if case .column(let id, _, _)? = item.columns.first?.expression { $0.rows[location] = id } }
  }

  /// A table or view that FROM names, outside of the views that it reads.
  package struct Reference {
    package var id: ObjectID
    package var location: SourceLocation
    package var hasAlias: Bool
    /// Whether its alias names columns by their positions.
    package var namesColumns = false

    package init(id: ObjectID, location: SourceLocation, hasAlias: Bool, namesColumns: Bool = false) {
      (self.id, self.location, self.hasAlias) = (id, location, hasAlias)
      self.namesColumns = namesColumns
    }
  }
}

/// The columns, relations, functions, types and fields that a stored expression or a view's query uses.
package struct StoredReferences {
  /// The column that a name stands for. Table and attribute are 0 for a value that a subquery computes.
  package struct Origin: Equatable {
    var table: UInt32
    var attribute: Int
    /// Whether it belongs to the row that the expression is about.
    var isOwn: Bool
  }

  package let analyzer: Analyzer
  /// The text to which locations refer.
  package let statement: String
  /// The entries of the range table for the rows that the expression is about.
  package let ownRows: [Int]
  package var isQuery = false

  package init(analyzer: Analyzer, statement: String, ownRows: [Int], isQuery: Bool = false) {
    (self.analyzer, self.statement, self.ownRows) = (analyzer, statement, ownRows)
    self.isQuery = isQuery
  }

  package var names: ResolvedNames { analyzer.names }
  private var image: Image { analyzer.planner.image }

  /// The functions that it calls, and the types that it names.
  package var objects: Set<ObjectID> {
    let types = names.types.values.compactMap { type in
      image.schema(named: type.schema).flatMap { image.type(named: type.name, in: $0.id)?.id }
    }
    return names.functions.union(types)
  }

  /// The relations whose row types it names.
  package var rowTypes: Set<ObjectID> { Set(names.rowTypes.values) }

  /// The objects that its constants name, as in `'mood'::regtype`. The log itself follows their renames.
  package var constants: Set<ObjectID> {
    Set(
      names.constants.map { oid in
        let id = ObjectID(rawValue: oid)
        return image.types.values.first { $0.arrayID == id }?.id ?? id
      })
  }

  /// Everything that it names, except the relations in FROM.
  package var namedObjects: Set<ObjectID> { objects.union(rowTypes).union(constants) }

  /// The same with the relations in FROM.
  package var usedObjects: Set<ObjectID> { namedObjects.union(analyzer.names.relations.map(\.id)) }

  /// The functions that must exist before it can be defined, including those that inlined functions call.
  package var neededFunctions: Set<ObjectID> {
    analyzer.dependencies.called.union(constants.filter { image.functions[$0] != nil })
  }

  /// The function of each call, in the order of the text.
  package var calls: [ObjectID] { names.calls.sorted { $0.key < $1.key }.map(\.value.function) }

  /// Whether it has the name of its table. The columns in checks and indexes have no qualifier, so there it means the whole row.
  package var namesOwnRow: Bool { names.rows.values.contains(where: ownRows.contains) }

  /// Whether it reads or writes a relation's column with this attribute number.
  package func needs(_ attribute: Int, of table: ObjectID) -> Bool {
    analyzer.dependencies.access.contains {
      $0.relation == table && $0.viewOwner == nil && $0.columns[attribute] != nil
    }
  }

  /// Whether it selects a field of a composite type.
  package func selects(_ field: String, of type: ObjectID) -> Bool {
    names.fields.contains { $0.type == type.rawValue && $0.name == field }
  }

  /// The attribute numbers of the columns that it names in its own rows.
  var ownAttributes: Set<Int> { Set(origins.filter(\.isOwn).map(\.attribute)) }

  /// Whether each name stands for the same column in both texts.
  package func hasColumns(of other: StoredReferences) -> Bool {
    expandedOrigins == other.expandedOrigins && names.joinColumnCount == other.names.joinColumnCount
      && names.rowFields == other.names.rowFields
  }

  /// Like `origins`, but includes the columns of stars.
  private var expandedOrigins: [Origin] {
    let all = names.columns.mapValues { [$0] }.merging(names.stars.filter { $0.key >= 0 }) { $1 }
    return all.sorted { $0.key < $1.key }.flatMap { $0.value.map(origin) }
  }

  /// The number of columns that the stars in its select lists stand for.
  package var starWidth: Int { names.stars.values.reduce(0) { $0 + $1.count } }

  private var origins: [Origin] { names.columns.sorted { $0.key < $1.key }.map { origin(of: $0.value) } }

  package func origin(of column: Scope.Column) -> Origin {
    var origin = Origin(table: column.tableOID, attribute: column.columnNumber, isOwn: false)
    guard case .column(let relation, let index, _) = column.expression else { return origin }
    origin.isOwn = ownRows.contains(relation)
    // A view, and a table with child tables, are subqueries by now.
    if let oid = analyzer.origins[relation].oid {
      let table = image.tables[ObjectID(rawValue: oid)].flatMap { $0.columns.indices.contains(index) ? $0 : nil }
      (origin.table, origin.attribute) = (oid, table?.attributeNumber(ofColumn: index + 1) ?? index + 1)
    }
    return origin
  }

  /// The expression with the names that its columns, relations and functions have in a later catalog.
  ///
  /// - Parameters:
  ///   - rows: the later names of its own rows.
  ///   - qualifiesColumns: whether columns get their tables' names, so that no other column can hide them. Stars are then
  ///     expanded, and output columns keep their names.
  package func text(in later: Planner, rows: [String], qualifiesColumns: Bool) -> String {
    var edit = TextEdit(statement)
    rename(in: later, rows: rows, qualifiesColumns: qualifiesColumns, &edit)
    return edit.result(from: StoredExpression.prefix.utf8.count)
  }

  package func rename(in later: Planner, rows: [String], qualifiesColumns: Bool, _ edit: inout TextEdit) {
    func name(ofRow relation: Int) -> String {
      quoteIdentifier(ownRows.firstIndex(of: relation).map { rows[$0] } ?? alias(of: relation))
    }
    for (location, relation) in names.rows where location >= 0 {
      let words = edit.words(at: location)
      let isRenamed =
        ownRows.firstIndex(of: relation).map { rows[$0] != analyzer.origins[relation].alias }
        ?? (words.count > 2 && analyzer.origins[relation].oid.flatMap { newName(ObjectID(rawValue: $0), later) } != nil)
      if isRenamed { edit.replace(location..<words[max(0, words.count - 2)].upperBound, with: name(ofRow: relation)) }
    }
    for (location, column) in names.columns where location >= 0 {
      guard case .column(let relation, _, _) = column.expression, let word = edit.words(at: location).last else {
        continue
      }
      let new =
        qualifiesColumns
        ? spelling(of: column, at: location, in: later.image) : quoteIdentifier(newName(of: column, in: later.image))
      if qualifiesColumns, names.rows[location] == nil {
        edit.replace(word, with: name(ofRow: relation) + "." + new)
      } else if new != quoteIdentifier(column.name) {
        edit.replace(word, with: new)
      }
    }
    if qualifiesColumns { expandStars(in: later.image, &edit) }
    for reference in analyzer.names.references {
      guard var new = newName(reference.id, later) else { continue }
      if !reference.hasAlias, let old = image.relation(reference.id) { new += " AS " + quoteIdentifier(old.name) }
      edit.replace(edit.name(at: reference.location), with: new)
    }
  }

  /// The column's later name. A select list gets the former name as an alias, so the columns of subqueries keep their names.
  private func spelling(of column: Scope.Column, at location: SourceLocation, in later: Image) -> String {
    let new = analyzer.isOfSubquery(column) ? column.name : newName(of: column, in: later)
    let needsAlias = new != column.name && names.bareTargets.contains(location)
    return quoteIdentifier(new) + (needsAlias ? " AS " + quoteIdentifier(column.name) : "")
  }

  /// Replaces each `*` by its columns, with the names that they have in a later catalog.
  private func expandStars(in later: Image, _ edit: inout TextEdit) {
    for (location, columns) in names.stars where edit.bytes.indices.contains(location) {
      let star = edit.name(at: location).upperBound
      guard edit.bytes[star...].first == UInt8(ascii: "*") else { continue }
      let written = String(decoding: edit.bytes[location..<star], as: UTF8.self)
      let list = columns.map { column in
        let name = spelling(of: column, at: location, in: later)
        guard written.isEmpty, case .column(let relation, _, _) = column.expression else { return written + name }
        return quoteIdentifier(alias(of: relation)) + "." + name
      }
      edit.replace(location..<star + 1, with: list.joined(separator: ", "))
    }
  }

  private func alias(of relation: Int) -> String {
    let entries = analyzer.rangeTable.entries
    return analyzer.origins[relation].alias ?? (entries.indices.contains(relation) ? entries[relation].name : "")
  }

  /// nil if the relation or function has kept its name.
  private func newName(_ id: ObjectID, _ later: Planner) -> String? {
    let reference = Analyzer.Reference(id: id, location: -1, hasAlias: true)
    let (old, new) = (analyzer.planner.qualifiedName(reference), later.qualifiedName(reference))
    return old == new ? nil : new
  }

  private func newName(of column: Scope.Column, in later: Image) -> String {
    let origin = origin(of: column)
    func name(in image: Image) -> String? {
      guard origin.attribute > 0, let table = image.tables[ObjectID(rawValue: origin.table)] else { return nil }
      return table.column(ofAttribute: origin.attribute).map { table.columns[$0 - 1].name }
    }
    // An alias stays.
    return name(in: image) == column.name ? name(in: later) ?? column.name : column.name
  }
}

extension Planner {
  /// Resolves an expression of the catalog; nil if it does not fit the catalog.
  ///
  /// - Parameter rows: the names by which it may know rows of the table.
  package func references(of text: String, on table: TableDefinition, rows: [String]) -> StoredReferences? {
    let (analyzer, scope) = (Analyzer(planner: forStoredText, text: nil, notesNames: true), Scope(parent: nil))
    analyzer.clause = .whereClause
    let own = rows.map { analyzer.writes.addWritten(table, alias: $0, scope) }
    guard (try? analyzer.expressions.analyze(analyzer.parseExpression(text), scope)) != nil else { return nil }
    return StoredReferences(analyzer: analyzer, statement: StoredExpression.prefix + text, ownRows: own)
  }

  /// The same for a view.
  package func references(of view: ViewDefinition) -> StoredReferences? {
    let analyzer = Analyzer(planner: forStoredText, text: nil, notesNames: true)
    guard case .select(let select)? = try? parse(view.query).first?.statement,
      (try? analyzer.analyzeQuery(select, parent: Scope(parent: nil))) != nil
    else { return nil }
    return StoredReferences(analyzer: analyzer, statement: view.query, ownRows: [], isQuery: true)
  }
}
