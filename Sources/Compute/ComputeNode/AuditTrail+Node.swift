import AuditFiles
import Metadata
import MetadataClient
import SQLTypes

extension AuditTrail {
  /// The trail of a loop of a node; nil if the node has no folder for it.
  convenience init?(_ node: ComputeNodeConfiguration, _ metadata: MetadataClient) {
    guard let folder = node.auditFolder else { return nil }
    self.init(
      folder: folder, node: node.name, writer: "\(node.nodeID)-\(node.loops.number)",
      cluster: ByteaText.hexadecimal(node.clusterID.rawValue)
    ) { anchor in
      // Syncs and the node's stop wait for this.
      _ = try await metadata.append(
        [.recordNote(topic: AuditAnchor.topic, content: Array(anchor.text.utf8))],
        principal: ClusterTask.audit.principal, timeoutMilliseconds: 1000)
    }
  }
}
