import Metadata
import SQLTypes

/// Some statements drop an index and create another one, where users see only one index. This carries over the
/// comments, the replica identity, the request for a global index, and the names of the partitions' indexes.
struct IndexReplacement {
  /// The catalog with the old index, and that with the new one.
  let before: Image
  let after: Image
  /// PostgreSQL chooses new names for the partitions' indexes when a column's type changes.
  var keepsPartitionNames = true

  func commands(from old: IndexDefinition, to new: IndexDefinition) -> [Command] {
    let onConstraint = old.isConstraint ? before.comment(on: old.tableID, .constraint(old.name)) : nil
    var result = [
      Comment(objectID: new.id, text: before.comment(on: old.id)),
      Comment(objectID: new.tableID, subject: .constraint(new.name), text: onConstraint),
    ].filter { $0.text != nil }.map(Command.setComment)
    let properties = after.properties(of: new.tableID)
    if properties.replicaIdentity == .index(old.id) { result += properties.setting(.replicaIdentity(.index(new.id))) }
    if old.id != new.id, let request = GlobalIndexes(before).state(of: old)?.request,
      GlobalIndexes(after).state(of: new)?.entryTableID == nil
    {
      result += properties.setting(.globalIndex(GlobalIndexState(indexID: new.id, request: request)))
    }
    for partition in after.partitions(of: new.tableID) {
      guard let former = before.indexes(of: partition.id).first(where: { $0.parentID == old.id }),
        let child = after.indexes(of: partition.id).first(where: { $0.parentID == new.id })
      else { continue }
      result += commands(from: former, to: child)
      if keepsPartitionNames, after.relation(named: former.name, in: child.schemaID) == nil {
        result.append(.alterObject(child.id, .name(former.name)))
      }
    }
    return result
  }
}
