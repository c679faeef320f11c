import Metadata
import SQLPlanner
import SQLTypes

/// A statistics object as `pg_statistic_ext` and its functions show it.
struct StatisticsEntry: CatalogPart {
  let objects: CatalogView
  private let attachment: Attachment
  private let object: StatisticsObject
  private let table: TableDefinition

  init?(_ oid: UInt32?, _ objects: CatalogView) {
    guard let oid,
      case .statistics(let attachment, let object)? = CatalogObject.find(ObjectID(rawValue: oid), in: objects.image),
      let table = objects.image.tables[attachment.parentID]
    else { return nil }
    (self.objects, self.attachment, self.object, self.table) = (objects, attachment, object, table)
  }

  var row: CatalogRow {
    let keys = object.columns.compactMap(table.columnNumber).map { "\(table.attributeNumber(ofColumn: $0))" }
    let kinds = object.kinds.map { ["ndistinct": "d", "dependencies": "f"][$0] ?? "m" }
    return [
      "oid": .oid(attachment.id.rawValue), "stxrelid": .oid(table.id.rawValue), "stxname": .name(attachment.name),
      "stxnamespace": .oid(object.schemaID.rawValue), "stxowner": .oid(object.ownerID.rawValue),
      "stxstattarget": object.target < 0 && objects.version >= .v17 ? .null : .number(Int(object.target)),
      "stxkeys": .text(keys.joined(separator: " ")),
      "stxkind": CatalogRow.array(kinds + (object.expressions.isEmpty ? [] : ["e"])),
      "stxexprs": CatalogRow.optional(object.expressions.joined(separator: ", ")),
    ]
  }

  var isVisible: Bool {
    let path = names.searchPath.compactMap { image.schema(named: $0)?.id }
    return image.statisticsObject(named: attachment.name, in: path)?.id == attachment.id
  }

  /// As an array; NULL if there are none.
  var expressions: StoredValue {
    object.expressions.isEmpty ? .null : .text(ArrayText.text(expressions(isPretty: false).map(\.text)))
  }

  /// What follows ON.
  var keys: String {
    (object.columns.map(Quoting.name) + expressions(isPretty: true).map { $0.isCall ? $0.text : "(\($0.text))" })
      .joined(separator: ", ")
  }

  var definition: String {
    let kinds =
      [[], StatisticsObject.allKinds].contains(object.kinds) ? "" : " (\(object.kinds.joined(separator: ", ")))"
    return "CREATE STATISTICS \(qualifiedName)\(kinds) ON \(keys) FROM \(names.displayName(table.id.rawValue) ?? "")"
  }

  /// The statements that create it with its target.
  var script: [String] {
    [definition] + (object.target < 0 ? [] : ["ALTER STATISTICS \(qualifiedName) SET STATISTICS \(object.target)"])
  }

  private var qualifiedName: String {
    Quoting.name(names.schemaName(object.schemaID)) + "." + Quoting.name(attachment.name)
  }

  private func expressions(isPretty: Bool) -> [(text: String, isCall: Bool)] {
    let text = DefinitionText(objects)
    return object.expressions.map { RegisteredNames.text($0, names) }.map { stored in
      let worded = text.reader.condition(stored, of: table, isPretty: isPretty)
      // The reader does not word calls of users' functions.
      var isCall = false
      if case .function(let call)? = (try? objects.parse("SELECT " + stored))?.first?.statement.onlyExpression {
        isCall = call.name.count == 2 && call.name[0] != "pg_catalog"
      }
      return (text.withQualifiedTypes(worded?.text ?? text.withVisibleCalls(stored)), worded?.isCall ?? isCall)
    }
  }
}
