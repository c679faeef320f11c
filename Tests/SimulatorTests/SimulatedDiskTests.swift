import SegmentedLog
import Simulator
import Testing

@Suite("Simulated disk")
struct SimulatedDiskTests {
  private func written(_ disk: SimulatedDisk, _ name: String, _ bytes: [UInt8], synchronizes: Bool) throws {
    let file = try disk.create(name, sizeBytes: 4096)
    try file.write(bytes, at: 0)
    if synchronizes {
      try file.synchronize()
      try disk.synchronizeDirectory()
    }
  }

  @Test("What was synchronized, and is settled, survives every loss of power")
  func durable() throws {
    for seed in UInt64(0)..<50 {
      var chance = Chance(seed: seed, purpose: 1)
      let disk = SimulatedDisk(path: "disk")
      try written(disk, "a", [1, 2, 3], synchronizes: true)
      disk.settle()
      #expect(disk.isSettled)
      disk.crash(losesPower: true, &chance)
      #expect(Array(try disk.open("a").readAll().prefix(4)) == [1, 2, 3, 0])
    }
  }

  @Test("What was not synchronized is there after one loss of power, gone after another, and torn after a third")
  func torn() throws {
    var seen: Set<String> = []
    for seed in UInt64(0)..<200 {
      var chance = Chance(seed: seed, purpose: 1)
      let disk = SimulatedDisk(path: "disk")
      try written(disk, "a", [9], synchronizes: true)
      disk.settle()
      let file = try #require(disk.file("a"))
      try file.write([UInt8](repeating: 7, count: 1500), at: 100)
      disk.crash(losesPower: true, &chance)
      let bytes = try file.readAll()
      #expect(bytes[0] == 9)
      let count = bytes[100..<1600].filter { $0 == 7 }.count
      seen.insert(count == 0 ? "gone" : count == 1500 ? "whole" : "torn")
    }
    #expect(seen == ["gone", "whole", "torn"])
  }

  @Test("A file that was not made durable may be gone, with its name, and a rename may not have happened")
  func directory() throws {
    var names: Set<[String]> = []
    for seed in UInt64(0)..<100 {
      var chance = Chance(seed: seed, purpose: 1)
      let disk = SimulatedDisk(path: "disk")
      try written(disk, "a", [1], synchronizes: true)
      disk.settle()
      try disk.rename("a", to: "b")
      disk.crash(losesPower: true, &chance)
      names.insert(try disk.list())
    }
    #expect(names == [["a"], ["b"]])
  }

  @Test("A write that is lost shows only when another one has followed it")
  func lost() throws {
    var chance = Chance(seed: 1, purpose: 1)
    let disk = SimulatedDisk(path: "disk")
    try written(disk, "a", [1], synchronizes: true)
    disk.settle()
    let file = try #require(disk.file("a"))
    disk.trouble.losesNextWrite = true
    try file.write([2], at: 1)
    try file.synchronize()
    disk.settle()
    #expect(try file.readAll()[1] == 0)
    disk.crash(losesPower: true, &chance)
    #expect(try file.readAll()[1] == 2)
    disk.trouble.losesNextWrite = true
    try file.write([3], at: 2)
    try file.write([4], at: 3)
    try file.synchronize()
    disk.settle()
    disk.crash(losesPower: true, &chance)
    #expect(Array(try file.readAll()[2...3]) == [0, 4])
  }

  @Test("What a synchronization without space has dropped no later one brings back")
  func fullAtSynchronization() throws {
    let disk = SimulatedDisk(path: "disk")
    try written(disk, "a", [1, 2], synchronizes: true)
    disk.settle()
    let file = try #require(disk.file("a"))
    disk.trouble.isFullAtSynchronization = true
    var left: Set<[UInt8]> = []
    for _ in 0..<2 {
      try file.write([7, 8], at: 0)
      #expect(throws: LogStoreError.io(operation: "synchronize", path: "disk/a", errno: 28)) { try file.synchronize() }
      left.insert(Array(try file.readAll().prefix(2)))
      // Another number of synchronizations before the next try: they decide how much is dropped.
      disk.trouble.isFullAtSynchronization = false
      try file.write([1, 2], at: 0)
      try file.synchronize()
      try file.synchronize()
      disk.settle()
      disk.trouble.isFullAtSynchronization = true
    }
    #expect(left == [[1, 2], [7, 2]])
  }

  @Test("What a process had written is there after its end, and may be lost with the power later")
  func killed() throws {
    var seen: Set<[UInt8]> = []
    for seed in UInt64(0)..<100 {
      var chance = Chance(seed: seed, purpose: 1)
      let disk = SimulatedDisk(path: "disk")
      try written(disk, "a", [1], synchronizes: true)
      disk.settle()
      let file = try #require(disk.file("a"))
      try file.write([2], at: 0)
      disk.crash(losesPower: false, &chance)
      let killed = try file.readAll()[0]
      disk.crash(losesPower: true, &chance)
      seen.insert([killed, try file.readAll()[0]])
    }
    #expect(seen == [[1, 1], [2, 1], [2, 2]])
  }
}
