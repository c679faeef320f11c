import Metadata
import SQLTypes

/// Stored definitions name relations in literals, such as `nextval('public.ticket'::regclass)`, types in casts, and
/// labels of enums, such as `'paid'::stage`. All follow a rename.
extension ObjectDecider {
  /// Rewrites the literals and casts that name something whose name or schema has changed.
  ///
  /// - Parameter object: the relation, type, function or schema that was altered.
  /// - Parameter tables: further renamed tables of the same schema.
  func followRenames(of object: ObjectID, and tables: [ObjectID] = [], since before: Image) throws(Rejection) {
    let schemaID =
      before.relation(object)?.schemaID ?? before.types[object]?.schemaID ?? before.functions[object]?.schemaID
      ?? object
    guard let database = before.containers(of: schemaID).last else { return }
    var renames = StoredRenames(
      relations: renamedLiterals(in: schemaID, since: before), types: renamedTypes(in: schemaID, since: before),
      labels: renamedLabels(of: object, since: before))
    if let old = before.schemas[object]?.name, let new = decision.image.schemas[object]?.name, old != new {
      renames.schema = (old, new)
    }
    for id in [object] + tables {
      guard let old = QualifiedType(id, in: before), old.isRowType, let new = QualifiedType(id, in: decision.image),
        old != new
      else { continue }
      renames.types.append((old, new))
    }
    if let old = QualifiedFunction(object, in: before), let new = QualifiedFunction(object, in: decision.image) {
      renames.function = (old, new)
    }
    if !renames.isEmpty { try apply(renames, in: database) }
  }

  private func apply(_ renames: StoredRenames, in database: ObjectID) throws(Rejection) {
    func renew(_ text: inout String) { text = renames.applied(to: text) }
    func renew(_ text: inout String?) { if text != nil { renew(&text!) } }
    let image = decision.image
    func isNear(_ id: ObjectID) -> Bool { image.containers(of: id).last == database }
    for old in image.tables.values.sorted(by: { $0.id < $1.id }) where isNear(old.id) {
      try decision.rewriteExpressions(of: old.id, renames.applied)
      guard var view = image.materializedViews[old.id] else { continue }
      renew(&view.query)
      if view != image.materializedViews[old.id] { decision.emit(.materializedView(.created(view))) }
    }
    for var view in image.views.values.sorted(by: { $0.id < $1.id }) where isNear(view.id) {
      renew(&view.query)
      if view != image.views[view.id] { decision.emit(.viewReplaced(view)) }
    }
    for var type in image.types.values.sorted(by: { $0.id < $1.id }) where isNear(type.id) {
      guard case .domain(var domain) = type.kind else { continue }
      renew(&domain.defaultExpression)
      for place in domain.constraints.indices { renew(&domain.constraints[place].expression) }
      type.kind = .domain(domain)
      if type != image.types[type.id] { decision.emit(.type(.altered(type))) }
    }
    for var function in image.functions.values.sorted(by: { $0.id < $1.id }) where isNear(function.id) {
      for place in function.arguments.indices { renew(&function.arguments[place].defaultExpression) }
      if function.isBound { renew(&function.body) }
      if function != image.functions[function.id] { decision.emit(.function(.replaced(function))) }
    }
    for old in image.allAttachments where isNear(old.parentID) {
      var attachment = old
      switch old.content {
      case .trigger(var trigger):
        renew(&trigger.condition)
        if trigger.kind.contains(.rule) { for place in trigger.arguments.indices { renew(&trigger.arguments[place]) } }
        attachment.content = .trigger(trigger)
      case .policy(var policy):
        renew(&policy.condition)
        renew(&policy.check)
        attachment.content = .policy(policy)
      case .property(.viewDefault(let column, var expression)):
        renew(&expression)
        attachment.content = .property(.viewDefault(column: column, expression: expression))
      case .membership(var membership):
        renew(&membership.filter)
        attachment.content = .membership(membership)
      case .statisticsObject(var object):
        for place in object.expressions.indices { renew(&object.expressions[place]) }
        attachment.statisticsObject = object
      case .publication, .property, .option: break
      }
      if attachment != old { decision.emit(.attachment(.set(attachment.written(at: image.featureLevel)))) }
    }
  }

  /// The former and the present names of the types that were in a schema, where they differ.
  private func renamedTypes(in schemaID: ObjectID, since before: Image) -> [(old: QualifiedType, new: QualifiedType)] {
    let former = before.types.values.filter { $0.schemaID == schemaID }.sorted { $0.id < $1.id }
    return former.compactMap { type in
      guard let old = QualifiedType(type.id, in: before), let new = QualifiedType(type.id, in: decision.image) else {
        return nil
      }
      return old == new ? nil : (old, new)
    }
  }

  /// An enum's former name, and the present names of its labels by their former ones; nil if no label is renamed.
  private func renamedLabels(of id: ObjectID, since before: Image) -> (type: QualifiedType, names: [ExactText: String])?
  {
    guard case .enumeration(let old)? = before.types[id]?.kind,
      case .enumeration(let new)? = decision.image.types[id]?.kind
    else { return nil }
    var names: [ExactText: String] = [:]
    for label in old { names[label.name] = new.first { $0.position == label.position && $0.name != label.name }?.name }
    return names.isEmpty ? nil : QualifiedType(id, in: before).map { ($0, names) }
  }

  /// The present names of the relations that were in a schema by their former ones, where they differ.
  private func renamedLiterals(in schemaID: ObjectID, since before: Image) -> [ExactText: String] {
    func literal(_ id: ObjectID, in image: Image) -> String? {
      guard let relation = image.relation(id), let schema = image.schemas[relation.schemaID] else { return nil }
      let words = schema.session == nil ? [schema.name, relation.name] : [relation.name]
      return words.map(TextFunctions.quoteIdentifier).joined(separator: ".")
    }
    let isSchemaRenamed = before.schemas[schemaID]?.name != decision.image.schemas[schemaID]?.name
    let moved = before.relationNames.filter { key, id in
      key.schemaID == schemaID && (isSchemaRenamed || decision.image.relationNames[key] != id)
    }
    var names: [ExactText: String] = [:]
    for id in moved.map(\.value) {
      if let old = literal(id, in: before) { names[old] = literal(id, in: decision.image) }
    }
    return names
  }
}

extension Decision {
  /// Gives the expressions of a table and of its indexes other texts. What tablets compute stays the same.
  func rewriteExpressions(of id: ObjectID, _ rewritten: (String) -> String) throws(Rejection) {
    guard var table = image.tables[id] else { return }
    func renewed(_ old: IndexExpression) -> IndexExpression {
      var new = old
      new.expression = rewritten(old.expression)
      return new
    }
    for (place, column) in table.columns.enumerated() {
      table.columns[place].defaultExpression = column.defaultExpression.map(rewritten)
    }
    for (place, check) in table.checks.enumerated() { table.checks[place].expression = rewritten(check.expression) }
    if let keys = table.partitioning?.expressions { table.partitioning?.expressions = keys.map(renewed) }
    if table != image.tables[id] { try alter(id, changesTablets: false) { $0 = table } }
    for var index in image.indexes(of: id) {
      for (place, part) in index.parts.enumerated() { index.parts[place].expression = part.expression.map(renewed) }
      index.options.condition = index.options.condition.map(renewed)
      if index != image.indexes[index.id] { emit(.indexAltered(index)) }
    }
  }
}
