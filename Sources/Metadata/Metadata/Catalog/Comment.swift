/// COMMENT ON: a text about an object, or about a part of it.
package struct Comment: Sendable, Hashable {
  /// What it is about.
  package enum Subject: Sendable, Hashable {
    case object
    /// `pg_attribute.attnum`, which survives the removal of other columns.
    case column(Int)
    /// A constraint of the table, by name.
    case constraint(String)
  }
  package var objectID: ObjectID
  package var subject: Subject
  /// nil in an event: the comment is removed.
  package var text: String?
  package init(objectID: ObjectID, subject: Subject = .object, text: String?) {
    self.objectID = objectID
    self.subject = subject
    self.text = text
  }

  /// Longest text.
  package static let maximumBytes = 65_536
}

extension Image {
  /// The comment on an object or a part of it.
  package func comment(on id: ObjectID, _ subject: Comment.Subject = .object) -> String? {
    comments[id]?.first { $0.subject == subject }?.text
  }

  /// Whether there is an object on which a comment can be.
  package func exists(_ id: ObjectID) -> Bool {
    relation(id) != nil || schemas[id] != nil || databases[id] != nil || roles[id] != nil || functions[id] != nil
      || types[id] != nil || extensions[id] != nil || attachments.values.contains { $0.contains { $0.id == id } }
  }
}
