/// Columns of a tablet. In a table of more than 64 columns, several share a bit.
package struct ColumnMask: Sendable, Equatable {
  package private(set) var bits: UInt64

  package init(bits: UInt64 = 0) { self.bits = bits }

  package var isEmpty: Bool { bits == 0 }

  /// - Parameter column: from 0, counting a hidden key.
  package mutating func insert(_ column: Int) { bits |= 1 &<< UInt64(column) }

  package mutating func formUnion(_ other: Self) { bits |= other.bits }

  package func overlaps(_ other: Self) -> Bool { bits & other.bits != 0 }

  package func contains(_ other: Self) -> Bool { other.bits & ~bits == 0 }
}
