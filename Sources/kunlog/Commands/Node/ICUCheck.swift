import EventLoop
import Metadata
import RPC
import SQLite
import SessionCore
import Settings
import StorageNode

/// Ends a compute or storage node whose ICU differs from that of the cluster: see `ICUVersions`.
@LoopActor
enum ICUCheck {
  nonisolated static let ownVersion = UInt32(SQLiteDatabase.languageVersion >> 16)
  private static let maximumAsked = 9

  /// Asks often at first, because the other nodes may start later, and then every five minutes.
  static func begin(
    tls: TLSConfiguration, image: @escaping @LoopActor () -> Image, fail: @escaping @LoopActor (String) -> Void
  ) {
    Task { @LoopActor in
      for milliseconds in sequence(first: 0, next: { min(3 * $0 + 250, 300_000) }) {
        guard (try? await loopSleep(milliseconds: milliseconds)) != nil else { return }
        guard !image().allowsMixedICU else { continue }
        if let reason = ICUVersions.refusal(of: ownVersion, among: await versions(in: image(), tls)) {
          return fail(reason)
        }
      }
    }
  }

  private static func versions(in image: Image, _ tls: TLSConfiguration) async -> [NodeID: UInt32] {
    var versions: [NodeID: UInt32] = [:]
    let nodes = image.nodes.values.filter { $0.role == .storage }.sorted { $0.id < $1.id }
    for node in nodes where versions.count < maximumAsked {
      let channel = RPCChannel(host: node.host, port: node.port, tls: tls)
      defer { channel.close() }
      versions[node.id] = try? await StorageStatus.ask(channel, timeoutMilliseconds: 1_000).icuVersion
    }
    return versions
  }
}

extension Image {
  fileprivate var allowsMixedICU: Bool {
    storedSettings(of: []).contains {
      $0.name == ICUVersions.settingName && SettingDefinition.boolean($0.value) == true
    }
  }
}
