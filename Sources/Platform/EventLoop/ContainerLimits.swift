/// The limits of this process's container, under cgroup v2 or v1. Each is nil or huge if it is not set.
package struct ContainerLimits {
  private let mountPoint: String

  package init(mountPoint: String = "/sys/fs/cgroup") { self.mountPoint = mountPoint }

  /// The processor quota in whole cores, at least 1.
  package var cores: Int? {
    let quota = ["cpu.max", "cpu/cpu.cfs_quota_us", "cpu/cpu.cfs_period_us"].flatMap(numbers)
    return quota.count == 2 ? max(1, quota[0] / quota[1]) : nil
  }

  package var memoryBytes: Int? { ["memory.max", "memory/memory.limit_in_bytes"].flatMap(numbers).first }

  /// Skips `max` and `-1`, which mean no limit.
  private func numbers(in file: String) -> [Int] {
    let text = (try? FileSystem.readText("\(mountPoint)/\(file)")) ?? ""
    return text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }.filter { $0 > 0 }
  }
}
