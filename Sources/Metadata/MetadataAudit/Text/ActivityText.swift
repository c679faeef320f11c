import Metadata
import SQLTypes

/// One-line texts of events about transactions, managers and migrations.
extension EventText {

  static func text(_ event: PrivilegeEvent, _ names: ObjectNames) -> String {
    switch event {
    case .changed(let grant):
      let words = grant.privileges.words
      let options = grant.grantOptions.words
      return "\(grant.title { names[$0] }) on \(names[grant.objectID]): "
        + (words.isEmpty ? "nothing" : words.joined(separator: ", "))
        + (options.isEmpty ? "" : "; with grant option: \(options.joined(separator: ", "))")
    case .roleGranted(let membership):
      return "\(names[membership.roleID]) to \(names[membership.memberID])"
        + (membership.isAdmin ? ", with admin option" : "")
    case .roleRevoked(let role, let member): return "\(names[role]) from \(names[member])"
    }
  }

  static func text(_ event: MaterializedViewEvent, _ names: ObjectNames) -> String {
    switch event {
    case .created(let view): "\(names[view.tableID]) as \(view.query)"
    case .refreshed(let id, let isPopulated, let index):
      isPopulated ? "\(names[id]) as of index \(index)" : "\(names[id]), without rows"
    }
  }

  static func text(_ event: FunctionEvent, _ names: ObjectNames) -> String {
    switch event {
    case .created(let function), .replaced(let function):
      "\(function.signature) (\(function.id)) returns \(function.returnsSet ? "setof " : "")"
        + "\(function.result?.displayName ?? "void") as \(function.body)"
    case .dropped(let id): names[id]
    }
  }

  static func text(_ event: TypeEvent, _ names: ObjectNames) -> String {
    switch event {
    case .created(let type), .altered(let type):
      switch type.kind {
      case .enumeration(let labels): "\(type.name) (\(type.id)): \(labels.map(\.name).joined(separator: ", "))"
      case .domain(let domain): "\(type.name) (\(type.id)) of \(domain.base.displayName)"
      case .composite(let attributes):
        "\(type.name) (\(type.id)): \(attributes.map(\.name).joined(separator: ", "))"
      }
    case .extensionCreated(let installed): "\(installed.name) \(installed.version) (\(installed.id))"
    case .dropped(let id), .extensionDropped(let id): names[id]
    }
  }

}
