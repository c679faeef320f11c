import Metadata
import StorageModel
import Synchronization

/// Adds up the work of equal fragments with equal plans.
package final class NotedWork: WorkCollector {
  /// Routines can make any number of different fragments. Further ones are left out.
  private static let maximumCount = 10_000

  private struct Key: Hashable {
    let shard: ShardID?
    let texts: [[UInt8]]
  }

  private let state = Mutex<(places: [Key: Int], all: [FragmentWork])>(([:], []))

  package init() {}

  package func add(_ work: FragmentWork) {
    let key = Key(shard: work.shard, texts: ([work.sql] + work.steps.map(\.text)).map { Array($0.utf8) })
    state.withLock {
      if let place = $0.places[key] { return $0.all[place].add(work) }
      guard $0.all.count < Self.maximumCount else { return }
      $0.places[key] = $0.all.count
      $0.all.append(work)
    }
  }

  package func take() -> [FragmentWork] { state.withLock { exchange(&$0, with: ([:], [])).all } }
}
