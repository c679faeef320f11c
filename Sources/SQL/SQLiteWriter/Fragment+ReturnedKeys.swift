import Metadata
import SQLTypes
import TabletSQL

extension Fragment {
  /// Makes a write also return the key of each row, after its other columns. Returns the number of added columns.
  package mutating func returnKeys(in image: Image) -> Int {
    guard let table = image.tables[tablets[0].tableID] else { return 0 }
    let key =
      image.rowKey(of: table.id)?.parts.map { table.columns[$0.column - 1] }.map { ($0.name, $0.type) }
      ?? [(RangeTable.rowColumn, SQLType.int8)]
    let values = key.map { name, type in
      // SQLite returns plain columns with wrong types: see `SQLWriter.returning`.
      let value = "ifnull(\(TabletSchema.quoted(name)), NULL)"
      return type.sqliteColumnType == "REAL" ? "iif(\(value) < '', CAST(\(value) AS REAL), \(value))" : value
    }
    // RETURNING is the last clause of every write.
    sql += (columnCount == 0 ? " RETURNING " : ", ") + values.joined(separator: ", ")
    columnCount += key.count
    return key.count
  }
}
