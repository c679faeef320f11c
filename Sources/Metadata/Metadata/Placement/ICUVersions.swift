/// Versions of ICU sort and convert some characters differently, so a cluster with two of them could give two answers.
package enum ICUVersions {
  /// The setting that permits them during an upgrade of the operating system.
  package static let settingName = "kunlog.allow_mixed_icu"

  /// Why a node must end; nil if it may stay. The version of most storage nodes counts, and in a tie that of the lowest id.
  ///
  /// - Parameter storage: the versions of the storage nodes that answer, including this one.
  package static func refusal(of own: UInt32, among storage: [NodeID: UInt32]) -> String? {
    let groups = Dictionary(grouping: storage.keys.sorted()) { storage[$0] ?? 0 }
    guard let (common, nodes) = groups.max(by: { ($0.value.count, $1.value[0]) < ($1.value.count, $0.value[0]) }),
      common != own
    else { return nil }
    return
      "this machine has ICU \(own), but storage node \(nodes[0]) has ICU \(common), which sorts some text in another order. "
      + "Use the same operating system on all machines. While you upgrade it, run: ALTER SYSTEM SET \(settingName) = on"
  }
}
