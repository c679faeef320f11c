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
    compareCluster(before, after)
    compare(before, after, \.nodes) { $0.describe($1) }
    compare(before, after, \.shards) { $0.describe($1) }
    compareCatalog(before, after)
    compare(before, after, \.tablets) { $0.describe($1) }
    compare(before, after, \.migrations.open) { $0.describe($1) }
    for kind in [ObjectKind.slot, .import] where before.streams != after.streams {
      let (old, new) = (before.descriptions(kind), after.descriptions(kind))
      for id in Set((old + new).map(\.id)).sorted() { step(old.first { $0.id == id }, new.first { $0.id == id }) }
    }
    places += ImagePlaces.changes(from: ImagePlaces.operations(before), to: ImagePlaces.operations(after))
  }

  package var isEmpty: Bool { added.isEmpty && removed.isEmpty && changed.isEmpty && places.isEmpty }

  private mutating func compareCluster(_ before: Image, _ after: Image) {
    let (old, new) = (Describer(before), Describer(after))
    step(before.descriptions(.cluster).first, after.descriptions(.cluster).first)
    for name in before.settings.keys(differingIn: after.settings) {
      step(old.describeSetting(name), new.describeSetting(name))
    }
    for name in before.notes.keys(differingIn: after.notes) { step(old.describeTopic(name), new.describeTopic(name)) }
  }

  /// Describes only the objects of which a part differs.
  private mutating func compareCatalog(_ before: Image, _ after: Image) {
    func differing<Value>(_ map: KeyPath<Image, PersistentMap<ObjectID, Value>>) -> [ObjectID] {
      before[keyPath: map].keys(differingIn: after[keyPath: map])
    }
    let parents = differing(\.attachments)
    var ids = Set(
      [
        differing(\.databases), differing(\.schemas), differing(\.roles), differing(\.tables), differing(\.indexes),
        differing(\.sequences), differing(\.views), differing(\.functions), differing(\.types), differing(\.extensions),
        differing(\.materializedViews), differing(\.memberships), differing(\.grants), differing(\.comments), parents,
      ].joined())
    for parent in parents {
      for attachment in Set(before.attachments[parent] ?? []).symmetricDifference(after.attachments[parent] ?? []) {
        ids.formUnion(attachment.membership == nil ? [attachment.id] : attachment.dependencies)
      }
    }
    func objects(in image: Image) -> [ObjectID: CatalogObject] {
      let attached = image.attachments.values.joined().filter { ids.contains($0.id) }.compactMap(CatalogObject.init)
      let all = ids.compactMap { CatalogObject.unattached($0, in: image) } + attached
      return Dictionary(all.map { ($0.id, $0) }) { first, _ in first }
    }
    let (old, new) = (objects(in: before), objects(in: after))
    let kinds: [ObjectKind] = [.database, .schema, .role, .table, .index, .sequence, .view, .type, .extension]
    let ranked = old.merging(new) { $1 }.map { (kinds.firstIndex(of: $1.kind) ?? kinds.count, $0) }
    for (_, id) in ranked.sorted(by: <) {
      step(old[id].map(Describer(before).describe), new[id].map(Describer(after).describe))
      places += ImagePlaces.changes(
        from: ImagePlaces.values(ofFunction: id, before), to: ImagePlaces.values(ofFunction: id, after))
    }
  }

  /// Compares the objects of a kind; equal ones are not described.
  private mutating func compare<Key: Comparable, Value>(
    _ before: Image, _ after: Image, _ map: KeyPath<Image, PersistentMap<Key, Value>>,
    _ describe: (Describer, Value) -> ObjectDescription
  ) {
    let (old, new) = (before[keyPath: map], after[keyPath: map])
    for key in old.keys(differingIn: new) {
      step(old[key].map { describe(Describer(before), $0) }, new[key].map { describe(Describer(after), $0) })
    }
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

extension PersistentMap where Key: Comparable {
  /// Ascending.
  fileprivate func keys(differingIn other: Self) -> [Key] {
    guard self != other else { return [] }
    let changed = other.compactMap { self[$0.key] == $0.value ? nil : $0.key }
    return (changed + compactMap { other[$0.key] == nil ? $0.key : nil }).sorted()
  }
}
