import Metadata

/// How to split a table and its family. `LayoutPlanner` chooses it.
package struct SplitLayout: Sendable {
  package struct Index: Sendable, Equatable {
    package var id: ObjectID
    package var options: GlobalIndex.Options
  }

  package struct Member: Sendable {
    package var table: TableDefinition
    /// nil: no column suits, so any piece may have any row.
    package var key: SplitKey?
    package var globalIndexes: [Index] = []
    /// Those that are global already, and are to get other columns.
    package var rebuiltIndexes: [Index] = []

    /// A table that keeps its key.
    package init(_ table: TableDefinition, _ image: Image) { (self.table, key) = (table, image.pieceKey(of: table.id)) }

    /// Whether its pieces were cut by another key, or have lost theirs.
    package func needsRecut(_ image: Image) -> Bool {
      image.isSplit(table.id) && key != nil && key != image.pieceKey(of: table.id)
    }

    /// Whether a split changes the order of MySQL's scans. Only a primary key can restore that order across pieces.
    package func losesOrder(_ image: Image) -> Bool {
      !image.isSplit(table.id) && image.rowKey(of: table.id) == nil
        && image.ancestry(of: table).flatMap(\.options.keys).contains {
          $0.hasPrefix(TableDefinition.mysqlOptionPrefix)
        }
    }

    /// The migrations, one after another, that give it `count` hash pieces; nil if that needs a merge first. The sources of each
    /// must be brought to one shard before.
    package func reshapings(into count: Int, _ image: Image) -> [Reshaping]? {
      let pieces = image.pieces(of: table.id)
      if pieces.count == 1 || needsRecut(image) {
        return [replacingAll(by: (0..<count).map { .hash(modulus: count, remainder: $0) }, image)]
      }
      let moduli = pieces.compactMap { $0.piece?.hash?.modulus }
      guard moduli.count == pieces.count, !pieces.isEmpty else { return nil }
      // An interrupted split leaves pieces of two sizes.
      let isEven = moduli.allSatisfy(count.isMultiple)
      guard isEven || count.isMultiple(of: pieces.count) else { return nil }
      return zip(pieces, moduli).compactMap { Reshaping(splitting: $0, into: count / (isEven ? $1 : pieces.count)) }
        .filter { $0.products.count > 1 }
    }

    /// The migration that puts pieces with these bounds in the place of all its tablets.
    package func replacingAll(by bounds: [PartitionBound], _ image: Image) -> Reshaping {
      let reshaping = Reshaping(
        tableID: table.id, sources: image.pieces(of: table.id).map(\.id),
        products: bounds.map { .init(piece: Piece(bound: $0)) })
      // A cluster with older nodes takes only the default key, which needs no name.
      guard let key, key != image.splitKey(of: table.id) else { return reshaping }
      return reshaping.cut(by: key, of: table)
    }

    /// The options that the index has as a global one after the split; nil if it stays local.
    package func options(of index: IndexDefinition, _ image: Image) -> GlobalIndex.Options? {
      let catalog = GlobalIndexes(image)
      guard catalog.obstacle(to: index, splitBy: key?.column) == nil, catalog.option(of: index) != false else {
        return nil
      }
      if let rebuilt = rebuiltIndexes.first(where: { $0.id == index.id }) { return rebuilt.options }
      let state = catalog.state(of: index)
      let chosen = globalIndexes.first { $0.id == index.id }?.options
      guard state?.failure == nil else { return chosen }
      return state?.request ?? chosen ?? catalog.option(of: index).map { _ in .init() }
    }

    /// Asks for `rebuiltIndexes`.
    package func rebuildRequests(_ image: Image) -> [Command] {
      rebuiltIndexes.filter { image.indexes[$0.id] != nil }.map {
        .migration(.globalIndex($0.id, .request($0.options)))
      }
    }

    /// Asks for those of its global indexes that are not requested yet, are outdated, or whose build has failed.
    package func indexRequests(_ image: Image) -> [Command] {
      let states = GlobalIndexes(image).states(of: table.id).filter { $0.request != nil && $0.failure == nil }
      return globalIndexes.filter { index in
        guard let definition = image.indexes[index.id] else { return false }
        return !states.contains { $0.indexID == index.id } || GlobalIndexes(image).isOutdated(definition)
      }
      .map { .migration(.globalIndex($0.id, .request($0.options))) }
    }
  }

  /// The table that was asked for, then the others of its family by id.
  package var members: [Member]
  /// Small tables to which the family refers. They suit as mirrors if they are seldom written.
  package var mirrors: [ObjectID] = []
}
