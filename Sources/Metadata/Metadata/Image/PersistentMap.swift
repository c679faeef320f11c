import HashTreeCollections
import SQLTypes

/// A map whose copies share structure, so that an old image costs only the differences. It is unordered.
///
/// Each value has an object of its own, and all maps have trees of one type. The compiler would otherwise make the whole
/// tree again for each kind of value, which took most of the time that this target needs; and changing a map would copy the
/// neighbours' definitions instead of references to them. For the same reason its accessors are never inlined.
package struct PersistentMap<Key: PersistentKey, Value: Sendable & Equatable>: Sendable, Equatable, Collection,
  ExpressibleByDictionaryLiteral
{
  package typealias Element = (key: Key, value: Value)
  private typealias Entry = MapEntry<Key, Value>

  private var tree: TreeDictionary<StoredKey, MapSlot> = [:]

  package init() {}

  package init(dictionaryLiteral elements: (Key, Value)...) {
    for (key, value) in elements { self[key] = value }
  }

  package var count: Int { tree.count }
  package var isEmpty: Bool { tree.isEmpty }
  // Closures, because a generic key path is built anew at each call.
  package var keys: some Collection<Key> { lazy.map { $0.key } }
  package var values: some Collection<Value> { lazy.map { $0.value } }

  package subscript(key: Key) -> Value? {
    @inline(never) get {
      guard let slot = tree[key.stored] else { return nil }
      return slot.entry(Entry.self).value
    }
    @inline(never) set { tree[key.stored] = newValue.map { MapSlot(Entry(key, $0)) } }
  }

  package subscript(key: Key, default fallback: @autoclosure () -> Value) -> Value {
    get { self[key] ?? fallback() }
    _modify { yield &tree[key.stored, default: MapSlot(Entry(key, fallback()))][valueOf: Entry.self] }
  }

  package func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> Self {
    var result = Self()
    for element in self where try isIncluded(element) { result[element.key] = element.value }
    return result
  }

  package struct Index: Comparable {
    fileprivate var place: TreeDictionary<StoredKey, MapSlot>.Index
    package static func < (left: Self, right: Self) -> Bool { left.place < right.place }
  }

  package var startIndex: Index { Index(place: tree.startIndex) }
  package var endIndex: Index { Index(place: tree.endIndex) }
  package func index(after index: Index) -> Index { Index(place: tree.index(after: index.place)) }
  package subscript(position: Index) -> Element {
    let entry = tree[position.place].value.entry(Entry.self)
    return (entry.key, entry.value)
  }

  package struct Iterator: IteratorProtocol {
    fileprivate var slots: TreeDictionary<StoredKey, MapSlot>.Iterator

    @inline(never)
    package mutating func next() -> Element? {
      slots.next().map {
        let entry = $0.value.entry(Entry.self)
        return (entry.key, entry.value)
      }
    }
  }

  @inline(never)
  package func makeIterator() -> Iterator { Iterator(slots: tree.makeIterator()) }
}

/// What may be a key of a persistent map.
package protocol PersistentKey: Sendable, Hashable {
  var stored: StoredKey { get }
}

/// A key as the trees store it.
package enum StoredKey: Sendable, Hashable {
  case number(UInt64)
  case text(String)
  case relation(RelationKey)
  case function(FunctionKey)
  case transaction(GlobalTransactionID)

  package func _rawHashValue(seed: Int) -> Int {
    switch self {
    case .number(let number): QuickHash.of(number, seed: seed)
    case .text(var text): text.withUTF8 { QuickHash.of(UnsafeRawBufferPointer($0), seed: seed) }
    default: QuickHash.slowly(self, seed: seed)
    }
  }
}

extension PersistentKey where Self: RawRepresentable, RawValue: FixedWidthInteger {
  package var stored: StoredKey { .number(UInt64(rawValue)) }
}
extension ObjectID: PersistentKey {}
extension TabletID: PersistentKey {}
extension ShardID: PersistentKey {}
extension NodeID: PersistentKey {}
extension MigrationID: PersistentKey {}
extension SchemaChangeID: PersistentKey {}
extension String: PersistentKey { package var stored: StoredKey { .text(self) } }
extension RelationKey: PersistentKey { package var stored: StoredKey { .relation(self) } }
extension FunctionKey: PersistentKey { package var stored: StoredKey { .function(self) } }
extension GlobalTransactionID: PersistentKey { package var stored: StoredKey { .transaction(self) } }

/// A key and its value, without their types.
///
/// Unchecked: changed only while there is no other reference.
private class AnyMapEntry: @unchecked Sendable {
  func isEqual(_ other: AnyMapEntry) -> Bool { self === other }
}

private final class MapEntry<Key: Sendable, Value: Sendable & Equatable>: AnyMapEntry, @unchecked Sendable {
  let key: Key
  var value: Value

  init(_ key: Key, _ value: Value) {
    self.key = key
    self.value = value
  }

  override func isEqual(_ other: AnyMapEntry) -> Bool {
    self === other || value == unsafeDowncast(other, to: MapEntry.self).value
  }
}

/// An entry's place in the tree. The entries of one map are of one type, which only the map knows.
private struct MapSlot: Sendable, Equatable {
  private var stored: AnyMapEntry

  init(_ entry: AnyMapEntry) { stored = entry }

  func entry<Key, Value>(_ type: MapEntry<Key, Value>.Type) -> MapEntry<Key, Value> {
    unsafeDowncast(stored, to: type)
  }

  subscript<Key, Value>(valueOf type: MapEntry<Key, Value>.Type) -> Value {
    get { entry(type).value }
    _modify {
      if !isKnownUniquelyReferenced(&stored) { stored = MapEntry(entry(type).key, entry(type).value) }
      yield &entry(type).value
    }
  }

  static func == (left: Self, right: Self) -> Bool { left.stored.isEqual(right.stored) }
}
