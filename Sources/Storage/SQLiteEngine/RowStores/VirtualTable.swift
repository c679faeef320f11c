import CSQLite
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Shows SQLite a table with the columns of a fork, and asks a `VirtualRows` for its rows (sqlite.org/vtab.html).
///
/// Confined like its connection, whose owner keeps it alive while statements run.
final class VirtualTable {
  fileprivate let rows: any VirtualRows
  fileprivate let declaration: String
  fileprivate let overlay: ForkOverlay
  /// SQLite names them by their places.
  fileprivate var plans: [SearchPlan] = []

  /// Creates the temporary table of this name.
  init(_ name: String, like overlay: ForkOverlay, _ rows: any VirtualRows, on database: SQLiteDatabase)
    throws(SQLiteError)
  {
    (self.overlay, self.rows) = (overlay, rows)
    let columns = overlay.columns.map { "\($0.name) \($0.type) COLLATE \(TabletSchema.quoted($0.collation))" }
    let key = overlay.access.key.map { overlay.columns[$0].name }
    declaration =
      "CREATE TABLE x (\(columns.joined(separator: ", ")), PRIMARY KEY (\(key.joined(separator: ", ")))) WITHOUT ROWID"
    let result = sqlite3_create_module(
      database.pointer, "rows_\(name)", module, Unmanaged.passUnretained(self).toOpaque())
    guard result == SQLITE_OK else { throw SQLiteError(extendedCode: result, message: "cannot add a virtual table") }
    try database.execute("CREATE VIRTUAL TABLE temp.\(name) USING rows_\(name)")
  }

  func endStatement() { rows.endStatement() }
}

/// The rows of a `VirtualTable`.
protocol VirtualRows: AnyObject {
  /// nil: there are none.
  func rows(_ search: RowSearch, _ plan: SearchPlan) throws(SQLError) -> (any RowCursor)?
  /// Frees what it has kept for the searches of one statement.
  func endStatement()
}

/// SQLite's part must come first in both.
private struct Table {
  var base = sqlite3_vtab()
  let owner: Unmanaged<VirtualTable>

  static func owner(of pointer: UnsafeMutablePointer<sqlite3_vtab>?) -> VirtualTable {
    UnsafeMutableRawPointer(pointer!).assumingMemoryBound(to: Table.self).pointee.owner.takeUnretainedValue()
  }
}

private struct Cursor {
  var base = sqlite3_vtab_cursor()
  var rows: (any RowCursor)?
  /// nil at the end.
  var row: TabletRow?

  static func at(_ pointer: UnsafeMutablePointer<sqlite3_vtab_cursor>?) -> UnsafeMutablePointer<Cursor> {
    UnsafeMutableRawPointer(pointer!).assumingMemoryBound(to: Cursor.self)
  }

  /// Takes the next row, after the body. Returns SQLite's result code.
  mutating func advance(after body: (inout Cursor) throws(SQLError) -> Void = { _ in }) -> Int32 {
    do throws(SQLError) {
      try body(&self)
      row = try rows?.next()
      return SQLITE_OK
    } catch {
      sqlite3_free(base.pVtab.pointee.zErrMsg)
      base.pVtab.pointee.zErrMsg = SQLErrorText.encode(error).withCString {
        withVaList([$0]) { sqlite3_vmprintf("%s", $0) }
      }
      return SQLITE_ERROR
    }
  }
}

private func allocated<Value, Base>(_ value: Value) -> UnsafeMutablePointer<Base> {
  let pointer = UnsafeMutablePointer<Value>.allocate(capacity: 1)
  pointer.initialize(to: value)
  return UnsafeMutableRawPointer(pointer).assumingMemoryBound(to: Base.self)
}

private func connect(
  _ database: OpaquePointer?, _ data: UnsafeMutableRawPointer?,
  _ table: UnsafeMutablePointer<UnsafeMutablePointer<sqlite3_vtab>?>?
) -> Int32 {
  let owner = Unmanaged<VirtualTable>.fromOpaque(data!)
  let result = sqlite3_declare_vtab(database, owner.takeUnretainedValue().declaration)
  if result == SQLITE_OK { table?.pointee = allocated(Table(owner: owner)) }
  return result
}

// Unsafe: it does not change.
nonisolated(unsafe) private let module: UnsafeMutablePointer<sqlite3_module> = {
  var module = sqlite3_module()
  module.xCreate = { database, data, _, _, table, _ in connect(database, data, table) }
  module.xConnect = { database, data, _, _, table, _ in connect(database, data, table) }
  module.xDisconnect = { table in
    table?.deallocate()
    return SQLITE_OK
  }
  module.xDestroy = module.xDisconnect
  module.xBestIndex = { table, request in
    let owner = Table.owner(of: table)
    let plan = SearchPlan(request!, owner.overlay.columns, owner.overlay.access)
    if !owner.plans.contains(plan) { owner.plans.append(plan) }
    request!.pointee.idxNum = Int32(owner.plans.firstIndex(of: plan)!)
    return SQLITE_OK
  }
  module.xOpen = { _, cursor in
    cursor?.pointee = allocated(Cursor())
    return SQLITE_OK
  }
  module.xClose = { cursor in
    Cursor.at(cursor).deinitialize(count: 1).deallocate()
    return SQLITE_OK
  }
  module.xFilter = { pointer, number, _, _, values in
    let owner = Table.owner(of: pointer!.pointee.pVtab)
    let plan = owner.plans[Int(number)]
    return Cursor.at(pointer).pointee.advance { (cursor) throws(SQLError) in
      cursor.rows = nil
      if let search = try plan.search(values, in: owner.overlay.version) {
        cursor.rows = try owner.rows.rows(search, plan)
      }
    }
  }
  module.xNext = { Cursor.at($0).pointee.advance() }
  module.xEof = { Cursor.at($0).pointee.row == nil ? 1 : 0 }
  module.xColumn = { cursor, context, column in
    Cursor.at(cursor).pointee.row?[Int(column)].setResult(of: context!)
    return SQLITE_OK
  }
  return allocated(module)
}()
