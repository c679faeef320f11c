import Metadata
import SQLPlanner
import SQLTypes

/// A stored expression, with the part of the catalog that has it.
struct ExpressionUser {
  enum Part {
    case column(ColumnDefinition)
    case check(String)
    case index(IndexDefinition)
    case partitionKey
    case viewDefault(String)
    case argumentDefault(Int)
    case domainDefault
    case domainCheck(String)
    case attachment(Attachment)
  }

  var part: Part
  /// For a domain, a table with the domain's id and name, and the column `value`. For a function, one without columns.
  var table: TableDefinition
  var text: String

  var attachment: Attachment? { if case .attachment(let attachment) = part { attachment } else { nil } }

  /// For messages.
  var owner: String {
    switch part {
    case .domainDefault, .domainCheck: "domain \(table.name)"
    case .viewDefault: "view \(table.name)"
    case .argumentDefault: "function \(table.name)"
    case .attachment(let attachment): "\(attachment.kind) \(attachment.name) on table \(table.name)"
    case .column, .check, .index, .partitionKey: "table \(table.name)"
    }
  }

  var renameRefusal: SQLError {
    SQLError(
      .dependentObjectsStillExist, "cannot rename a function that \(owner) calls",
      detail: "It has \(text).", hint: "Drop that default, column, check, index or condition first.")
  }

  func references(_ planner: Planner) -> StoredReferences? {
    planner.references(of: text, on: table, rows: attachment?.rowNames(of: table) ?? [table.name])
  }

  /// Those of the image's database. Partitions come last, because they lose a check together with their parent.
  static func all(in image: Image, naming words: NameWords = .any) -> [ExpressionUser] {
    var all: [ExpressionUser] = []
    func add(_ part: Part, _ table: TableDefinition, _ texts: [String?]) {
      for case let text? in texts where words.occur(in: text) && image.schemas[table.schemaID] != nil {
        all.append(ExpressionUser(part: part, table: table, text: text))
      }
    }
    for table in image.rootTables(naming: words).flatMap({ image.family(of: $0) }) {
      add(.partitionKey, table, table.partitioning?.expressions.map(\.expression) ?? [])
      for column in table.columns { add(.column(column), table, [column.defaultExpression]) }
      for check in table.checks { add(.check(check.name), table, [check.expression]) }
      for index in image.indexes(of: table.id) where index.parentID == nil {
        add(.index(index), table, index.expressionTexts)
      }
    }
    for type in image.types.values.sorted(by: { $0.id < $1.id }) {
      guard case .domain(let domain) = type.kind else { continue }
      let table = TableDefinition(
        id: type.id, schemaID: type.schemaID, name: type.name, ownerID: type.ownerID,
        columns: [ColumnDefinition(name: "value", type: image.described(domain.base))])
      add(.domainDefault, table, [domain.defaultExpression])
      for check in domain.constraints { add(.domainCheck(check.name), table, [check.expression]) }
    }
    for view in image.views.keys.sorted().compactMap({ image.asTable($0) }) {
      for column in view.columns { add(.viewDefault(column.name), view, [column.defaultExpression]) }
    }
    for function in image.functions.values.sorted(by: { $0.id < $1.id }) {
      let table = TableDefinition(
        id: function.id, schemaID: function.schemaID, name: function.name, ownerID: function.ownerID, columns: [])
      for (place, argument) in function.arguments.enumerated() {
        add(.argumentDefault(place), table, [argument.defaultExpression])
      }
    }
    for attachment in image.attachments(where: { !$0.conditions.isEmpty }) {
      if let table = image.asTable(attachment.parentID) { add(.attachment(attachment), table, attachment.conditions) }
    }
    return all
  }
}

extension Planner {
  /// The expressions that need one of these functions or types. The log itself knows the functions of attachments.
  func expressions(using ids: [ObjectID]) -> some Sequence<ExpressionUser> {
    // Few texts contain one of the names; the others need no parsing. Any text may need a cast.
    let names = ids.compactMap { id in
      image.types[id]?.name ?? image.functions[id].map { $0.kind == "cast" ? "" : $0.shownName }
    }.map { $0.replacing("\"", with: "\"\"") }
    return ExpressionUser.all(in: image).lazy.filter { user in
      !ids.contains(user.table.id) && user.attachment?.dependencies.contains(where: ids.contains) != true
        && names.contains { $0.isEmpty || user.text.contains($0) }
        && user.references(self).map { $0.objects.union($0.constants) }?.isDisjoint(with: ids) == false
    }
  }
}
