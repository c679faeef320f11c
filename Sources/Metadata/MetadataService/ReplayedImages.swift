import EventLoop
import Metadata
import MetadataLog
import MetadataWire
import RPC

/// Computes past images from the verified permanent records alone. They stand in for pruned times, and check the images that
/// `PastImages` computes from files, which nothing else proves.
@LoopActor
final class ReplayedImages {
  /// The result of the first permanent records.
  private struct Checkpoint: Sendable {
    var image = Image()
    var latestTimeMicroseconds = Int64.min
    var records = 0
  }

  /// They share most of their memory.
  private static let maximumCheckpoints = 64

  private let history: PermanentHistory
  private let gate = SerialGate()
  /// Ascending, and `distance` records apart.
  private var checkpoints = [Checkpoint()]
  private var distance = 256
  /// The tree that they belong to.
  private var firstIndex: UInt64 = 0

  init(_ history: PermanentHistory) { self.history = history }

  /// The image at a moment, without what routine records change; nil unless the tree has all records since the cluster's first.
  func image(at moment: PastImages.Moment, present: Image) async throws -> Image? {
    present.permanent.isWhole ? try await replay(to: moment, present: present) : nil
  }

  /// Whether the records give this image. If an older version has kept the first records, some of them may be missing.
  /// - Throws: DATA_LOSS if none is missing, and they give another image.
  func verifies(_ image: Image, present: Image) async throws -> Bool {
    guard image.index < present.index else { return true }
    guard let replayed = try await replay(to: .index(image.index), present: present) else { return false }
    let difference = try await history.compute { ImageDifference.textOfDefinitions(replayed, image.disclosed(.hashed)) }
    guard let difference, present.permanent.isWhole else { return difference == nil }
    throw history.damaged("its stored state at record \(image.index) is not the result of the records: \(difference)")
  }

  /// nil if the cluster's first record is not kept.
  private func replay(to moment: PastImages.Moment, present: Image) async throws -> Image? {
    await gate.enter()
    defer { gate.leave() }
    if exchange(&firstIndex, with: present.permanent.firstIndex) != firstIndex { checkpoints = [Checkpoint()] }
    var (last, time) = (present.index, Int64.max)
    switch moment {
    case .index(let index): last = index
    case .time(let microseconds): time = microseconds
    }
    var state = checkpoints.last { $0.image.index <= last && $0.latestTimeMicroseconds <= time } ?? Checkpoint()
    do {
      try await history.read(after: state.image.index, through: last) { part in
        let records = try await history.compute { try part.records.map { try $0.opened() } }
        guard state.records > 0 || records.first?.previousIndex ?? 0 == 0 else { throw Stop.firstIsMissing }
        var rest = records.prefix { $0.timeMicroseconds <= time }
        let isLast = rest.count < records.count
        while !rest.isEmpty {
          let batch = rest.prefix(distance - state.records % distance)
          rest = rest.dropFirst(batch.count)
          state = try await history.compute { [state] in Self.applying(batch, to: state) }
          keep(state)
        }
        if isLast { throw Stop.reachedTime }
      }
    } catch let stop as Stop {
      if stop == .firstIsMissing { return nil }
    }
    return state.image
  }

  private enum Stop: Error { case firstIsMissing, reachedTime }

  private nonisolated static func applying(_ records: ArraySlice<Record>, to start: Checkpoint) -> Checkpoint {
    var state = start
    for record in records {
      state.image.applyPermanent(record)
      state.latestTimeMicroseconds = max(state.latestTimeMicroseconds, record.timeMicroseconds)
    }
    state.records += records.count
    return state
  }

  private func keep(_ state: Checkpoint) {
    guard state.records % distance == 0, state.records > checkpoints[checkpoints.count - 1].records else { return }
    checkpoints.append(state)
    guard checkpoints.count > Self.maximumCheckpoints else { return }
    distance *= 2
    checkpoints.removeAll { $0.records % distance != 0 }
  }
}
