import Metadata
import MySQLValues
import SQLTypes

// MySQL lets a foreign key or view name a missing table, and dumps rely on that. The catalog refers to tables by id. So until
// the table exists, it keeps such a definition in attached options, which SQL cannot set.

/// A foreign key whose referenced table is missing. It is attached to its own table.
package struct PostponedForeignKey: Sendable {
  package static let prefix = "mysql foreign key "
  /// Stored by position.
  private static let actions: [ForeignKeyDefinition.Action] = [.noAction, .restrict, .cascade, .setNull, .setDefault]

  package let tableID: ObjectID
  package let draft: ForeignKeyDraft
  package let parent: (schema: String, name: String)
  /// The role that needs the REFERENCES privilege on the new table; nil if the key has existed before.
  package let declarerID: ObjectID?

  package var name: String { draft.name ?? "" }

  package init(of tableID: ObjectID, _ draft: ForeignKeyDraft, parent: (String, String), declarerID: ObjectID?) {
    (self.tableID, self.draft, self.parent, self.declarerID) = (tableID, draft, parent, declarerID)
  }

  package init?(_ attachment: Attachment) {
    guard let text = attachment.option, attachment.name.hasPrefix(Self.prefix),
      case let fields = OptionFields.parse(text),
      fields.count >= 5
    else { return nil }
    var options = ForeignKeyOptions()
    for (place, action) in Self.actions.enumerated() {
      if Int(fields[3]) == place { options.onDelete = action }
      if Int(fields[4]) == place { options.onUpdate = action }
    }
    let draft = ForeignKeyDraft(
      name: String(attachment.name.dropFirst(Self.prefix.count)), columns: attachment.columns, referencedTableID: nil,
      referencedColumns: Array(fields[5...]), options: options)
    self.init(
      of: attachment.parentID, draft, parent: (fields[0], fields[1]), declarerID: OptionFields.objectID(fields[2]))
  }

  /// Those of a table, and of the partitioned tables above it.
  package static func all(of table: ObjectID, _ image: Image) -> [PostponedForeignKey] {
    guard !image.attachments.isEmpty else { return [] }
    let inherited = image.tables[table]?.partition.map { all(of: $0.parentID, image) } ?? []
    return (image.attachments[table]?.compactMap(Self.init) ?? []) + inherited
  }

  /// The numbers of its columns, from 1.
  package func columns(in table: TableDefinition) -> [Int] { draft.columns.compactMap { table.columnNumber($0) } }

  package var creation: Command {
    let actions = [draft.options.onDelete, draft.options.onUpdate].map { "\(Self.actions.firstIndex(of: $0) ?? 0)" }
    let fields: [String] =
      [parent.schema, parent.name, OptionFields.text(declarerID)] + actions + draft.referencedColumns
    var attachment = Attachment(of: tableID, name: Self.prefix + name, .option(ArrayText.text(fields)))
    attachment.columns = draft.columns
    return .attachment(.set(attachment))
  }

  package func removal(in image: Image) -> [Command] {
    image.properties(of: tableID).setting(option: Self.prefix + name, to: nil)
  }
}

/// The fields of such an option, which are the elements of an array.
package enum OptionFields {
  package static func parse(_ text: String) -> [String] { (try? ArrayText.parse(text))?.texts.map { $0 ?? "" } ?? [] }
  package static func text(_ id: ObjectID?) -> String { id.map { "\($0.rawValue)" } ?? "" }
  package static func objectID(_ field: String) -> ObjectID? { UInt32(field).map { ObjectID(rawValue: $0) } }
}
