/// Orders row changes so that no row takes a unique key before another row has given it up. Changes keep their order if it is valid.
///
/// A statement may pass keys between the rows of different pieces in any order, because those keys are checked at its end. A subscriber
/// checks them row by row. Rows and keys are known by their hashes, and changes by their numbers from 0.
struct ChangeOrder {
  struct Row {
    /// Of the tablet and all values.
    var identity: Int
    /// An update may leave out the keys that it keeps.
    var keys: [Int]
  }

  /// If rows swap their keys, no order of updates is valid. One row is then deleted first, and inserted last.
  enum Part { case whole, deletion, insertion }

  private struct Change {
    /// The first and the previous change of the same row.
    var origin: Int32
    var previous: Int32?
    /// The next place in `waits` to look at.
    var wait = Int32.max
    var isWaiting = false
    var isSent = false
    var isDeleted = false
  }

  /// The changes between which one row has a key.
  private struct Tenure {
    var key: Int
    var start: Int32 = -1
    var end = Int32.max
  }

  private struct Holder: Hashable {
    var key: Int
    var origin: Int32
  }

  private var changes: [Change] = []
  /// The change that has produced each row.
  private var producers: [Int: Int32] = [:]
  private var starts: [Holder: Int32] = [:]
  private var tenures: [Tenure] = []
  /// Ascending.
  private var waits: [(taker: Int32, giver: Int32)] = []
  /// Each waits for the next.
  private var waiting: [Int] = []
  private var nextChange = 0

  /// Adds a change, and returns its number. Call this and `complete` in the order of each tablet's log.
  mutating func begin(from old: Row?) -> Int {
    let (number, previous) = (Int32(changes.count), old.flatMap { producers.removeValue(forKey: $0.identity) })
    let origin = previous.map { changes[Int($0)].origin } ?? number
    changes.append(Change(origin: origin, previous: previous))
    for key in old?.keys ?? [] {
      tenures.append(
        Tenure(key: key, start: starts.removeValue(forKey: Holder(key: key, origin: origin)) ?? -1, end: number))
    }
    return Int(number)
  }

  mutating func complete(_ change: Int, with new: Row) {
    producers[new.identity] = Int32(change)
    for key in new.keys { starts[Holder(key: key, origin: changes[change].origin)] = Int32(change) }
  }

  /// Call it once, after the last change.
  mutating func seal() {
    producers = [:]
    for (holder, start) in exchange(&starts, with: [:]) { tenures.append(Tenure(key: holder.key, start: start)) }
    tenures.sort { ($0.key, min($0.start, 0), $0.end, $0.start) < ($1.key, min($1.start, 0), $1.end, $1.start) }
    for (old, new) in zip(tenures, tenures.dropFirst()) where old.key == new.key {
      if new.start >= 0, old.end != .max, new.start != old.end { waits.append((new.start, old.end)) }
    }
    tenures = []
    waits.sort { $0 < $1 }
    for place in waits.indices.reversed() { changes[Int(waits[place].taker)].wait = Int32(place) }
  }

  /// What to send next; nil once all changes below `end` are sent.
  mutating func next(below end: Int) -> (change: Int, part: Part)? {
    while true {
      guard let top = waiting.last else {
        guard nextChange < end else { return nil }
        wait(for: nextChange)
        nextChange += 1
        continue
      }
      let place = Int(changes[top].wait)
      if changes[top].isSent {
        waiting.removeLast()
      } else if let previous = unsentChange(before: top) {
        wait(for: previous)
      } else if place < waits.count, waits[place].taker == top {
        changes[top].wait += 1
        if let deleted = freeKey(of: Int(waits[place].giver)) { return (deleted, .deletion) }
      } else {
        changes[top].isSent = true
        return (top, changes[top].isDeleted ? .insertion : .whole)
      }
    }
  }

  private mutating func wait(for change: Int) {
    changes[change].isWaiting = true
    waiting.append(change)
  }

  private func unsentChange(before change: Int) -> Int? {
    changes[change].previous.flatMap { changes[Int($0)].isSent ? nil : Int($0) }
  }

  /// Waits for the giver, unless that closes a cycle. Then it returns the change whose old row must be deleted.
  private mutating func freeKey(of giver: Int) -> Int? {
    guard !changes[giver].isSent, !changes[giver].isDeleted else { return nil }
    var unsent = [giver]
    while let previous = unsentChange(before: unsent[unsent.count - 1]) { unsent.append(previous) }
    guard unsent.contains(where: { changes[$0].isWaiting }) else {
      wait(for: giver)
      return nil
    }
    let deleted = unsent.last.flatMap { changes[$0].isDeleted ? nil : $0 }
    for change in unsent.dropFirst() { changes[change].isSent = true }
    changes[giver].isDeleted = true
    return deleted
  }
}
