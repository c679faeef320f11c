import Metadata
import SQLPlanner
import SQLTypes

/// Orders the objects in a database's schemas so that each comes after its dependencies.
struct CreationOrder {
  /// The strongest first. A cycle is broken at its weakest dependency.
  private enum Strength: CaseIterable {
    /// A type, a parent table, or the table of an index. These form no cycle.
    case structure
    /// Of an expression that cannot be added later, such as that of a generated column.
    case expression
    case viewQuery
    case defaultOrCheck
    /// Of a function's body, which matters only once the function is used; or an index that a view may need.
    case possible
  }

  private(set) var ordered: [CatalogObject] = []
  /// Objects in cycles. Tables and domains are created without their defaults and checks, views without their queries.
  private(set) var incomplete: Set<ObjectID> = []

  private let objects: CatalogView
  private var image: Image { objects.image }
  /// By the first word of the name; operators under the empty word.
  private let named: [String: [CatalogObject]]
  private var edges: [ObjectID: [ObjectID]] = [:]

  init(_ all: [CatalogObject], _ objects: CatalogView) {
    self.objects = objects
    named = Dictionary(grouping: all.filter { $0.kind != .index }) { Self.words($0.name).first ?? "" }
    let roots = all.sorted { (Self.rank($0), $0.id) < (Self.rank($1), $1.id) }
    let wanted = roots.map { ($0.id, dependencies(of: $0)) }
    for strength in Strength.allCases {
      for (id, dependencies) in wanted {
        for other in Set(dependencies[strength] ?? []).sorted() where other != id {
          if strength == .structure || !reaches(id, from: other) {
            edges[id, default: []].append(other)
          } else if strength == .viewQuery || strength == .defaultOrCheck {
            incomplete.insert(id)
          }
        }
      }
    }
    let known = Dictionary(all.map { ($0.id, $0) }) { first, _ in first }
    var (begun, open) = (Set<ObjectID>(), roots.reversed().map { (object: $0, isReady: false) })
    while let (object, isReady) = open.popLast() {
      if isReady { ordered.append(object) }
      guard begun.insert(object.id).inserted else { continue }
      open.append((object, true))
      open += (edges[object.id] ?? []).sorted(by: >).compactMap { known[$0] }.map { ($0, false) }
    }
  }

  /// Expressions use extensions, casts and collations without their stored names, so these come first.
  private static func rank(_ object: CatalogObject) -> Int {
    switch object {
    case .extension: 0
    case .function(let function) where ["collation", FunctionDefinition.searchKind].contains(function.kind): 1
    case .function(let function) where function.kind == "cast": 2
    default: 3
    }
  }

  private func reaches(_ goal: ObjectID, from start: ObjectID) -> Bool {
    var (seen, open) = (Set([start]), [start])
    while let id = open.popLast() {
      if id == goal { return true }
      open += (edges[id] ?? []).filter { seen.insert($0).inserted }
    }
    return false
  }

  private func dependencies(of object: CatalogObject) -> [Strength: [ObjectID]] {
    switch object {
    case .table(let table):
      let types = definers(table.columns.map(\.type))
      if let view = image.materializedViews[table.id] {
        return [
          .structure: types, .expression: view.dependencies + mentions([view.query]),
          .possible: indexes(view.dependencies),
        ]
      }
      let parents = table.parents(in: image).map(\.id)
      let generated = table.columns.filter(\.isGenerated).compactMap(\.defaultExpression)
      let defaults = table.columns.filter { !$0.isGenerated }.compactMap(\.defaultExpression)
      return [
        .structure: types + parents,
        .expression: mentions(generated + (table.partitioning?.expressions ?? []).map(\.expression)),
        .defaultOrCheck: mentions(defaults + table.checks.map(\.expression)),
      ]
    case .index(let index):
      // A partition that is created after the index would get an index of its own, under another name.
      let expressions = (index.parts.map(\.expression) + [index.options.condition]).compactMap { $0?.expression }
      // A primary key adopts those of the partitions. In the other order, a partition's key would be its second.
      let relatives =
        index.constraint == .primaryKey
        ? image.partitions(of: index.tableID).map { image.primaryKey(of: $0.id)?.id } : [index.parentID]
      let family = image.family(of: index.tableID).map(\.id)
      return [.structure: family + relatives.compactMap { $0 }, .expression: mentions(expressions)]
    case .sequence(let sequence):
      return [
        .structure: CreateStatements(objects).isIdentity(sequence) ? [sequence.ownerTableID].compactMap { $0 } : []
      ]
    case .view(let view):
      return [
        .structure: definers(view.columns.map(\.type)), .viewQuery: view.dependencies + mentions([view.query]),
        .possible: indexes(view.dependencies),
      ]
    case .function(let function):
      let state = function.traits["stype"].flatMap { UInt32($0) }.map { SQLType(oid: $0) }
      let used = mentions([function.body], withRelations: true)
      return [
        .structure: definers(function.arguments.map(\.type) + [function.result, state].compactMap { $0 })
          + function.typeObjects,
        .expression: mentions(function.arguments.compactMap(\.defaultExpression)) + function.bodyObjects,
        .possible: used + indexes(used),
      ]
    case .type(let type):
      guard case .domain(let domain) = type.kind else { return [.structure: definers(type.parts)] }
      return [
        .structure: definers(type.parts),
        .defaultOrCheck: mentions(domain.constraints.map(\.expression) + [domain.defaultExpression ?? ""]),
      ]
    // `ScriptStatement.Phase` and `rank` order these.
    case .database, .schema, .role, .extension, .trigger, .policy, .publication, .statistics: return [:]
    }
  }

  /// GROUP BY can rely on a primary key, and MATCH on a FULLTEXT index.
  private func indexes(_ tables: [ObjectID]) -> [ObjectID] { tables.flatMap { image.indexesOfTable[$0] ?? [] } }

  /// The users' types and the relations that define these types.
  private func definers(_ types: [SQLType]) -> [ObjectID] {
    types.map(image.described).flatMap {
      [$0.rowRelation ?? ObjectID(rawValue: $0.oid), ObjectID(rawValue: ($0.elementType ?? $0).oid)]
    }
  }

  /// Expressions are stored as text, so a name in them stands for all functions, types and sequences that have it.
  private func mentions(_ texts: [String], withRelations: Bool = false) -> [ObjectID] {
    texts.flatMap { text -> [ObjectID] in
      let words = Set(Self.words(text))
      let found = words.flatMap { named[$0] ?? [] }.filter {
        (withRelations || $0.kind != .table && $0.kind != .view) && words.isSuperset(of: Self.words($0.name))
      }
      let operators = (named[""] ?? []).filter { text.contains($0.name) }
      return (found + operators).map(\.id)
        + RegisteredNames.relations(in: text, objects.names).map(ObjectID.init(rawValue:))
    }
  }

  static func words(_ text: String) -> [String] {
    text.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init)
  }
}
