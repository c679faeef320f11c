import SQLTypes

/// A function or procedure. The row type of a relation is `record` with its id as the modifier: see `Image.resolved`.
package struct FunctionDefinition: Sendable, Hashable {
  package enum Volatility: String, Sendable, Hashable { case immutable, stable, volatile }
  /// As in `pg_proc.proargmodes`.
  package enum Mode: String, Sendable {
    case `in` = "i"
    case out = "o"
    case both = "b"
    case variadic = "v"
    case table = "t"
  }

  package struct Argument: Sendable, Hashable {
    /// Empty: it has no name.
    package var name: String
    package var type: SQLType
    /// SQL text.
    package var defaultExpression: String?
    package var mode = Mode.in

    package var isInput: Bool { mode != .out && mode != .table }
    package var isOutput: Bool { mode != .in && mode != .variadic }
    package init(name: String, type: SQLType, defaultExpression: String? = nil) {
      self.name = name
      self.type = type
      self.defaultExpression = defaultExpression
    }
  }
  package var id: ObjectID
  package var schemaID: ObjectID
  package var name: String
  package var ownerID: ObjectID
  package var arguments: [Argument]
  /// nil: void.
  package var result: SQLType?
  package var returnsSet: Bool
  package var volatility: Volatility
  /// Returns null if any argument is null.
  package var isStrict: Bool
  /// SQL text: one or more statements.
  package var body: String
  /// What only compute nodes read, by the names in function.proto. Since feature level 7.
  package var traits: [String: String] = [:]

  package var isProcedural: Bool { traits["language"] == "plpgsql" || isMySQL }
  /// A stored program of MySQL's dialect: see `MySQLProgram`. Since feature level 17.
  package var isMySQL: Bool { traits["language"] == "mysql" }
  /// The `time_zone` of one of MySQL's events. It is kept as a setting, which dumps have too.
  package var mysqlTimeZone: String {
    get { self[setting: "kunlog.time_zone"] ?? "SYSTEM" }
    set { self[setting: "kunlog.time_zone"] = newValue }
  }
  package var isProcedure: Bool { traits["kind"] == "procedure" }
  /// Its body folds the collected rows: see `Planner.define(aggregate:)`. Since feature level 17.
  package var isAggregate: Bool { traits["kind"] == "aggregate" }
  /// `function`, `procedure` or `aggregate`; since feature level 17 also `operator`, `cast` or `collation`; since 30 `searchKind`.
  package var kind: String { traits["kind"] ?? "function" }
  /// false for the objects that only are kept like functions: see `Planner.define(operator:)`.
  package var isRoutine: Bool { !["operator", "cast", "collation", Self.searchKind].contains(kind) }
  /// The kind of text search configurations. `Image.functions(named:)` finds all of them under this name too.
  package static let searchKind = "text search configuration"
  /// The name of all casts. Their two arguments are the source and the target.
  package static let castName = "cast of"
  /// What stands before the name of an object of this kind, so that it shares no names with functions.
  package static func prefix(of kind: String) -> String { ["collation", searchKind].contains(kind) ? kind + " " : "" }
  /// The name that SQL knows it by.
  package var shownName: String { String(name.unicodeScalars.dropFirst(Self.prefix(of: kind).utf8.count)) }
  /// Of a text search configuration.
  package var searchConfiguration: SearchConfiguration? {
    get { traits["mapping"].map { SearchConfiguration(oid: id.rawValue, mapping: $0) } }
    set { traits["mapping"] = newValue?.mapping }
  }
  /// The library and the symbol of the only function in C that can be declared. Applications use it to make `unaccent` IMMUTABLE.
  package static let unaccentInC = ["$libdir/unaccent", "unaccent_dict"]
  /// Its body is SQL that does the same.
  package var isUnaccentInC: Bool { traits["symbol"] != nil }
  package var isSecurityDefiner: Bool { traits["security"] == "definer" }
  /// Its SET clauses.
  package var settings: [(name: String, value: String)] {
    traits.filter { $0.key.hasPrefix(Self.settingPrefix) }.map { (String($0.dropFirst(Self.settingPrefix.count)), $1) }
      .sorted { $0 < $1 }
  }
  package var inputs: [Argument] { arguments.filter(\.isInput) }
  package var outputs: [Argument] { arguments.filter(\.isOutput) }
  /// The types and relations that its arguments and its result name, and what an aggregate, operator or cast is made of.
  package var typeObjects: [ObjectID] {
    (arguments.map(\.type) + [result ?? .void]).map { $0.rowRelation ?? ObjectID(rawValue: $0.oid) }
      + ["sfunc", "finalfunc", "stype", "function"].compactMap {
        traits[$0].flatMap { UInt32($0) }.map(ObjectID.init(rawValue:))
      }
  }
  package init(
    id: ObjectID, schemaID: ObjectID, name: String, ownerID: ObjectID, arguments: [Argument], result: SQLType?,
    returnsSet: Bool = false, volatility: Volatility = .volatile, isStrict: Bool = false, body: String
  ) {
    self.id = id
    self.schemaID = schemaID
    self.name = name
    self.ownerID = ownerID
    self.arguments = arguments
    self.result = result
    self.returnsSet = returnsSet
    self.volatility = volatility
    self.isStrict = isStrict
    self.body = body
  }

  /// Distinguishes functions of the same name.
  package var key: FunctionKey {
    FunctionKey(
      schemaID: schemaID, name: name,
      argumentTypes: inputs.flatMap { [$0.type.oid] + ($0.type.rowRelation.map { [$0.rawValue] } ?? []) })
  }

  /// `name(integer, text)`.
  package var signature: String { "\(name)(\(inputs.map(\.type.displayName).joined(separator: ", ")))" }
}

/// A function's name within its schema, with its argument types.
package struct FunctionKey: Sendable, Hashable {
  package var schemaID: ObjectID
  package var name: String
  /// Oids.
  package var argumentTypes: [UInt32]
  package init(schemaID: ObjectID, name: String, argumentTypes: [UInt32]) {
    self.schemaID = schemaID
    self.name = name
    self.argumentTypes = argumentTypes
  }
}

extension SQLType {
  /// In a function's definition: the relation whose rows, or arrays of rows, it stands for.
  package var rowRelation: ObjectID? {
    modifier > 0 && (oid == SQLType.record.oid || oid == SQLType.recordArray.oid)
      ? ObjectID(rawValue: UInt32(modifier)) : nil
  }
}

extension Image {
  /// A type of a function's definition as values have it.
  package func resolved(_ type: SQLType) -> SQLType {
    guard let row = type.rowRelation.flatMap(rowType) else { return described(type) }
    return type.oid == row.oid ? row : row.arrayType ?? row
  }

  /// The type of the rows of a table or view.
  package func rowType(of id: ObjectID) -> SQLType? {
    let columns =
      tables[id]?.declaredColumns.map { ($0.name, $0.type) } ?? views[id]?.columns.map { ($0.name, $0.type) }
    return columns.map { .record(of: $0.map { .init(name: $0, type: $1) }, relationOID: id.rawValue) }
  }

  /// In all schemas, by id.
  package func functions(named name: String) -> [FunctionDefinition] {
    functionsOfName[name]?.compactMap { functions[$0] } ?? []
  }
}

extension FunctionDefinition {
  private static let settingPrefix = "set "

  /// Whether the names in its body were resolved when it was created.
  package var isBound: Bool { traits["uses"] != nil }

  /// The relations, functions and types that a bound body names. Setting them marks the body as bound.
  package var bodyObjects: [ObjectID] {
    get { traits["uses"]?.split(separator: " ").compactMap { UInt32($0).map(ObjectID.init(rawValue:)) } ?? [] }
    set { traits["uses"] = newValue.map { String($0.rawValue) }.joined(separator: " ") }
  }

  /// The value of one of its SET clauses.
  package subscript(setting name: String) -> String? {
    get { traits[Self.settingPrefix + name] }
    set { traits[Self.settingPrefix + name] = newValue }
  }
}
