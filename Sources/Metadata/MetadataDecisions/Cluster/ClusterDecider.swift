import BinaryCoding
import Metadata
import SQLTypes

/// The cluster itself, its settings, nodes and shards.
struct ClusterDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func createCluster(_ draft: ClusterDraft) throws(Rejection) {
    if let id = decision.image.clusterID {
      guard id != draft.id else { return }
      throw Rejection(
        .objectNotInPrerequisiteState,
        "this metadata log belongs to another cluster, \"\(decision.image.clusterName)\"",
        hint: "Use its data directory with its own cluster, or an empty directory for a new one.")
    }
    guard draft.id.rawValue.count == 16 else {
      throw Rejection(.invalidParameterValue, "a cluster id has 16 bytes, not \(draft.id.rawValue.count)")
    }
    try decision.checkName(draft.name)
    try RoleDecider(decision).checkRoleName(draft.roleName)
    try RoleDecider(decision).checkVerifier(draft.roleVerifier, of: draft.roleName)
    decision.emit(.clusterCreated(draft.id, name: draft.name, featureLevel: decision.understood))
    let owner = WellKnown.firstRole
    decision.emit(
      .roleCreated(
        RoleDefinition(
          id: owner, name: draft.roleName, isSuperuser: true, canLogin: true, canCreateDatabase: true,
          canCreateRole: true, verifier: draft.roleVerifier)))
    decision.emit(.databaseCreated(DatabaseDefinition(id: WellKnown.firstDatabase, name: "postgres", ownerID: owner)))
    decision.emit(.schemaCreated(SchemaDefinition(id: WellKnown.catalogSchema, name: "pg_catalog", ownerID: owner)))
    decision.emit(.schemaCreated(SchemaDefinition(id: WellKnown.publicSchema, name: "public", ownerID: owner)))
    decision.emit(
      .schemaCreated(SchemaDefinition(id: WellKnown.informationSchema, name: "information_schema", ownerID: owner)))
  }

  func setSetting(_ name: String, _ value: String?) throws(Rejection) {
    guard !name.isEmpty, name.utf8.count <= 128, (value?.utf8.count ?? 0) <= 4096 else {
      throw Rejection(
        .invalidParameterValue, "a setting has a name of 1 to 128 bytes and a value of at most 4096 bytes")
    }
    if name == SigningKeys.secretName || name.hasPrefix(SigningKeys.keyPrefix) {
      try checkSigningKey(name, value)
    } else if name == PermanentTree.restartSetting {
      try decision.require(FeatureLevel.audits, "permanent records")
    } else if name.hasPrefix(AccessToken.settingsPrefix), let value, AccessToken(settingName: name, value: value) == nil
    {
      // Whatever this was meant to be, it must not stay in the log forever: it may be a secret.
      throw Rejection(
        .invalidParameterValue, "the setting \"\(name)\" holds no digest of a token",
        hint: "Tokens are made by: kunlog access token create")
    }
    if let value { try SettingRules.check(name, value) }
    guard decision.image.settings[name] != value else { return }
    if name == ShardClass.defaultSettingName, let value { try PlacementDecider(decision).checkDefaultClass(value) }
    decision.emit(.settingChanged(name: name, value: value))
  }

  /// Keys are only added.
  private func checkSigningKey(_ name: String, _ value: String?) throws(Rejection) {
    try decision.require(FeatureLevel.audits, "signed heads")
    let next = SigningKeys.keyPrefix + "\(SigningKeys(decision.image).all.count + 1)"
    let isValid =
      name == SigningKeys.secretName
      ? value.flatMap { Base64.decode($0) }.map { $0.count == 32 && Base64.encode($0) == value } == true
      : name == next && value.flatMap(SigningKeys.Key.init) != nil
    guard !isValid else { return }
    throw Rejection(
      .invalidParameterValue, "the setting \"\(name)\" can only get the next signing key",
      hint: "Keys are made by: kunlog log key --rotate")
  }

  // Nodes.

  func registerNode(_ node: NodeDefinition) throws(Rejection) {
    guard node.id.rawValue > 0 else { throw Rejection(.invalidParameterValue, "a node's id is above 0") }
    try checkAddress(node.host, node.port, node.postgresPort)
    guard !decision.image.removedNodes.contains(node.id) else {
      throw Rejection(
        .objectNotInPrerequisiteState, "node \(node.id) was removed, and its id is never used again",
        hint: "Register the process under a new id, with an empty data directory.")
    }
    guard let known = decision.image.nodes[node.id] else {
      guard ComputeLoops(decision.image)[node.id] == nil else {
        throw Rejection(.duplicateObject, "\(node.id) is the id of a loop of node \(node.id.loopOwner)")
      }
      guard node.loopCount == 1 else { throw Rejection(.invalidParameterValue, "a new node has one loop") }
      decision.emit(.nodeRegistered(node))
      return
    }
    guard known.role == node.role else {
      throw Rejection(
        .duplicateObject, "node \(node.id) is registered as a \(known.role) node, not as a \(node.role) node")
    }
    try updateNodeAddress(node.id, node.host, node.port, node.postgresPort)
  }

  func updateNodeAddress(
    _ id: NodeID, _ host: String, _ port: Int, _ postgresPort: Int?
  ) throws(Rejection) {
    try checkAddress(host, port, postgresPort)
    let known = try decision.node(id)
    guard known.host != host || known.port != port || known.postgresPort != postgresPort else { return }
    decision.emit(.nodeAddressChanged(id, host: host, port: port, postgresPort: postgresPort))
  }

  func removeNode(_ id: NodeID) throws(Rejection) {
    let node = try decision.node(id)
    let shards = decision.image.shards.values.filter { $0.replicas.contains(id) }.sorted { $0.id < $1.id }
    if let shard = shards.first {
      throw Rejection(.dependentObjectsStillExist, "node \(id) is a replica of shard \(shard.id)")
    }
    if decision.image.manager.nodeID == id { decision.emit(.manager(.resigned(epoch: decision.image.manager.epoch))) }
    end(node.loops, reason: "its node was removed")
    decision.emit(.nodeRemoved(id))
  }

  func checkAddress(_ host: String, _ port: Int, _ postgresPort: Int?) throws(Rejection) {
    let ports = [port] + (postgresPort.map { [$0] } ?? [])
    guard !host.isEmpty, host.utf8.count <= 255, ports.allSatisfy({ (1...65535).contains($0) }) else {
      throw Rejection(
        .invalidParameterValue, "\"\(host)\" with port \(decision.list(ports, String.init)) is not an address")
    }
  }

  // Shards.

  func createShard(_ draft: ShardDraft) throws(Rejection) {
    let id = draft.id ?? decision.image.nextShardID
    let name = draft.name ?? "shard\(id)"
    guard id.rawValue > 0 else { throw Rejection(.invalidParameterValue, "a shard's number is above 0") }
    try decision.checkName(name)
    guard !decision.image.removedShards.contains(id) else {
      throw Rejection(
        .objectNotInPrerequisiteState, "shard \(id) was removed, and its number is never used again",
        hint: "The next free number is \(decision.image.nextShardID).")
    }
    if let shardClass = draft.shardClass, shardClass != ShardClass.hot {
      try PlacementDecider(decision).checkClassName(shardClass)
    }
    if let known = decision.image.shards[id] {
      guard known.name == name, known.replicas == draft.replicas,
        known.shardClass == draft.shardClass ?? known.shardClass
      else {
        throw Rejection(.duplicateObject, "shard \(id) already exists")
      }
      return
    }
    guard !decision.image.shards.values.contains(where: { $0.name == name }) else {
      throw Rejection(.duplicateObject, "shard \"\(name)\" already exists")
    }
    guard !draft.replicas.isEmpty else { throw Rejection(.invalidParameterValue, "a shard needs at least one replica") }
    guard Set(draft.replicas).count == draft.replicas.count else {
      throw Rejection(.invalidParameterValue, "a node is named twice as a replica of shard \(id)")
    }
    for replica in draft.replicas { try checkReplica(replica) }
    decision.emit(
      .shardCreated(
        ShardDefinition(
          id: id, name: name, replicas: draft.replicas, shardClass: draft.shardClass ?? ShardClass.hot)))
  }

  func addReplica(_ id: ShardID, _ replica: NodeID) throws(Rejection) {
    let shard = try decision.shard(id)
    guard !shard.replicas.contains(replica) else { return }
    try checkHasRaftGroup(shard)
    try checkReplica(replica)
    decision.emit(.replicaAdded(id, replica))
  }

  /// An election counts on a majority of the servers with which the shard was created.
  func checkHasRaftGroup(_ shard: ShardDefinition) throws(Rejection) {
    guard !shard.capabilities.hasRaftGroup else { return }
    throw Rejection(
      .featureNotSupported, "the replicas of \(shard.capabilities.kindName) shard \(shard.id) cannot be changed",
      hint: "Add a shard with the servers that you want (kunlog shard add --mysql), and drain this one.")
  }

  /// Requires a storage node that serves no shard yet.
  private func checkReplica(_ id: NodeID) throws(Rejection) {
    let node = try decision.node(id)
    guard node.role == .storage else {
      throw Rejection(.wrongObjectType, "node \(id) is a \(node.role) node, not a storage node")
    }
    if let shard = decision.image.shards.values.filter({ $0.replicas.contains(id) }).min(by: { $0.id < $1.id }) {
      throw Rejection(.objectInUse, "node \(id) is already a replica of shard \(shard.id)")
    }
  }
}
