import Raft

/// Says where the records of a segment begin, so that a start need not read its entries.
///
/// Its file is written when the segment is full, and is only a cache: it is not synchronized, and recovery reads the segment itself if
/// the file is missing, damaged or does not fit. Format: CRC-32C of the rest, the log's checksum seed, the segment's number and end,
/// then the runs.
package struct SegmentIndex: Sendable {
  /// Consecutive commands of one term; or, with index 0, one record of another kind, which recovery reads.
  private struct Run {
    var firstIndex: UInt64
    var term: UInt64
    var offsets: [UInt32]
    var endOffset: Int
  }

  private var runs: [Run] = []

  init() {}

  mutating func add(_ record: LogRecord, offset: Int, endOffset: Int) {
    guard case .entry(let entry) = record, entry.kind == .command else {
      return runs.append(Run(firstIndex: 0, term: 0, offsets: [UInt32(offset)], endOffset: endOffset))
    }
    guard case let last = runs.count - 1, last >= 0, runs[last].firstIndex > 0, runs[last].term == entry.term,
      runs[last].firstIndex + UInt64(runs[last].offsets.count) == entry.index
    else {
      return runs.append(
        Run(firstIndex: entry.index, term: entry.term, offsets: [UInt32(offset)], endOffset: endOffset))
    }
    runs[last].offsets.append(UInt32(offset))
    runs[last].endOffset = endOffset
  }

  /// Passes on the records as a scan would, but commands without their payloads. False, before any record, if one cannot be read.
  func replay(from file: any LogFile, _ codec: RecordCodec, _ visit: (SegmentScan.Part) -> Void) -> Bool {
    var others: [LogRecord] = []
    for run in runs where run.firstIndex == 0 {
      var bytes = [UInt8](repeating: 0, count: run.endOffset - Int(run.offsets[0]))
      guard (try? file.read(&bytes, at: Int(run.offsets[0]))) == bytes.count,
        let found = bytes.withUnsafeBytes({ codec.decode($0, at: 0) })
      else { return false }
      others.append(found.record)
    }
    others.reverse()
    for run in runs {
      for (place, offset) in run.offsets.enumerated() {
        let end = place + 1 < run.offsets.count ? Int(run.offsets[place + 1]) : run.endOffset
        let record =
          run.firstIndex == 0
          ? others.removeLast() : .entry(Entry(index: run.firstIndex + UInt64(place), term: run.term, payload: []))
        visit(.record(record, offset: Int(offset), endOffset: end))
      }
    }
    return true
  }

  // MARK: Its file

  /// Failures are ignored.
  func write(segment: UInt64, of identity: LogIdentity, to disk: any LogDisk) {
    var body = Self.head(segment, identity, endOffset: runs.last?.endOffset ?? 0)
    for run in runs {
      body.integer(run.firstIndex)
      body.integer(run.term)
      body.integer(UInt32(run.endOffset))
      body.integer(UInt32(run.offsets.count))
      for offset in run.offsets { body.integer(offset) }
    }
    var file = ByteWriter()
    file.integer(body.result.withUnsafeBytes { CRC32C.checksum($0) })
    file.raw(body.result)
    Self.remove(segment: segment, from: disk)
    try? disk.create(LogFileName.index(segment), sizeBytes: file.result.count).write(file.result, at: 0)
  }

  /// nil: there is none for a segment with that end.
  init?(segment: UInt64, of identity: LogIdentity, endOffset: Int, on disk: any LogDisk) {
    let head = Self.head(segment, identity, endOffset: endOffset).result
    guard let bytes = try? disk.open(LogFileName.index(segment)).readAll(), bytes.dropFirst(4).starts(with: head)
    else { return nil }
    var reader = ByteReader(bytes[...])
    guard reader.integer(UInt32.self) == bytes[4...].withUnsafeBytes({ CRC32C.checksum($0) }) else { return nil }
    reader = ByteReader(bytes[(4 + head.count)...])
    while !reader.isAtEnd {
      guard let firstIndex = reader.integer(UInt64.self), let term = reader.integer(UInt64.self),
        let end = reader.integer(UInt32.self), let count = reader.integer(UInt32.self), count <= bytes.count,
        case let offsets = (0..<count).compactMap({ _ in reader.integer(UInt32.self) }), offsets.count == count,
        offsets.last ?? end < end
      else { return nil }
      runs.append(Run(firstIndex: firstIndex, term: term, offsets: offsets, endOffset: Int(end)))
    }
  }

  /// Makes the next start read the segment, and repair it if it is damaged.
  package static func remove(segment: UInt64, from disk: any LogDisk) { try? disk.remove(LogFileName.index(segment)) }

  private static func head(_ segment: UInt64, _ identity: LogIdentity, endOffset: Int) -> ByteWriter {
    var head = ByteWriter()
    head.integer(identity.checksumSeed)
    head.integer(segment)
    head.integer(UInt32(truncatingIfNeeded: endOffset))
    return head
  }
}
