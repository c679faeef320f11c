import Metadata
import SessionCore
import ShardClient
import StorageModel

extension ShardWrites {
  /// Tells change streams the order of the writes. This does not wait for `FeatureLevel.orderedChanges`, since the transaction may
  /// commit at a higher level than it began. Older nodes ignore labels.
  func label(_ request: ShardRequest, _ chunk: WriteChunk, _ transaction: SessionTransaction) {
    // After DDL, only the label tells whether the table was published at this moment.
    let hasDefined = transaction.definitions != nil
    guard hasDefined || session.catalogFacts.hasPublications else { return }
    let publications = Publications(of: session.databaseID, session.image)
    for place in chunk.sources.indices where !chunk.sources[place].fragment.isLookup {
      guard let table = chunk.sources[place].fragment.fragment.tablets.first?.tableID,
        hasDefined || publications.include(table)
      else { continue }
      let (source, firstRow) = chunk.sources[place]
      request.fragments[place].label = ChangeLabel(
        sequence: transaction.takeChangeNumbers(1), metadataIndex: hasDefined ? session.image.index : 0,
        role: source.streamRole,
        rowNumbers: Array(source.streamNumbers.dropFirst(firstRow).prefix(chunk.fragments[place].parameterRows)))
      request.hasLabels = true
    }
  }
}
