import EventLoop
import Metadata
import SQLPlan

/// Keeps the lookups of foreign keys until the catalog or a route changes.
@LoopActor
final class KeyLookups {
  private var index: UInt64 = 0
  private var known: [ObjectID: [KeyLookup.Purpose: KeyLookup]] = [:]

  /// nil if the referenced table no longer exists.
  func lookup(_ key: ForeignKeyDefinition, _ purpose: KeyLookup.Purpose, _ session: ComputeSession) -> KeyLookup? {
    guard !session.hasOwnCatalog else { return KeyLookup(key, image: session.image, purpose) }
    if index != session.services.metadata.catalogIndex {
      (index, known) = (session.services.metadata.catalogIndex, [:])
    }
    if let lookup = known[key.id]?[purpose] { return lookup }
    let lookup = KeyLookup(key, image: session.image, purpose)
    known[key.id, default: [:]][purpose] = lookup
    return lookup
  }
}
