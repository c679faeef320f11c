/// Functions and procedures.
struct RoutineTable: ImagePart {
  var functions: PersistentMap<ObjectID, FunctionDefinition> = [:]
  var functionNames: PersistentMap<FunctionKey, ObjectID> = [:]
  var functionsOfName: PersistentMap<String, [ObjectID]> = [:]

  mutating func apply(_ event: FunctionEvent) -> AppliedChange {
    switch event {
    case .created(let function), .replaced(let function):
      remove(function.id)
      for name in function.indexedNames {
        functionsOfName[name] = ((functionsOfName[name] ?? []) + [function.id]).sorted()
      }
      functions[function.id] = function
      functionNames[function.key] = function.id
      return .changed(function.id)
    case .dropped(let id):
      remove(id)
      return .dropped(id)
    }
  }

  private mutating func remove(_ id: ObjectID) {
    guard let old = functions[id] else { return }
    functions[id] = nil
    if functionNames[old.key] == id { functionNames[old.key] = nil }
    for name in old.indexedNames { functionsOfName.remove(at: name) { $0 == id } }
  }

  func removals(since older: Self, in image: Image) -> [Event] {
    functions.removed(since: older.functions).map { Event.function(.dropped($0)) }
  }

  func changes(since older: Self) -> [EventSection] {
    [
      functions.changes(since: older.functions) { old, new in
        [old == nil ? .function(.created(new)) : .function(.replaced(new))]
      }
    ]
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .object(let id) = object, let function = functions[id] else { return [] }
    return [.definition(.function(function))]
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    functions.keys(changedIn: other.functions).map(ObjectIdentity.object)
  }
}

extension FunctionDefinition {
  fileprivate var indexedNames: [String] { kind == Self.searchKind ? [name, kind] : [name] }
}

/// Events about functions (function.proto). Since feature level 3.
package enum FunctionEvent: Sendable, Hashable {
  case created(FunctionDefinition)
  /// The complete new definition, with the same id.
  case replaced(FunctionDefinition)
  case dropped(ObjectID)

  var header: EventHeader {
    switch self {
    case .created(let function) where function.kind == FunctionDefinition.searchKind:
      EventHeader(.functionCreated, since: FeatureLevel.postgreSQL18, concernsTablets: true)
    case .created(let function) where function.isMySQL || function.isAggregate || !function.isRoutine:
      EventHeader(.functionCreated, since: FeatureLevel.textSearch, concernsTablets: true)
    case .created(let function) where !function.traits.isEmpty:
      EventHeader(.functionCreated, since: FeatureLevel.routines, concernsTablets: true)
    case .created: EventHeader(.functionCreated, since: FeatureLevel.coordination, concernsTablets: true)
    case .replaced: EventHeader(.functionReplaced, since: FeatureLevel.coordination, concernsTablets: true)
    case .dropped: EventHeader(.functionDropped, since: FeatureLevel.coordination, concernsTablets: true)
    }
  }

  var effect: EventEffect {
    switch self {
    case .created(let function): .creates(DefinedObject(function))
    case .replaced(let function): .redefines(DefinedObject(function))
    case .dropped(let id): .ends(.object(id))
    }
  }
}

/// Commands about functions (function.proto).
package enum FunctionCommand: Sendable, Hashable {
  /// The definition's id is ignored: the function gets a new one, or keeps that of the replaced one.
  case create(FunctionDefinition, orReplace: Bool)
  /// The whole new definition of the function with its id.
  case alter(FunctionDefinition)
  case drop([ObjectID], isCascade: Bool = false)

  var header: CommandHeader {
    switch self {
    case .alter: CommandHeader(.alterFunction, always: [.compute, .admin])
    case .create: CommandHeader(.createFunction, always: [.compute, .admin])
    case .drop: CommandHeader(.dropFunctions, always: [.compute, .admin])
    }
  }
}
