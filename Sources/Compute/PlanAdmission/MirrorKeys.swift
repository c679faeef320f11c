import Metadata
import SQLTypes

/// Row keys of a table with an automatic mirror, as names of table locks. Equal keys have equal names; others rarely do.
package struct MirrorKeys {
  /// Names lie above the ids of relations.
  package static let firstName = ObjectID(rawValue: 1 << 31)

  /// A referring column may store an equal value of these types in another form.
  private static let unhashed = [SQLType.numeric, .float4, .float8, .timetz].map(\.oid)

  let table: ObjectID
  /// In the order of the row key.
  let values: [[StoredValue]]
  let names: [ObjectID]
  /// Whether the names depend on every column of the key. If not, only older nodes check the keys at a copy.
  let coversKey: Bool

  /// nil unless the columns are those of the table's row key.
  ///
  /// - Parameter columns: their numbers, in the order of each key's values. nil: the order of the row key.
  package init?(_ keys: [[StoredValue]], columns: [Int]? = nil, of id: ObjectID, in image: Image) {
    guard let table = image.tables[id], let own = image.rowKey(of: id)?.parts.map(\.column),
      case let columns = columns ?? own, Set(columns) == Set(own)
    else { return nil }
    let types = columns.map { table.columns[$0 - 1].type.withoutDomain }
    let order = own.compactMap(columns.firstIndex)
    values = columns == own ? keys : keys.map { key in order.map { key[$0] } }
    let places = order.filter {
      PartitionHash.isReliable(for: types[$0]) && !Self.unhashed.contains(types[$0].stored.oid)
    }
    (self.table, coversKey) = (id, places.count == own.count)
    names = keys.map { key in
      let hash = PartitionHash.hash(places.map { key[$0] }, types: places.map { types[$0] })
      return ObjectID(rawValue: (UInt32(truncatingIfNeeded: hash) ^ id.rawValue) | Self.firstName.rawValue)
    }
  }
}
