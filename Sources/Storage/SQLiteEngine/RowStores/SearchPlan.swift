import CSQLite
import SQLTypes
import StorageEngine

/// How a virtual table over a `TableVersion` answers one use in a statement (sqlite.org/vtab.html, "xBestIndex").
///
/// SQLite tests all conditions again, so a search may leave some out.
struct SearchPlan: Equatable {
  /// A value that SQLite passes when the search begins.
  struct Argument: Equatable {
    enum Kind: Equatable {
      case comparison(RowSearch.Comparison)
      /// IS: equal, or both NULL.
      case same
      /// All values of an IN.
      case list
    }

    let column: Int
    let kind: Kind

    var isFixed: Bool { kind == .same || kind == .comparison(.equal) || kind == .comparison(.isNull) }
  }

  /// SQLite assumes this size for a table without statistics, and so do tablets in files.
  private static let assumedRows = 1_000_000.0

  private(set) var arguments: [Argument] = []
  private var order: [Int] = []
  private var isDescending = false
  private var neededColumns: UInt64
  /// Whether the store has to read the whole table, whatever the arguments are.
  private(set) var scans = true

  /// Chooses a plan, and writes its arguments and estimates into the request.
  init(_ request: UnsafeMutablePointer<sqlite3_index_info>, _ columns: [OverlayColumn], _ access: TableAccess) {
    neededColumns = UInt64(truncatingIfNeeded: request.pointee.colUsed)
    takeArguments(request, columns, access)
    let fixed = Set(arguments.filter(\.isFixed).map(\.column))
    let wanted = (0..<Int(request.pointee.nOrderBy)).map { request.pointee.aOrderBy[$0] }
      .filter { !fixed.contains(Int($0.iColumn)) }
    let hasOneDirection = wanted.allSatisfy { $0.desc == wanted[0].desc }
    var best = (cost: Double.infinity, rows: 0.0, isSorted: false)
    for index in [TableAccess.Index(columns: access.key, isOrdered: true)] + access.indexes {
      let own = index.isOrdered ? index.columns.filter { !fixed.contains($0) } : []
      let sorted = own + access.key.filter { !own.contains($0) && !fixed.contains($0) }
      let isSorted = hasOneDirection && zip(wanted, sorted).allSatisfy { $0.iColumn == $1 }
      let rows = estimate(by: index.columns, isUnique: index.columns == access.key)
      guard case let cost = rows * (isSorted ? 1 : 3), cost < best.cost else { continue }
      (best, order) = ((cost, rows, isSorted), own)
    }
    scans = best.rows == Self.assumedRows
    isDescending = best.isSorted && wanted.first.map { $0.desc != 0 } == true
    request.pointee.orderByConsumed = best.isSorted && request.pointee.nOrderBy > 0 ? 1 : 0
    // Conditions without an index still spare the store from sending the rows.
    let sent = scans && !arguments.isEmpty ? best.rows / (fixed.isEmpty ? 4 : 100) : best.rows
    request.pointee.estimatedRows = Int64(sent)
    request.pointee.estimatedCost = 10 + best.rows / 2 + sent / 2
  }

  private mutating func takeArguments(
    _ request: UnsafeMutablePointer<sqlite3_index_info>, _ columns: [OverlayColumn], _ access: TableAccess
  ) {
    let indexed = Set(access.key + access.indexes.map { $0.columns[0] })
    let places = 0..<Int(request.pointee.nConstraint)
    func isIndexed(_ place: Int) -> Bool { indexed.contains(Int(request.pointee.aConstraint[place].iColumn)) }
    // A search has only one list, so those with an index come first.
    for place in places.filter(isIndexed) + places.filter({ !isIndexed($0) }) {
      let constraint = request.pointee.aConstraint[place]
      let column = Int(constraint.iColumn)
      guard constraint.usable != 0, access.searchable.contains(column), var kind = Self.kind(of: Int32(constraint.op))
      else { continue }
      let isFixed = Argument(column: column, kind: kind).isFixed
      if kind != .comparison(.isNull) {
        // Texts with the same bytes are equal under every collation.
        let collation = String(cString: sqlite3_vtab_collation(request, Int32(place))).uppercased()
        guard collation == columns[column].collation.uppercased() || isFixed && collation == "BINARY",
          isFixed || access.ordered.contains(column)
        else { continue }
      }
      if sqlite3_vtab_in(request, Int32(place), -1) != 0 {
        guard !arguments.contains(where: { $0.kind == .list }) else { continue }
        sqlite3_vtab_in(request, Int32(place), 1)
        kind = .list
      }
      arguments.append(Argument(column: column, kind: kind))
      request.pointee.aConstraintUsage[place].argvIndex = Int32(arguments.count)
    }
  }

  private static func kind(of operation: Int32) -> Argument.Kind? {
    switch operation {
    case SQLITE_INDEX_CONSTRAINT_EQ: .comparison(.equal)
    case SQLITE_INDEX_CONSTRAINT_LT: .comparison(.less)
    case SQLITE_INDEX_CONSTRAINT_LE: .comparison(.lessOrEqual)
    case SQLITE_INDEX_CONSTRAINT_GT: .comparison(.greater)
    case SQLITE_INDEX_CONSTRAINT_GE: .comparison(.greaterOrEqual)
    case SQLITE_INDEX_CONSTRAINT_ISNULL: .comparison(.isNull)
    case SQLITE_INDEX_CONSTRAINT_IS: .same
    default: nil
    }
  }

  /// How many rows the store reads with an index of these columns.
  private func estimate(by columns: [Int], isUnique: Bool) -> Double {
    let given = columns.prefix { column in
      arguments.contains { $0.column == column && ($0.isFixed || $0.kind == .list) }
    }
    var rows =
      given.isEmpty ? Self.assumedRows : isUnique && given.count == columns.count ? 1 : 10 / Double(given.count) + 1
    if given.contains(where: { column in !arguments.contains { $0.column == column && $0.isFixed } }) { rows *= 25 }
    guard given.count < columns.count else { return rows }
    let bounds = arguments.count { $0.column == columns[given.count] }
    return max(2, rows / (bounds == 0 ? 1 : bounds == 1 ? 4 : 64))
  }

  /// The search for the values that SQLite has passed; nil if no row can match.
  func search(_ values: UnsafeMutablePointer<OpaquePointer?>?, in version: any TableVersion) throws(SQLError)
    -> RowSearch?
  {
    var search = RowSearch()
    (search.order, search.isDescending, search.neededColumns) = (order, isDescending, neededColumns)
    for (place, argument) in arguments.enumerated() {
      let column = argument.column
      guard argument.kind != .list else {
        let list = try Self.values(ofList: values![place])
        guard !list.isEmpty else { return nil }
        guard list.allSatisfy({ version.canCompare($0, with: column) }) else { continue }
        search.list = RowSearch.List(columns: [column], tuples: list.map { [$0] })
        continue
      }
      let value = argument.kind == .comparison(.isNull) ? .null : StoredValue(values![place])
      var comparison: RowSearch.Comparison = value.isNull ? .isNull : .equal
      if case .comparison(let given) = argument.kind { comparison = given }
      guard value.isNull == (comparison == .isNull) else { return nil }
      if value.isNull || version.canCompare(value, with: column) {
        search.conditions.append(RowSearch.Condition(column, comparison, value))
      }
    }
    return search
  }

  /// Without NULLs.
  private static func values(ofList list: OpaquePointer?) throws(SQLError) -> [StoredValue] {
    var (values, value) = ([StoredValue](), OpaquePointer?.none)
    var result = sqlite3_vtab_in_first(list, &value)
    while result == SQLITE_OK {
      if case let found = StoredValue(value), !found.isNull { values.append(found) }
      result = sqlite3_vtab_in_next(list, &value)
    }
    guard result == SQLITE_DONE else {
      throw SQLError(.internalError, "SQLite cannot list the values of IN (\(result))")
    }
    return values
  }
}
