import Metadata
import MySQLParser
import MySQLValues

/// A stored program of MySQL's dialect, as the catalog has it now.
package struct StoredProgram {
  package var function: FunctionDefinition
  package var definition: MySQLProgram
  /// That of a trigger.
  package var attachment: Attachment?
  /// `user@%`.
  package var definer: String

  /// nil for other functions, and for that of a trigger which has been dropped.
  init?(_ function: FunctionDefinition, _ image: Image, attachments: @autoclosure () -> [Attachment]) {
    guard function.isMySQL, let definition = try? MySQLParser.parse(stored: function.body).definition else {
      return nil
    }
    (self.function, self.definition, definer) = (
      function, definition, (image.roles[function.ownerID]?.name ?? "") + "@%"
    )
    guard definition.kind == .trigger else { return }
    guard let attachment = attachments().first(where: { $0.trigger?.functionID == function.id }) else { return nil }
    self.attachment = attachment
    // The table may have been renamed.
    self.definition.trigger?.table.name = image.tables[attachment.parentID]?.name ?? ""
  }

  /// What SHOW CREATE prints.
  package var creation: String {
    let quote: Unicode.Scalar = definition.mode.contains(.ansiQuotes) ? "\"" : "`"
    let user = [String(definer.dropLast(2)), "%"].map { MySQLQuoting.name($0, quote: quote) }.joined(separator: "@")
    return "CREATE DEFINER=\(user) \(definition.text)"
  }
}

extension Image {
  package func storedProgram(_ kind: MySQLProgram.Kind, named name: String, in database: String) -> StoredProgram? {
    functions(named: MySQLProgram.functionName(kind, name)).filter { $0.schemaID == schemaNames[database] }
      .compactMap { StoredProgram($0, self, attachments: allAttachments) }.first { $0.definition.kind == kind }
  }

  /// Whether a role may read a program's statements.
  package func shows(_ program: StoredProgram, to role: ObjectID) -> Bool {
    if let table = program.attachment?.parentID { return privileges(of: role, on: table).contains(.trigger) }
    return acts(role, as: program.function.ownerID)
      || privileges(of: role, on: program.function.schemaID, scope: .contents).contains(.create)
  }
}
