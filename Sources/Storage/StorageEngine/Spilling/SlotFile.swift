import EventLoop
import Glibc
import Synchronization

/// A file without a name, divided into slots of one size. It exists only while a slot is in use.
package final class SlotFile: Sendable {
  /// A place in the file. Its owner must `free` it once.
  package struct Slot: Sendable {
    fileprivate let descriptor: Int32
    fileprivate let offset: Int

    package func read(into bytes: UnsafeMutableRawPointer, offset start: Int, count: Int) -> Bool {
      pread(descriptor, bytes, count, offset + start) == count
    }

    /// False: the disk is full.
    package func write(_ bytes: UnsafeRawPointer, offset start: Int, count: Int) -> Bool {
      pwrite(descriptor, bytes, count, offset + start) == count
    }
  }

  private struct State {
    var descriptor: Int32 = -1
    var slots = 0
    var free: [Int] = []
  }

  package let path: String
  private let slotBytes: Int
  private let closer: WorkerThread
  private let state = Mutex(State())
  /// When a slot was last used, on the loop's clock; 0: there is no file. The loop must not wait for the mutex, under which
  /// the file is created.
  private let usedAt = Atomic<UInt64>(0)

  /// - Parameter path: the name that the file has for a moment.
  package init(path: String, slotBytes: Int, closer: WorkerThread) {
    (self.path, self.slotBytes, self.closer) = (path, slotBytes, closer)
  }

  package var isInUse: Bool { usedAt.load(ordering: .acquiring) > 0 }

  /// Whether a slot was taken, or its use noted, in the last two seconds.
  package var isBusy: Bool {
    let time = usedAt.load(ordering: .relaxed)
    return time > 0 && Loop.now < time + 2_000_000_000
  }

  /// Only the owner of a slot may call it.
  func noteUse() { usedAt.store(max(1, Loop.now), ordering: .releasing) }

  /// nil if the file cannot be created.
  package func take() -> Slot? {
    state.withLock { state in
      defer { if state.descriptor >= 0 { noteUse() } }
      if let offset = state.free.popLast() { return Slot(descriptor: state.descriptor, offset: offset) }
      if state.descriptor < 0 {
        state.descriptor = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        unlink(path)
      }
      guard state.descriptor >= 0 else { return nil }
      state.slots += 1
      return Slot(descriptor: state.descriptor, offset: (state.slots - 1) * slotBytes)
    }
  }

  package func free(_ slot: Slot) {
    let isLast = state.withLock { state in
      state.free.append(slot.offset)
      guard state.free.count == state.slots else { return false }
      state = State()
      usedAt.store(0, ordering: .releasing)
      return true
    }
    // Freeing a large file takes long, and this may be the loop.
    if isLast { closer.post { HeavyFileWork.run { _ = close(slot.descriptor) } } }
  }
}
