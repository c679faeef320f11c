import CLibUV
import Glibc

/// Counters in memory that a process shares with its children. Any thread may use them.
///
/// Unchecked: all accesses are atomic, and the memory stays until the process ends.
package struct SharedCounters: @unchecked Sendable {
  /// What a child inherits to see the same counters.
  package let descriptor: Int32
  private let counters: UnsafeMutableBufferPointer<Int>

  /// - Parameter descriptor: that of the parent's counters; nil: makes new ones, which are 0.
  package init?(count: Int, descriptor: Int32? = nil) {
    let (file, bytes) = (descriptor ?? kunlog_memory_file("kunlog-counters"), count * MemoryLayout<Int>.size)
    guard descriptor != nil || ftruncate(file, bytes) == 0, lseek(file, 0, SEEK_END) == bytes,
      let start = mmap(nil, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0), start != MAP_FAILED
    else { return nil }
    self.descriptor = file
    counters = UnsafeMutableBufferPointer(start: start.assumingMemoryBound(to: Int.self), count: count)
  }

  package subscript(place: Int) -> Int { kunlog_counter_load(address(place)) }

  package func add(_ amount: Int, to place: Int) { kunlog_counter_add(address(place), amount) }

  private func address(_ place: Int) -> UnsafeMutablePointer<Int> {
    precondition(counters.indices.contains(place))
    return counters.baseAddress! + place
  }
}
