import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension Planner {
  /// The function that a value of `regproc` or `regprocedure` names.
  ///
  /// - Throws: 42883 if there is no such function, 42725 if a name alone means several.
  package func functionOID(named text: String, as type: SQLType) throws(SQLError) -> UInt32 {
    if case .routine(.drop(let references, _, _))? = try? parse("DROP ROUTINE " + text).first?.statement,
      let function = try? routine(references[0])
    {
      return function.id.rawValue
    }
    let (name, arguments) = try Self.parts(text)
    let found = SystemFunctions.functions(named: name).filter { arguments == nil || $0.arguments == arguments }
    guard let function = found.first, type.oid == SQLType.regproc.oid || arguments != nil else {
      throw SQLError(.undefinedFunction, "function \"\(text)\" does not exist")
    }
    guard found.count == 1 else {
      throw SQLError(.ambiguousFunction, "more than one function named \"\(text)\"")
    }
    return function.oid
  }

  /// The schemas that a value of `regtype`, `regconfig`, `regproc` or `regprocedure` names, also for its arguments; none for other types.
  func schemas(namedIn text: String, as type: SQLType) -> [String] {
    guard text.contains(".") else { return [] }
    var names: [[String]] = []
    if type.oid == SQLType.regtype.oid || type.oid == SQLType.regconfig.oid {
      names = [(try? RelationNames.parts(text)) ?? []]
    } else if [SQLType.regproc.oid, SQLType.regprocedure.oid].contains(type.oid),
      case .routine(.drop(let references, _, _))? = try? parse("DROP ROUTINE " + text).first?.statement
    {
      names = [references[0].name] + (references[0].types ?? []).map(\.name)
    }
    return names.compactMap { $0.dropLast().last }
  }

  /// Throws 42501 unless the session's role may use these schemas.
  package func checkSchemas(namedIn text: String, as type: SQLType) throws(SQLError) {
    for name in schemas(namedIn: text, as: type) { try names.checkUsage(of: image.schema(named: name)) }
  }

  private static func parts(_ text: String) throws(SQLError) -> (name: String, arguments: [UInt32]?) {
    guard let open = text.firstIndex(of: "("), text.last == ")" else { return (try plainName(text), nil) }
    var arguments: [UInt32] = []
    for word in text[text.index(after: open)...].dropLast().split(separator: ",") {
      let name = String(word.drop { $0 == " " })
      guard let type = SQLType.named(name) else {
        throw SQLError(.undefinedObject, "type \"\(name)\" does not exist")
      }
      arguments.append(type.oid)
    }
    return (try plainName(String(text[..<open])), arguments)
  }

  /// The name without its schema.
  private static func plainName(_ text: String) throws(SQLError) -> String {
    let parts = try RelationNames.parts(text)
    guard parts.count == 1 || parts[parts.count - 2] == "pg_catalog" else {
      throw SQLError(.undefinedFunction, "function \"\(text)\" does not exist")
    }
    return parts[parts.count - 1]
  }

  package func routine(_ reference: RoutineStatement.Reference) throws(SQLError) -> FunctionDefinition {
    let types = try reference.types?.map { (type) throws(SQLError) in try routineType(type) }
    func fits(_ arguments: [FunctionDefinition.Argument], _ level: UInt32) -> Bool {
      types?.elementsEqual(arguments) {
        ($0.oid == $1.type.oid || level < StoredGeneration.transactionIDs && $0.withoutXid8.oid == $1.type.oid)
          && $0.rowRelation == $1.type.rowRelation
      } ?? true
    }
    let analyzer = Analyzer(planner: self, text: nil)
    let stored =
      reference.name.dropLast() + [
        FunctionDefinition.prefix(of: reference.kind) + (reference.name.last ?? "")
      ]
    let found = (reference.kind == "cast" ? analyzer.casts : analyzer.expressions.routines(named: Array(stored))).filter
    {
      fits($0.inputs, $0.level) || $0.isProcedure && fits($0.arguments, $0.level)
    }
    let name =
      reference.name.joined(separator: ".") + (types.map { "(\($0.map(\.displayName).joined(separator: ", ")))" } ?? "")
    guard let function = found.first else {
      let state: SQLState =
        ["cast", "collation", FunctionDefinition.searchKind].contains(reference.kind)
        ? .undefinedObject : .undefinedFunction
      throw SQLError(state, "\(reference.kind) \(name) does not exist")
    }
    guard found.count == 1 else {
      throw SQLError(
        .ambiguousFunction, "\(reference.kind) name \"\(name)\" is not unique", hint: "Add the types of its arguments.")
    }
    guard
      ["routine", function.traits["kind"] ?? "function"].contains(reference.kind)
        || function.isMySQL && reference.kind == (function.isProcedure ? "procedure" : "function")
        || function.isAggregate && reference.kind == "function"
    else {
      throw SQLError(.wrongObjectType, "\(name) is not a \(reference.kind)")
    }
    return function
  }

  /// The type of a parameter, result or variable, as a function's definition has it.
  package func routineType(_ name: TypeName, text: String? = nil) throws(SQLError) -> SQLType {
    let analyzer = Analyzer(planner: self, text: text)
    let words = name.name.dropLast(name.isOfColumn ? 1 : 0)
    if !name.isOfColumn, let type = SQLType.named(words.last ?? ""), type.category == .pseudo, name.arrayDimensions == 0
    {
      return type
    }
    let relation = RelationName(schema: words.dropLast().last, name: words.last ?? "", location: name.location)
    guard name.isOfColumn || SQLType.named(relation.name) == nil,
      case .relation(let found)? = try analyzer.findRelation(relation), let row = image.rowType(of: found.id)
    else {
      if name.isOfColumn { throw analyzer.noRelation(relation) }
      return try analyzer.typing.type(name)
    }
    guard name.isOfColumn else {
      return (name.arrayDimensions > 0 ? SQLType.recordArray : .record).with(
        modifier: Int32(clamping: found.id.rawValue))
    }
    guard let column = row.composite?.attributes.first(where: { $0.name == name.name.last }) else {
      throw SQLError.missingColumn(name.name.last ?? "", of: relation.name)
    }
    return column.type
  }
}
