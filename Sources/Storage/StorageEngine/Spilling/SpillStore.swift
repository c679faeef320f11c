import EventLoop
import SQLTypes

/// Holds the changes of large transactions on disk, for as long as a `LargeBytes` refers to them. Nothing here is durable.
package final class SpillStore: Sendable {
  /// Bytes in one slot of the file, which are never changed.
  final class Block: Sendable {
    private let file: SlotFile
    fileprivate let slot: SlotFile.Slot

    fileprivate init(_ slot: SlotFile.Slot, of file: SlotFile) { (self.slot, self.file) = (slot, file) }

    deinit { file.free(slot) }

    /// Blocks.
    func read(_ range: Range<Int>, into bytes: UnsafeMutableRawPointer) throws(SQLError) {
      file.noteUse()
      let isRead = slot.read(into: bytes, offset: range.lowerBound, count: range.count)
      guard isRead else { throw SQLError(.ioError, "cannot read a transaction's changes back from \(file.path)") }
    }
  }

  static let blockBytes = 1 << 20

  /// A statement or a transaction keeps this much of its changes in memory.
  package let thresholdBytes: Int
  private let file: SlotFile

  package init(directory: String, thresholdBytes: Int, closer: WorkerThread) {
    self.thresholdBytes = thresholdBytes
    file = SlotFile(path: "\(directory)/CHANGES", slotBytes: Self.blockBytes, closer: closer)
  }

  /// Whether a large transaction is running or being logged.
  package var isBusy: Bool { file.isBusy }

  /// Blocks.
  func block(of bytes: ArraySlice<UInt8>) throws(SQLError) -> Block {
    guard let block = file.take().map({ Block($0, of: file) }),
      bytes.withUnsafeBytes({ block.slot.write($0.baseAddress!, offset: 0, count: $0.count) })
    else {
      throw SQLError(
        .diskFull, "cannot write a large transaction's changes to \(file.path)",
        hint: "Free space on that disk, or commit in smaller parts.")
    }
    return block
  }
}
