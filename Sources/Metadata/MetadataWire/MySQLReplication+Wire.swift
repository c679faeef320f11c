import Metadata
import ProtocolMetadata

extension MySQLReplication {
  var wire: Kunlog_Metadata_V1_MySQLReplication {
    .with {
      ($0.servers, $0.term, $0.hasHadPrimary_p) = (wireServers(servers), term, hasHadPrimary)
      ($0.primaryNodeID, $0.successorNodeID) = (primary?.rawValue ?? 0, successor?.rawValue ?? 0)
    }
  }

  init(wire: Kunlog_Metadata_V1_MySQLReplication) {
    self.init(
      servers: namedServers(wire.servers), term: wire.term, primary: namedNode(wire.primaryNodeID),
      successor: namedNode(wire.successorNodeID), hasHadPrimary: wire.hasHadPrimary_p)
  }
}

extension MySQLShardCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .declare(let id, let servers):
      .declareShardServers(.with { ($0.shardID, $0.servers) = (id.rawValue, wireServers(servers)) })
    case .beginElection(let id, let term, let successor, let reason):
      .beginPrimaryElection(
        .with {
          ($0.shardID, $0.term, $0.successorNodeID, $0.reason) = (id.rawValue, term, successor?.rawValue ?? 0, reason)
        })
    case .choosePrimary(let id, let term, let node):
      .choosePrimary(.with { ($0.shardID, $0.term, $0.nodeID) = (id.rawValue, term, node.rawValue) })
    }
  }
}

/// Ascending by node, so that equal values have equal bytes.
func wireServers(_ servers: [NodeID: MySQLReplication.Server]) -> [Kunlog_Metadata_V1_MySQLServer] {
  servers.sorted { $0.key < $1.key }.map { node, server in
    .with { ($0.nodeID, $0.host, $0.port) = (node.rawValue, server.host, UInt32(clamping: server.port)) }
  }
}

/// The servers by their wrappers, from the protocol.
func namedServers(_ wire: [Kunlog_Metadata_V1_MySQLServer]) -> [NodeID: MySQLReplication.Server] {
  let pairs = wire.map { (NodeID(rawValue: $0.nodeID), MySQLReplication.Server(host: $0.host, port: Int($0.port))) }
  return Dictionary(pairs) { _, last in last }
}

/// nil for 0: no node.
func namedNode(_ wire: UInt64) -> NodeID? { wire == 0 ? nil : NodeID(rawValue: wire) }
