extension ClusterReport {
  /// The log that all shards keep for a replication slot; nil if the report is older than the slot.
  package func lagBytes(ofSlot name: String) -> UInt64? { slots?.first { $0.name == name }?.lagBytes }
}
