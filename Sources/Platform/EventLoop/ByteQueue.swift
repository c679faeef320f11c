/// Bytes in a growing block of memory: appended at the end, consumed from the front. Consuming does not move the
/// memory, so a write in flight may point into it.
package final class ByteQueue {
  private var memory: UnsafeMutableRawBufferPointer
  private var head = 0
  private var tail = 0

  /// Makes an empty queue without allocating.
  package init() {
    memory = UnsafeMutableRawBufferPointer(start: nil, count: 0)
  }

  deinit { memory.deallocate() }

  /// The number of bytes in the queue.
  package var count: Int { tail - head }

  /// Whether the queue is empty.
  package var isEmpty: Bool { tail == head }

  /// The queue's contents, valid until the next change.
  package var bytes: UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(memory)[head..<tail])
  }

  /// Appends a copy of the bytes.
  package func append(_ bytes: UnsafeRawBufferPointer) {
    guard let source = bytes.baseAddress, !bytes.isEmpty else { return }
    if memory.count - tail < bytes.count { makeRoom(for: bytes.count) }
    memory.baseAddress!.advanced(by: tail).copyMemory(from: source, byteCount: bytes.count)
    tail += bytes.count
  }

  /// Appends a copy of the bytes.
  package func append(_ bytes: [UInt8]) {
    bytes.withUnsafeBytes { append($0) }
  }

  /// Removes bytes from the front.
  package func consume(_ count: Int) {
    precondition(count <= self.count)
    head += count
    if head == tail {
      head = 0
      tail = 0
    }
  }

  /// Removes everything; frees the memory if it exceeds `keeping` bytes.
  package func removeAll(keeping capacity: Int = 1 << 16) {
    head = 0
    tail = 0
    if memory.count > capacity {
      memory.deallocate()
      memory = UnsafeMutableRawBufferPointer(start: nil, count: 0)
    }
  }

  /// Exchanges the bytes of two queues without copying them.
  func swapContents(with other: ByteQueue) {
    swap(&memory, &other.memory)
    swap(&head, &other.head)
    swap(&tail, &other.tail)
  }

  private func makeRoom(for additional: Int) {
    let needed = count + additional
    if needed <= memory.count, head >= memory.count / 2 {
      memory.baseAddress!.copyMemory(from: memory.baseAddress!.advanced(by: head), byteCount: count)
    } else {
      let grown = UnsafeMutableRawBufferPointer.allocate(
        byteCount: max(needed, memory.count * 2, 512), alignment: 16)
      if count > 0 {
        grown.baseAddress!.copyMemory(from: memory.baseAddress!.advanced(by: head), byteCount: count)
      }
      memory.deallocate()
      memory = grown
    }
    tail -= head
    head = 0
  }
}
