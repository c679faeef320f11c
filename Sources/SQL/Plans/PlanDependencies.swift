import Metadata
import SQLTree
import SQLTypes

/// The catalog objects that a plan depends on, as they were at planning time.
package struct PlanDependencies: Sendable, Hashable {
  /// Versions of the tables used, including partitions, by id.
  package var tables: [ObjectID: UInt64] = [:]
  /// Their indexes: conditions are written for them.
  package var tableIndexes: [ObjectID: [ObjectID]] = [:]
  /// Their options, which change without a new version.
  package var tableOptions: [ObjectID: [String: String]] = [:]
  /// Direct partitions of the partitioned tables used.
  package var partitions: [ObjectID: [ObjectID]] = [:]
  /// A higher feature level may choose other functions.
  var featureLevel: UInt32?
  /// See `ModeEffects`.
  package var modes: SessionModes = []
  /// nil if the plan holds for any.
  package var mysqlSettings: MySQLSettings?
  /// Routes.
  package var tablets: [TabletID: TabletDefinition] = [:]
  package var views: [ObjectID: ViewDefinition] = [:]
  /// Whether the materialized views that it reads have been filled.
  package var isPopulated: [ObjectID: Bool] = [:]
  package var sequences: Set<ObjectID> = []
  /// Those of them from which it takes values.
  package var advancedSequences: Set<ObjectID> = []
  /// Indexes that ON CONFLICT uses.
  package var indexes: [ObjectID: IndexDefinition] = [:]
  /// Versions of types that users have defined.
  package var types: [ObjectID: UInt64] = [:]
  /// How names were resolved; nil: no such relation existed, and a later schema of the search path was used.
  package var names: [RelationKey: ObjectID?] = [:]
  /// Whether it reads a system table that a new schema `mysql` could hide.
  package var lacksMySQLSchema = false
  /// The names by which it has found the oids of schemas and roles.
  package var registered: [ObjectID: String] = [:]
  /// What roles must be allowed for the plan to run.
  package var access: [RequiredAccess] = []
  /// For the estimate of a split.
  package var uses: [TableUse] = []
  /// Whether it reads a table that an earlier part changes. It must take its snapshot before that write, which may wait.
  package var readsChangedTables = false
  /// Whether the statement is of MySQL's dialect.
  package var isMySQL = false
  /// Whether a value is padded or rounded to a scale that the plan does not know, such as a decimal parameter's.
  package var needsUnknownScale = false
  /// Whether the plan would be better with the parameters' values in their place.
  package var needsLiterals = false
  /// Whether the result of some arithmetic would be unsigned if a parameter were.
  package var needsSignedParameters = false
  /// Whether a parameter is itself a scale, as in `round(price, ?)`.
  package var roundsByParameter = false
  /// Whether it reads `mysql.user`, which not every role may.
  package var readsMySQLUsers = false
  package var readsMySQLSystemViews = false

  /// Triggers, policies and options, by their relations.
  package var attachments: [ObjectID: [Attachment]] = [:]
  /// All routines of each name that is called, those that were chosen, and the privileges on them.
  package var functions: [ExactText: [FunctionDefinition]] = [:]
  package var called: Set<ObjectID> = []
  /// Whether one of them is not inlined.
  package var runsRoutines = false
  /// Whether one of those is STABLE.
  package var runsStableRoutines = false
  /// Whether it may call `current_setting`, itself or in one of those.
  package var readsSettings = false
  /// Whether it calls `statement_timestamp`, which the runs of a batch would share.
  package var readsStatementTime = false
  /// See `ValueDomains.request`.
  package var needsDomains = false
  /// Whether a polymorphic routine gets a value of a domain, or the length of a domain pads a printed field or element.
  package var passesDomain = false
  /// Whether `pg_typeof` gets a value of a domain.
  package var showsDomain = false
  /// See `TransactionIDs`.
  package var (readsXmin, needsTransactionIDs) = (false, false)
  /// The relations of which an aggregate may compare several rows' `xmin`.
  package var aggregatedXmins: Set<Int> = []
  /// See `ValueDomains.noteElements`.
  package var arraysOfDomainArrays: Set<SourceLocation> = []
  package var clockLiteral: ClockLiteral?
  /// Those that are VOLATILE, and the VOLATILE ones that the others may call.
  package var volatileRoutines: Set<ObjectID> = []
  /// The schemas of the objects that the statement names itself. Its role needs USAGE on them.
  package var namedSchemas: Set<ObjectID> = []
  package var grants: [ObjectID: [PrivilegeGrant]] = [:]
  /// With row security: the user that the plan is for, the roles that policies were chosen for, and a table that they hold for.
  package var user: String?
  package var roles: [ObjectID: RoleStanding] = [:]
  package var securedTable: String?
  /// The tables that it reads through a policy whose answer may depend on rows, of that table or of others.
  package var filteredByRows: Set<ObjectID> = []
  /// Within a routine: the indexes of `RoutineVariables.places` that it reads.
  package var variables: Set<Int> = []

  package init() {}

  /// The same with the indexes of the tables.
  package func withIndexes(in image: Image) -> PlanDependencies {
    var all = self
    all.featureLevel = image.featureLevel
    for table in tables.keys {
      all.tableIndexes[table] = image.indexesOfTable[table] ?? []
      all.tableOptions[table] = image.tables[table]?.options
    }
    for id in Array(tables.keys) + views.keys { all.attachments[id] = image.attachments[id] ?? [] }
    return all
  }

  /// Why the plan must not run: its result would differ from PostgreSQL's. A view with it can still be dumped and restored.
  package var refusal: SQLError? {
    if needsTransactionIDs || !aggregatedXmins.isEmpty {
      return SQLError(
        .featureNotSupported, "using xmin as a transaction ID is not supported",
        detail: "xmin is a hash of the row's values. You can test whether it equals an earlier xmin of the same row.",
        hint: "Store pg_current_xact_id() or a timestamp in a column.")
    }
    guard !arraysOfDomainArrays.isEmpty else { return nil }
    return SQLError(
      .featureNotSupported, "an array of a domain over an array is not supported",
      hint: "Cast the elements to the domain's base type to get a multidimensional array.")
  }

  /// Adds those of another plan for the same image.
  package mutating func formUnion(_ other: PlanDependencies) {
    func merge<Key, Value>(_ path: WritableKeyPath<PlanDependencies, [Key: Value]>) {
      self[keyPath: path].merge(other[keyPath: path]) { own, _ in own }
    }
    modes.formUnion(other.modes)
    featureLevel = featureLevel ?? other.featureLevel
    needsTransactionIDs = needsTransactionIDs || other.needsTransactionIDs || !other.aggregatedXmins.isEmpty
    arraysOfDomainArrays.formUnion(other.arraysOfDomainArrays)
    needsDomains = needsDomains || other.needsDomains
    mysqlSettings = mysqlSettings ?? other.mysqlSettings
    clockLiteral = clockLiteral ?? other.clockLiteral
    merge(\.tables)
    merge(\.tableIndexes)
    merge(\.tableOptions)
    merge(\.partitions)
    merge(\.tablets)
    merge(\.views)
    merge(\.isPopulated)
    merge(\.indexes)
    merge(\.types)
    merge(\.names)
    merge(\.registered)
    merge(\.attachments)
    merge(\.functions)
    merge(\.grants)
    merge(\.roles)
    for path in [
      \Self.sequences, \.advancedSequences, \.called, \.volatileRoutines, \.namedSchemas, \.filteredByRows,
    ] {
      self[keyPath: path].formUnion(other[keyPath: path])
    }
    for path in [
      \Self.isMySQL, \.readsMySQLUsers, \.lacksMySQLSchema, \.runsRoutines, \.runsStableRoutines, \.readsSettings,
    ]
    where other[keyPath: path] {
      self[keyPath: path] = true
    }
    access += other.access
    let lastNumber = uses.flatMap(\.joined.values).max() ?? 0
    for var use in other.uses {
      use.joined = use.joined.mapValues { $0 + lastNumber }
      uses.append(use)
    }
    variables.formUnion(other.variables)
    (user, securedTable) = (user ?? other.user, securedTable ?? other.securedTable)
  }

  /// Notes a call that is not inlined.
  package mutating func runs(_ function: FunctionDefinition, in graph: CallGraph) {
    runsRoutines = true
    if function.volatility == .stable { runsStableRoutines = true }
    for reached in graph.functions(reachedFrom: function) {
      functions[reached.name] = graph.image.functions(named: reached.name)
      if graph.readsSettings(reached) { readsSettings = true }
      // Dynamic SQL may call a VOLATILE function.
      if reached.volatility == .volatile || reached.volatility == .stable && graph.effects(of: reached).hidesCalls {
        volatileRoutines.insert(reached.id)
      }
    }
  }

  /// Whether all of these are unchanged in the image.
  package func hold(in image: Image) -> Bool {
    guard featureLevel ?? image.featureLevel == image.featureLevel,
      attachments.allSatisfy({ image.attachments[$0.key] ?? [] == $0.value }),
      functions.allSatisfy({ image.functions(named: $0.key.text) == $0.value }),
      grants.allSatisfy({ image.grants[$0.key] ?? [] == $0.value }),
      roles.allSatisfy({ RoleStanding($0.key, image) == $0.value })
    else { return false }
    return tables.allSatisfy { image.tables[$0.key]?.version == $0.value }
      && tableIndexes.allSatisfy { (image.indexesOfTable[$0.key] ?? []) == $0.value }
      && tableOptions.allSatisfy { image.tables[$0.key]?.options == $0.value }
      && partitions.allSatisfy { (image.partitionsOfTable[$0.key] ?? []) == $0.value }
      && tablets.allSatisfy { image.tablets[$0.key] == $0.value }
      && views.allSatisfy { image.views[$0.key] == $0.value }
      && isPopulated.allSatisfy { image.materializedViews[$0.key]?.isPopulated == $0.value }
      && sequences.allSatisfy { image.sequences[$0] != nil }
      && types.allSatisfy { image.versions[$0.key] == $0.value }
      && indexes.allSatisfy { image.indexes[$0.key] == $0.value }
      && registered.allSatisfy { image.schemas[$0.key]?.name ?? image.roles[$0.key]?.name == $0.value }
      && (!lacksMySQLSchema || image.schema(named: "mysql") == nil)
      && names.allSatisfy { image.relationNames[$0.key] == $0.value }
  }
}

/// What decides which policies hold for a role.
package struct RoleStanding: Sendable, Hashable {
  package var roles: Set<ObjectID>
  package var bypasses: Bool

  package init(_ role: ObjectID, _ image: Image) {
    roles = Set(image.inheritedRoles(of: role))
    bypasses =
      image.roles[role]?.isSuperuser == true || image.properties(of: role).contains(.role(.bypassesRowSecurity))
  }

  package func isBound(by table: TableDefinition, _ image: Image) -> Bool {
    !bypasses && (!roles.contains(table.ownerID) || image.properties(of: table.id).contains(.rowSecurity(.forced)))
  }
}
