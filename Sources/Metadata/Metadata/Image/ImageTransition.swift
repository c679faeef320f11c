/// The events that lead from an older image to a newer one. Snapshots are the way from the empty image.
package struct ImageTransition {
  private typealias Part = (removals: () -> [Event], changes: [EventSection])

  private let older: Image
  private let newer: Image

  package init(from older: Image, to newer: Image) { (self.older, self.newer) = (older, newer) }

  /// Sequence reservations and migration steps appear only by their result, and notes not at all.
  package var events: [Event] {
    (smallParts + largeParts).reversed().flatMap { $0.removals() } + head + activity + sections.flatMap(\.events)
  }

  /// The changes of the cluster and of the parts with few objects.
  var head: [Event] { cluster + smallParts.flatMap(\.changes).flatMap(\.events) }

  /// The changes of the parts with many objects.
  var sections: [EventSection] { largeParts.flatMap(\.changes) }

  // In both lists, a part comes after the parts that it needs.
  private var smallParts: [Part] {
    [
      part(\.parts.settings), part(\.parts.nodes), part(\.parts.shards), part(\.parts.roles), part(\.parts.namespaces),
      part(\.parts.types), part(\.streams), part(\.epochs),
    ]
  }

  private var largeParts: [Part] {
    [
      part(\.parts.relations), part(\.parts.tablets), part(\.parts.materializedViews), part(\.parts.functions),
      part(\.parts.grants), part(\.parts.attachments), part(\.parts.comments),
    ]
  }

  private func part(_ select: (Image) -> some ImagePart) -> Part {
    let (old, new) = (select(older), select(newer))
    return ({ new.removals(since: old, in: newer) }, new.changes(since: old))
  }

  private var cluster: [Event] {
    if let id = newer.clusterID, id != older.clusterID || newer.clusterName != older.clusterName {
      return [.clusterCreated(id, name: newer.clusterName, featureLevel: newer.featureLevel)]
    }
    return newer.featureLevel == older.featureLevel ? [] : [.featureLevelRaised(newer.featureLevel)]
  }

  /// Events do not give all details of open operations, so snapshots store these parts whole.
  private var activity: [Event] {
    newer.manager.events(since: older.manager) + newer.transactions.events(since: older.transactions)
      + newer.schemaChanges.events(since: older.schemaChanges)
      + newer.migrations.events(since: older.migrations, in: newer)
  }
}
