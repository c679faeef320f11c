import Metadata
import SQLTypes

/// The foreign keys and unique constraints that a transaction still has to check, and what SET CONSTRAINTS has said.
package struct DeferredReferences: Sendable {
  /// SET CONSTRAINTS ALL: whether checks wait for the end of the transaction.
  private var isAllDeferred: Bool?
  private var isDeferred: [ObjectID: Bool] = [:]
  /// Keys that must exist, by foreign key; keys that only one row may have, by index.
  private(set) var needed: [ObjectID: Set<[StoredValue]>] = [:]
  /// Keys that were deleted or changed, to which no row may refer any more.
  private(set) var gone: [ObjectID: Set<[StoredValue]>] = [:]

  /// A copy of it costs less than `init`.
  package static let empty = DeferredReferences()

  package init() {}

  package var isEmpty: Bool { needed.isEmpty && gone.isEmpty }

  /// The constraints with pending checks.
  var pending: [ObjectID] { Set(needed.keys).union(gone.keys).sorted() }

  /// Whether the checks of a foreign key wait for the end of the transaction.
  package func defers(_ key: ForeignKeyDefinition) -> Bool {
    key.options.isDeferrable && defers(key.id, initially: key.options.isInitiallyDeferred)
  }

  package func defers(_ constraint: ObjectID, initially: Bool) -> Bool {
    isDeferred[constraint] ?? isAllDeferred ?? initially
  }

  mutating func addNeeded(_ keys: [[StoredValue]], by constraint: ObjectID) {
    if !keys.isEmpty { needed[constraint, default: []].formUnion(keys) }
  }

  mutating func addGone(_ keys: [[StoredValue]], for key: ForeignKeyDefinition) {
    if !keys.isEmpty { gone[key.id, default: []].formUnion(keys) }
  }

  /// SET CONSTRAINTS.
  ///
  /// - Parameter keys: nil for ALL.
  package mutating func set(_ keys: [ObjectID]?, isDeferred isLater: Bool) {
    guard let keys else {
      isAllDeferred = isLater
      isDeferred = [:]
      return
    }
    for key in keys { isDeferred[key] = isLater }
  }

  /// The pending checks of a foreign key, which are no longer pending then. In a fixed order, so that transactions lock
  /// rows alike.
  mutating func take(_ key: ObjectID) -> (needed: [[StoredValue]], gone: [[StoredValue]]) {
    (Self.sorted(needed.removeValue(forKey: key)), Self.sorted(gone.removeValue(forKey: key)))
  }

  private static func sorted(_ keys: Set<[StoredValue]>?) -> [[StoredValue]] {
    (keys ?? []).map { (bytes: RowCodec.encode($0), key: $0) }.sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }
      .map(\.key)
  }
}
