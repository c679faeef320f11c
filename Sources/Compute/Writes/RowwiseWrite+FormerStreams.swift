import Metadata
import SQLTypes

// Below `FeatureLevel.orderedChanges`, a stream sends a reinserted row as a delete and an insert.
extension RowwiseWrite {
  private var olderPublications: Publications? {
    session.image.featureLevel < FeatureLevel.orderedChanges ? Publications(of: session.databaseID, session.image) : nil
  }

  var subscribersTellReinserts: Bool { olderPublications?.tellsUpdates(of: plan.table.id) == true }

  /// A subscriber would gain the reinserted rows that it lacks, and lose the values of its own columns. But such a stream keeps no
  /// order between the updates of different pieces.
  var subscribersNeedUpdates: Bool {
    guard let publications = olderPublications else { return false }
    let tables = session.image.leaves(of: plan.table.id).map(\.id)
    return !tables.contains { session.image.isSplit($0) } && tables.contains(where: publications.include)
  }

  func checkMayChangePiece() throws(SQLError) {
    guard !mayReinsert else { return }
    throw SQLError(
      .featureNotSupported,
      "changing the split key of \"\(plan.table.name)\" is not supported while a publication has only some of its changes",
      hint: "Raise the cluster's feature level, or publish inserts, updates and deletes.")
  }
}
