import EventLoop
import Metadata

/// The sizes of the tablets' files. With many tablets, only those that have changed are measured each time.
@LoopActor
final class TabletSizes {
  /// Up to this many are all measured each time.
  private static let fewTablets = 256
  /// A checkpoint changes the files of an unchanged tablet, so all are measured this often.
  private static let wholeNanoseconds: UInt64 = 60_000_000_000

  private var known: [TabletID: (file: UInt64, log: UInt64)] = [:]
  private var measuredAt: UInt64 = 0
  private var wholeAt: UInt64 = 0

  /// - Returns: the size of each main file, and the sum with the write-ahead logs.
  func measure(_ ids: [TabletID], changedAt: [TabletID: UInt64], in directory: EngineDirectory, _ workers: WorkerPool)
    async -> (sizes: [TabletID: UInt64], total: UInt64)
  {
    let now = Loop.roughlyNow
    let isWhole = ids.count <= Self.fewTablets || now - wholeAt > Self.wholeNanoseconds
    let due = isWhole ? ids : ids.filter { known[$0] == nil || changedAt[$0] ?? 0 >= measuredAt }
    let found = await workers.run {
      due.map { id in
        let path = directory.tabletPath(id)
        return (id, (UInt64((try? FileSystem.size(path)) ?? 0), UInt64((try? FileSystem.size(path + "-wal")) ?? 0)))
      }
    }
    if isWhole { (known, wholeAt) = ([:], now) }
    known.merge(found) { $1 }
    measuredAt = now
    var (sizes, total) = ([TabletID: UInt64](minimumCapacity: ids.count), UInt64(0))
    for id in ids {
      let (file, log) = known[id] ?? (0, 0)
      sizes[id] = file
      total += file + log
    }
    return (sizes, total)
  }
}
