import Metadata
import SQLTypes
import StorageEngine
import TabletSQL

/// The tables, indexes and triggers in a tablet's file, by name. An index of a constraint has no text.
typealias SchemaObjects = [String: (type: String, text: String)]

extension TabletConnection {
  /// Most questions about the schema share this statement, because preparing one costs more than running it.
  func objects() throws(EngineFailure) -> SchemaObjects {
    try rows("SELECT name, type, sql FROM main.sqlite_schema").reduce(into: [:]) { objects, row in
      objects[row[0].textValue ?? ""] = (row[1].textValue ?? "", row[2].textValue ?? "")
    }
  }
}

extension SchemaObjects {
  /// The indexes besides the primary key, except GIN indexes of versions without key tables: those are made again.
  var indexes: Set<ObjectID> {
    let indexes = filter { $1.type == "index" && !$1.text.hasSuffix(TabletSchema.formerEmptyCondition) }
    return Set(indexes.keys.compactMap { TabletSchema.indexID($0) })
  }

  /// False in files of versions that could not alter tables.
  var hasDefinitionIndex: Bool { self["_kunlog_tablet"]?.text.contains("definition_index") == true }
}
