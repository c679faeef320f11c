import Metadata
import SQLTree
import SQLTypes

/// The resolved names of a function's body that is written with RETURN or BEGIN ATOMIC.
///
/// CREATE FUNCTION binds such a body: it is stored by the rules of `StoredExpression`, with a list of the objects that it uses.
package struct StoredBody {
  private let text: BodyText
  /// For each statement, one for each time that the planner has analysed it or one of its parts.
  private let statements: [[StoredReferences]]
  private var all: [StoredReferences] { statements.flatMap(\.self) }

  /// Throws if the body does not fit the planner's catalog.
  package init(_ function: FunctionDefinition, _ planner: Planner) throws(SQLError) {
    var pathless = planner
    // Temporary objects are stored without their schema.
    pathless.session.searchPath.removeAll { !$0.hasPrefix("pg_temp") }
    let text = BodyText(function.body)
    self.text = text
    statements = try text.statements.map { (statement) throws(SQLError) in
      try pathless.analyzers(of: statement, in: function).map {
        StoredReferences(analyzer: $0, statement: statement, ownRows: [], isQuery: true)
      }
    }
  }

  /// The relations, functions, types and schemas that it names.
  package var objects: Set<ObjectID> { Set(all.flatMap(\.usedObjects)) }

  /// Whether each name stands for the same object or column in both bodies.
  package func hasMeaning(of other: StoredBody) -> Bool {
    objects == other.objects && statements.map(Meaning.init) == other.statements.map(Meaning.init)
  }

  /// Whether it reads or writes a table's column with this attribute number.
  package func needs(_ attribute: Int, of table: ObjectID) -> Bool {
    all.contains { $0.needs(attribute, of: table) }
  }

  /// Whether it selects a field of a composite type.
  package func selects(_ field: String, of type: ObjectID) -> Bool { all.contains { $0.selects(field, of: type) } }

  /// The body with the names of a later catalog.
  ///
  /// - Parameter spellsColumns: whether `*` is expanded and columns get their tables' names, so that new columns change nothing.
  package func text(in later: Planner, spellsColumns: Bool = false) -> String {
    edited { references, edit in
      references.rename(in: later, rows: [], qualifiesColumns: spellsColumns, &edit)
    }
  }

  /// See `StoredReferences.castingArguments`.
  package func castingArguments(of functions: [ObjectID]) -> String { edited { $0.castArguments(of: functions, &$1) } }

  private func edited(_ change: (StoredReferences, inout TextEdit) -> Void) -> String {
    text.replacingStatements(
      with: zip(text.statements, statements).map { statement, parts in
        var edit = TextEdit(statement)
        for part in parts { change(part, &edit) }
        return edit.result()
      })
  }
}

/// What the names of a statement stand for, in the order of its text.
private struct Meaning: Equatable {
  let columns: [StoredReferences.Origin]
  let objects: [ObjectID]
  let joinColumnCounts: Set<Int>
  let rowFields: Set<[String]>

  init(_ parts: [StoredReferences]) {
    var (columns, objects) = ([SourceLocation: [StoredReferences.Origin]](), [SourceLocation: ObjectID]())
    for part in parts {
      for (location, column) in part.names.columns { columns[location] = [part.origin(of: column)] }
      for (location, all) in part.names.stars { columns[location] = all.map(part.origin) }
      for reference in part.analyzer.names.references { objects[reference.location] = reference.id }
    }
    self.columns = columns.filter { $0.key >= 0 }.sorted { $0.key < $1.key }.flatMap(\.value)
    self.objects = objects.sorted { $0.key < $1.key }.map(\.value)
    joinColumnCounts = Set(parts.map(\.names.joinColumnCount))
    rowFields = Set(parts.flatMap(\.names.rowFields))
  }
}

/// A body, split into statements that the parser takes: SELECT stands for RETURN, which has the same length.
private struct BodyText {
  private let edit: TextEdit
  private let parts: [(range: Range<Int>, head: String)]

  init(_ body: String) {
    edit = TextEdit(body)
    var tokens = edit.tokens(from: 0)[...]
    if tokens.first?.text.lowercased() == "begin" { tokens = tokens.dropFirst(2).dropLast() }
    parts = tokens.split { $0.text == ";" && $0.depth == 0 }.map { part in
      let (first, end) = (part[part.startIndex], part[part.endIndex - 1].range.upperBound)
      return first.text.lowercased() == "return"
        ? (first.range.upperBound..<end, "SELECT") : (first.range.lowerBound..<end, "")
    }
  }

  var statements: [String] { parts.map { $0.head + String(decoding: edit.bytes[$0.range], as: UTF8.self) } }

  func replacingStatements(with statements: [String]) -> String {
    var bytes = edit.bytes
    for (part, statement) in zip(parts, statements).reversed() {
      bytes.replaceSubrange(part.range, with: statement.utf8.dropFirst(part.head.utf8.count))
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}

extension Planner {
  /// The new function with the names in its body resolved for good. See `StoredBody`.
  package func bindingBody(of function: FunctionDefinition) throws(SQLError) -> FunctionDefinition {
    guard !function.inputs.contains(where: \.type.isPolymorphic) else {
      throw SQLError(.invalidFunctionDefinition, "the function has polymorphic arguments")
    }
    func analyze(_ statement: String, into whole: Analyzer) throws(SQLError) {
      for part in try analyzers(of: statement, in: function) { whole.addNames(of: part) }
    }
    let text = BodyText(function.body)
    var bound = function
    bound.body = text.replacingStatements(
      with: try text.statements.map { (written) throws(SQLError) in
        let statement = try resolvingLiterals(in: written, analyze)
        let analyzer = Analyzer(planner: self, text: nil, notesNames: true)
        try analyze(statement, into: analyzer)
        return try replacingNames(in: statement, analyzer, qualifiedName)
      })
    bound.bodyObjects = []
    let own = image.functionNames[function.key]
    // REINDEX may give an index another id.
    bound.bodyObjects = try StoredBody(bound, self).objects.filter {
      $0 != own && image.indexes[$0] == nil
        && (image.relation($0) != nil || image.functions[$0] != nil || image.types[$0] != nil)
    }.sorted()
    return bound
  }

  fileprivate func analyzers(of text: String, in function: FunctionDefinition) throws(SQLError) -> [Analyzer] {
    guard let statement = try parse(text).first?.statement else { return [] }
    let names = function.inputs.enumerated().flatMap { slot, input in
      ["$\(slot + 1)", input.name].map { Program.Name($0, label: function.name, slot: slot) }
    }
    var variables = RoutineVariables(names, function.inputs.map { image.resolved($0.type) })
    variables.isBound = function.isBound
    let found = BodyAnalyzers()
    // Each analyzer refers to the list through its planner.
    defer { found.all = [] }
    var planner = self
    (planner.session.variables, planner.session.ignoresPolicies, planner.bodyAnalyzers) = (variables, true, found)
    _ = try planner.checking.analyze(statement, text: text)
    for write in [statement] + (statement.with?.tables.map(\.statement) ?? []) {
      guard let name = write.writtenRelation, let analyzer = found.all.last,
        case .relation(let relation)? = try analyzer.findRelation(name)
      else { continue }
      analyzer.resolvedNames?.relations.append(
        .init(id: relation.id, location: name.location, hasAlias: write.hasTargetAlias))
    }
    return found.all
  }
}

extension Analyzer {
  /// Takes what is needed to rewrite the text from another analyzer of the same text.
  fileprivate func addNames(of other: Analyzer) {
    let names = other.names
    resolvedNames?.relations += names.relations
    resolvedNames?.routines.merge(names.routines) { $1 }
    resolvedNames?.literals += names.literals
    resolvedNames?.types.merge(names.types) { $1 }
    resolvedNames?.rowTypes.merge(names.rowTypes) { $1 }
    resolvedNames?.collations.merge(names.collations) { $1 }
  }
}

extension Statement {
  fileprivate var hasTargetAlias: Bool {
    switch self {
    case .insert(let insert): insert.alias != nil
    case .update(let update): update.alias != nil
    case .delete(let delete): delete.alias != nil
    case .merge(let merge): merge.alias != nil
    default: false
    }
  }
}
