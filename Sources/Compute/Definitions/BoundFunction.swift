import Execution
import Metadata
import SQLPlanner
import SQLTypes

/// A function whose body must keep its meaning when what it names changes. See `StoredBody`.
struct BoundFunction {
  let function: FunctionDefinition
  let body: StoredBody

  /// Those that use a changed object, or are one. A body that cannot be resolved must not block the change that repairs it.
  static func all(using isChanged: (ObjectID) -> Bool, _ planner: Planner) -> [BoundFunction] {
    planner.image.functions.values.filter {
      $0.isBound && planner.image.schemas[$0.schemaID] != nil
        && ([$0.id] + $0.bodyObjects + $0.typeObjects).contains(where: isChanged)
    }.sorted { $0.id < $1.id }.compactMap { function in
      (try? StoredBody(function, planner)).map { BoundFunction(function: function, body: $0) }
    }
  }

  /// Whether the body has its former meaning in a later catalog.
  ///
  /// - Parameter text: replaces the body that it has there.
  func keepsMeaning(in later: Planner, as text: String? = nil) -> Bool {
    guard var new = later.image.functions[function.id] else { return true }
    new.body = text ?? new.body
    return (try? StoredBody(new, later))?.hasMeaning(of: body) == true
  }

  /// A body with the same meaning after columns were added or renamed; nil if there is none.
  func text(forColumnsIn later: Planner) -> String? {
    [false, true].map { body.text(in: later, spellsColumns: $0) }.first { keepsMeaning(in: later, as: $0) }
  }

  /// The command that gives it this body, unless it has that already.
  func replacement(_ text: String, in image: Image) -> [Command] {
    guard var new = image.functions[function.id], new.body != text else { return [] }
    new.body = text
    return [.function(.alter(new))]
  }

  var refusal: SQLError {
    SQLError(
      .dependentObjectsStillExist, "this change would alter the meaning of \(function.kind) \(function.signature)",
      hint: "Drop the \(function.kind), and create it again afterwards.")
  }
}

extension TableAlteration {
  /// Rewrites the bound bodies that name a renamed column, or that a new column would change.
  func keepFunctions() throws(SQLError) {
    let changed = before.family(of: id).filter { $0.columns != after.tables[$0.id]?.columns }
    guard !changed.isEmpty else { return }
    for bound in BoundFunction.all(using: Set(changed.map(\.id)).contains, session.state.alterationPlanner(before))
    where after.functions[bound.function.id] != nil {
      let needed = changed.flatMap { table in
        table.declaredOrder.filter { bound.body.needs(table.attributeNumber(ofColumn: $0 + 1), of: table.id) }
          .map { table.columns[$0].name }
      }
      if let column = needed.first(where: { retypedColumns[$0] != nil }) {
        throw SQLError(
          .featureNotSupported, "cannot alter type of a column used by a function or procedure",
          detail: "function \(bound.function.signature) depends on column \"\(column)\"")
      }
      if !needed.contains(where: droppedColumns.contains), let text = bound.text(forColumnsIn: planner) {
        for command in bound.replacement(text, in: after) { try add(command) }
      } else {
        guard isCascade, !droppedColumns.isEmpty else { throw bound.refusal }
        try add(.function(.drop([bound.function.id], isCascade: true)))
      }
    }
  }
}
