import Glibc
import Synchronization

/// One block of memory, divided into pages. Each write needs several for a moment, and malloc is slow for their size. It would
/// also keep those of a large transaction once for each thread.
///
/// Unchecked: each page has one owner.
package final class PageMemory: @unchecked Sendable {
  private struct State {
    /// The last one was freed last.
    var free: [UInt32] = []
    /// The fewest free pages since `trim`.
    var spare = 0
    /// Free pages that take no memory.
    var untouched: [UInt32]
  }

  private static let hugePageBytes = 2 << 20

  private let start: UnsafeMutableRawPointer
  private let state: Mutex<State>

  package init(bytes: Int) {
    start = .allocate(byteCount: bytes, alignment: Self.hugePageBytes)
    state = Mutex(State(untouched: (0..<UInt32(bytes / PageStore.pageBytes)).reversed()))
    // Short statements stay in the beginning.
    if bytes > Self.hugePageBytes { madvise(start + Self.hugePageBytes, bytes - Self.hugePageBytes, MADV_HUGEPAGE) }
  }

  deinit { start.deallocate() }

  /// nil: all are in use.
  package func take() -> UnsafeMutableRawPointer? {
    let number = state.withLock { state in
      defer { state.spare = min(state.spare, state.free.count) }
      return state.free.popLast() ?? state.untouched.popLast()
    }
    return number.map(address)
  }

  package func free(_ page: UnsafeMutableRawPointer) {
    let number = UInt32((page - start) / PageStore.pageBytes)
    state.withLock { $0.free.append(number) }
  }

  /// Gives the system the pages that nobody has needed since the last call. Blocks.
  package func trim() {
    let unneeded = state.withLock { state in
      defer {
        state.free.removeFirst(state.spare)
        state.spare = state.free.count
      }
      return Array(state.free[..<state.spare])
    }.sorted()
    var first = 0
    for end in unneeded.indices.map({ $0 + 1 }) where end == unneeded.count || unneeded[end] != unneeded[end - 1] + 1 {
      // The system's pages may be larger, and it would round the length up.
      let size = Int(getpagesize())
      let (from, to) = (Int(bitPattern: address(unneeded[first])), Int(bitPattern: address(unneeded[end - 1] + 1)))
      let whole = (from: (from + size - 1) / size * size, to: to / size * size)
      if whole.from < whole.to { madvise(.init(bitPattern: whole.from), whole.to - whole.from, MADV_DONTNEED) }
      first = end
    }
    state.withLock { $0.untouched += unneeded.reversed() }
  }

  private func address(_ number: UInt32) -> UnsafeMutableRawPointer { start + Int(number) * PageStore.pageBytes }
}
