import Metadata
import SQLTypes

/// CREATE, ALTER and DROP of types, domains and extensions.
struct TypeDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func decide(_ command: TypeCommand) throws(Rejection) {
    switch command {
    case .create(let draft):
      try checkNewType(draft.name, in: draft.schemaID)
      try check(draft)
      var type = draft
      type.id = decision.nextID
      type.arrayID = ObjectID(rawValue: type.id.rawValue + 1)
      type.version = 1
      decision.emit(.type(.created(type)))
    case .replace(let type): try replace(type)
    case .drop(let ids, let isCascade): try dropTypes(ids, isCascade)
    case .createExtension(var installed):
      try decision.checkName(installed.name)
      try decision.checkRole(installed.ownerID)
      let database = decision.image.schemas[installed.schemaID]?.databaseID ?? WellKnown.firstDatabase
      guard
        !decision.image.seen(from: database, temporarySchema: nil).extensions.values.contains(where: {
          $0.name == installed.name
        })
      else {
        throw Rejection(.duplicateObject, "extension \"\(installed.name)\" already exists")
      }
      installed.id = decision.nextID
      decision.emit(.type(.extensionCreated(installed)))
    case .dropExtensions(let ids, _):
      for id in Set(ids).sorted() {
        guard decision.image.extensions[id] != nil else {
          throw Rejection(.undefinedObject, "extension with OID \(id) does not exist")
        }
        decision.emit(.type(.extensionDropped(id)))
      }
    }
  }

  /// A type's name is free if neither a type nor a relation with rows has it.
  private func checkNewType(_ name: String, in schemaID: ObjectID) throws(Rejection) {
    try decision.checkName(name)
    guard decision.image.schemas[schemaID] != nil else {
      throw Rejection(.undefinedObject, "schema with OID \(schemaID) does not exist")
    }
    let isTaken: Bool
    switch decision.image.relation(named: name, in: schemaID) {
    case .table, .view: isTaken = true
    default: isTaken = decision.image.type(named: name, in: schemaID) != nil
    }
    if isTaken { throw Rejection(.duplicateObject, "type \"\(name)\" already exists") }
  }

  private func check(_ type: TypeDefinition) throws(Rejection) {
    try decision.checkRole(type.ownerID)
    for part in type.parts where part.oid >= SQLType.firstUserOID {
      guard decision.image.describedTypes[ObjectID(rawValue: part.oid)] != nil else {
        throw Rejection(.undefinedObject, "type with OID \(part.oid) does not exist")
      }
    }
    switch type.kind {
    case .enumeration(let labels):
      var names: Set<ExactText> = []
      for label in labels {
        guard label.name.utf8.count <= nameLengthLimit else {
          throw Rejection(
            .invalidName, "invalid enum label \"\(label.name)\"",
            detail: "Labels must be \(nameLengthLimit) bytes or less.")
        }
        guard names.insert(label.name).inserted else {
          throw Rejection(
            .uniqueViolation, "duplicate key value violates unique constraint \"pg_enum_typid_label_index\"",
            detail: "Key (enumtypid, enumlabel)=(\(type.id), \(label.name)) already exists.")
        }
      }
      guard zip(labels, labels.dropFirst()).allSatisfy({ $0.position < $1.position }) else {
        throw Rejection(
          .programLimitExceeded, "enum \"\(type.name)\" has no room for another value at this place",
          hint: "Add the value next to another one.")
      }
    case .composite(let attributes):
      var names: Set<ExactText> = []
      for attribute in attributes {
        try decision.checkName(attribute.name)
        guard names.insert(attribute.name).inserted else {
          throw Rejection(
            .duplicateColumn, "column \"\(attribute.name)\" specified more than once", subject: attribute.name)
        }
      }
    case .range(let subtype):
      guard RangeForm.userSubtypes.contains(subtype) else {
        throw Rejection(
          .featureNotSupported, "a range type over \(decision.image.described(subtype).displayName) is not supported",
          hint: "The subtype can be \(RangeForm.userSubtypes.map(\.displayName).joined(separator: ", ")).")
      }
    case .multirange(let range):
      guard case .range? = decision.image.types[ObjectID(rawValue: range.oid)]?.kind else {
        throw Rejection(.wrongObjectType, "type with OID \(range.oid) is not a range type")
      }
    case .domain: break
    }
  }

  private func replace(_ type: TypeDefinition) throws(Rejection) {
    guard let old = decision.image.types[type.id] else {
      throw Rejection(.undefinedObject, "type with OID \(type.id) does not exist")
    }
    guard type.version == old.version &+ 1, type.arrayID == old.arrayID else {
      throw Rejection(
        .serializationFailure, "type \"\(old.name)\" was changed at the same time", hint: "Repeat the statement.")
    }
    if old.name != type.name || old.schemaID != type.schemaID { try checkNewType(type.name, in: type.schemaID) }
    try check(type)
    if case .enumeration(let labels) = old.kind, case .enumeration(let after) = type.kind {
      // What columns store must keep its meaning.
      guard labels.allSatisfy({ label in after.contains { $0.position == label.position } }) else {
        throw Rejection(.featureNotSupported, "values of enum \"\(old.name)\" cannot be removed")
      }
    }
    let before = decision.image
    decision.emit(.type(.altered(type)))
    if var multirange = before.multirange(of: type.id), multirange.ownerID != type.ownerID {
      (multirange.ownerID, multirange.version) = (type.ownerID, multirange.version &+ 1)
      decision.emit(.type(.altered(multirange)))
    }
    try ObjectDecider(decision).followRenames(of: type.id, since: before)
  }

  func dropTypes(_ ids: [ObjectID], _ isCascade: Bool) throws(Rejection) {
    var dropped: [TypeDefinition] = []
    for id in ids {
      guard let type = decision.image.types[id] else {
        throw Rejection(.undefinedObject, "type with OID \(id) does not exist")
      }
      if let range = type.rangeID.flatMap({ decision.image.types[$0] }), !ids.contains(range.id) {
        throw Rejection(
          .dependentObjectsStillExist,
          "cannot drop \(decision.description(type)) because \(decision.description(range)) requires it",
          hint: "You can drop \(decision.description(range)) instead.")
      }
      if !dropped.contains(type) { dropped.append(type) }
    }
    let targets = dropped
    var reasons: [String] = []
    // Whoever asks for CASCADE drops them before, with what reads them.
    var hasColumns = false
    var views: [ObjectID] = []
    // Types that consist of dropped ones go too.
    var place = 0
    while place < dropped.count {
      let type = dropped[place]
      place += 1
      try AttachmentDecider(decision).dropRoutines(
        needing: [type.id, type.arrayID], decision.description(type), isCascade)
      let oids: Set<UInt32> = [type.id.rawValue, type.arrayID.rawValue]
      for table in decision.image.tables.values.sorted(by: { $0.id < $1.id }) where !table.isEntryTable {
        for column in table.columns where oids.contains(column.type.oid) {
          hasColumns = true
          reasons.append(
            "column \(quotedIdentifier(column.name)) of \(decision.description(.table(table))) depends on \(decision.description(type))"
          )
        }
      }
      for view in decision.image.views.values.sorted(by: { $0.id < $1.id })
      where view.columns.contains(where: { oids.contains($0.type.oid) }) && !views.contains(view.id) {
        views.append(view.id)
        reasons.append("\(decision.description(.view(view))) depends on \(decision.description(type))")
      }
      for other in decision.image.types.values.sorted(by: { $0.id < $1.id })
      where other.parts.contains(where: { oids.contains($0.oid) }) && !dropped.contains(other) {
        dropped.append(other)
        if other.rangeID == nil {
          reasons.append("\(decision.description(other)) depends on \(decision.description(type))")
        }
      }
    }
    if !isCascade && !reasons.isEmpty || hasColumns {
      throw Rejection(
        .dependentObjectsStillExist,
        targets.count == 1
          ? "cannot drop \(decision.description(targets[0])) because other objects depend on it"
          : "cannot drop desired object(s) because other objects depend on them",
        detail: reasons.joined(separator: "\n"), hint: "Use DROP ... CASCADE to drop the dependent objects too.")
    }
    if !views.isEmpty { try DropDecider(decision).drop(views, true) }
    for type in dropped.reversed() { decision.emit(.type(.dropped(type.id))) }
  }
}
