import Metadata
import SQLTypes

/// The kind of replication group: who may join it, and how messages name it.
package enum GroupKind: Sendable, Hashable {
  /// The group of the metadata log.
  case meta
  case shard(ShardID)

  /// `the group of meta nodes`, `shard 3`.
  var text: String {
    switch self {
    case .meta: "the group of meta nodes"
    case .shard(let id): "shard \(id)"
    }
  }

  /// The command that shows how far its members are.
  var listCommand: String {
    switch self {
    case .meta: "kunlog meta member list"
    case .shard(let id): "kunlog storage list --shard \(id)"
    }
  }

  /// Whether the metadata log can record the result of a change.
  func check(_ image: Image) throws(Rejection) {
    guard case .shard(let id) = self else { return }
    guard image.featureLevel >= FeatureLevel.coordination else {
      throw Rejection(
        .featureNotSupported, "the members of a shard cannot be changed at feature level \(image.featureLevel)",
        hint: "Upgrade all nodes, then: kunlog cluster upgrade.")
    }
    guard image.shards[id] != nil else {
      throw Rejection(
        .objectNotInPrerequisiteState, "the metadata log does not name shard \(id), as far as its leader knows",
        hint: "Add it first: kunlog shard add.")
    }
  }

  /// Whether a node may join, according to the metadata log.
  func checkNewcomer(_ id: NodeID, _ image: Image) throws(Rejection) {
    switch self {
    case .meta:
      if let known = image.nodes[id], known.role != .meta {
        throw Rejection(.duplicateObject, "node \(id) is the \(known.role) node \(known.name)")
      }
    case .shard(let shard):
      guard let known = image.nodes[id] else {
        // The shard's leader may not have read its registration yet.
        throw Rejection(.objectInUse, "the leader of shard \(shard) does not know node \(id) yet")
      }
      guard known.role == .storage else {
        throw Rejection(.duplicateObject, "node \(id) is the \(known.role) node \(known.name)")
      }
      if let other = image.shards.values.first(where: { $0.id != shard && $0.replicas.contains(id) }) {
        throw Rejection(.objectInUse, "node \(id) is a replica of shard \(other.id)")
      }
    }
  }
}
