import EventLoop
import Metadata

/// Generates transaction IDs (`TransactionName`) of 24 bytes: node, start of the process, counter.
@LoopActor
package final class TransactionNames {
  /// The name whose counter is 0.
  private let template: [UInt8]
  private var counter: UInt64 = 0
  private let nodeID: NodeID
  private var lastNumber: Int64 = 0

  package init(nodeID: NodeID, startMicroseconds: Int64) {
    self.nodeID = nodeID
    var bytes: [UInt8] = []
    withUnsafeBytes(of: nodeID.rawValue.bigEndian) { bytes.append(contentsOf: $0) }
    withUnsafeBytes(of: startMicroseconds.bigEndian) { bytes.append(contentsOf: $0) }
    template = bytes + repeatElement(0, count: 8)
  }

  /// A number for txid_current(). It increases on each node, and across nodes as far as their clocks agree. It is
  /// unique, unless two node IDs agree in their last ten bits.
  package func nextNumber(atMicroseconds now: Int64) -> Int64 {
    lastNumber = max(lastNumber + 1, now)
    return lastNumber << 10 | Int64(nodeID.rawValue & 1023)
  }

  package func next() -> [UInt8] {
    counter += 1
    var name = template
    name.withUnsafeMutableBytes { $0.storeBytes(of: counter.bigEndian, toByteOffset: 16, as: UInt64.self) }
    return name
  }
}
