import Metadata
import SQLPlanner
import SQLTypes

/// The statements of a `SchemaScript` that copy a database within its cluster.
package struct TemplateScript: Equatable {
  /// With owners and privileges, because the functions that check a table's rows run as its owner.
  package let beforeRows: [String]
  package let afterRows: [String]
  package let tables: [ObjectID]
  package let sequences: [ObjectID]
  /// An object that cannot be copied, in the words of an error.
  package let obstacle: String?

  package var isEmpty: Bool { beforeRows.isEmpty && afterRows.isEmpty && obstacle == nil }

  package init(_ image: Image, template: DatabaseDefinition, parse: any StoredSQLParser) {
    let script = SchemaScript(image, database: template, parse: parse)
    let objects = script.objects
    var (own, attached) = script.contents(pinsShards: true)
    // The schema `public` goes to the new database's owner.
    if let schema = objects.image.schema(named: "public"), schema.ownerID == template.ownerID {
      let ownership = AccessStatements(objects).ownership(of: .schema(schema))
      own.removeAll { ownership.contains($0.sql) }
    }
    let early: Set<ScriptStatement.Phase> = [.objects, .completions, .owners, .grants, .schemaGrants]
    beforeRows = own.filter { early.contains($0.phase) }.ordered(withRoles: true)
    afterRows = (own.filter { !early.contains($0.phase) } + attached).ordered(withRoles: true)
    tables = image.tables.values.filter { objects.isSeen($0.schemaID) }.map(\.id).sorted()
    sequences = objects.sequences.map(\.id).sorted()
    // The scheduler would run an event's copy in the first database too.
    let events = objects.functions.filter { $0.isMySQL && $0.name.hasPrefix("event ") }.map(\.name)
    let keys = tables.flatMap { PostponedForeignKey.all(of: $0, image) }.map { "foreign key \"\($0.name)\"" }
    let views = objects.image.schemas.keys.flatMap { PostponedView.all(in: $0, image) }.map {
      "view \"\($0.definition.name)\""
    }
    obstacle = (events + (keys + views).map { $0 + ", whose table is missing" }).min()
  }
}
