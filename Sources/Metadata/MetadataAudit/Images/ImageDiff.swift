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
  /// Changes by their paths: transactions, ended operations, and the functions among the objects.
  package var places: [ImagePlaces.Change] = []
  /// The statements that have changed definitions meanwhile; nil: they were not read.
  package var statements: [StatedChange]?

  /// The changes from one image to the other, by kind, then by id.
  package init(from before: Image, to after: Image) {
    from = before.index
    to = after.index
    let objects = [.cluster] + Array(ImageParts(before).objects(differingIn: ImageParts(after)))
    let (old, new) = (Describer(before).describe(objects), Describer(after).describe(objects))
    let ranked = objects.indices.compactMap { place in (new[place] ?? old[place]).map { (place, Self.rank(of: $0)) } }
    for (place, _) in ranked.sorted(by: { $0.1 < $1.1 }) {
      step(old[place], new[place])
      guard case .object(let id) = objects[place] else { continue }
      places += ImagePlaces.changes(
        from: ImagePlaces.values(ofFunction: id, before), to: ImagePlaces.values(ofFunction: id, after))
    }
    places += ImagePlaces.changes(from: ImagePlaces.operations(before), to: ImagePlaces.operations(after))
  }

  package var isEmpty: Bool { added.isEmpty && removed.isEmpty && changed.isEmpty && places.isEmpty }

  private static let order: [ObjectKind] = [
    .cluster, .setting, .topic, .node, .shard, .database, .schema, .role, .table, .index, .sequence, .view, .type,
    .extension,
    .function, .trigger, .policy, .publication, .statistics, .tablet, .migration, .slot, .import,
  ]

  private static func rank(of object: ObjectDescription) -> (Int, UInt64, String) {
    (order.firstIndex { $0.rawValue == object.kind } ?? order.count, UInt64(object.id) ?? 0, object.id)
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
    // Functions are printed by their paths.
    let function = ObjectKind.function.rawValue
    for object in removed where object.kind != function {
      lines.append("- \(object.kind) \(object.name) (\(object.id))")
    }
    for object in added where object.kind != function {
      lines.append("+ \(object.kind) \(object.name) (\(object.id))")
      for field in object.fields where field.name != "name" && !field.value.isEmpty {
        lines.append("      \(field.name): \(field.value)")
      }
    }
    for object in changed where object.kind != function {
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
