// To transactions, sessions and table locks, each loop of a compute node is a node of its own. Its id follows from the node's.
extension NodeID {
  package static let maximumLoops = 64
  /// Process ids and transaction numbers hold an id's remainder by 2000 and 1024. Both are 31 here, which keeps the loops of
  /// neighbouring nodes apart.
  private static let loopDistance: UInt64 = 1_000_000_000_031

  /// Whether it leaves room for the ids of further loops.
  package var mayHaveLoops: Bool { rawValue < Self.loopDistance }

  package func loop(_ number: Int) -> NodeID { NodeID(rawValue: rawValue + UInt64(number) * Self.loopDistance) }

  /// The node, if this is the id of one of its loops.
  package var loopOwner: NodeID {
    rawValue / Self.loopDistance < Self.maximumLoops ? NodeID(rawValue: rawValue % Self.loopDistance) : self
  }

  /// Whether it is the node or one of its loops.
  package func belongs(to node: NodeID?) -> Bool { self == node || loopOwner == node }
}

extension NodeDefinition {
  /// Its loops, as nodes at its address. The first is the node itself.
  package var loops: [NodeDefinition] {
    (0..<loopCount).map { number in
      var one = self
      (one.id, one.loop) = (id.loop(number), number)
      return one
    }
  }
}

/// The loops of an image's compute nodes.
package struct ComputeLoops {
  private let image: Image

  package init(_ image: Image) { self.image = image }

  package var all: [NodeDefinition] { image.nodes.values.filter { $0.role == .compute }.flatMap(\.loops) }

  /// A node, or a loop that its node has now.
  package subscript(id: NodeID) -> NodeDefinition? {
    image.nodes[id] ?? image.nodes[id.loopOwner]?.loops.first { $0.id == id }
  }

  /// The node to which the id belongs, even if that was removed, or no longer has this loop.
  package func owner(of id: NodeID) -> NodeID {
    image.nodes[id] != nil || image.removedNodes.contains(id) ? id : id.loopOwner
  }
}
