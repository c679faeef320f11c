import CLibUV

/// The processor's cores.
package enum Cores {
  /// How many this process may use: those that it may run on, or fewer if its container's quota is smaller.
  package static var count: Int {
    let allowed = Int(uv_available_parallelism())
    let quota = ((try? FileSystem.readText("/sys/fs/cgroup/cpu.max")) ?? "").split(whereSeparator: \.isWhitespace)
    guard quota.count == 2, let time = Int(quota[0]), let period = Int(quota[1]), period > 0 else { return allowed }
    return max(1, min(allowed, time / period))
  }
}
