import EventLoop
import Testing

@Suite("Limits of containers")
struct ContainerLimitsTests {
  private func limits(_ files: [String: String]) throws -> [Int?] {
    let directory = try TemporaryDirectory()
    defer { withExtendedLifetime(directory) {} }
    for (name, text) in files {
      try FileSystem.createDirectory(FileSystem.parent(directory(name)))
      try FileSystem.write(directory(name), Array("\(text)\n".utf8))
    }
    let limits = ContainerLimits(mountPoint: directory.path)
    return [limits.cores, limits.memoryBytes]
  }

  @Test("Cores and memory come from the files of either version of cgroups")
  func versions() throws {
    #expect(try limits(["cpu.max": "250000 100000", "memory.max": "4096"]) == [2, 4096])
    #expect(try limits(["cpu.max": "max 100000", "memory.max": "max"]) == [nil, nil])
    #expect(try limits(["cpu/cpu.cfs_quota_us": "50000", "cpu/cpu.cfs_period_us": "100000"]) == [1, nil])
    #expect(try limits(["cpu/cpu.cfs_quota_us": "-1", "cpu/cpu.cfs_period_us": "100000"]) == [nil, nil])
    #expect(try limits(["memory/memory.limit_in_bytes": "8192"]) == [nil, 8192])
  }
}
