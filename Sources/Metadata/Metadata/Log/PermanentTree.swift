/// A second Merkle tree, over the records that are kept for ever. Pruning cannot hide one of them, and their proofs need no
/// routine record. Its first leaf is the root of the tree of all earlier records. Since feature level 30.
package struct PermanentTree: Sendable, Equatable {
  /// A change of this setting begins a new tree, after the records of the old one were lost. Its value is the reason.
  package static let restartSetting = "access.history-restart"

  package private(set) var tree = RecordTree()
  /// The first record; 0 if there is no tree.
  package private(set) var firstIndex: UInt64 = 0
  /// The `RecordTree` before that record.
  package private(set) var olderCount: UInt64 = 0
  package private(set) var olderRoot = RecordHash.zero

  package init() {}

  package init(_ tree: RecordTree, firstIndex: UInt64, olderCount: UInt64, olderRoot: RecordHash) {
    (self.tree, self.firstIndex, self.olderCount, self.olderRoot) = (tree, firstIndex, olderCount, olderRoot)
  }

  /// Whether no record of another tree came before its first one.
  package var isWhole: Bool { firstIndex > 0 && olderCount == 0 }

  /// Adds a permanent record, before it is added to the tree of all records.
  mutating func append(_ record: Record, before all: inout RecordTree) {
    let restarts = record.events.contains {
      if case .settingChanged(Self.restartSetting, _) = $0 { true } else { false }
    }
    if firstIndex == 0 || restarts {
      self = PermanentTree(RecordTree(), firstIndex: record.index, olderCount: all.count, olderRoot: all.root)
      tree.append(index: 0, hash: olderRoot)
      all.beginBridge()
    }
    tree.append(index: record.index, hash: record.hash)
  }
}

/// The leaves of a `PermanentTree`, as computed from stored records. They take 40 bytes each.
package struct PermanentLeaves: Sendable {
  package let firstIndex: UInt64
  private var indexes: [UInt64] = [0]
  private var hashes: [RecordHash]
  private var tree = RecordTree()

  /// Only the tree's first leaf.
  package init(beginning permanent: PermanentTree) {
    (firstIndex, hashes) = (permanent.firstIndex, [permanent.olderRoot])
    tree.append(index: 0, hash: permanent.olderRoot)
  }

  package var count: UInt64 { tree.count }
  package var root: RecordHash { tree.root }
  package var lastIndex: UInt64 { indexes[indexes.count - 1] }

  /// Adds the next permanent record. Records before the tree, and repeated ones, are ignored.
  package mutating func add(index: UInt64, hash: RecordHash) {
    guard index >= firstIndex, index > lastIndex else { return }
    indexes.append(index)
    hashes.append(hash)
    tree.append(index: index, hash: hash)
  }

  /// Why these are not the tree's leaves; nil if they are.
  package func difference(from permanent: PermanentTree) -> String? {
    guard permanent.firstIndex > 0, tree.peaks != permanent.tree.peaks || count != permanent.tree.count else {
      return nil
    }
    return count < permanent.tree.count
      ? "\(permanent.tree.count - count) permanent records are missing" : "a permanent record was changed or added"
  }

  /// The number of leaves up to a record.
  package func count(through index: UInt64) -> UInt64 {
    var (low, high) = (0, indexes.count)
    while low < high {
      let middle = (low + high) / 2
      if indexes[middle] <= index { low = middle + 1 } else { high = middle }
    }
    return UInt64(low)
  }

  /// nil if the index is that of no leaf.
  package func leaf(ofRecord index: UInt64) -> (place: UInt64, hash: RecordHash)? {
    let place = Int(count(through: index)) - 1
    return place > 0 && indexes[place] == index ? (UInt64(place), hashes[place]) : nil
  }

  /// For `TreeProof`. It costs a digest for each leaf below the node.
  package func node(level: Int, _ place: UInt64) -> RecordHash {
    guard level > 0 else { return RecordHash.leaf(hashes[Int(place)]) }
    return RecordHash.node(node(level: level - 1, 2 * place), node(level: level - 1, 2 * place + 1))
  }

  /// The root of the first leaves; their number is between 1 and `count`.
  package func root(count: UInt64) -> RecordHash { count == self.count ? root : TreeProof.root(0, count, node) }
}

extension Record {
  /// Whether it changes no definition, route or node, so that it may be pruned. Under load, most records are such. The answer for a
  /// stored record must never change: all others are leaves of the `PermanentTree`.
  package var isRoutine: Bool { events.areRoutine }
}

extension [Event] {
  /// See `Record.isRoutine`.
  package var areRoutine: Bool {
    allSatisfy {
      switch $0 {
      case .transaction, .sequenceReserved, .migration(.progressed), .stream(.slotAdvanced), .stream(.importProgressed):
        true
      default: false
      }
    }
  }
}

extension Image {
  /// Applies a permanent record without the routine ones before it. Sequences keep their earlier positions, and the image has neither
  /// transactions nor trees.
  package mutating func applyPermanent(_ record: Record) {
    for event in record.events where event.family != .transactions { apply(event, at: record.index) }
    (index, hash) = (record.index, record.hash)
  }
}
