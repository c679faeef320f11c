import CatalogLists
import SQLTypes

/// A row of `pg_proc`.
package struct SystemFunction: Sendable {
  package var oid: UInt32
  package var name: String
  package var arguments: [UInt32]
  package var result: UInt32
  package var kind = FunctionKind.function
  package var isStrict = true
  package var volatility = Volatility.immutable

  package init(
    oid: UInt32, name: String, arguments: [UInt32], result: UInt32, kind: FunctionKind = FunctionKind.function,
    isStrict: Bool = true, volatility: Volatility = Volatility.immutable
  ) {
    (self.oid, self.name, self.arguments) = (oid, name, arguments)
    (self.result, self.kind, self.isStrict) = (result, kind, isStrict)
    self.volatility = volatility
  }

  /// As printed by `regprocedure`: `array_in(cstring,oid,integer)`.
  var signature: String {
    let types = arguments.map { TypeTable.entry(oid: $0)?.displayName ?? "???" }
    return "\(Quoting.name(name))(\(types.joined(separator: ",")))"
  }
}

/// The functions of `pg_proc`: those that statements can call, numbered in the order of their tables, and those that
/// read and write types, with PostgreSQL's oids.
package enum SystemFunctions {
  /// `plpgsql_call_handler`.
  package static let handlerOID: UInt32 = 13_601

  package static let all: [SystemFunction] =
    TypeFunctions.functions + callable.filter { own in !TypeFunctions.functions.contains { $0.name == own.name } }
    + [SystemFunction(oid: handlerOID, name: "plpgsql_call_handler", arguments: [], result: SQLType.void.oid)]

  package static func function(oid: UInt32) -> SystemFunction? { byOID[oid] }

  /// All functions with this name.
  package static func functions(named name: String) -> [SystemFunction] { byName[name] ?? [] }

  private static let byOID = Dictionary(all.map { ($0.oid, $0) }, uniquingKeysWith: { first, _ in first })
  private static let byName = Dictionary(grouping: all, by: \.name)

  private static let callable: [SystemFunction] = FunctionCatalog.planning.functions.filter {
    // The others are called by the planner only.
    $0.kind != .infixOperator && $0.kind != .prefixOperator && !$0.name.hasPrefix("pg_catalog_")
  }.enumerated().map { number, function in
    SystemFunction(
      oid: UInt32(5000 + number), name: function.name, arguments: function.argumentTypes.map(\.oid),
      result: function.resultType.oid, kind: function.kind, isStrict: function.isStrict,
      volatility: function.volatility)
  }
}

/// The functions of a type: `pg_type.typinput` and the following columns. 0 stands for none.
package struct TypeFunctions: Sendable {
  package var input: UInt32 = 0
  package var output: UInt32 = 0
  package var receive: UInt32 = 0
  package var send: UInt32 = 0
  package var modifierInput: UInt32 = 0
  package var modifierOutput: UInt32 = 0

  package static func of(_ type: TypeEntry) -> TypeFunctions {
    switch type.typtype {
    case "e": return enumeration
    case "c": return byType["record"] ?? TypeFunctions()
    case "d": return domain
    case "r": return byType["int4range"] ?? TypeFunctions()
    case "m": return byType["int4multirange"] ?? TypeFunctions()
    default: return byType[type.name] ?? (type.category == .array ? byType["_text"] : nil) ?? TypeFunctions()
    }
  }

  /// Of composite types, among them the rows of tables.
  package static let record = byType["record"] ?? TypeFunctions()
  private static let enumeration = TypeFunctions(input: 3506, output: 3507, receive: 3532, send: 3533)
  private static let domain = TypeFunctions(input: 2597, output: 47, receive: 2598, send: 2415)

  /// The functions of the supported types, without repetition.
  static let functions: [SystemFunction] = {
    var seen: Set<UInt32> = []
    return entries.flatMap(\.functions).filter {
      !($0.arguments + [$0.result]).contains(0) && seen.insert($0.oid).inserted
    }
  }()

  private static let byType = Dictionary(
    entries.map { ($0.type, $0.ids) }, uniquingKeysWith: { first, _ in first })

  private static let entries: [(type: String, ids: TypeFunctions, functions: [SystemFunction])] =
    (TypeFunctionList.text + "\nanyenum 3506:enum_in:2 3507:enum_out:1 3532:enum_recv:2 3533:enum_send:1 - -"
    + "\nany 2597:domain_in:3 - 2598:domain_recv:3 - - -")
    .split(separator: "\n").map(entry)

  private static func entry(_ line: Substring) -> (String, TypeFunctions, [SystemFunction]) {
    let words = line.split(separator: " ")
    let type = TypeTable.entry(name: String(words[0]))?.oid ?? 0
    let functions = words[1...].enumerated().map { place, word -> SystemFunction? in
      let parts = word.split(separator: ":")
      guard parts.count == 3, let oid = UInt32(parts[0]), let count = Int(parts[2]) else { return nil }
      let (arguments, result) = shape(place, type, count)
      return SystemFunction(oid: oid, name: String(parts[1]), arguments: arguments, result: result)
    }
    let ids = functions.map { $0?.oid ?? 0 }
    return (
      String(words[0]),
      TypeFunctions(
        input: ids[0], output: ids[1], receive: ids[2], send: ids[3], modifierInput: ids[4], modifierOutput: ids[5]),
      functions.compactMap { $0 }
    )
  }

  /// The argument types and the result of the function at this place of a line.
  private static func shape(_ place: Int, _ type: UInt32, _ count: Int) -> ([UInt32], UInt32) {
    let element = [SQLType.oid.oid, SQLType.int4.oid].prefix(count - 1)
    return switch place {
    case 0: ([SQLType.cstring.oid] + element, type)
    case 1: ([type], SQLType.cstring.oid)
    case 2: ([internalType] + element, type)
    case 3: ([type], SQLType.bytea.oid)
    case 4: ([cstringArray], SQLType.int4.oid)
    default: ([SQLType.int4.oid], SQLType.cstring.oid)
    }
  }

  private static let internalType: UInt32 = 2281
  private static let cstringArray: UInt32 = 1263
}
