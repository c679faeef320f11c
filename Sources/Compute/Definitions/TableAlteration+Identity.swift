import Execution
import Metadata
import SQLTypes

extension TableAlteration {
  /// REPLICA IDENTITY. A cluster that is too old for options has no streams either.
  func setReplicaIdentity(_ letter: String, index name: String) throws(SQLError) {
    guard after.featureLevel >= FeatureLevel.routines else { return }
    let identity: ReplicaIdentity =
      switch letter {
      case "f": .full
      case "n": .nothing
      case "i": .index(try identityIndex(name))
      default: .primaryKey
      }
    for command in after.properties(of: id).setting(.replicaIdentity(identity), identity != .primaryKey) {
      try add(command)
    }
  }

  /// SET LOGGED and SET UNLOGGED. As in PostgreSQL, they leave a partitioned table as it is.
  func setLogged(_ isLogged: Bool) throws(SQLError) {
    guard after.featureLevel >= FeatureLevel.orderedChanges, let table = after.tables[id] else { return }
    guard isLogged || after.attachments[id]?.contains(where: { $0.membership != nil }) != true else {
      throw SQLError(
        .objectNotInPrerequisiteState,
        "cannot change table \"\(table.name)\" to unlogged because it is part of a publication",
        detail: "Unlogged relations cannot be replicated.")
    }
    guard table.partitioning == nil else { return }
    for command in after.properties(of: id).setting(.unlogged, !isLogged) { try add(command) }
  }

  private func identityIndex(_ name: String) throws(SQLError) -> ObjectID {
    guard let index = after.indexes(of: id).first(where: { $0.name == name }) else {
      throw SQLError(.undefinedObject, "index \"\(name)\" for table \"\(table.name)\" does not exist")
    }
    guard index.isUnique, index.options.condition == nil, index.options.deferral == nil,
      index.parts.allSatisfy({ $0.expression == nil && table.columns[$0.column - 1].isNotNull })
    else {
      throw SQLError(
        .wrongObjectType, "cannot use index \"\(name)\" as replica identity",
        detail: "It must be unique, immediate and whole, and have only columns that are NOT NULL.")
    }
    return index.id
  }
}
