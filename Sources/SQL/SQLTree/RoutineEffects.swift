/// What a routine's body, a statement or an expression names, read from its syntax tree. It does not include the effects of what it
/// calls. Names are resolved only when the SQL runs, so each one may stand for any object that has it.
package struct RoutineEffects: Sendable {
  package struct Name: Hashable, Sendable {
    package var schema: String?
    package var name: String

    /// Stands for a name that dynamic SQL computes.
    package static let computed = Name(name: "_kunlog_computed")
  }

  /// The tables and views that it reads or writes.
  package private(set) var relations: Set<Name> = []
  /// Also those whose rows it locks.
  package private(set) var writtenRelations: Set<Name> = []
  /// Also procedures, and keywords such as `current_user`.
  package private(set) var functions: Set<Name> = []
  package internal(set) var callsProcedure = false
  package private(set) var operators: Set<String> = []
  /// The names of columns, fields and variables, in lower case.
  package private(set) var columns: Set<String> = []
  /// Whether `*` or NATURAL reads columns without naming them.
  package private(set) var readsUnnamedColumns = false
  /// MySQL's user variables, in lower case and with their `@`.
  package internal(set) var variables: Set<String> = []
  package internal(set) var assignedVariables: Set<String> = []
  /// The settings that it reads by name, in lower case; nil if it computes a name.
  package private(set) var readSettings: Set<String>? = []
  /// The settings that it changes by a constant name.
  package private(set) var changedSettings: Set<String> = []
  /// RAISE or NOTIFY.
  package internal(set) var sendsMessages = false
  package internal(set) var readsDiagnostics = false
  package private(set) var hasCommonTables = false
  /// Whether it may use tables that it does not name: it has dynamic SQL, or a statement such as SET, TRUNCATE or other DDL.
  package internal(set) var runsUnknownSQL = false
  /// Whether it may also call functions that it does not name.
  package private(set) var hidesCalls = false

  package init() {}

  package init(_ statement: Statement) { add(.statement(statement)) }

  /// The effects of SQL that cannot be read.
  package static var unknown: RoutineEffects {
    var effects = RoutineEffects()
    effects.addHiddenCalls()
    return effects
  }

  package func calls(_ function: String) -> Bool { functions.contains { $0.name == function } }

  package var readsSettings: Bool { readSettings?.isEmpty != true }

  mutating func addHiddenCalls() { (runsUnknownSQL, hidesCalls, readSettings) = (true, true, nil) }

  /// Treats each name that has a part of `Name.computed` as unknown.
  mutating func generalizeComputedNames() {
    func isComputed(_ text: String?) -> Bool { text?.contains(Name.computed.name) == true }
    func general(_ name: Name) -> Name {
      isComputed(name.name) ? .computed : Name(schema: isComputed(name.schema) ? nil : name.schema, name: name.name)
    }
    (relations, functions) = (Set(relations.map(general)), Set(functions.map(general)))
    if functions.contains(.computed) { addHiddenCalls() }
    if readSettings?.contains(where: isComputed) == true { readSettings = nil }
  }

  mutating func add(function name: QualifiedName) {
    guard let last = name.last else { return }
    functions.insert(Name(schema: name.dropLast().last, name: last))
  }

  /// Where a node stands.
  private struct Place {
    var commonTables: Set<String> = []
    /// Whether the tables of FROM are locked or written.
    var isWritten = false
  }

  /// It does not recurse, because trees can be deep.
  mutating func add(_ root: SyntaxNode) {
    var pending = [(root, Place())]
    while let (node, outer) = pending.popLast() {
      var place = outer
      if let with = node.with {
        hasCommonTables = true
        if with.isRecursive { place.commonTables.formUnion(with.tables.map(\.name)) }
        for table in with.tables {
          pending.append((.statement(table.statement), Place(commonTables: place.commonTables)))
          place.commonTables.insert(table.name)
        }
      }
      switch node {
      case .statement(let statement):
        add(statement)
        place.isWritten = statement.mayWriteJoinedTables
      case .query(let query): place.isWritten = place.isWritten || !query.locking.isEmpty
      case .from(.table(let table, _)) where table.schema != nil || !place.commonTables.contains(table.name):
        add(table, isWritten: place.isWritten)
      case .from(.join(let join)):
        columns.formUnion(join.using.map { $0.lowercased() })
        if join.isNatural { readsUnnamedColumns = true }
      case .from: break
      case .expression(let expression):
        add(expression)
        place.isWritten = false
      }
      pending += node.children.map { ($0, place) }
    }
  }

  private mutating func add(_ table: RelationName, isWritten: Bool) {
    let name = Name(schema: table.schema, name: table.name)
    relations.insert(name)
    if isWritten { writtenRelations.insert(name) }
  }

  private mutating func add(_ statement: Statement) {
    if let table = statement.writtenRelation { add(table, isWritten: true) }
    switch statement {
    case .select, .insert, .update, .delete, .merge: return
    case .call: return callsProcedure = true
    case .notify: return sendsMessages = true
    case .set(let name, _, _), .reset(let name): changedSettings.insert(name.lowercased())
    case .show(let name): readSettings?.insert(name.lowercased())
    case .block, .createTableAs, .refresh, .copy, .execute, .cursor: addHiddenCalls()
    default: break
    }
    runsUnknownSQL = true
  }

  private mutating func add(_ expression: Expression) {
    switch expression {
    case .column(let name, let isStar, _):
      columns.formUnion(name.map { $0.lowercased() })
      if isStar { readsUnnamedColumns = true }
    case .indirection(_, let steps, _):
      for case .field(let name) in steps { columns.insert(name.lowercased()) }
      if steps.contains(.star) { readsUnnamedColumns = true }
    case .sqlValue(let keyword, _, _): add(function: [keyword])
    case .function(let call): add(call)
    case .binary(let name, _, _, _), .quantified(let name, _, _, _, _): operators.formUnion(name.suffix(1))
    case .subquery(let subquery): operators.formUnion(subquery.comparison?.operatorName.suffix(1) ?? [])
    case .distinct, .nullIf, .inList, .caseWhen(_?, _, _, _): operators.formUnion(["=", "<>"])
    case .between: operators.formUnion(["<", "<=", ">", ">="])
    case .like: operators.formUnion(["~~", "!~~", "~~*", "!~~*", "~", "!~"])
    default: break
    }
  }

  private mutating func add(_ call: FunctionCall) {
    add(function: call.name)
    let first = call.arguments.first?.constantText?.lowercased()
    switch call.name.last {
    case "current_setting": if let first { readSettings?.insert(first) } else { readSettings = nil }
    case "set_config": if let first { changedSettings.insert(first) }
    case "_assign", "_reassign": if let first { assignedVariables.insert(first) }
    default: break
    }
  }
}

extension Statement {
  /// MySQL's UPDATE and DELETE over several tables.
  fileprivate var mayWriteJoinedTables: Bool {
    switch self {
    case .update(let update): update.mysql != nil
    case .delete(let delete): delete.mysql != nil
    default: false
    }
  }
}

extension Expression {
  /// The text of a string literal, even behind a cast.
  var constantText: String? {
    switch self {
    case .constant(.string(let text), _), .cast(.constant(.string(let text), _), _, _): text
    default: nil
    }
  }
}
