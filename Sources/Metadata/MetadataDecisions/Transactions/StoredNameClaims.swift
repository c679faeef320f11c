import Metadata
import SQLTypes

/// A rename, a drop, a new overload or a new body of a function checks and rewrites only the stored SQL that it can see. So it
/// conflicts with SQL that is stored concurrently, if that names the object.
struct StoredNameClaims {
  /// The objects whose names get another meaning.
  private(set) var redefined: Set<ObjectID> = []
  /// New stored SQL.
  private var texts: [String] = []
  /// New checks. Only they are rewritten when a function that they call indirectly is replaced.
  private var checks: [String] = []
  /// The new and replaced functions, whose bodies the committed image lacks.
  private var functions: [String: [FunctionDefinition]] = [:]
  /// What the planner has found in new views and bound functions.
  private var dependencies: [ObjectID] = []

  /// The committed objects that one of them redefines, and the other one names. Both must be of the same database.
  func conflicts(with other: StoredNameClaims, in image: Image) -> Set<ObjectID> {
    named(of: other.redefined, in: image).union(other.named(of: redefined, in: image))
  }

  mutating func add(_ event: Event, _ image: Image) {
    switch event {
    case .schemaAltered(let schema):
      if image.schemas[schema.id]?.name != schema.name { redefined.insert(schema.id) }
    case .tableCreated(let table), .tableAltered(let table, _):
      addRelation(table.id, table.name, table.schemaID, image)
      let old = image.tables[table.id]
      if let old, !table.columns.starts(with: old.columns, by: { $0.name == $1.name && $0.type == $1.type }) {
        redefined.insert(table.id)
      }
      let known = old?.storedTexts ?? []
      add(table.storedTexts.filter { !known.contains($0) })
      checks += table.checks.filter { old?.checks.contains($0) != true }.map(\.expression)
    case .columnDefaultChanged(_, _, let text): add([text])
    case .indexCreated(let index), .indexAltered(let index):
      addRelation(index.id, index.name, index.schemaID, image)
      add(index.parts.map(\.expression?.expression) + [index.options.condition?.expression])
    case .sequenceAltered(let sequence): addRelation(sequence.id, sequence.name, sequence.schemaID, image)
    case .viewCreated(let view), .viewReplaced(let view):
      addRelation(view.id, view.name, view.schemaID, image)
      if let old = image.views[view.id], !view.columns.starts(with: old.columns, by: { $0.name == $1.name }) {
        redefined.insert(view.id)
      }
      add([view.query])
      dependencies += view.dependencies
    case .materializedView(.created(let view)):
      add([view.query])
      dependencies += view.dependencies
    case .type(.created(let type)), .type(.altered(let type)):
      if let old = image.types[type.id], !type.keepsNames(of: old) { redefined.insert(type.id) }
      guard case .domain(let domain) = type.kind else { break }
      add([domain.defaultExpression] + domain.constraints.map(\.expression))
    case .function(.created(let function)), .function(.replaced(let function)):
      if image.functions[function.id] != nil { redefined.insert(function.id) }
      redefined.formUnion(image.functions(named: function.name).filter { $0.schemaID == function.schemaID }.map(\.id))
      add(function.arguments.map(\.defaultExpression))
      if function.traits["body"] == "standard" { add([function.body]) }
      dependencies += function.bodyObjects
      functions[function.name, default: []].append(function)
    case .attachment(.set(let attachment)): add(attachment.storedTexts)
    case .tableDropped(let id), .viewDropped(let id), .sequenceDropped(let id), .function(.dropped(let id)),
      .type(.dropped(let id)):
      redefined.insert(id)
    default: break
    }
  }

  private mutating func addRelation(_ id: ObjectID, _ name: String, _ schema: ObjectID, _ image: Image) {
    if let old = image.relation(id), old.name != name || old.schemaID != schema { redefined.insert(id) }
  }

  private mutating func add(_ new: [String?]) {
    texts += new.compactMap(\.self)
  }

  private func named(of ids: Set<ObjectID>, in image: Image) -> Set<ObjectID> {
    guard !ids.isEmpty else { return [] }
    let names = names(in: image)
    return ids.filter { !names.isDisjoint(with: StoredName.all(of: $0, in: image)) }
  }

  /// The names that the new SQL relies on.
  func names(in image: Image) -> Set<StoredName> {
    var (names, pending) = (Set<StoredName>(), checks.flatMap(StoredName.all(in:)))
    while let name = pending.popLast() {
      guard names.insert(name).inserted, case .call(let schema, let called) = name else { continue }
      for function in image.functions(named: called) + functions[called, default: []]
      where schema == nil || image.schemas[function.schemaID].map({ $0.name == schema }) != false {
        pending += StoredName.all(in: function.body)
        // An operator has a function in place of a body.
        for id in function.typeObjects where image.functions[id] != nil { pending += StoredName.all(of: id, in: image) }
      }
    }
    return names.union(texts.flatMap(StoredName.all(in:))).union(dependencies.map(StoredName.object))
  }
}

extension TypeDefinition {
  /// Whether stored SQL that was written for `old` needs no rewriting.
  fileprivate func keepsNames(of old: TypeDefinition) -> Bool {
    guard name == old.name, schemaID == old.schemaID else { return false }
    guard case .enumeration(let labels) = kind, case .enumeration(let oldLabels) = old.kind else {
      return kind == old.kind
    }
    return Set(labels).isSuperset(of: oldLabels)
  }
}

extension TableDefinition {
  fileprivate var storedTexts: [String] {
    columns.compactMap(\.defaultExpression) + checks.map(\.expression)
      + (partitioning?.expressions ?? []).map(\.expression)
  }
}

extension Attachment {
  fileprivate var storedTexts: [String?] {
    switch content {
    case .trigger(let trigger): [trigger.condition] + (trigger.kind.contains(.rule) ? trigger.arguments : [])
    case .policy(let policy): [policy.condition, policy.check]
    case .property(.viewDefault(_, let expression)): [expression]
    case .membership(let membership): [membership.filter]
    case .statisticsObject(let object): object.expressions
    case .publication, .property, .option: []
    }
  }
}
