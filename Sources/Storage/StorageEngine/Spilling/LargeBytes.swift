import SQLTypes

/// Bytes of any length. Some of them may be on disk (`SpillStore`), and copies share those.
package struct LargeBytes: Sendable {
  private enum Segment: Sendable {
    case memory(ArraySlice<UInt8>)
    case disk(SpillStore.Block, Range<Int>)

    var count: Int {
      switch self {
      case .memory(let bytes): bytes.count
      case .disk(_, let range): range.count
      }
    }

    subscript(part: Range<Int>) -> Segment {
      switch self {
      case .memory(let bytes): .memory(bytes.dropFirst(part.lowerBound).prefix(part.count))
      case .disk(let block, let range): .disk(block, range.dropFirst(part.lowerBound).prefix(part.count))
      }
    }
  }

  /// Once bytes are on disk, so many further ones are appended without a copy.
  private static let sharedBytes = 128 << 10

  /// Each with the offset of its end.
  private var segments: [(segment: Segment, end: Int)] = []
  /// What follows them. Small values have nothing else.
  private var tail: [UInt8]
  private var diskBytes = 0

  package init(_ bytes: [UInt8] = []) { tail = bytes }

  private var tailStart: Int { segments.last?.end ?? 0 }
  package var count: Int { tailStart + tail.count }
  package var isEmpty: Bool { count == 0 }

  /// The bytes, if none are on disk.
  package var inMemory: [UInt8]? { segments.isEmpty ? tail : nil }

  package var memoryBytes: Int { count - diskBytes }

  package subscript(range: Range<Int>) -> LargeBytes {
    guard range.count < count else { return self }
    var part = LargeBytes()
    var place = firstSegment(endingAfter: range.lowerBound)
    while place < segments.count, case let (segment, end) = segments[place], end - segment.count < range.upperBound {
      let start = end - segment.count
      part.add(segment[(max(start, range.lowerBound) - start)..<(min(end, range.upperBound) - start)])
      place += 1
    }
    part.tail += tail[max(0, range.lowerBound - tailStart)..<max(0, range.upperBound - tailStart)]
    return part
  }

  private func firstSegment(endingAfter offset: Int) -> Int {
    var (low, high) = (0, segments.count)
    while low < high {
      let middle = (low + high) / 2
      if segments[middle].end > offset { high = middle } else { low = middle + 1 }
    }
    return low
  }

  package mutating func append(_ other: LargeBytes) {
    guard !isEmpty else { return self = other }
    for (segment, _) in other.segments { add(segment) }
    if diskBytes > 0, other.tail.count >= Self.sharedBytes { add(.memory(other.tail[...])) } else { tail += other.tail }
  }

  /// The same without the other's first bytes.
  package mutating func append(_ other: LargeBytes, from start: Int) {
    guard segments.isEmpty, other.segments.isEmpty else { return append(other[start..<other.count]) }
    tail += other.tail[start...]
  }

  private mutating func add(_ segment: Segment) {
    guard segment.count > 0 else { return }
    if !tail.isEmpty {
      segments.append((.memory(tail[...]), count))
      tail = []
    }
    if case .disk = segment { diskBytes += segment.count }
    segments.append((segment, tailStart + segment.count))
  }

  /// Keeps only the first bytes.
  package mutating func truncate(to length: Int) {
    if length >= tailStart { tail.removeLast(count - length) } else { self = self[0..<length] }
  }

  /// All bytes in memory. Blocks, unless they are `inMemory`.
  package func read() throws(SQLError) -> [UInt8] {
    guard !segments.isEmpty else { return tail }
    return try [UInt8](unsafeUninitializedCapacity: count) { (all, length) throws(SQLError) in
      for (segment, end) in segments {
        switch segment {
        case .memory(let bytes): _ = all[length..<end].initialize(fromContentsOf: bytes)
        case .disk(let block, let range): try block.read(range, into: all.baseAddress! + length)
        }
        length = end
      }
      length = all[length...].initialize(fromContentsOf: tail)
    }
  }

  /// The same bytes, all on disk. Blocks.
  package func spilled(to store: SpillStore) throws(SQLError) -> LargeBytes {
    var result = LargeBytes()
    for segment in segments.map(\.segment) + [.memory(tail[...])] {
      guard case .memory(var rest) = segment else {
        result.add(segment)
        continue
      }
      while case let part = rest.prefix(SpillStore.blockBytes), !part.isEmpty {
        result.add(.disk(try store.block(of: part), 0..<part.count))
        rest = rest.dropFirst(part.count)
      }
    }
    return result
  }
}

extension LargeBytes: ExpressibleByArrayLiteral, Hashable {
  package init(arrayLiteral bytes: UInt8...) { self.init(bytes) }

  /// Reads both.
  package static func == (left: Self, right: Self) -> Bool {
    left.count == right.count && (try? left.read()) == (try? right.read())
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(count) }
}
