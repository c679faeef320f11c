import EventLoop
import Metadata

/// Generates transaction IDs (`TransactionName`) of 24 bytes: node, start of the process, counter.
@LoopActor
package final class TransactionNames {
  private let prefix: [UInt8]
  private var counter: UInt64 = 0
  private let nodeID: NodeID
  private var lastNumber: Int64 = 0

  package init(nodeID: NodeID, startMicroseconds: Int64) {
    self.nodeID = nodeID
    var bytes: [UInt8] = []
    withUnsafeBytes(of: nodeID.rawValue.bigEndian) { bytes.append(contentsOf: $0) }
    withUnsafeBytes(of: startMicroseconds.bigEndian) { bytes.append(contentsOf: $0) }
    prefix = bytes
  }

  /// A number for txid_current(). It increases on each node, and across nodes as far as their clocks agree. It is
  /// unique, unless two node IDs agree in their last ten bits.
  package func nextNumber(atMicroseconds now: Int64) -> Int64 {
    lastNumber = max(lastNumber + 1, now)
    return lastNumber << 10 | Int64(nodeID.rawValue & 1023)
  }

  package func next() -> [UInt8] {
    counter += 1
    return withUnsafeBytes(of: counter.bigEndian) { prefix + $0 }
  }
}
