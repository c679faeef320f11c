import ClusterManager
import CommandSupport
import Deployment
import Metadata
import Testing

@Suite
struct PodEntryTests {
  private static func address(_ host: String) -> Endpoint { Endpoint(host: host, port: 1) }
  private let peers = ["a", "b", "c"].map(address)
  private let founders = [(1, "a"), (2, "b"), (3, "c")].map {
    PodVolume.Founder(nodeID: $0, name: $1, address: address($1), token: $1)
  }

  private func empty(_ host: String, token: String? = nil) -> PodVolume {
    PodVolume(token: token ?? host, name: host, address: Self.address(host), group: "meta")
  }

  private func used(_ host: String, founders: [PodVolume.Founder] = []) -> PodVolume {
    var volume = empty(host)
    (volume.clusterID, volume.founders) = ("a", founders)
    return volume
  }

  private func entry(_ own: PodVolume, _ answers: [PodVolume]) -> PodEntry {
    .meta(
      own, peers: peers, witnesses: [Self.address("w")],
      answers: Dictionary(uniqueKeysWithValues: answers.map { ($0.address, $0) }))
  }

  @Test("Only the first meta pod founds a cluster")
  func founding() {
    #expect(entry(empty("a"), [empty("b"), empty("c"), empty("w")]) == .create(founders))
    #expect(entry(empty("b"), [empty("a"), empty("c"), empty("w")]) == .wait("a:1 has not founded the cluster yet"))
  }

  @Test("One silent or used volume prevents a new cluster", arguments: ["b", "c", "w"])
  func noSecondCluster(host: String) {
    let others = ["b", "c", "w"].filter { $0 != host }.map { empty($0) }
    #expect(entry(empty("a"), others) == .wait("a cluster may exist: no answer from \(host):1"))
    #expect(entry(empty("a"), others + [used(host)]) == .join)
  }

  @Test("An answer from another pod than the one asked does not count")
  func wrongPod() {
    let answers = [peers[1]: empty("b"), peers[2]: empty("b")]
    #expect(
      PodEntry.meta(empty("a"), peers: peers, witnesses: [], answers: answers)
        == .wait("a cluster may exist: no answer from c:1"))
  }

  @Test("A founder's vote belongs to its volume, not to its name")
  func lateFounder() {
    let answers = [used("a"), used("b", founders: founders)]
    #expect(entry(empty("c"), answers) == .begin(founders))
    #expect(entry(empty("c", token: "new"), answers) == .join)
  }

  @Test("A shard is created with the newest node of each pod, and only those nodes begin its log")
  func shard() {
    var image = Image()
    func register(_ id: UInt64, _ host: String) {
      let node = NodeDefinition(id: NodeID(rawValue: id), role: .storage, name: host, host: host, port: 1)
      image.apply(.nodeRegistered(node), at: id)
    }
    func entry(_ id: UInt64) -> PodEntry { .storage(NodeID(rawValue: id), shard: "shard1", peers: peers, in: image) }
    for (id, host) in zip(1...3 as ClosedRange<UInt64>, ["a", "b", "a"]) { register(id, host) }
    #expect(entry(2) == .wait("shard1 is new, and needs the pods at c:1"))
    register(4, "c")
    let first = [(3, "a"), (2, "b"), (4, "c")].map {
      PodVolume.Founder(nodeID: $0, name: $1, address: Self.address($1))
    }
    #expect(entry(2) == .create(first))
    // Node 5 has taken the place of node 3 since.
    let replicas = [2, 4, 5].map { NodeID(rawValue: $0) }
    image.apply(.shardCreated(ShardDefinition(id: ShardID(rawValue: 1), name: "shard1", replicas: replicas)), at: 5)
    image.settings[PodEntry.foundersSetting(of: "shard1")] = JSONOutput.text(first)
    #expect(entry(2) == .begin(first))
    #expect(entry(5) == .join)
  }

  @Test("A failed replica is replaced from the zone with the fewest replicas")
  func spares() {
    let ids = (0...4).map { NodeID(rawValue: $0) }
    let zones = Dictionary(uniqueKeysWithValues: zip(ids, ["x", "y", "x", "y", "z"]))
    #expect(ZoneChoice.best(of: Array(ids[2...]), beside: Array(ids[..<2]), zones: zones) == [ids[4]])
    #expect(ZoneChoice.best(of: Array(ids[2...3]), beside: Array(ids[..<2]), zones: zones) == [ids[2], ids[3]])
  }
}
