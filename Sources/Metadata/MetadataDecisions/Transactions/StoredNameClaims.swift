import Metadata
import SQLTypes

/// A rename, a drop, a new overload or a new body of a function checks and rewrites only the stored SQL that it can see. So it
/// conflicts with SQL that another open transaction has stored, if that names the object.
package struct StoredNameClaims {
  /// The objects whose names get another meaning.
  private var redefined: Set<ObjectID> = []
  /// New stored SQL.
  private var texts: [String] = []
  /// The checks among `texts`. Only they are rewritten when a function that they call indirectly is replaced.
  private var checks: [String] = []

  /// The committed objects that one of them redefines, and the other one names. Both must be of the same database.
  func conflicts(with other: StoredNameClaims, in image: Image) -> Set<ObjectID> {
    named(of: other.redefined, in: image).union(other.named(of: redefined, in: image))
  }

  /// Whether a request that was written for `image` stores SQL with a name that has been redefined between two committed images.
  package static func isOutdated(_ request: AppendRequest, writtenFor image: Image, from old: Image, to new: Image)
    -> Bool
  {
    // Open transactions are no obstacle here.
    var alone = image
    for id in image.transactions.definitions.keys { alone.transactions.definitions[id] = nil }
    guard case .success(let events) = decide(request, alone) else { return false }
    var (own, others) = (StoredNameClaims(), StoredNameClaims())
    for event in events { own.add(event, image) }
    guard !own.texts.isEmpty else { return false }
    for event in ImageTransition(from: old, to: new).events { others.add(event, old) }
    return !own.named(of: others.redefined, in: image).isEmpty
  }

  mutating func add(_ event: Event, _ image: Image) {
    switch event {
    case .schemaAltered(let schema):
      if image.schemas[schema.id]?.name != schema.name { redefined.insert(schema.id) }
    case .tableCreated(let table), .tableAltered(let table, _):
      addRelation(table.id, table.name, table.schemaID, image)
      let old = image.tables[table.id]?.storedTexts ?? []
      add(table.storedTexts.filter { !old.contains($0) })
      checks += table.checks.map(\.expression).filter { !old.contains($0) }
    case .columnDefaultChanged(_, _, let text): add([text])
    case .indexCreated(let index), .indexAltered(let index):
      addRelation(index.id, index.name, index.schemaID, image)
      add(index.parts.map(\.expression?.expression) + [index.options.condition?.expression])
    case .sequenceAltered(let sequence): addRelation(sequence.id, sequence.name, sequence.schemaID, image)
    case .viewCreated(let view), .viewReplaced(let view):
      addRelation(view.id, view.name, view.schemaID, image)
      add([view.query])
    case .materializedView(.created(let view)): add([view.query])
    case .type(.created(let type)), .type(.altered(let type)):
      if let old = image.types[type.id], !type.keepsNames(of: old) { redefined.insert(type.id) }
      guard case .domain(let domain) = type.kind else { break }
      add([domain.defaultExpression] + domain.constraints.map(\.expression))
    case .function(.created(let function)), .function(.replaced(let function)):
      if image.functions[function.id] != nil { redefined.insert(function.id) }
      redefined.formUnion(image.functions(named: function.name).filter { $0.schemaID == function.schemaID }.map(\.id))
      add(function.arguments.map(\.defaultExpression))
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
    guard !texts.isEmpty, !ids.isEmpty else { return [] }
    var names = StoredNames(image)
    // Checks come first, because a body is read only when its function is first found.
    for sql in checks { names.add(sql, followsBodies: true) }
    for sql in texts { names.add(sql, followsBodies: false) }
    return ids.filter(names.contains)
  }
}

/// The names in stored SQL, found by its tokens. A false match only makes a statement wait.
private struct StoredNames {
  private let image: Image
  /// Each is a schema's name, alone or with that of an object.
  private var paths: Set<[String]> = []
  /// The functions that it may call.
  private var functions: Set<ObjectID> = []

  init(_ image: Image) { self.image = image }

  func contains(_ id: ObjectID) -> Bool {
    if let schema = image.schemas[id] { return paths.contains([schema.name]) }
    let found = image.types[id].map { ($0.schemaID, $0.name) } ?? image.relation(id).map { ($0.schemaID, $0.name) }
    guard let (schemaID, name) = found, let schema = image.schemas[schemaID] else { return functions.contains(id) }
    return paths.contains([schema.name, name])
  }

  mutating func add(_ sql: String, followsBodies: Bool) {
    var pending = [sql]
    while let text = pending.popLast() {
      let tokens = StoredTokens(text)
      for place in tokens.places {
        if tokens.isKeyword("regclass", at: place + 3), let name = tokens.literal(at: place) { pending.append(name) }
        guard let name = tokens.name(at: place) else { continue }
        let schema = tokens[place - 1] == "." ? tokens.name(at: place - 2) : nil
        if tokens[place + 1] == "." {
          paths.insert([name])
        } else if let owner = schema ?? (tokens.followsCast(place) ? "public" : nil) {
          paths.formUnion([[owner], [owner, name]])
        }
        guard tokens[place + 1] == "(" else { continue }
        for function in image.functions(named: name)
        where image.schemas[function.schemaID].map({ schema == nil || $0.name == schema }) == true {
          if functions.insert(function.id).inserted, followsBodies { pending.append(function.body) }
        }
      }
    }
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
    case .publication, .property, .option: []
    }
  }
}
