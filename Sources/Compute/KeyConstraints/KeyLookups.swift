import EventLoop
import Metadata
import SQLPlanner

/// Keeps the lookups of foreign keys until the catalog or a route changes.
@LoopActor
package final class KeyLookups {
  private var index: UInt64 = 0
  private var known: [ObjectID: [KeyLookup.Purpose: KeyLookup]] = [:]

  package init() {}

  /// nil if the referenced table no longer exists.
  ///
  /// - Parameter catalogIndex: nil for a transaction with a catalog of its own, which shares no lookups.
  package func lookup(
    _ key: ForeignKeyDefinition, _ purpose: KeyLookup.Purpose, catalogIndex: UInt64?, image: @autoclosure () -> Image
  ) -> KeyLookup? {
    guard let catalogIndex else { return KeyLookup(key, image: image(), purpose) }
    if index != catalogIndex { (index, known) = (catalogIndex, [:]) }
    if let lookup = known[key.id]?[purpose] { return lookup }
    let lookup = KeyLookup(key, image: image(), purpose)
    known[key.id, default: [:]][purpose] = lookup
    return lookup
  }
}
