import Metadata
import ProtocolMetadata

extension NodeDefinition {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_Node {
    .with {
      $0.id = id.rawValue
      switch role {
      case .meta: $0.role = .meta
      case .storage: $0.role = .storage
      case .compute: $0.role = .compute
      case .manager: $0.role = .manager
      }
      $0.name = name
      $0.host = host
      $0.port = UInt32(clamping: port)
      $0.postgresPort = UInt32(clamping: postgresPort ?? 0)
      $0.failure = failure ?? ""
      if let drainSeconds { $0.drainSeconds = drainSeconds }
      if loopCount > 1 { $0.loops = UInt32(clamping: loopCount) }
    }
  }

  /// Converts from protobuf.
  package init(wire: Kunlog_Metadata_V1_Node) throws(WireError) {
    let role: Role
    switch wire.role {
    case .meta: role = .meta
    case .storage: role = .storage
    case .compute: role = .compute
    case .manager: role = .manager
    case .unspecified, .UNRECOGNIZED: throw .malformed("node role \(wire.role.rawValue)")
    }
    self.init(
      id: NodeID(rawValue: wire.id), role: role, name: wire.name, host: wire.host, port: Int(wire.port),
      postgresPort: wirePort(wire.postgresPort))
    failure = wire.failure.isEmpty ? nil : wire.failure
    drainSeconds = wire.hasDrainSeconds ? wire.drainSeconds : nil
    loopCount = max(1, Int(wire.loops))
  }
}

/// nil for 0: no port.
func wirePort(_ wire: UInt32) -> Int? { wire == 0 ? nil : Int(wire) }

extension ShardDefinition {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_Shard {
    .with {
      $0.id = id.rawValue
      $0.name = name
      $0.replicas = replicas.map(\.rawValue)
      $0.draining = isDraining
      $0.shardClass = wireClass(shardClass)
      if fullsync != Fullsync() { $0.fullsync = fullsync.wire }
      if let mysql { $0.mysql = mysql.wire }
    }
  }

  /// Converts from protobuf.
  package init(wire: Kunlog_Metadata_V1_Shard) {
    self.init(
      id: ShardID(rawValue: wire.id), name: wire.name, replicas: wire.replicas.map(NodeID.init),
      isDraining: wire.draining, shardClass: namedClass(wire.shardClass))
    if wire.hasFullsync { fullsync = Fullsync(wire: wire.fullsync) }
    if wire.hasMysql { mysql = MySQLReplication(wire: wire.mysql) }
  }
}

/// Empty: hot, the default from before classes existed.
func wireClass(_ name: String) -> String { name == ShardClass.hot ? "" : name }

/// The class of a shard, from the protocol.
func namedClass(_ wire: String) -> String { wire.isEmpty ? ShardClass.hot : wire }

extension TabletDefinition {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_Tablet {
    .with {
      $0.id = id.rawValue
      $0.tableID = tableID.rawValue
      $0.shardID = shardID.rawValue
      $0.epoch = epoch
      $0.generation = generation
      $0.copies = copies.map(\.rawValue)
      if let piece { $0.piece = piece.wire }
      $0.isPinned = isPinned
      if let automaticMirror { $0.automaticMirror = automaticMirror.wire }
    }
  }

  /// Converts from protobuf.
  package init(wire: Kunlog_Metadata_V1_Tablet) throws(WireError) {
    self.init(
      id: TabletID(rawValue: wire.id), tableID: ObjectID(rawValue: wire.tableID),
      shardID: ShardID(rawValue: wire.shardID), epoch: wire.epoch, generation: wire.generation,
      copies: wire.copies.map(ShardID.init))
    if wire.hasPiece { piece = try Piece(wire: wire.piece) }
    isPinned = wire.isPinned
    if wire.hasAutomaticMirror { automaticMirror = try AutomaticMirror(wire: wire.automaticMirror) }
  }
}

extension Piece {
  var wire: Kunlog_Metadata_V1_Piece {
    .with {
      ($0.keyID, $0.bound, $0.isAutomatic) = (keyID?.rawValue ?? 0, bound.wire, isAutomatic)
      ($0.attribute, $0.hashing, $0.keyVersion) = (
        UInt32(clamping: attribute ?? 0), UInt32(hashing.rawValue), keyVersion
      )
    }
  }

  init(wire: Kunlog_Metadata_V1_Piece) throws(WireError) {
    self.init(
      keyID: wire.keyID == 0 ? nil : ObjectID(rawValue: wire.keyID), bound: try PartitionBound(wire: wire.bound),
      isAutomatic: wire.isAutomatic)
    guard let hashing = PieceHashing(rawValue: Int(wire.hashing)) else { throw .malformed("hashing \(wire.hashing)") }
    (attribute, self.hashing, keyVersion) = (wire.attribute == 0 ? nil : Int(wire.attribute), hashing, wire.keyVersion)
  }
}
