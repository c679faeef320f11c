import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// CREATE, ALTER and DROP of types that users define.
@LoopActor
struct TypeCommands {
  let session: ComputeSession

  func run(_ statement: TypeStatement, text: String) async throws(SQLError) {
    switch statement {
    case .createEnum(let name, let labels):
      let distance = EnumForm.distance
      try await create(
        name,
        .enumeration(labels.enumerated().map { EnumForm.Label(name: $1, position: (Int64($0) + 1) * distance) }))
    case .addLabel(let name, let label, let neighbour, let isAfter, let ifNotExists):
      try await changeLabels(of: name) { (labels) throws(SQLError) in
        guard !labels.contains(where: { $0.name == label }) else {
          let message = "enum label \"\(label)\" already exists"
          guard ifNotExists else { throw SQLError(.duplicateObject, message) }
          session.report(.skipped(.duplicateObject, message + ", skipping"))
          return
        }
        try Self.add(label, to: &labels, neighbour: neighbour, isAfter: isAfter)
      }
    case .renameLabel(let name, let old, let new):
      try await changeLabels(of: name) { (labels) throws(SQLError) in
        guard let place = labels.firstIndex(where: { $0.name == old }) else {
          throw SQLError(.invalidParameterValue, "\"\(old)\" is not an existing enum label")
        }
        guard !labels.contains(where: { $0.name == new }) else {
          throw SQLError(.duplicateObject, "enum label \"\(new)\" already exists")
        }
        labels[place].name = new
      }
    case .alter(let name, let isDomain, let change): try await alter(name, isDomain: isDomain, change)
    case .createDomain(let name, let declaration): try await createDomain(name, declaration, text: text)
    case .alterDomain(let name, let change): try await alterDomain(name, change, text: text)
    case .createComposite(let name, let columns): try await createComposite(name, columns, text: text)
    case .createRange(let name, let subtype, let multirange):
      try await createRange(name, of: session.state.planner().resolve(subtype, text: text).base, multirange: multirange)
    case .alterAttributes(let name, let changes): try await alterAttributes(name, changes, text: text)
    }
  }

  func create(_ name: RelationName, _ kind: TypeDefinition.Kind) async throws(SQLError) {
    let schema = try session.catalog.allowedSchema(name)
    var type = TypeDefinition(schemaID: schema.id, name: name.name, ownerID: session.roleID, kind: kind)
    if case .composite = kind { type.comparesByValue = session.image.featureLevel >= FeatureLevel.exactValues }
    try await session.append([.type(.create(type))])
  }

  private func createRange(_ name: RelationName, of subtype: SQLType, multirange: RelationName?) async throws(SQLError)
  {
    try session.requireLevel(FeatureLevel.postgreSQL18, for: "a range type")
    let derived =
      name.name.contains("range")
      ? name.name.replacing("range", with: "multirange", maxReplacements: 1) : name.name + "_multirange"
    try await session.atomically { () throws(SQLError) in
      try await create(name, .range(subtype: subtype))
      let schema = try session.catalog.allowedSchema(name)
      guard let range = session.image.type(named: name.name, in: schema.id) else { return }
      try await create(
        multirange ?? RelationName(schema: schema.name, name: CharacterLength.name(derived)),
        .multirange(of: SQLType(oid: range.id.rawValue)))
    }
  }

  // MARK: Finding

  /// The user's type of that name; nil if there is none.
  func found(_ name: RelationName) throws(SQLError) -> TypeDefinition? {
    if let schema = name.schema { _ = try session.catalog.schema(schema) }
    return try session.catalog.searchedSchemas(for: name).compactMap { session.image.type(named: name.name, in: $0.id) }
      .first
  }

  func owned(_ name: RelationName) throws(SQLError) -> TypeDefinition {
    guard let type = try found(name) else {
      let written = (name.schema.map { $0 + "." } ?? "") + name.name
      if SQLType.named(name.name) != nil {
        throw SQLError(.insufficientPrivilege, "must be owner of type \(written)")
      }
      throw SQLError(.undefinedObject, "type \"\(written)\" does not exist")
    }
    try session.catalog.checkOwner(type.ownerID, type.kindName, type.name)
    return type
  }

  // MARK: ALTER

  /// Records a new definition. If somebody else has changed the type meanwhile, the change is made again.
  func change(
    _ name: RelationName, _ change: (inout TypeDefinition) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    var attemptsLeft = 10
    while true {
      let old = try owned(name)
      var new = old
      try await change(&new)
      guard new != old else { return }
      new.version &+= 1
      do {
        if new.name != old.name {
          return try await session.definitions.append(renaming: .type(.replace(new)), from: old.name)
        }
        try await session.append([.type(.replace(new))])
        return
      } catch {
        guard error.sqlState == .serializationFailure, attemptsLeft > 0 else { throw error }
        attemptsLeft -= 1
        // Until this node has heard of that.
        try? await loopSleep(milliseconds: 10)
      }
    }
  }

  private func changeLabels(
    of name: RelationName, _ change: (inout [EnumForm.Label]) throws(SQLError) -> Void
  ) async throws(SQLError) {
    try await self.change(name) { (type) throws(SQLError) in
      guard case .enumeration(var labels) = type.kind else {
        throw SQLError(.wrongObjectType, "\(type.name) is not an enum")
      }
      try change(&labels)
      type.kind = .enumeration(labels)
    }
  }

  /// A new label is stored as a number between its neighbours'.
  private static func add(
    _ name: String, to labels: inout [EnumForm.Label], neighbour: String?, isAfter: Bool
  ) throws(SQLError) {
    var place = labels.count
    if let neighbour {
      guard let found = labels.firstIndex(where: { $0.name == neighbour }) else {
        throw SQLError(.invalidParameterValue, "\"\(neighbour)\" is not an existing enum label")
      }
      place = found + (isAfter ? 1 : 0)
    }
    let position: Int64
    switch (place == 0 ? nil : labels[place - 1].position, place == labels.count ? nil : labels[place].position) {
    case (let before?, let after?): position = before + (after - before) / 2
    case (let before?, nil): position = before + EnumForm.distance
    case (nil, let after?): position = after - EnumForm.distance
    case (nil, nil): position = EnumForm.distance
    }
    labels.insert(EnumForm.Label(name: name, position: position), at: place)
  }

  private func alter(
    _ name: RelationName, isDomain: Bool, _ change: AlterObjectStatement.Change
  ) async throws(SQLError) {
    try await self.change(name) { (type) throws(SQLError) in
      if isDomain { try checkIsDomain(type) }
      switch change {
      // Stored expressions call its constructor by name.
      case .name where type.isRange, .schema where type.isRange:
        throw SQLError(.featureNotSupported, "renaming or moving a range type is not supported")
      case .name(let new): type.name = new
      case .schema(let schema):
        type.schemaID = try session.catalog.allowedSchema(RelationName(schema: schema, name: type.name)).id
      case .owner(let role): type.ownerID = try session.definitions.owner(role)
      case .constraintName(let old, let new):
        guard case .domain(var domain) = type.kind, let place = domain.constraints.firstIndex(where: { $0.name == old })
        else {
          throw SQLError(.undefinedObject, "constraint \"\(old)\" for domain \(type.name) does not exist")
        }
        guard !domain.constraints.contains(where: { $0.name == new }) else {
          throw SQLError(.duplicateObject, "constraint \"\(new)\" for domain \(type.name) already exists")
        }
        domain.constraints[place].name = new
        type.kind = .domain(domain)
      case .columnName: throw SQLError(.wrongObjectType, "\"\(type.name)\" is not a table")
      }
    }
  }

  private func checkIsDomain(_ type: TypeDefinition) throws(SQLError) {
    guard case .domain = type.kind else {
      throw SQLError(.wrongObjectType, "\(type.name) is not a domain")
    }
  }

  // MARK: DROP

  func drop(_ statement: DropStatement) async throws(SQLError) {
    var ids: [ObjectID] = []
    for words in statement.names {
      let name = RelationName(schema: words.count > 1 ? words[words.count - 2] : nil, name: words.last ?? "")
      if let schema = name.schema, session.image.schema(named: schema) == nil, statement.ifExists {
        session.report(.skipped(.missingSchema(schema)))
        continue
      }
      guard let type = try found(name) else {
        let message = "type \"\(words.joined(separator: "."))\" does not exist"
        guard statement.ifExists else { throw SQLError(.undefinedObject, message) }
        session.report(.skipped(.undefinedObject, message + ", skipping"))
        continue
      }
      if statement.kind == .domain { try checkIsDomain(type) }
      try session.catalog.checkOwner(type.ownerID, type.kindName, type.name)
      if !ids.contains(type.id) { ids.append(type.id) }
    }
    guard !ids.isEmpty else { return }
    if statement.isCascade { try await dropColumns(of: ids) }
    try await DropCommands(session: session).append(
      [.type(.drop(ids, isCascade: statement.isCascade))], isCascade: statement.isCascade)
  }

  /// Drops the columns of these types, and of types that consist of them.
  private func dropColumns(of ids: [ObjectID]) async throws(SQLError) {
    let image = session.image
    var oids = Set(ids.flatMap { [$0.rawValue, image.types[$0]?.arrayID.rawValue ?? 0] })
    var isGrowing = true
    while isGrowing {
      isGrowing = false
      for type in image.types.values where !oids.contains(type.id.rawValue) {
        guard type.parts.contains(where: { oids.contains($0.oid) }) else { continue }
        oids.formUnion([type.id.rawValue, type.arrayID.rawValue])
        isGrowing = true
      }
    }
    guard let scope = session.state.scope else { return }
    for table in image.tables.values.sorted(by: { $0.id < $1.id }) where table.partition == nil && !table.isEntryTable {
      let columns = table.columns.filter { oids.contains($0.type.oid) }
      // A materialized view may have gone with a column of its table.
      guard !columns.isEmpty, session.image.tables[table.id] != nil else { continue }
      if image.materializedViews[table.id] != nil {
        try await DropCommands(session: session).append(
          [DropCommands.removal(of: table.id, in: image)], isCascade: true)
        continue
      }
      let alteration = TableAlteration(session.definitions, table.id, text: "", scope)
      let actions = columns.map { AlterTableAction.dropColumn($0.name, ifExists: false, isCascade: true) }
      _ = try await alteration.take(actions[...])
      try await alteration.record()
    }
  }
}
