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

  mutating func apply(_ comment: Comment) {
    var list = (comments[comment.objectID] ?? []).filter { $0.subject != comment.subject }
    if comment.text != nil { list.append(comment) }
    comments[comment.objectID] = list.isEmpty ? nil : list.sorted { $0.subject.order < $1.subject.order }
  }

  /// Events that lead from the comments of an older image to these.
  func commentEvents(since older: Image) -> [Event] {
    var events: [Event] = []
    for (id, list) in older.comments.sorted(by: { $0.key < $1.key }) where exists(id) {
      for old in list where comment(on: id, old.subject) == nil {
        events.append(.commentChanged(Comment(objectID: id, subject: old.subject, text: nil)))
      }
    }
    for (id, list) in comments.sorted(by: { $0.key < $1.key }) where older.comments[id] != list {
      for comment in list where older.comment(on: id, comment.subject) != comment.text {
        events.append(.commentChanged(comment))
      }
    }
    return events
  }

  /// Whether there is an object on which a comment can be.
  package func exists(_ id: ObjectID) -> Bool {
    relation(id) != nil || schemas[id] != nil || databases[id] != nil || roles[id] != nil || functions[id] != nil
      || types[id] != nil || extensions[id] != nil || attachments.values.contains { $0.contains { $0.id == id } }
  }
}

extension Comment.Subject {
  fileprivate var order: (Int, Int, String) {
    switch self {
    case .object: (0, 0, "")
    case .column(let number): (1, number, "")
    case .constraint(let name): (2, 0, name)
    }
  }
}
