import MySQLValues
import SQLTree

/// What the parser knows within the body of a stored program.
struct ProgramScope {
  typealias Cursor = (name: String, slot: Int, query: Program.SQL, parameters: [Int])

  /// What a block declares; the innermost come last.
  struct Declarations {
    var variables: [Program.Name] = []
    var cursors: [Cursor] = []
    var conditions: [(name: String, value: Program.Condition)] = []
    var labels: [(name: String, isLoop: Bool)] = []
  }

  /// The functions without arguments whose values the session has.
  private static let sessionFunctions = Set(
    "last_insert_id found_rows row_count database schema version connection_id current_user user session_user system_user"
      .split(separator: " " as Character).map { "\($0)()" })

  /// nil for a statement of a client.
  let definition: MySQLProgram?
  var program = Program()
  var declared = Declarations()
  var hasReturn = false
  var fetchesGroupRows = false
  /// The values of the session that the SQL has named since `takeSQL`.
  private var read: [Program.Name] = []

  init(_ definition: MySQLProgram?, mode: MySQLMode) {
    self.definition = definition
    program.mysql = mode
    program.conflict = .variable
    for parameter in definition?.parameters ?? [] {
      declare(parameter.name, parameter.anchor.map { .anchored($0, isRow: false) } ?? .type(parameter.type.encoded))
      if definition?.kind == .function, parameter.mode != "in" { program.isExtended = true }
    }
    if let trigger = definition?.trigger {
      program.variables = ["new", "old"].map { Program.Variable($0) }
      declared.variables = [Program.Name("new", slot: 0), Program.Name("old", slot: 1)].filter {
        $0.slot != ["delete": 0, "insert": 1][trigger.event]
      }
    }
  }

  /// Whether it runs within another statement, so that it cannot commit or send rows.
  var isNested: Bool { definition?.kind == .function || definition?.kind == .trigger }

  mutating func slot(_ name: String, _ type: Program.Declaration? = nil) -> Int {
    var variable = Program.Variable(name)
    variable.declaration = type
    program.variables.append(variable)
    return program.variables.count - 1
  }

  @discardableResult
  mutating func declare(_ name: String, _ type: Program.Declaration) -> Int {
    if case .type = type {} else { program.isExtended = true }
    declared.variables.append(Program.Name(name.lowercased(), slot: slot(name, type)))
    return program.variables.count - 1
  }

  func variable(_ name: String) -> Int? { declared.variables.last { $0.name == name.lowercased() }?.slot }

  func declaration(of name: String) -> Program.Declaration? {
    variable(name).flatMap { program.variables[$0].declaration }
  }

  func cursor(_ name: String) -> Cursor? { declared.cursors.last { $0.name == name.lowercased() } }

  /// The variable that stands for `@name`, `@@name` or `name()`.
  mutating func sessionSlot(_ name: String) -> Int {
    program.variables.firstIndex { $0.name == name && $0.declaration == nil } ?? slot(name)
  }

  /// nil if the session has no such value.
  mutating func sessionValue(_ name: String) -> Expression? {
    guard name.hasPrefix("@") || name.hasPrefix("unset @") || Self.sessionFunctions.contains(name) else { return nil }
    if !read.contains(where: { $0.name == name }) { read.append(Program.Name(name, slot: sessionSlot(name))) }
    return .call("_value", .column([name], isStar: false, location: -1))
  }

  mutating func takeSQL(_ text: String, _ tree: Statement) -> Program.SQL {
    let read = exchange(&self.read, with: [])
    program.sqlCount += 1
    let mode = if case .select(let query) = tree { query.mysql } else { program.mysql }
    // The plan cache knows statements by their texts. None of PostgreSQL's dialect begins with a zero.
    return Program.SQL(
      "\0\(mode?.rawValue ?? 0) \(text)", tree, names: declared.variables + read, number: program.sqlCount - 1,
      sessionSlots: read.map(\.slot))
  }
}

extension Program.SQL {
  /// The form of an expression or SELECT … INTO that also warns about the values that it reads from tables.
  package var withValueWarnings: Program.SQL {
    guard case .select(var query) = tree, let mode = query.mysql?.union(.warns), mode.contains(.assigns) else {
      return self
    }
    query.mysql = mode
    return Program.SQL(
      "\0\(mode.rawValue)\(text.drop { $0 != " " })", .select(query), names: names, number: number,
      sessionSlots: sessionSlots)
  }
}
