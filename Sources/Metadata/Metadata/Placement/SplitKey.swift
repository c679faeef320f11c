import SQLTypes

/// How a key finds its remainder. These functions must never change: stored rows were placed by them.
package enum PieceHashing: Int, Sendable {
  /// `PartitionHash.ofPiece`. The other cases also use it for values that are not integers.
  case scattered = 0
  /// Runs of 32 integers are dealt out in turn: a statement's serial values share a piece, but no piece stays hot.
  case inRuns = 1
  /// Consecutive integers go to consecutive pieces, so even a few tenants are spread evenly. Every 64 values begin at
  /// another piece, because ids may rise in steps.
  case inTurn = 2

  package func hash(_ key: StoredValue, as type: SQLType) -> UInt64 {
    switch (self, key) {
    case (.inRuns, .integer(let value)): Self.inTurn.hash(.integer(value >> 5), as: type)
    case (.inTurn, .integer(let value)):
      PartitionHash.ofPiece(.integer((value &- 1) >> 6), .int8) >> 1 + UInt64((value &- 1) & 63)
    default: PartitionHash.ofPiece(key, type)
    }
  }
}

/// The column that tells a row's piece.
package struct SplitKey: Sendable, Hashable {
  /// Its position in the table, from 1.
  package let column: Int
  /// Without its domain.
  package let type: SQLType
  package var hashing: PieceHashing

  /// nil if the table cannot be split by that column.
  package init?(column: Int, of table: TableDefinition, hashing: PieceHashing = .scattered) {
    guard table.columns.indices.contains(column - 1), !table.columns[column - 1].isGenerated else { return nil }
    (self.column, type, self.hashing) = (column, table.columns[column - 1].type.withoutDomain, hashing)
    guard type.isSplittable else { return nil }
  }

  /// The key by which the piece was cut; nil if the table has lost it, so that a row may be in any piece.
  package init?(of piece: Piece, in tableID: ObjectID, _ image: Image) {
    guard let table = image.tables[tableID], piece.keyVersion == table.splitKeyVersion else { return nil }
    if let attribute = piece.attribute {
      self.init(column: table.column(ofAttribute: attribute) ?? 0, of: table, hashing: piece.hashing)
    } else {
      guard let rowKey = image.rowKey(of: tableID), rowKey.id == piece.keyID else { return nil }
      self.init(column: rowKey.parts.first?.column ?? 0, of: table)
    }
  }
}

extension SQLType {
  private static let splittable: [SQLType] = [
    .bool, .int2, .int4, .int8, .oid, .numeric, .text, .varchar, .bpchar, .bytea, .uuid, .date, .time, .timestamp,
    .timestamptz,
  ]
  private static let alike: [[SQLType]] = [[.int2, .int4, .int8, .xid8], [.text, .varchar]]

  /// Whether `PartitionHash` and `ValueOrder` treat its values as SQL does.
  package var isSplittable: Bool {
    let base = withoutDomain
    return base.isSplittableByOlderNodes || base.isCitext || base.category == .enumeration
      || base == .mysqlUUID || base == .xid8
  }

  /// Whether it can be a split key before feature level 29.
  var isSplittableByOlderNodes: Bool { Self.splittable.contains { $0.oid == oid } }

  /// Whether equal values of both types have equal hashes, and the same order among bounds.
  package func isPlaced(like other: SQLType) -> Bool {
    let oids = [withoutDomain.oid, other.withoutDomain.oid]
    return folding == other.folding
      && (oids[0] == oids[1] || Self.alike.contains { oids.allSatisfy($0.map(\.oid).contains) })
  }
}
