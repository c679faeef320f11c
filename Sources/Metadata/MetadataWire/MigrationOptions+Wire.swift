import Metadata
import ProtocolMetadata

extension MigrationOptions {
  var wire: Kunlog_Metadata_V1_MigrationOptions {
    .with {
      let standard = MigrationOptions.standard
      $0.keepsSource = keepsSource
      $0.addsCopy = addsCopy
      $0.dropsCopy = dropsCopy
      $0.isUnverified = !isVerified
      $0.isAutomatic = isAutomatic
      if let reshaping { $0.reshaping = reshaping.wire }
      if maximumLagMilliseconds != standard.maximumLagMilliseconds {
        $0.maximumLagMilliseconds = maximumLagMilliseconds
      }
      if bytesPerSecond != standard.bytesPerSecond { $0.bytesPerSecond = bytesPerSecond }
    }
  }

  init(wire: Kunlog_Metadata_V1_MigrationOptions) throws(WireError) {
    self.init()
    keepsSource = wire.keepsSource
    addsCopy = wire.addsCopy
    dropsCopy = wire.dropsCopy
    isVerified = !wire.isUnverified
    isAutomatic = wire.isAutomatic
    if wire.hasReshaping { reshaping = try Reshaping(wire: wire.reshaping) }
    if wire.hasMaximumLagMilliseconds { maximumLagMilliseconds = wire.maximumLagMilliseconds }
    if wire.hasBytesPerSecond { bytesPerSecond = wire.bytesPerSecond }
  }
}

extension Reshaping {
  fileprivate var wire: Kunlog_Metadata_V1_Reshaping {
    .with {
      $0.tableID = tableID.rawValue
      $0.sourceTabletIds = sources.map(\.rawValue)
      $0.products = products.map { product in
        .with {
          $0.tabletID = product.tabletID.rawValue
          if let piece = product.piece { $0.piece = piece.wire }
        }
      }
    }
  }

  fileprivate init(wire: Kunlog_Metadata_V1_Reshaping) throws(WireError) {
    self.init(
      tableID: ObjectID(rawValue: wire.tableID), sources: wire.sourceTabletIds.map(TabletID.init),
      products: try wire.products.map { (product) throws(WireError) in
        Product(
          tabletID: TabletID(rawValue: product.tabletID), piece: product.hasPiece ? try Piece(wire: product.piece) : nil
        )
      })
  }
}

extension MigrationWayBack {
  var wire: Kunlog_Metadata_V1_MigrationWayBack {
    .with {
      $0.shardIndex = shardIndex
      $0.neededFrom = neededFrom
      $0.lost = isLost
      $0.requested = isRequested
      $0.requestedAttempt = requestedAttempt
    }
  }

  init(wire: Kunlog_Metadata_V1_MigrationWayBack) {
    self.init(shardIndex: wire.shardIndex)
    neededFrom = wire.neededFrom
    isLost = wire.lost
    isRequested = wire.requested
    requestedAttempt = wire.requestedAttempt
  }
}

extension MigrationProgress {
  var wire: Kunlog_Metadata_V1_MigrationProgress {
    .with {
      $0.bytes = bytes
      $0.totalBytes = totalBytes
      $0.rows = rows
      $0.bytesPerSecond = bytesPerSecond
      if let lagMilliseconds { $0.lagMilliseconds = lagMilliseconds }
      $0.shardIndex = shardIndex
    }
  }

  init(wire: Kunlog_Metadata_V1_MigrationProgress) {
    self.init(
      bytes: wire.bytes, totalBytes: wire.totalBytes, rows: wire.rows, bytesPerSecond: wire.bytesPerSecond,
      lagMilliseconds: wire.hasLagMilliseconds ? wire.lagMilliseconds : nil, shardIndex: wire.shardIndex)
  }
}
