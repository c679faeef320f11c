import Metadata

/// The differences between two images, computed from the images alone. Bookkeeping (versions, results of requests, id
/// counters) is left out.
package struct ImageDiff: Sendable, Equatable, Codable {
  /// A field of an object that is in both images.
  package struct FieldChange: Sendable, Equatable, Codable {
    package var name: String
    /// nil if the object did not have the field.
    package var before: String?
    /// nil if the object no longer has the field.
    package var after: String?
    package init(_ name: String, before: String?, after: String?) {
      self.name = name
      self.before = before
      self.after = after
    }
  }

  /// An object that is in both images, but has changed.
  package struct ObjectChange: Sendable, Equatable, Codable {
    package var kind: String
    package var id: String
    /// Its name in the later image.
    package var name: String
    package var fields: [FieldChange]
    package init(kind: String, id: String, name: String, fields: [FieldChange]) {
      self.kind = kind
      self.id = id
      self.name = name
      self.fields = fields
    }
  }

  /// A statement that has changed definitions.
  package struct StatedChange: Sendable, Equatable, Codable {
    /// Its record.
    package var index: UInt64
    package var principal: String
    package var statement: String
    /// Until it was recorded.
    package var milliseconds: Int64
    package init(index: UInt64, principal: String, statement: String, milliseconds: Int64) {
      self.index = index
      self.principal = principal
      self.statement = statement
      self.milliseconds = milliseconds
    }
  }

  /// The image's index.
  package var from: UInt64
  package var to: UInt64
  package var added: [ObjectDescription] = []
  package var removed: [ObjectDescription] = []
  package var changed: [ObjectChange] = []
  /// Changes outside these objects: functions, transactions, and ended operations.
  package var places: [ImagePlaces.Change] = []
  /// The statements that have changed definitions meanwhile; nil: they were not read.
  package var statements: [StatedChange]?

  /// The changes from one image to the other, by kind, then by id.
  package init(from before: Image, to after: Image) {
    from = before.index
    to = after.index
    compareCluster(before, after)
    compare(before, after, \.nodes, Image.describe)
    compare(before, after, \.shards, Image.describe)
    let beside = Self.beside(before, after)
    compare(before, after, \.databases, beside: beside, Image.describe)
    compare(before, after, \.schemas, beside: beside, Image.describe)
    compare(before, after, \.roles, beside: beside, Image.describe)
    compare(before, after, \.tables, beside: beside, Image.describe)
    compare(before, after, \.indexes, Image.describe)
    compare(before, after, \.sequences, beside: beside, Image.describe)
    compare(before, after, \.views, beside: beside, Image.describe)
    compare(before, after, \.types, beside: beside, Image.describe)
    compare(before, after, \.extensions, Image.describe)
    for parent in beside.sorted() {
      let (old, new) = (before.attachments[parent] ?? [], after.attachments[parent] ?? [])
      for id in Set((old + new).map(\.id)).sorted() {
        step(old.first { $0.id == id }.flatMap(before.describe), new.first { $0.id == id }.flatMap(after.describe))
      }
    }
    compare(before, after, \.tablets, Image.describe)
    compare(before, after, \.migrations.open, Image.describe)
    places = ImagePlaces.changes(from: before, to: after)
  }

  package var isEmpty: Bool { added.isEmpty && removed.isEmpty && changed.isEmpty && places.isEmpty }

  /// Objects with changes outside their definitions: privileges, memberships, the query of a materialized view.
  private static func beside(_ before: Image, _ after: Image) -> Set<ObjectID> {
    func differing<Value: Equatable>(_ map: KeyPath<Image, PersistentMap<ObjectID, Value>>) -> Set<ObjectID> {
      let (old, new) = (before[keyPath: map], after[keyPath: map])
      return Set(new.compactMap { old[$0.key] == $0.value ? nil : $0.key })
        .union(old.compactMap { new[$0.key] == nil ? $0.key : nil })
    }
    return differing(\.grants).union(differing(\.memberships)).union(differing(\.materializedViews)).union(
      differing(\.comments)
    ).union(differing(\.attachments))
  }

  private mutating func compareCluster(_ before: Image, _ after: Image) {
    let old = before.descriptions(.cluster).first
    let new = after.descriptions(.cluster).first
    if let old, let new {
      change(old, new)
    } else if let new {
      added.append(new)
    } else if let old {
      removed.append(old)
    }
    for name in Set(before.settings.keys).union(after.settings.keys).sorted() {
      step(
        before.settings[name] == nil ? nil : before.describeSetting(name),
        after.settings[name] == nil ? nil : after.describeSetting(name))
    }
    for name in Set(before.notes.keys).union(after.notes.keys).sorted() {
      step(before.describeTopic(name), after.describeTopic(name))
    }
  }

  /// Compares the objects of a kind; equal ones are not described.
  private mutating func compare<Key: Comparable, Value: Equatable>(
    _ before: Image, _ after: Image, _ map: KeyPath<Image, PersistentMap<Key, Value>>, beside: Set<Key> = [],
    _ describe: (Image) -> (Value) -> ObjectDescription
  ) {
    let (old, new) = (before[keyPath: map], after[keyPath: map])
    var keys = new.compactMap { old[$0.key] == $0.value ? nil : $0.key }
    keys += old.compactMap { new[$0.key] == nil ? $0.key : nil }
    keys += beside.filter { old[$0] != nil && old[$0] == new[$0] }
    for key in keys.sorted() { step(old[key].map(describe(before)), new[key].map(describe(after))) }
  }

  private mutating func step(_ old: ObjectDescription?, _ new: ObjectDescription?) {
    switch (old, new) {
    case (nil, let new?): added.append(new)
    case (let old?, nil): removed.append(old)
    case (let old?, let new?): change(old, new)
    case (nil, nil): break
    }
  }

  private mutating func change(_ old: ObjectDescription, _ new: ObjectDescription) {
    let before = Dictionary(old.fields.map { ($0.name, $0.value) }, uniquingKeysWith: { first, _ in first })
    let after = Dictionary(new.fields.map { ($0.name, $0.value) }, uniquingKeysWith: { first, _ in first })
    var fields: [FieldChange] = []
    for field in new.fields where before[field.name] != field.value {
      fields.append(FieldChange(field.name, before: before[field.name], after: field.value))
    }
    for field in old.fields where after[field.name] == nil {
      fields.append(FieldChange(field.name, before: field.value, after: nil))
    }
    guard !fields.isEmpty else { return }
    changed.append(ObjectChange(kind: new.kind, id: new.id, name: new.name, fields: fields))
  }

  /// For people: `+` added, `-` removed, `~` changed, with the old and new values.
  package var text: String {
    var lines = ["from index \(from) to index \(to)"]
    if isEmpty { lines.append("nothing differs") }
    for object in removed { lines.append("- \(object.kind) \(object.name) (\(object.id))") }
    for object in added {
      lines.append("+ \(object.kind) \(object.name) (\(object.id))")
      for field in object.fields where field.name != "name" && !field.value.isEmpty {
        lines.append("      \(field.name): \(field.value)")
      }
    }
    for object in changed {
      lines.append("~ \(object.kind) \(object.name) (\(object.id))")
      for field in object.fields {
        lines.append("      \(field.name): \(field.before ?? "(nothing)") -> \(field.after ?? "(nothing)")")
      }
    }
    for place in places {
      switch (place.before, place.after) {
      case (nil, let after?): lines.append("+ \(place.path): \(after)")
      case (let before?, nil): lines.append("- \(place.path): \(before)")
      default: lines.append("~ \(place.path): \(place.before ?? "") -> \(place.after ?? "")")
      }
    }
    return lines.joined(separator: "\n")
  }
}
