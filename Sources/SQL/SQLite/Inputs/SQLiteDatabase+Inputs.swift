import CSQLite
import SQLTypes

// An input is an eponymous virtual table (sqlite.org/vtab.html). It tells SQLite's planner its true size, and finds rows by
// any columns, so each join with it is a hash join.
extension SQLiteDatabase {
  /// Makes the rows a table of this name.
  ///
  /// - Parameter declaration: `CREATE TABLE …` with its columns.
  package func addInput(_ name: String, declaration: String, _ rows: InputRows) throws(SQLiteError) {
    let input = Unmanaged.passRetained(Input(declaration: declaration, rows: rows))
    let result = sqlite3_create_module_v2(handle.pointer, name, module, input.toOpaque()) {
      Unmanaged<Input>.fromOpaque($0!).release()
    }
    guard result == SQLITE_OK else { throw SQLiteError(handle: handle.pointer, result: result) }
  }

  package func removeInput(_ name: String) { sqlite3_create_module(handle.pointer, name, nil, nil) }
}

private final class Input {
  let declaration: String
  let rows: InputRows

  init(declaration: String, rows: InputRows) { (self.declaration, self.rows) = (declaration, rows) }
}

/// SQLite's part must come first in both.
private struct Table {
  var base = sqlite3_vtab()
  let rows: Unmanaged<InputRows>

  static func at(_ pointer: UnsafeMutablePointer<sqlite3_vtab>?) -> UnsafeMutablePointer<Table> {
    UnsafeMutableRawPointer(pointer!).assumingMemoryBound(to: Table.self)
  }
}

private struct Cursor {
  var base = sqlite3_vtab_cursor()
  let rows: Unmanaged<InputRows>
  /// If both are nil, it scans all rows.
  var search: (index: Unmanaged<InputIndex>, hash: UInt32)?
  var range: InputRangeIndex.Search?
  /// nil at the end.
  var row: Int?

  static func at(_ pointer: UnsafeMutablePointer<sqlite3_vtab_cursor>?) -> UnsafeMutablePointer<Cursor> {
    UnsafeMutableRawPointer(pointer!).assumingMemoryBound(to: Cursor.self)
  }

  /// - Parameter number: 1, 2 … for the hash tables, -1, -2 … for the range indexes, and 0 for a scan.
  mutating func begin(index number: Int, _ values: UnsafeMutablePointer<OpaquePointer?>?) throws(SQLError) {
    (search, range, row) = (nil, nil, nil)
    let rows = rows.takeUnretainedValue()
    if number > 0, let values {
      let index = rows.indexes[number - 1]
      for place in index.keys.indices where !index.keys[place].matchesNull {
        if sqlite3_value_type(values[place]) == SQLITE_NULL { return }
      }
      search = try index.hash(values, for: rows).map { (.passUnretained(index), $0) }
    } else if number < 0, let values {
      range = try rows.rangeIndexes[-number - 1].search(values, in: rows)
    }
    advance(after: nil)
  }

  mutating func advance(after previous: Int?) {
    if let search {
      row = search.index._withUnsafeGuaranteedRef { $0.row(with: search.hash, after: previous) }
    } else {
      let next = previous.map { $0 + 1 } ?? 0
      row = if let range { range.row(from: next) } else { next < rows._withUnsafeGuaranteedRef(\.count) ? next : nil }
    }
  }
}

private func allocated<Value, Base>(_ value: Value) -> UnsafeMutablePointer<Base> {
  let pointer = UnsafeMutablePointer<Value>.allocate(capacity: 1)
  pointer.initialize(to: value)
  return UnsafeMutableRawPointer(pointer).assumingMemoryBound(to: Base.self)
}

/// In a larger table, a search misses the processor's cache at each row.
private let cachedRows = 20_000
/// A smaller table is scanned for a range.
private let scannedRows = 1000

/// Offers a search by all columns that equal a known value.
private func plan(_ request: UnsafeMutablePointer<sqlite3_index_info>, _ rows: InputRows) {
  var (keys, found) = ([InputIndex.Key](), Double(rows.count))
  // SQLite would compute the values of a search even for an empty table, and so read the tables of their subqueries.
  for place in 0..<Int(request.pointee.nConstraint) where rows.count > 0 {
    let constraint = request.pointee.aConstraint[place]
    guard constraint.usable != 0, constraint.iColumn >= 0,
      [SQLITE_INDEX_CONSTRAINT_EQ, SQLITE_INDEX_CONSTRAINT_IS].contains(Int32(constraint.op))
    else { continue }
    let collation = String(cString: sqlite3_vtab_collation(request, Int32(place)))
    let key = InputIndex.Key(
      column: Int(constraint.iColumn), collation: collation == "BINARY" ? nil : collation,
      matchesNull: constraint.op == SQLITE_INDEX_CONSTRAINT_IS)
    // SQLite would search once for each value of IN and each outer row.
    guard !keys.contains(key), sqlite3_vtab_in(request, Int32(place), -1) == 0 else { continue }
    keys.append(key)
    request.pointee.aConstraintUsage[place].argvIndex = Int32(keys.count)
    found /= rows.distinctValues(key.column)
  }
  if !keys.isEmpty {
    if !rows.indexes.contains(where: { $0.keys == keys }) { rows.indexes.append(InputIndex(keys)) }
    request.pointee.idxNum = Int32(1 + (rows.indexes.firstIndex { $0.keys == keys } ?? 0))
  }
  request.pointee.estimatedRows = Int64(max(1, found.rounded()))
  // Without a search, a table is read again for each outer row, of which there may be more than SQLite expects.
  request.pointee.estimatedCost = keys.isEmpty ? found + 20 : found * (rows.count > cachedRows ? 8 : 1) + 2
  if keys.isEmpty, rows.searchesRanges, rows.count > scannedRows { planRange(request, rows) }
}

/// Offers a search by the bounds of one column. It seems just better than a scan, so that it hardly changes the order of a join.
private func planRange(_ request: UnsafeMutablePointer<sqlite3_index_info>, _ rows: InputRows) {
  var key: InputRangeIndex.Key?
  for place in 0..<Int(request.pointee.nConstraint) {
    let constraint = request.pointee.aConstraint[place]
    let isLower = [SQLITE_INDEX_CONSTRAINT_GT, SQLITE_INDEX_CONSTRAINT_GE].contains(Int32(constraint.op))
    guard constraint.usable != 0, constraint.iColumn >= 0,
      isLower || [SQLITE_INDEX_CONSTRAINT_LT, SQLITE_INDEX_CONSTRAINT_LE].contains(Int32(constraint.op))
    else { continue }
    let isDecimal = String(cString: sqlite3_vtab_collation(request, Int32(place))) == "PG_NUMERIC"
    var own = InputRangeIndex.Key(column: Int(constraint.iColumn), isDecimal: isDecimal, areLower: key?.areLower ?? [])
    guard key ?? own == own else { continue }
    own.areLower.append(isLower)
    request.pointee.aConstraintUsage[place].argvIndex = Int32(own.areLower.count)
    key = own
  }
  guard let key else { return }
  if !rows.rangeIndexes.contains(where: { $0.key == key }) { rows.rangeIndexes.append(InputRangeIndex(key)) }
  request.pointee.idxNum = Int32(-1 - (rows.rangeIndexes.firstIndex { $0.key == key } ?? 0))
  for _ in key.areLower { request.pointee.estimatedRows -= request.pointee.estimatedRows / 7 }
}

nonisolated(unsafe) private let module: UnsafeMutablePointer<sqlite3_module> = {
  var module = sqlite3_module()
  module.xConnect = { database, data, _, _, table, _ in
    let input = Unmanaged<Input>.fromOpaque(data!).takeUnretainedValue()
    let result = sqlite3_declare_vtab(database, input.declaration)
    if result == SQLITE_OK { table?.pointee = allocated(Table(rows: .passRetained(input.rows))) }
    return result
  }
  module.xDisconnect = { table in
    Table.at(table).pointee.rows.release()
    Table.at(table).deallocate()
    return SQLITE_OK
  }
  module.xBestIndex = { table, request in
    plan(request!, Table.at(table).pointee.rows.takeUnretainedValue())
    return SQLITE_OK
  }
  module.xOpen = { table, cursor in
    cursor?.pointee = allocated(Cursor(rows: Table.at(table).pointee.rows))
    return SQLITE_OK
  }
  module.xClose = { cursor in
    Cursor.at(cursor).deinitialize(count: 1).deallocate()
    return SQLITE_OK
  }
  module.xFilter = { pointer, number, _, _, values in
    let cursor = Cursor.at(pointer)
    do throws(SQLError) { try cursor.pointee.begin(index: Int(number), values) } catch {
      sqlite3_free(cursor.pointee.base.pVtab.pointee.zErrMsg)
      cursor.pointee.base.pVtab.pointee.zErrMsg = SQLErrorText.encode(error).withCString {
        withVaList([$0]) { sqlite3_vmprintf("%s", $0) }
      }
      return SQLITE_ERROR
    }
    return SQLITE_OK
  }
  module.xNext = { cursor in
    Cursor.at(cursor).pointee.advance(after: Cursor.at(cursor).pointee.row)
    return SQLITE_OK
  }
  module.xEof = { Cursor.at($0).pointee.row == nil ? 1 : 0 }
  module.xColumn = { cursor, context, column in
    let row = Cursor.at(cursor).pointee.row ?? 0
    Cursor.at(cursor).pointee.rows._withUnsafeGuaranteedRef { $0.value(row, Int(column)) }.setResult(of: context)
    return SQLITE_OK
  }
  module.xRowid = { cursor, id in
    id?.pointee = Int64(Cursor.at(cursor).pointee.row ?? 0)
    return SQLITE_OK
  }
  return allocated(module)
}()
