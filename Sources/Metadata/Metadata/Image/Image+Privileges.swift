/// Applies the catalog events added with feature level 3.
extension Image {
  mutating func applyPrivilege(_ event: PrivilegeEvent) {
    switch event {
    case .changed(let grant):
      var list = grants[grant.objectID] ?? []
      list.removeAll(where: grant.isSameEntry)
      if !grant.privileges.isEmpty {
        list.append(grant)
        list.sort {
          ($0.scope, $0.grantee?.rawValue ?? 0, $0.grantor?.rawValue ?? 0)
            < ($1.scope, $1.grantee?.rawValue ?? 0, $1.grantor?.rawValue ?? 0)
        }
      }
      grants[grant.objectID] = list.isEmpty ? nil : list
    case .roleGranted(let membership):
      var list = memberships[membership.memberID] ?? []
      list.removeAll { $0.roleID == membership.roleID }
      list.append(membership)
      list.sort { $0.roleID < $1.roleID }
      memberships[membership.memberID] = list
    case .roleRevoked(let role, let member):
      guard var list = memberships[member] else { return }
      list.removeAll { $0.roleID == role }
      memberships[member] = list.isEmpty ? nil : list
    }
  }

  mutating func applyFunction(_ event: FunctionEvent, at recordIndex: UInt64) {
    switch event {
    case .created(let function), .replaced(let function):
      forgetName(ofFunction: function.id)
      functionsOfName[function.name] = ((functionsOfName[function.name] ?? []) + [function.id]).sorted()
      functions[function.id] = function
      functionNames[function.key] = function.id
      touch(function.id, recordIndex)
    case .dropped(let id):
      forgetName(ofFunction: id)
      forgetParts(of: id)
      functions[id] = nil
      versions[id] = nil
      grants[id] = nil
    }
  }

  private mutating func forgetName(ofFunction id: ObjectID) {
    guard let old = functions[id] else { return }
    if functionNames[old.key] == id { functionNames[old.key] = nil }
    let others = functionsOfName[old.name]?.filter { $0 != id } ?? []
    functionsOfName[old.name] = others.isEmpty ? nil : others
  }

  mutating func applyMaterializedView(_ event: MaterializedViewEvent, at recordIndex: UInt64) {
    switch event {
    case .created(let view):
      guard tables[view.tableID] != nil else { return }
      materializedViews[view.tableID] = view
      touch(view.tableID, recordIndex)
    case .refreshed(let id, let isPopulated, let index):
      guard materializedViews[id] != nil else { return }
      materializedViews[id]?.isPopulated = isPopulated
      materializedViews[id]?.refreshedIndex = index
      touch(id, recordIndex)
    }
  }
}
