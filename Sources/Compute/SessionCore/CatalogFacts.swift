import EventLoop
import Metadata
import ShardClient

/// What every write asks of a session's catalog. It saves several copies of the image for each statement.
@LoopActor
package final class CatalogFacts {
  /// It may lack the latest outcomes of transactions.
  package let image: Image
  package let errors: ConstraintErrors
  package let hasPublications: Bool
  package let hasMaterializedViews: Bool
  /// The shards that take a commit in a series of requests. Older nodes do not.
  package private(set) lazy var shardsWithShortCommits: Set<ShardID> =
    image.featureLevel < FeatureLevel.loops ? [] : Set(image.shards.values.filter { $0.fullsync.level == 0 }.map(\.id))
  fileprivate let catalogIndex: UInt64?
  fileprivate let contextVersion: UInt64

  fileprivate init(_ session: SessionState) {
    image = session.image
    errors = ConstraintErrors(image: image)
    hasPublications = image.attachments[session.databaseID]?.contains { $0.publication != nil } == true
    hasMaterializedViews = !image.materializedViews.isEmpty
    (catalogIndex, contextVersion) = (session.sharedCatalogIndex, session.contextVersion)
  }
}

extension SessionState {
  package var catalogFacts: CatalogFacts {
    guard let index = sharedCatalogIndex else { return CatalogFacts(self) }
    if let knownFacts, knownFacts.catalogIndex == index, knownFacts.contextVersion == contextVersion {
      return knownFacts
    }
    let facts = CatalogFacts(self)
    knownFacts = facts
    return facts
  }
}
