import EventLoop
import KunlogClient
import MetadataClient
import Testing

/// The public library. `tools/check-library` builds a package outside of this one against it.
@LoopActor
@Suite
struct LibraryTests {
  @Test("A consumer goes on after its stored position, and an append with an old version is a conflict")
  func consumes() async throws {
    try await withMetaCluster(1) { cluster in
      _ = try await cluster.bootstrapped()
      let log = try await LogClient.connect(to: cluster.endpoints.map(\.description), as: nil, authority: nil)
      let path = "/tmp/kunlog-position-\(UInt64.random(in: 0...UInt64.max))"
      defer { try? FileSystem.remove(path) }
      let first = try await log.append([.note(topic: "test", "one")])
      let second = try await log.append([LogCommand(json: #"{"set_setting": {"name": "a.b", "value": "1"}}"#)])
      try await log.position(in: path).acknowledge(first.index)
      var changes = await log.changes(after: try await log.position(in: path).index).makeAsyncIterator()
      let change = try #require(try await changes.next(isolation: #isolation))
      #expect(change.before.index == first.index && change.index == second.index)
      #expect(change.events.map(\.kind) == ["SettingChanged"] && change.routeChanges.isEmpty)
      let error = await #expect(throws: LogError.self) {
        try await log.append([.note(topic: "test", "two")], expecting: [ObjectVersion(objectID: 99_999, version: 1)])
      }
      #expect(error == .conflict(error?.description ?? ""))
      #expect(try await log.latestImage().index == second.index)
      await log.close()
    }
  }

  @Test("A router gets a snapshot and each change, also from an earlier record and after its meta node has ended")
  func routes() async throws {
    try await withMetaCluster { cluster in
      let client = try await cluster.bootstrapped()
      let first = try await client.append((0..<70).map { table("t\($0)") }).index
      let log = try await LogClient.connect(to: cluster.endpoints.map(\.description), as: nil, authority: nil)
      _ = try await client.append([.setSetting(name: "a", value: "changes no route")])
      var changes = log.routes(after: first).makeAsyncIterator()
      var map = try #require(try await changes.next(isolation: #isolation))
      #expect(map.index == first && map.routes.count == 70 && map.shards[1]?.replicas == [11])
      for node in 0..<3 {
        await cluster.stop(node)
        let index = try await client.append([table("u\(node)")]).index
        map = try #require(try await changes.next(isolation: #isolation))
        #expect(map.index == index && map.changedTables.map { map.routes[$0]?.map(\.table) } == [["public.u\(node)"]])
        try await cluster.start(node)
      }
      let last = try #require(try await log.latestImage().table("u2"))
      #expect(try await log.latestImage().route(of: last, key: "1") == map.routes[last.id]?.first)
      _ = try await client.append([.dropTables([.init(rawValue: last.id)], isCascade: false)])
      map = try #require(try await changes.next(isolation: #isolation))
      #expect(map.changedTables == [last.id] && map.routes.count == 72)
      await log.close()
    }
  }
}
