import SQLTypes

/// The keys of a list partition. Only MySQL's dialect has keys of several columns; the bound stores their values key after key.
package struct ListedKeys {
  package private(set) var values: [StoredValue]
  private let types: [SQLType]

  package init(_ values: [StoredValue], _ types: [SQLType]) { (self.values, self.types) = (values, types) }

  private var starts: StrideThrough<Int> { stride(from: 0, through: values.count - types.count, by: types.count) }

  package var all: [[StoredValue]] { starts.map { Array(values[$0..<$0 + types.count]) } }

  package func contains(_ key: [StoredValue]) -> Bool {
    starts.contains { start in
      types.indices.allSatisfy { ValueOrder.compare(values[start + $0], key[$0], as: types[$0]) == 0 }
    }
  }

  package mutating func insert(_ key: [StoredValue]) { if !contains(key) { values += key } }
}
