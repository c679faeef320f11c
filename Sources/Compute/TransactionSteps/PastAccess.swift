import EventLoop
import Metadata
import Plans
import SQLTypes
import SessionCore

/// Checks that a query under `kunlog.as_of` reads only what its session could have read at that moment. `Admission` has checked the
/// present privileges. Objects are compared by id, so a new one gains nothing from an old one's name. `PastRowSecurity` checks the rows.
@LoopActor
final class PastAccess {
  private let session: SessionState
  private let past: Image
  private let present: Image
  private lazy var meaning = PastMeaning(
    session.callGraph.on(past), present, roles: [session.login.id, session.ownRole.id, session.roleID])

  init(_ session: SessionState, _ past: Image) { (self.session, self.past, present) = (session, past, session.image) }

  /// Whether the session acts only as roles that are known to have been superusers at that time. Then it needs no past catalog.
  static func isExempt(_ session: SessionState, at time: Int64) -> Bool {
    let definers = session.settings.definers.compactMap { name, _ in session.image.role(named: name)?.id }
    return ([session.login.id, session.ownRole.id, session.roleID] + definers).allSatisfy {
      session.services.metadata.isKnownSuperuser($0, since: time)
    }
  }

  /// Throws 42501, or 72000 for a table that did not exist.
  func check(_ plan: PlanDependencies) throws(SQLError) {
    try checkIdentity()
    for function in plan.called.sorted() where past.functions[function] != nil {
      if hasGained(function, session.roleID) { throw denial(function) }
    }
    for schema in plan.namedSchemas.sorted() { try checkUsage(of: schema, session.roleID) }
    // A view that is new or has changed may show more than its owner had allowed then.
    let isAsBefore = plan.views.keys.allSatisfy(isUnchanged) && plan.called.allSatisfy(isUnchanged)
    for reader in try readers() where past.roles[reader]?.isSuperuser != true {
      for access in plan.access where present.relation(access.relation) != nil {
        if access.viewOwner == nil { try checkUsage(of: past.containers(of: access.relation)[0], reader) }
        try check(access, for: isAsBefore ? access.viewOwner ?? reader : reader, plan)
      }
    }
  }

  // MARK: Roles

  /// The login must have been able to connect, and to take the roles that it has set.
  private func checkIdentity() throws(SQLError) {
    let login = session.login.id
    guard past.roles[login]?.isSuperuser != true else { return }
    guard login == session.ownRole.id || past.isMember(login, of: session.ownRole.id) else {
      throw SQLError(
        .insufficientPrivilege, "permission denied for role \(session.ownRole.name)",
        detail: "The session's login was not a member at the moment of kunlog.as_of.")
    }
    if past.databases[session.databaseID] != nil, !past.privileges(of: login, on: session.databaseID).contains(.connect)
    {
      throw denial(session.databaseID)
    }
  }

  /// The roles that need the privileges: the current one, and the caller of each SECURITY DEFINER function that is new or has changed.
  private func readers() throws(SQLError) -> [ObjectID] {
    var (readers, caller) = ([session.roleID], session.ownRole.id)
    for (name, oid) in session.settings.definers {
      guard let definer = present.role(named: name)?.id, definer != caller else { continue }
      let known = oid.map { ObjectID(rawValue: $0) }
      if let known, past.functions[known] != nil, hasGained(known, caller) { throw denial(known) }
      // A statement of a MySQL procedure tells only its role, so any such procedure may be running.
      let functions =
        known.map { [$0] } ?? present.functions.values.filter { $0.isMySQL && $0.isProcedure }.map(\.id)
      // A MySQL view calls functions as its definer, and may be new.
      let isByView = known.map {
        present.functions[$0]?.isSecurityDefiner != true || !past.privileges(of: caller, on: $0).contains(.execute)
      }
      if isByView == true || functions.contains(where: { !isUnchanged($0) || hasGained($0, caller) }) {
        readers.append(caller)
      }
      caller = definer
    }
    return readers
  }

  private func hasGained(_ function: ObjectID, _ role: ObjectID) -> Bool {
    func mayCall(_ image: Image) -> Bool {
      image.privileges(of: role, on: function).contains(.execute)
        && image.mayUse(schema: image.containers(of: function)[0], as: role)
    }
    let added = present.privileges(of: role, on: function).subtracting(past.privileges(of: role, on: function))
    return added.contains(.execute) || mayCall(present) && !mayCall(past)
  }

  // MARK: Objects

  /// For a view or a function.
  private func isUnchanged(_ id: ObjectID) -> Bool {
    past.views[id] == present.views[id] && past.functions[id] == present.functions[id]
      && past.attachments[id] == present.attachments[id]
      && meaning.isUnchanged(id)
  }

  private func checkUsage(of schema: ObjectID, _ role: ObjectID) throws(SQLError) {
    if !past.mayUse(schema: schema, as: role) { throw denial(schema) }
  }

  private func check(_ access: RequiredAccess, for role: ObjectID, _ plan: PlanDependencies) throws(SQLError) {
    let id = access.relation
    guard past.relation(id) != nil else {
      guard let table = present.tables[id] else { return }
      throw SQLError(
        .snapshotTooOld, "snapshot too old", detail: "Table \(table.name) was created after that moment.")
    }
    guard past.privileges(of: role, on: id).contains(access.privileges) || access.isMetByColumns(for: role, past) else {
      throw denial(id)
    }
    guard let table = past.tables[id] else { return }
    if table.hasRowSecurity(for: role, in: past) {
      // The plan has the present policies of the role that it was made for.
      guard role == access.viewOwner ?? session.roleID,
        present.tables[id]?.hasRowSecurity(for: role, in: present) == true,
        policiesAllowNoMore(of: id, for: role),
        plan.called.allSatisfy(isUnchanged)
      else { throw denial(id, "Other row-level security policies applied at the moment of kunlog.as_of.") }
    }
    // A privilege on a parent did not cover the tables that were attached to it later.
    let attached = Self.members(of: id, present).subtracting(Self.members(of: id, past))
    for member in attached.sorted().compactMap({ past.tables[$0] }) where plan.tables[member.id] != nil {
      guard past.privileges(of: role, on: member.id).contains(.select), !member.hasRowSecurity(for: role, in: past)
      else {
        throw denial(member.id)
      }
      try checkUsage(of: member.schemaID, role)
    }
  }

  /// Whether the present policies imply the past ones: no permissive one was added, and no restrictive one removed.
  private func policiesAllowNoMore(of table: ObjectID, for role: ObjectID) -> Bool {
    func conditions(_ image: Image, arePermissive: Bool) -> Set<[UInt8]> {
      let roles = Set(image.inheritedRoles(of: role))
      let policies = (image.attachments[table] ?? []).compactMap(\.policy).filter {
        $0.isPermissive == arePermissive && ["select", "all"].contains($0.command)
          && ($0.roles.isEmpty || !roles.isDisjoint(with: $0.roles))
      }
      return Set(policies.map { Array($0.condition.utf8) })
    }
    let (permissive, restrictive) = (conditions(present, arePermissive: true), conditions(past, arePermissive: false))
    return permissive.isSubset(of: conditions(past, arePermissive: true))
      && restrictive.isSubset(of: conditions(present, arePermissive: false))
      && permissive.union(restrictive).allSatisfy {
        meaning.isUnchanged(condition: String(decoding: $0, as: UTF8.self))
      }
  }

  private static func members(of table: ObjectID, _ image: Image) -> Set<ObjectID> {
    Set((image.leaves(of: table) + image.inheritance.descendants(of: table)).map(\.id))
  }

  private func denial(_ id: ObjectID, _ reason: String = "The role lacked the privilege at the moment of kunlog.as_of.")
    -> SQLError
  {
    var error = session.catalog.denial(id)
    error.detail = reason
    return error
  }
}
