import EventLoop
import FoundationEssentials
import Metadata
import MetadataWire
import ProtocolStorage
import SegmentedLog
import WireFormat

/// The file of a `MetadataCopy`: an image, then records and summaries. Each frame has its CRC-32C (4 bytes), its length (4), the metadata index that it
/// leads to (8), and a `MetadataPart`. The first frame that is not whole ends the file. Blocks.
///
/// Unchecked: one worker thread uses it.
final class MetadataCopyFile: @unchecked Sendable {
  enum Step: Sendable {
    case record(Record)
    case summary(OutcomeSummary)
  }

  private static let headBytes = 16
  /// The file is written anew when its records exceed this, and the image.
  private static let recordBytes = 8 << 20

  private let path: String
  /// Of the file that this process has written; 0: it has written none.
  private var imageBytes = 0
  private var sizeBytes = 0
  private lazy var lastIndex = frames().last?.index ?? 0

  init(path: String) { self.path = path }

  /// - Parameter steps: those since the last call; nil: unknown.
  func add(_ steps: [Step]?, leadingTo image: Image) throws {
    // A meta node that lags must not make the copy older.
    guard image.index >= lastIndex else { return imageBytes = 0 }
    if let steps, imageBytes > 0, sizeBytes - imageBytes < max(imageBytes, Self.recordBytes) {
      let bytes = try steps.flatMap(Self.frame(of:))
      try FileSystem.writeSteadily(path, bytes, at: sizeBytes)
      sizeBytes += bytes.count
    } else {
      var (encoder, bytes) = (ImageEncoder(image), [UInt8]())
      while let part = try encoder.next() { bytes += try Self.frame(.with { $0.image = Data(part) }, image.index) }
      try FileSystem.atomicReplace(path, bytes)
      (imageBytes, sizeBytes) = (bytes.count, bytes.count)
    }
    lastIndex = image.index
  }

  func sync() { try? FileSystem.syncFile(path) }

  func parts() -> [Kunlog_Storage_V1_MetadataPart] {
    frames().compactMap { try? Kunlog_Storage_V1_MetadataPart(serializedBytes: Array($0.content)) }
  }

  private func frames() -> [(index: UInt64, content: ArraySlice<UInt8>)] {
    var rest = ((try? FileSystem.read(path)) ?? [])[...]
    var frames: [(index: UInt64, content: ArraySlice<UInt8>)] = []
    func number(_ range: Range<Int>) -> UInt64 {
      range.reversed().reduce(0) { $0 << 8 | UInt64(rest[rest.startIndex + $1]) }
    }
    while rest.count >= Self.headBytes, case let length = Self.headBytes + Int(number(4..<8)), length <= rest.count,
      rest.prefix(length).dropFirst(4).withUnsafeBytes({ CRC32C.checksum($0) }) == number(0..<4)
    {
      frames.append((number(8..<16), rest.prefix(length).dropFirst(Self.headBytes)))
      rest = rest.dropFirst(length)
    }
    return frames
  }

  private static func frame(of step: Step) throws -> [UInt8] {
    switch step {
    case .record(let record): return try frame(.with { $0.records = [try entry(record)] }, record.index)
    case .summary(let summary):
      var part = FieldWriter()
      part.array(3, try summary.encoded())
      return frame(encoded: part.bytes, summary.index)
    }
  }

  private static func frame(_ part: Kunlog_Storage_V1_MetadataPart, _ index: UInt64) throws -> [UInt8] {
    frame(encoded: try part.serializedBytes(), index)
  }

  private static func frame(encoded content: [UInt8], _ index: UInt64) -> [UInt8] {
    let body =
      withUnsafeBytes(of: UInt32(content.count).littleEndian, Array.init)
      + withUnsafeBytes(of: index.littleEndian, Array.init) + content
    return withUnsafeBytes(of: body.withUnsafeBytes { CRC32C.checksum($0) }.littleEndian, Array.init) + body
  }

  private static func entry(_ record: Record) throws -> Kunlog_Storage_V1_LogEntries.Entry {
    let body = try RecordBody(record).encoded()
    return .with { ($0.index, $0.term, $0.payload) = (record.index, record.term, Data(body)) }
  }
}
