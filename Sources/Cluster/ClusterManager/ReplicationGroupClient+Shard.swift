import EventLoop
import Metadata
import MetadataClient

extension ReplicationGroupClient {
  /// A client of a shard's replicas; nil if it has none.
  package convenience init?(of shard: ShardID, in image: Image, tls: TLSConfiguration?) {
    let nodes = (image.shards[shard]?.replicas ?? []).compactMap { image.nodes[$0] }
    guard !nodes.isEmpty else { return nil }
    self.init(
      endpoints: nodes.map { MetadataEndpoint(host: $0.host, port: $0.port) }, tls: tls, clusterID: image.clusterID)
  }
}
