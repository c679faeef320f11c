import Metadata
import SQLTree

/// What MySQL's stored programs may use, also through their calls and the triggers of their writes.
package struct ProgramReach {
  /// User variables, in lower case and with their `@`.
  private(set) var variables: Set<String> = []
  package private(set) var assignedVariables: Set<String> = []
  package private(set) var tables: Set<ObjectID> = []
  private(set) var writtenTables: Set<ObjectID> = []
  /// In lower case; nil if a view, `*` or NATURAL may read columns without naming them.
  private var columns: Set<String>? = []

  package init(of functions: some Sequence<ObjectID>, in graph: CallGraph) {
    let image = graph.image
    var pending = Array(functions)
    var seen = Set(pending)
    while let id = pending.popLast() {
      if image.tables[id] != nil { tables.insert(id) }
      if image.views[id] != nil || image.functions[id]?.isMySQL == false { columns = nil }
      let next = image.functions[id].map { add(graph.effects(of: $0), graph) } ?? image.views[id]?.dependencies ?? []
      pending += next.filter { seen.insert($0).inserted }
    }
  }

  package func mayRead(column: String) -> Bool { columns?.contains(column.lowercased()) != false }

  /// Returns the functions and relations that the program leads to.
  private mutating func add(_ effects: RoutineEffects, _ graph: CallGraph) -> [ObjectID] {
    variables.formUnion(effects.variables)
    assignedVariables.formUnion(effects.assignedVariables)
    columns = effects.readsUnnamedColumns ? nil : columns?.union(effects.columns)
    let targets = graph.relations(effects.writtenRelations)
    let written = targets + targets.flatMap { graph.image.views[$0]?.dependencies ?? [] }
    writtenTables.formUnion(written)
    return graph.functions(calledBy: effects).map(\.id) + graph.relations(effects.relations)
      + graph.image.triggerFunctions(of: written)
  }
}

extension Image {
  package func triggerFunctions(of tables: [ObjectID]) -> [ObjectID] {
    tables.flatMap { triggers(of: $0) }.compactMap(\.trigger?.functionID)
  }
}
