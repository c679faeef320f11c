import Metadata
import SQLTree
import SQLTypes

/// Functions by name, as `regproc` reads and prints them, or with argument types, as `regprocedure` does.
package enum FunctionNames {
  /// - Throws: 42883 if there is no such function, 42725 if a name alone means several.
  package static func oid(_ text: String, as type: SQLType, _ names: SessionNames, parse: @escaping Planner.Parse)
    throws(SQLError) -> UInt32
  {
    if case .routine(.drop(let references, _, _))? = try? parse("DROP ROUTINE " + text).first?.statement,
      let function = try? Planner(image: names.image, session: names.session, functions: .planning, parse: parse)
        .routine(references[0])
    {
      return function.id.rawValue
    }
    let (name, arguments) = try parts(text)
    let found = SystemFunctions.functions(named: name).filter { arguments == nil || $0.arguments == arguments }
    guard let function = found.first, type.oid == SQLType.regproc.oid || arguments != nil else {
      throw SQLError(.undefinedFunction, "function \"\(text)\" does not exist")
    }
    guard found.count == 1 else {
      throw SQLError(.ambiguousFunction, "more than one function named \"\(text)\"")
    }
    return function.oid
  }

  /// nil if there is no such function.
  package static func name(_ oid: UInt32, as type: SQLType, _ names: SessionNames) -> String? {
    if let function = names.routine(oid) {
      return names.name(of: function)
        + (type == .regproc ? "" : "(\(function.inputs.map { names.name(ofType: $0.type) }.joined(separator: ",")))")
    }
    guard let function = SystemFunctions.function(oid: oid) else { return nil }
    if type.oid == SQLType.regprocedure.oid { return function.signature }
    // With its schema if the name alone does not find it.
    let isUnique = SystemFunctions.functions(named: function.name).count == 1
    return (isUnique ? "" : "pg_catalog.") + Quoting.name(function.name)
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
}
