import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import MetadataLog
import MetadataService
import MetadataWire
import ProtocolMetadata
import TestChance
import Testing

@LoopActor
@Suite(.serialized) struct PermanentHistoryTests {
  private nonisolated static func small(_ configuration: inout MetaNodeConfiguration) {
    (configuration.segmentBytes, configuration.archiveBytes, configuration.imageDistance) = (4096, 0, 16)
  }

  /// Adds a table, then outcomes, until the running nodes have pruned the table's record. Returns that record.
  @discardableResult
  private func bury(_ name: String, _ cluster: MetaCluster, _ client: MetadataClient) async throws -> UInt64 {
    let index = try await client.append([table(name)]).index
    for number in index..<index + 60 {
      let id = GlobalTransactionID(coordinator: NodeID(rawValue: 11), incarnation: 1, sequence: number)
      _ = try await client.append([.transaction(.decide(id, .commit, participants: [ShardID(rawValue: 1)]))])
      _ = try await client.append([.transaction(.resolve(id))])
    }
    try await cluster.eventually { cluster.nodes.allSatisfy { $0 == nil || $0?.image.index == client.image.index } }
    for (node, endpoint) in zip(cluster.nodes, cluster.endpoints) {
      guard try await node?.takeSnapshot() != nil else { continue }
      for _ in 0..<600 where try await client.logStatus(endpoint).provableFirstIndex <= index + 20 {
        try await loopSleep(milliseconds: 50)
      }
      #expect(try await client.logStatus(endpoint).provableFirstIndex > index + 20)
    }
    return index
  }

  private func definitions(_ client: MetadataClient) async throws -> [UInt64] {
    var query = HistoryQuery()
    query.skipsRoutine = true
    return try await client.search(query).found.map(\.record.index)
  }

  private func chronicleFiles(_ cluster: MetaCluster, node: Int = 1) throws -> [String] {
    let folder = "\(cluster.directory)/meta\(node)/metadata/chronicle"
    return try FileSystem.list(folder).filter { $0.hasSuffix(".records") }.sorted().map { folder + "/" + $0 }
  }

  @Test("A definition is found and proved after the routine records and tree nodes around it are gone")
  func pruned() async throws {
    try await withMetaCluster(1, keptEntries: 10, adjust: Self.small) { cluster in
      let client = try await cluster.bootstrapped()
      let first = client.image.index
      let head = try await client.signedHead()
      let key = try await client.catchUp()
      #expect(head.isValid() && head.head.permanentCount == 3)
      let tables = [try await bury("a", cluster, client), try await bury("b", cluster, client)]
      for _ in 0..<2 {
        #expect(try await definitions(client) == [first, key] + tables)
        await #expect(throws: MetadataError.self) { try await client.proof(of: tables[0]) }
        #expect(try await client.proof(of: tables[0], isPermanent: true).head.root == client.image.permanent.tree.root)
        #expect(try await client.consistency(from: 3, isPermanent: true).first.root == head.head.permanentRoot)
        #expect(
          try await client.auditedImage(at: .index(tables[0] + 5), allowsPruned: true).image.tables.values.map(\.name)
            == ["a"])
        #expect(try await client.verify(cluster.endpoints[0], through: client.image.index).findings == [])
        await cluster.stop(0)
        try await cluster.start(0)
        try await client.catchUp(timeoutMilliseconds: 60_000)
      }
      #expect(try FileSystem.list(cluster.directory + "/meta1/metadata").count { $0.hasPrefix("record-tree") } < 6)
    }
  }

  @Test("A changed byte of the chronicle fails the verification or changes no answer, and is never shown")
  func changedBytes() async throws {
    try await withMetaCluster(1, keptEntries: 10, adjust: Self.small) { cluster in
      let client = try await cluster.bootstrapped()
      try await bury("a", cluster, client)
      let (path, expected) = (try #require(try chronicleFiles(cluster).first), try await client.chronicle())
      let original = try FileSystem.read(path)
      var (chance, refused) = (Chance(seed: 92), 0)
      let changes = Share.number == nil ? 1000 : 100
      for _ in 0..<changes {
        var bytes = original
        bytes[chance.pick(bytes.indices)] ^= chance.pick(1...255)
        try FileSystem.write(path, bytes)
        let findings = try await client.verify(cluster.endpoints[0], through: client.image.index).findings
        let parts = try? await MetadataClient.chronicleParts(.init(), on: cluster.channel(0))
        let shown = try? parts?.flatMap(\.records).map { try $0.opened() }
        #expect(shown == expected || (shown == nil && !findings.isEmpty))
        if shown == nil { refused += 1 }
      }
      #expect(refused > changes * 9 / 10)
    }
  }

  @Test("A past state is refused if its archived image was changed, although the file's checksum is right")
  func forgedImage() async throws {
    try await withMetaCluster(1, keptEntries: 10, adjust: { ($0.segmentBytes, $0.imageDistance) = (4096, 100) }) {
      cluster in
      let client = try await cluster.bootstrapped()
      try await HistoryTests.fill(cluster, client, records: 600)
      for index in [590, 3, 300, 520, 258] as [UInt64] {
        let found = try await client.auditedImage(at: .index(index))
        #expect(found.isVerified && found.image.index == index)
      }
      await cluster.stop(0)
      let folder = cluster.directory + "/meta1/metadata/log/archive"
      let path = folder + "/" + (try #require(try FileSystem.list(folder).sorted().first { $0.hasSuffix(".image") }))
      var image = try ImageSnapshot.image(from: FileSystem.read(path))
      image.roles[WellKnown.firstRole]?.canLogin = false
      try FileSystem.write(path, ImageSnapshot.bytes(of: image))
      try await cluster.start(0)
      try await client.catchUp(timeoutMilliseconds: 60_000)
      #expect(try await client.image(at: .index(image.index + 1)).roles[WellKnown.firstRole]?.canLogin == false)
      let failure = await #expect(throws: MetadataError.self) {
        try await client.auditedImage(at: .index(image.index + 1))
      }
      #expect(failure?.description.contains("they differ in: roles") == true)
      #expect(try await client.auditedImage(at: .index(image.index - 1)).isVerified)
    }
  }

  @Test("A past state is marked if the first records are gone")
  func unverifiedImage() async throws {
    try await withMetaCluster(1, keptEntries: 10, adjust: Self.small) { cluster in
      let client = try await cluster.bootstrapped()
      try await bury("a", cluster, client)
      await cluster.stop(0)
      for path in try chronicleFiles(cluster) { try FileSystem.remove(path) }
      try await cluster.start(0)
      let restart = try await client.append([.setSetting(name: PermanentTree.restartSetting, value: "lost")]).index
      _ = try await client.append([table("b")])
      let found = try await client.auditedImage(at: .index(restart))
      #expect(!found.isVerified && found.image.tables.values.map(\.name) == ["a"])
    }
  }

  @Test("A node that gets a snapshot fetches the permanent records that it has missed")
  func lateNode() async throws {
    try await withMetaCluster(keptEntries: 10, adjust: Self.small) { cluster in
      let client = try await cluster.bootstrapped()
      var expected = [client.image.index, try await bury("a", cluster, client)]
      await cluster.stop(2)
      expected += [try await bury("b", cluster, client), try await bury("c", cluster, client)]
      try await cluster.start(2)
      try await cluster.eventually { cluster.nodes[2]?.image.index == client.image.index }
      var found: [UInt64]?
      for _ in 0..<300 where found == nil {
        try await loopSleep(milliseconds: 100)
        let parts = try? await MetadataClient.chronicleParts(
          .with { $0.throughIndex = client.image.index }, on: cluster.channel(2))
        found = parts?.flatMap(\.records).map(\.index)
      }
      #expect(found == expected)
      #expect(try await client.verify(cluster.endpoints[2], through: client.image.index).findings == [])
    }
  }

  @Test("Files that disappear under a running node are missed by searches, and an invented record fails")
  func removedAndAdded() async throws {
    try await withMetaCluster(1, keptEntries: 10, adjust: Self.small) { cluster in
      let client = try await cluster.bootstrapped()
      try await bury("a", cluster, client)
      #expect(try await definitions(client).count == 2)
      #expect(try await client.chronicle(after: .max).isEmpty)
      let path = try #require(try chronicleFiles(cluster).first)
      var part = try Kunlog_Metadata_V1_ChroniclePart(serializedBytes: FileSystem.read(path))
      let body = [UInt8](part.records[0].body)
      part.records.insert(
        .init(index: 1, term: 1, hash: RecordHash.of(index: 1, term: 1, body: body), body: body), at: 0)
      try FileSystem.write(path, try part.serializedBytes())
      #expect(
        try await client.verify(cluster.endpoints[0], through: client.image.index).findings.map(\.recordIndex) == [1])
      await #expect(throws: MetadataError.self) { try await client.chronicle() }
      try FileSystem.remove(path)
      await #expect(throws: MetadataError.self) { try await definitions(client) }
    }
  }

  @Test("No permanent record is lost while the archive's folder is missing and the backlog overflows")
  func missingFolder() async throws {
    let folder = "/tmp/kunlog-archive-\(UInt64.random(in: 0...UInt64.max))"
    try FileSystem.createDirectory(folder)
    defer { for path in [folder, folder + ".away"] { try? FileSystem.remove(path) } }
    let adjust = { (configuration: inout MetaNodeConfiguration) in
      (configuration.segmentBytes, configuration.archiveFolder, configuration.archiveBacklogBytes) = (4096, folder, 1)
    }
    try await withMetaCluster(1, keptEntries: 10, adjust: adjust) { cluster in
      let client = try await cluster.bootstrapped()
      try await HistoryTests.fill(cluster, client, records: 100)
      try await cluster.awaitEmptyArchive()
      try FileSystem.rename(folder, folder + ".away")
      try await HistoryTests.fill(cluster, client, records: 100)
      try await cluster.eventually {
        (try? chronicleFiles(cluster))?.contains { $0.contains(/\/(1[5-9]|20)[0-9]\.records/) } == true
      }
      try await cluster.awaitEmptyArchive()
      #expect(try await definitions(client).count == 201)
    }
  }

  @Test("Records that no node has are reported, until the history begins anew")
  func lost() async throws {
    try await withMetaCluster(1, keptEntries: 10, adjust: Self.small) { cluster in
      let client = try await cluster.bootstrapped()
      try await bury("a", cluster, client)
      await cluster.stop(0)
      for path in try chronicleFiles(cluster) { try FileSystem.remove(path) }
      try await cluster.start(0)
      try await client.catchUp(timeoutMilliseconds: 60_000)
      let findings = try await client.verify(cluster.endpoints[0], through: client.image.index).findings
      #expect(findings.map(\.what) == ["2 permanent records are missing"])
      await #expect(throws: MetadataError.self) { try await definitions(client) }
      let restart = try await client.append([.setSetting(name: PermanentTree.restartSetting, value: "lost")]).index
      #expect(try await definitions(client) == [restart])
      #expect(try await client.verify(cluster.endpoints[0], through: restart).findings == [])
    }
  }

  @Test("Heads and records from before the permanent tree keep their proofs when later records are pruned")
  func olderProofs() async throws {
    try await withMetaCluster(1, keptEntries: 10, adjust: Self.small) { cluster in
      let client = try await cluster.bootstrapped()
      var heads: [LogHead] = []
      for number in 0..<20 {
        _ = try await client.append([table("old\(number)")])
        heads.append(try await client.head())
      }
      // To the tree, this is like an upgrade.
      _ = try await client.append([.setSetting(name: PermanentTree.restartSetting, value: "test")])
      for number in 0..<20 { _ = try await client.append([table("new\(number)")]) }
      for name in ["a", "b"] { try await bury(name, cluster, client) }
      for head in heads {
        #expect(try await client.consistency(from: head.count).first.root == head.root)
        #expect(try await client.proof(of: head.recordIndex).head.root == client.image.tree.root)
      }
      #expect(try await client.chronicle().allSatisfy { !$0.isUnproved })
      await cluster.stop(0)
      try FileSystem.remove(cluster.directory + "/meta1/metadata/record-tree")
      try await cluster.start(0)
      try await client.catchUp(timeoutMilliseconds: 60_000)
      #expect(try await client.chronicle().first?.isUnproved == true)
    }
  }
}
