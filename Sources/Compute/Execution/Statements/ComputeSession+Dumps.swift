import Metadata
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel
import Settings

extension ComputeSession {
  /// Tells pg_dump about MySQL's views and foreign keys that wait for a table. PostgreSQL's SQL cannot create them.
  /// It prints warnings only while it connects, when nothing but its name tells it from other clients.
  package func warnOfIncompleteDump() {
    guard state.settings.known("application_name") == "pg_dump" else { return }
    func warn(_ object: String, _ name: String, in schemaID: ObjectID) {
      guard let schema = image.schemas[schemaID] else { return }
      report(
        .warning(
          .warning, "pg_dump omits \(object) \(schema.name).\(name), because it names a missing table",
          hint: "With a MySQL client, create that table or drop the definition."))
    }
    for attachment in image.postponedDefinitions {
      if let view = PostponedView(attachment, image), view.isShown(to: roleID, image) {
        warn("view", view.definition.name, in: view.definition.schemaID)
      } else if let key = PostponedForeignKey(attachment), let table = image.tables[key.tableID] {
        warn("foreign key \(key.name) of", table.name, in: table.schemaID)
      }
    }
  }
}
