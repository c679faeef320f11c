import Synchronization

/// Counts the threads that are syncing or freeing a large file. Meanwhile the kernel can make even a small write wait for
/// seconds, so the loop must write no file.
package enum HeavyFileWork {
  private static let count = Atomic(0)

  package static var isRunning: Bool { count.load(ordering: .relaxed) > 0 }

  /// Runs such work on the calling thread.
  package static func run<Value>(_ work: () throws -> Value) rethrows -> Value {
    count.add(1, ordering: .relaxed)
    defer { count.subtract(1, ordering: .relaxed) }
    return try work()
  }
}
