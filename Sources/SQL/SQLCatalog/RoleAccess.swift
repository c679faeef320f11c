import Metadata

/// A role's privileges after its access settings. A *strict* role gets nothing from a schema or database merely being open.
package struct RoleAccess {
  /// Begins the names of the stored settings that only a superuser may change, and that RESET ALL keeps.
  package static let settingPrefix = "kunlog_access."

  private let role: ObjectID
  private let image: Image

  package init(_ role: ObjectID, _ image: Image) { (self.role, self.image) = (role, image) }

  /// nil if the role lacks this access setting.
  package func flag(_ name: String) -> Bool? {
    image.properties(of: role).settings.first { $0.name == Self.settingPrefix + name }.map { $0.value == "on" }
  }

  package var isStrict: Bool { flag("strict") == true }

  /// Like `Image.privileges`. A strict role may still connect to an open database, and look up names in an open schema.
  package func privileges(on object: ObjectID, scope: PrivilegeScope = .object, toGrant: Bool = false) -> Privileges {
    let held = image.privileges(of: role, on: object, scope: scope, toGrant: toGrant)
    guard isStrict, let target = image.privilegeTarget(object), [.schema, .database, .sequence].contains(target),
      case let container = image.containers(of: object)[0], image.isOpen(container),
      image.schemas[container]?.session == nil
    else { return held }
    var closed = image
    let mark = PrivilegeGrant(objectID: container, grantee: nil, privileges: .create, scope: .closed)
    closed.apply(.privilege(.changed(mark)), at: image.index)
    let granted = closed.privileges(of: role, on: object, scope: scope, toGrant: toGrant)
    return target == .sequence ? granted : granted.union(held.subtracting(.create))
  }
}
