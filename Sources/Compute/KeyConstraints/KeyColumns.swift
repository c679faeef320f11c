import Metadata
import SQLTypes

/// The columns on one side of a foreign key. Its methods take keys from either side, whose UUIDs can have different types.
package struct KeyColumns {
  let types: [SQLType]

  /// - Parameter numbers: from 1.
  package init(_ numbers: [Int], of table: TableDefinition) { types = numbers.map { table.columns[$0 - 1].type } }

  /// The key as these columns store it. A `bpchar` has no trailing blanks.
  package func stored(_ key: [StoredValue]) -> [StoredValue] {
    zip(key, types).map {
      $1.withoutDomain.oid == SQLType.bpchar.oid ? KeyOrder.normalized($0, .bpchar) : $0.convertingUUID(to: $1)
    }
  }

  /// The same values for all keys that are equal in these columns.
  package func identity(_ key: [StoredValue]) -> [StoredValue] {
    zip(stored(key), types).flatMap { Spellings(of: $0, as: $1).identity }
  }
}
