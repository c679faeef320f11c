import StorageModel
import Synchronization

/// How often fragments have read each tablet in each way. Any thread can use it.
package final class ScanCounters: Sendable {
  /// A prepared statement keeps its counters, so that a run needs no lock and no lookup.
  package final class Counter: Sendable {
    fileprivate let value = Atomic<UInt64>(0)

    package func increment() { value.wrappingAdd(1, ordering: .relaxed) }
  }

  private let counters = Mutex<[ScanKind: Counter]>([:])

  package init() {}

  package func counter(for kind: ScanKind) -> Counter {
    counters.withLock {
      let counter = $0[kind] ?? Counter()
      $0[kind] = counter
      return counter
    }
  }

  /// In no particular order.
  package var counts: [(kind: ScanKind, count: UInt64)] {
    counters.withLock { $0.map { ($0.key, $0.value.value.load(ordering: .relaxed)) } }
  }

  /// Forgets the counters of dropped tablets and indexes, once no statement has them.
  package func forget(where isDropped: (ScanKind) -> Bool) {
    counters.withLock {
      for kind in $0.keys.filter(isDropped) where isKnownUniquelyReferenced(&$0[kind]) { $0[kind] = nil }
    }
  }
}
