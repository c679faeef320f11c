import Metadata

/// A lock on a table or view.
package struct TableLock: Hashable, Sendable {
  /// PostgreSQL's eight modes, with its numbers (PostgreSQL 15 manual, section 13.3.1).
  package enum Mode: Int, CaseIterable, Comparable, Sendable {
    case accessShare = 1
    case rowShare, rowExclusive, shareUpdateExclusive, share, shareRowExclusive, exclusive, accessExclusive

    /// The modes of queries and writes are weak: none of them conflicts with another.
    package var isStrong: Bool { self > .rowExclusive }

    /// The name in `pg_locks`.
    package var name: String {
      let name = "\(self)Lock"
      return name.prefix(1).uppercased() + name.dropFirst()
    }

    fileprivate var bit: UInt8 { 1 << UInt8(rawValue - 1) }

    /// The bits of the modes that it conflicts with, the strongest on the left.
    fileprivate var conflicts: UInt8 {
      switch self {
      case .accessShare: 0b1000_0000
      case .rowShare: 0b1100_0000
      case .rowExclusive: 0b1111_0000
      case .shareUpdateExclusive: 0b1111_1000
      case .share: 0b1110_1100
      case .shareRowExclusive: 0b1111_1100
      case .exclusive: 0b1111_1110
      case .accessExclusive: 0b1111_1111
      }
    }

    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  }

  package var relation: ObjectID
  package var mode: Mode

  package init(_ relation: ObjectID, _ mode: Mode) { (self.relation, self.mode) = (relation, mode) }

  /// The lock and those that make it hold for partitions.
  ///
  /// A statement locks only the tables that it names. So a strong lock on a partition also goes on the tables above it,
  /// and one that can keep statements out goes on all partitions below.
  package func withPartitions(in image: Image) -> [TableLock] {
    func above(_ id: ObjectID) -> [ObjectID] {
      image.tables[id]?.partition.map { above($0.parentID) + [$0.parentID] } ?? []
    }
    func below(_ id: ObjectID) -> [ObjectID] { (image.partitionsOfTable[id] ?? []).flatMap { [$0] + below($0) } }
    let relations = (mode.isStrong ? above(relation) : []) + [relation] + (mode >= .share ? below(relation) : [])
    return relations.map { TableLock($0, mode) }
  }
}

/// Several locks, searchable by relation.
package struct TableLockSet: Sendable {
  /// Most sets have one relation, which needs no dictionary.
  private var first: (relation: ObjectID, modes: UInt8)?
  private var others: [ObjectID: UInt8] = [:]
  package private(set) var isStrong = false

  package init(_ locks: [TableLock] = []) { for lock in locks { insert(lock) } }

  package var isEmpty: Bool { first == nil }

  package func contains(_ lock: TableLock) -> Bool { modes(of: lock.relation) & lock.mode.bit != 0 }

  private func modes(of relation: ObjectID) -> UInt8 {
    if let first, first.relation == relation { first.modes } else { others[relation] ?? 0 }
  }

  package mutating func insert(_ lock: TableLock) {
    if let first, first.relation != lock.relation {
      others[lock.relation, default: 0] |= lock.mode.bit
    } else {
      first = (lock.relation, (first?.modes ?? 0) | lock.mode.bit)
    }
    if lock.mode.isStrong { isStrong = true }
  }

  /// Whether two sessions cannot have these and the others at the same time.
  func conflicts(with other: TableLockSet) -> Bool {
    guard others.count <= other.others.count else { return other.conflicts(with: self) }
    func conflict(on relation: ObjectID, _ mine: UInt8) -> Bool {
      let theirs = other.modes(of: relation)
      return theirs != 0 && TableLock.Mode.allCases.contains { mine & $0.bit != 0 && theirs & $0.conflicts != 0 }
    }
    guard let first else { return false }
    return conflict(on: first.relation, first.modes) || others.contains { conflict(on: $0.key, $0.value) }
  }
}
