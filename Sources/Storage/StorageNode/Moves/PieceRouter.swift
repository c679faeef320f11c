import Metadata
import SQLTypes
import StorageEngine

/// Sorts the row changes of a split's or merge's old tablets to the new ones.
package struct PieceRouter: Sendable {
  /// The changes cannot be sorted, so the copy must begin again.
  package struct Failure: Error, CustomStringConvertible { package var description: String }

  private enum Rule {
    /// By the value at this place of a row.
    case bounds(Int, SQLType)
    /// The table has lost the key that it was split by: any piece will do, but always the same.
    case anyByKey(Int)
    /// The table has no key at all: rows are dealt out by their numbers.
    case inTurn
  }

  private let reshaping: Reshaping
  private let rule: Rule
  /// The table has no row key, so each old tablet has numbered its rows. They are numbered anew.
  private let isNumbered: Bool
  /// A row may go from one old tablet to another and keep its row key.
  private let sourcesPassKeys: Bool

  package init(_ reshaping: Reshaping, _ image: Image) throws(Failure) {
    self.reshaping = reshaping
    guard let table = image.tables[reshaping.tableID] else { throw Failure(description: "the table was dropped") }
    let rowKey = image.rowKey(of: table.id)
    isNumbered = rowKey == nil
    sourcesPassKeys =
      reshaping.sources.count > 1 && image.pieceKey(of: table.id) != nil && rowKey.map(image.spansPieces) == true
    func place(_ column: Int) -> Int { table.attributeNumber(ofColumn: max(1, column)) - (rowKey == nil ? 0 : 1) }
    if let key = reshaping.products.first?.piece.flatMap({ SplitKey(of: $0, in: table.id, image) }),
      reshaping.products.count > 1
    {
      rule = .bounds(place(key.column), key.type)
    } else if let part = rowKey?.parts.first {
      rule = .anyByKey(place(part.column))
    } else {
      rule = .inTurn
    }
  }

  /// Whether updates must be logged with all old values, because they would lack the split key.
  static func needsWholeRows(_ plan: MigrationPlan, _ image: Image) -> Bool {
    guard let reshaping = plan.options.reshaping, reshaping.products.count > 1,
      let key = reshaping.products[0].piece.flatMap({ SplitKey(of: $0, in: reshaping.tableID, image) })
    else { return false }
    return image.rowKey(of: reshaping.tableID)?.parts.contains { $0.column == key.column } != true
  }

  /// The changes of one transaction, beginning with the tablets that rows have left. The log keeps no order between tablets,
  /// and a row that arrives before it has left would meet itself.
  func ordered(_ items: [TabletLogFilter.Item]) throws -> [TabletLogFilter.Item] {
    guard sourcesPassKeys, items.count > 1 else { return items }
    var left: Set<TabletID> = []
    for case .rows(let changes, let tablet) in items where changes.count < MoveLimits.pieceBytes / 2 {
      try changes.read().withUnsafeBytes { bytes in
        var (reader, row) = (try ChangeReader(bytes), [Range<Int>]())
        while let kind = try reader.nextKind(), kind != .definition {
          if kind == .delete { left.insert(tablet) }
          for _ in 0..<(kind == .update ? 2 : 1) { try reader.nextRow(into: &row) }
        }
      }
    }
    func isFirst(_ item: TabletLogFilter.Item) -> Bool {
      if case .rows(_, let tablet) = item { left.contains(tablet) } else { false }
    }
    return items.filter(isFirst) + items.filter { !isFirst($0) }
  }

  /// A changeset of one of the old tablets, as `TabletShares`.
  package func shares(of changes: [UInt8], from source: TabletID) throws -> [UInt8] {
    var shares = [[UInt8]](repeating: Array(changes.prefix(ChangeFormat.headerBytes)), count: reshaping.products.count)
    let number = reshaping.sources.firstIndex(of: source) ?? 0
    try changes.withUnsafeBytes { bytes in
      var (reader, old, new) = (try ChangeReader(bytes), [Range<Int>](), [Range<Int>]())
      while let kind = try reader.nextKind() {
        guard kind != .definition else { throw Failure(description: "the table was altered") }
        try reader.nextRow(into: &old)
        if kind == .update { try reader.nextRow(into: &new) }
        let (home, newNumber) = try destination(of: old, bytes, source: number)
        func append(_ kind: ChangeFormat.Kind, _ row: [Range<Int>], to place: Int) {
          shares[place].append(kind.rawValue)
          if let newNumber { RowCodec.append(.integer(newNumber), to: &shares[place]) }
          for value in row.dropFirst(newNumber == nil ? 0 : 1) { shares[place] += bytes[value] }
        }
        if kind == .update, case let changed = zip(old, new).map({ isGiven($1, bytes) ? $1 : $0 }),
          case let other = try destination(of: changed, bytes, source: number).place, other != home
        {
          guard old.allSatisfy({ isGiven($0, bytes) }) else {
            throw Failure(description: "the log lacks columns of a row whose key has changed")
          }
          append(.delete, old, to: home)
          append(.insert, changed, to: other)
          continue
        }
        shares[home].append(kind.rawValue)
        if let newNumber { RowCodec.append(.integer(newNumber), to: &shares[home]) }
        shares[home] += bytes[(newNumber == nil ? old[0].lowerBound : old[0].upperBound)..<reader.offset]
      }
    }
    return zip(reshaping.products, shares).filter { $1.count > ChangeFormat.headerBytes }.reduce(into: []) {
      TabletShares.append($1.1, for: $1.0.tabletID, to: &$0)
    }
  }

  private func isGiven(_ value: Range<Int>, _ bytes: UnsafeRawBufferPointer) -> Bool {
    bytes[value.lowerBound] != ChangeFormat.unchangedTag
  }

  /// The place of a row's new tablet, and its number there if it has no key.
  private func destination(of row: [Range<Int>], _ bytes: UnsafeRawBufferPointer, source: Int) throws
    -> (place: Int, number: Int64?)
  {
    func value(_ place: Int) throws -> StoredValue {
      guard row.indices.contains(place), isGiven(row[place], bytes),
        let value = try RowCodec.decode(Array(bytes[row[place]])).first
      else {
        throw Failure(description: "the log lacks the split key of a row")
      }
      return value
    }
    func commonNumber() throws -> Int64 {
      let own = try value(0).integerValue ?? -1
      guard (0..<Int64.max / Int64(2 * Piece.maximumCount)).contains(own) else {
        throw Failure(description: "a row has the number \(own), which is out of range")
      }
      return own * Int64(reshaping.sources.count) + Int64(source)
    }
    let count = reshaping.products.count
    switch rule {
    case .bounds(let place, let type):
      let key = try value(place)
      guard let found = reshaping.products.firstIndex(where: { $0.piece?.holds(key, as: type) ?? true }) else {
        throw Failure(description: "a row belongs to none of the new pieces")
      }
      return (found, isNumbered ? try commonNumber() : nil)
    case .anyByKey(let place):
      return (Int(PartitionHash.ofPiece(try value(place), .bytea) % UInt64(count)), nil)
    case .inTurn:
      let common = try commonNumber()
      return (Int(common % Int64(count)), common / Int64(count) + 1)
    }
  }
}
