/// A period in which a loop of a compute node serves clients (docs/design/fencing.md).
package struct LoopEpoch: Sendable, Hashable {
  package var loop: NodeID
  /// Rises, and is unique in the cluster. In requests, 0 stands for a cluster below feature level 29.
  package var number: UInt64

  package init(loop: NodeID, number: UInt64) { (self.loop, self.number) = (loop, number) }
}

/// The epochs that are not retired. A loop has at most one live epoch.
package struct EpochTable: Sendable, Hashable, ImagePart {
  package enum State: Sendable {
    /// It had not begun as of this image.
    case future
    case live
    /// The log refuses its requests, but some shard may not yet. Its locks still count.
    case fenced
    /// Nothing of it can reach rows any more.
    case retired
  }

  /// Live and fenced epochs, by ascending number.
  package private(set) var unretired: [LoopEpoch] = []
  /// Why epochs are fenced, by their numbers.
  package private(set) var fences: [UInt64: String] = [:]
  /// The epoch that began last, even if it is retired.
  package private(set) var last: LoopEpoch?

  package init() {}

  package var live: [LoopEpoch] { unretired.filter { fences[$0.number] == nil } }

  package subscript(number: UInt64) -> LoopEpoch? { unretired.first { $0.number == number } }

  package func liveEpoch(of loop: NodeID) -> LoopEpoch? {
    unretired.last { $0.loop == loop && fences[$0.number] == nil }
  }

  package func state(of number: UInt64) -> State {
    guard self[number] != nil else { return number > last?.number ?? 0 ? .future : .retired }
    return fences[number] == nil ? .live : .fenced
  }

  package mutating func apply(_ event: NodeEvent) {
    switch event {
    case .epochBegun(let epoch):
      guard state(of: epoch.number) == .future else { return }
      unretired.append(epoch)
      last = epoch
    case .epochFenced(let epoch, let reason):
      if self[epoch.number] != nil { fences[epoch.number] = reason }
    case .epochRetired(let epoch):
      unretired.removeAll { $0.number == epoch.number }
      fences[epoch.number] = nil
    case .failed, .returned, .drainBegun, .loopsSet: break
    }
  }

  func removals(since older: Self, in image: Image) -> [Event] { [] }

  func changes(since older: Self) -> [EventSection] {
    let retiredLast = last.flatMap { self[$0.number] == nil ? [$0] : nil } ?? []
    let begun = (unretired + retiredLast).filter { older.state(of: $0.number) == .future }
    var events = begun.map { NodeEvent.epochBegun($0) }
    for epoch in older.unretired + begun {
      if self[epoch.number] == nil {
        events.append(.epochRetired(epoch))
      } else if let reason = fences[epoch.number], reason != older.fences[epoch.number] {
        events.append(.epochFenced(epoch, reason: reason))
      }
    }
    return [.of(events.map { .node($0) })]
  }

  /// An epoch is no object; `treeNode` shows the epochs.
  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] { [] }

  func objects(differingIn other: Self) -> [ObjectIdentity] { [] }

  package var treeNode: ImageNode {
    .folder {
      unretired.map { epoch in
        let fence = fences[epoch.number].map { ", fenced: \($0)" } ?? ""
        return ImageEntry("\(epoch.number)", .text("loop \(epoch.loop)\(fence)"))
      }
    }
  }
}
