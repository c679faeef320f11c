import CatalogWrites
import EventLoop
import Execution
import Metadata
import SQLTypes

/// What some roles own in the session's database: REASSIGN OWNED and DROP OWNED, which prepare DROP ROLE.
@LoopActor
struct OwnedObjects {
  private let session: ComputeSession
  private let image: Image
  private let roles: [ObjectID]
  /// Newest first. Without indexes, the sequences of columns, and temporary objects.
  private let ids: [ObjectID]

  init(of names: [String], _ session: ComputeSession) throws(SQLError) {
    let (image, roles) = (session.image, try names.map(session.definitions.owner))
    guard !roles.contains(WellKnown.firstRole) else {
      throw SQLError(
        .dependentObjectsStillExist,
        "the objects of role \(image.roles[WellKnown.firstRole]?.name ?? "") are required by the database system")
    }
    let all = Array(image.relationNames.values) + image.functions.keys + image.types.keys + image.schemas.keys
    (self.session, self.image, self.roles) = (session, image, roles)
    ids = all.filter { id in
      image.owner(of: id).map(roles.contains) == true && image.sequences[id]?.ownerTableID == nil
        && image.schemas[image.containers(of: id)[0]].map { $0.session == nil } == true
    }.sorted(by: >)
  }

  /// Their databases too.
  func reassign(to name: String) async throws(SQLError) {
    let heir = try session.definitions.owner(name)
    let databases = image.databases.values.filter { roles.contains($0.ownerID) }.map(\.id).sorted()
    let commands = (ids + databases).map { id -> Command in
      if var function = image.functions[id] {
        function.ownerID = heir
        return .function(.alter(function))
      }
      guard var type = image.types[id] else { return .alterObject(id, .owner(heir)) }
      (type.ownerID, type.version) = (heir, type.version &+ 1)
      return .type(.replace(type))
    }
    let handed = (publications + statistics).map { old -> Command in
      var new = old
      if old.publication == nil { new.statisticsObject?.ownerID = heir } else { new.dependencies = [heir] }
      return .attachment(.set(new))
    }
    if !(commands + handed).isEmpty { try await session.append(commands + handed) }
  }

  private var publications: [Attachment] {
    Publications(of: session.databaseID, image).all.filter { $0.dependencies.contains(where: roles.contains) }
  }

  private var statistics: [Attachment] {
    image.attachments {
      $0.statisticsObject.map { roles.contains($0.ownerID) && image.schemas[$0.schemaID] != nil } == true
    }
  }

  /// Also revokes what the roles were granted, and takes them out of policies. All of it is atomic.
  func drop(isCascade: Bool) async throws(SQLError) {
    var rest = image
    var commands: [Command] = []
    func take(_ command: Command) throws(SQLError) {
      rest = try rest.foreseeing([command], by: session.user)
      commands.append(command)
    }
    for command in roles.flatMap(GrantCommands(session: session).revocations) + policyChanges { try take(command) }
    for publication in publications {
      for part in Publications(of: session.databaseID, image).members(of: publication) + [publication] {
        try take(.attachment(.drop(part.id, parentID: part.parentID)))
      }
    }
    for object in statistics { try take(.attachment(.drop(object.id, parentID: object.parentID))) }
    let before = rest
    // They may need each other in any order, so each goes with CASCADE; what else that takes is checked afterwards.
    for id in ids.filter({ image.relation($0) != nil }) + ids where rest.privilegeTarget(id) != nil && !isKept(id) {
      try take(DropCommands.removal(of: id, in: image))
    }
    let lost = Set(ids).union(ids.flatMap(image.sequences(ownedBy:)).map(\.id))
    if !isCascade, let other = firstHarmed(before, rest, sparing: lost) {
      throw SQLError(
        .dependentObjectsStillExist, "cannot drop desired object(s) because other objects depend on them",
        detail: "\"\(session.catalog.name(of: other))\" depends on them, and has another owner.",
        hint: "Use DROP ... CASCADE to drop the dependent objects too.")
    }
    guard !commands.isEmpty else { return }
    // Only definitions can share a transaction with the removal of dependent expressions.
    try await DropCommands(session: session).append(
      commands, isCascade: isCascade && commands.allSatisfy(\.isDefinition))
  }

  /// A database's own schema `public` is not dropped with its owner's objects, as in PostgreSQL.
  private func isKept(_ id: ObjectID) -> Bool {
    image.schemas[id].map { $0.name == "public" && $0.ownerID == image.owner(of: session.databaseID) } == true
  }

  /// An object of another owner that is gone afterwards, or has lost a key, default, trigger or policy.
  private func firstHarmed(_ before: Image, _ after: Image, sparing lost: Set<ObjectID>) -> ObjectID? {
    let all = Array(before.relationNames.values) + before.functions.keys + before.types.keys
    return all.filter { id in
      guard !lost.contains(id), before.privilegeTarget(id) != nil, before.tables[id]?.isEntryTable != true else {
        return false
      }
      // A partition goes with its table, whoever owns it.
      if let parent = before.tables[id]?.partition?.parentID, after.tables[parent] == nil { return false }
      if after.privilegeTarget(id) == nil { return true }
      return after.tables[id] != before.tables[id] || after.attachments[id] != before.attachments[id]
    }.min()
  }

  /// A policy for these roles alone is dropped: without any role it would hold for everybody.
  private var policyChanges: [Command] {
    image.allAttachments.compactMap { old in
      guard var policy = old.policy, policy.roles.contains(where: roles.contains),
        image.containers(of: old.parentID).contains(session.databaseID)
      else { return nil }
      var attachment = old
      policy.roles.removeAll(where: roles.contains)
      attachment.dependencies.removeAll(where: roles.contains)
      attachment.content = .policy(policy)
      return .attachment(policy.roles.isEmpty ? .drop(old.id, parentID: old.parentID) : .set(attachment))
    }
  }
}
