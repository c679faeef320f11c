import Metadata
import SQLTypes
import StorageEngine
import StorageNode
import Testing

@Suite struct PieceRouterTests {
  private let table = ObjectID(rawValue: 20_000)
  private let key = ObjectID(rawValue: 20_001)

  private func router(hasKey: Bool, sources: [TabletID], pieces: Int) throws -> (PieceRouter, Reshaping) {
    var image = Image()
    let columns = (hasKey ? ["id", "n"] : ["n"]).map { ColumnDefinition(name: $0, type: .int8) }
    image.apply(
      .tableCreated(TableDefinition(id: table, schemaID: table, name: "t", ownerID: table, columns: columns)), at: 1)
    if hasKey {
      let index = IndexDefinition(
        id: key, schemaID: table, name: "k", tableID: table, parts: [.init(column: 1)], isUnique: true,
        constraint: .primaryKey)
      image.apply(.indexCreated(index), at: 1)
    }
    let products = (0..<pieces).map {
      Reshaping.Product(
        tabletID: TabletID(rawValue: 10 + UInt64($0)),
        piece: Piece(keyID: hasKey ? key : nil, bound: .hash(modulus: pieces, remainder: $0)))
    }
    let reshaping = Reshaping(tableID: table, sources: sources, products: products)
    return (try PieceRouter(reshaping, image), reshaping)
  }

  /// nil: a value that is not logged.
  private func change(_ kind: ChangeFormat.Kind, _ values: [Int64?]) -> [UInt8] {
    ChangeFormat.header(columnCount: 2) + [kind.rawValue]
      + values.flatMap { $0.map { RowCodec.encode([.integer($0)]) } ?? [ChangeFormat.unchangedTag] }
  }

  /// Applies shares to tablets of two columns, of which the first is the key.
  private func apply(_ shares: [UInt8], to tablets: inout [TabletID: [Int64: Int64]]) throws {
    for (tablet, changes) in try TabletShares.changes(shares) {
      try changes.withUnsafeBytes { bytes in
        var (reader, places) = (try ChangeReader(bytes), [Range<Int>]())
        func row() throws -> [Int64?] {
          try reader.nextRow(into: &places)
          return places.map { (try? RowCodec.decode(Array(bytes[$0])))?.first?.integerValue }
        }
        while let kind = try reader.nextKind() {
          let old = try row()
          let id = try #require(old[0])
          let present = tablets[tablet, default: [:]].removeValue(forKey: id)
          #expect((present == nil) == (kind == .insert))
          let new = kind == .update ? try row() : old
          if kind != .delete { tablets[tablet]?[new[0] ?? id] = new[1] ?? present }
        }
      }
    }
  }

  @Test("The new tablets end up with the rows of the old ones", arguments: [true, false], 1...4)
  func sameRows(hasKey: Bool, pieces: Int) throws {
    let sources = [TabletID(rawValue: 1), TabletID(rawValue: 2)]
    let (router, reshaping) = try router(hasKey: hasKey, sources: sources, pieces: pieces)
    var (old, new): ([TabletID: [Int64: Int64]], [TabletID: [Int64: Int64]]) = ([:], [:])
    var seed = UInt64(pieces)
    func draw(_ count: UInt64) -> Int64 {
      seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int64((seed >> 33) % count)
    }
    for step in Int64(1)...600 {
      let side = draw(2)
      // Tablets without a key use the same numbers.
      let (source, id, other) = (sources[Int(side)], draw(40) + (hasKey ? 100 * side : 1), draw(40) + 100 * side)
      let changes: [UInt8]
      if let value = old[source, default: [:]].removeValue(forKey: id) {
        if hasKey, step % 3 == 0, other != id, old[source]?[other] == nil {
          (changes, old[source]![other]) = (change(.update, [id, value, other, nil]), value)
        } else if step % 2 == 0 {
          (changes, old[source]![id]) = (change(.update, [id, value, nil, step]), step)
        } else {
          changes = change(.delete, [id, value])
        }
      } else {
        (changes, old[source]![id]) = (change(.insert, [id, step]), step)
      }
      try apply(router.shares(of: changes, from: source), to: &new)
    }
    #expect(old.values.flatMap(\.values).sorted() == new.values.flatMap(\.values).sorted())
    for product in reshaping.products {
      let keys = new[product.tabletID]?.keys.map { StoredValue.integer($0) } ?? []
      #expect(!keys.isEmpty && keys.allSatisfy { !hasKey || product.piece?.holds($0, as: .int8) == true })
    }
  }

  @Test func whatCannotBeSortedIsRefused() throws {
    let source = TabletID(rawValue: 1)
    let (router, _) = try router(hasKey: true, sources: [source], pieces: 64)
    let altered = ChangeFormat.header(columnCount: 2) + ChangeFormat.definition(at: 0, columnCount: 3)
    for changes in [change(.update, [1, nil, 2, nil]), altered, Array(change(.insert, [1, 1]).dropLast())] {
      #expect(throws: (any Error).self) { try router.shares(of: changes, from: source) }
    }
    let shares = try router.shares(of: change(.insert, [1, 1]), from: source)
    for length in 1..<shares.count {
      #expect(throws: (any Error).self) { try TabletShares.changes(Array(shares[..<length])) }
    }
  }

  @Test func theChecksumMindsRowsAndTabletsButNoOrder() throws {
    func digest(_ rows: [(tablet: UInt64, id: Int64)]) throws -> SharesDigest {
      var (digest, shares) = (SharesDigest(), [UInt8]())
      for row in rows {
        TabletShares.append(change(.insert, [row.id, 0]), for: TabletID(rawValue: row.tablet), to: &shares)
      }
      try digest.add(shares)
      return digest
    }
    let expected = try digest([(1, 1), (1, 2), (2, 3)])
    #expect(try digest([(2, 3), (1, 2), (1, 1)]) == expected)
    #expect(try digest([(1, 1), (2, 2), (1, 3)]) != expected)
    #expect(try digest([(1, 1), (1, 2), (2, 4)]) != expected)
  }

  @Test("Stored rows were placed by this hash") func theHashNeverChanges() {
    #expect(
      [PartitionHash.ofPiece(.integer(1), .int4), PartitionHash.ofPiece(.text("a"), .text)] == [
        13_830_413_928_045_401_970, 2_155_427_101_743_322_091,
      ])
  }
}
