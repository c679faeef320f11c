import Synchronization

/// How a server reads a table in ranges. A range is an `ImportedTable` with a `condition`.
protocol RangeReader {
  /// - Parameter byKey: the conditions must also hold in the cluster.
  func division(of table: ImportedTable, byKey: Bool) throws -> TableRanges.Division
  /// The condition for rows that sort after the values, or for all other rows. The server can look it up in an index.
  func condition(_ columns: [String], isAfter: Bool, _ literals: [String]) -> String
  /// Passes on the rows whose lines from `export` pass the test.
  func rows(of table: ImportedTable, exportedAs isWanted: ([UInt8]) -> Bool, each: ([Field]) throws -> Void) throws
}

/// Hands out the ranges of a table to the readers of one snapshot. Every row is in exactly one range.
///
/// A range's end is looked up just before it is read, so the server reads its pages from disk only once.
final class TableRanges: Sendable {
  enum Division {
    case conditions(ArraySlice<String>)
    /// By the leading columns of the primary key. No columns: the table is one range.
    case key([ImportedTable.Column], rows: Int)
  }

  static let rangeBytes = 16 << 20
  static let rangeRows = 50_000

  let table: ImportedTable
  /// Whether the cluster has rows of the table from an earlier snapshot.
  let isResumed: Bool
  private let state = Mutex<(division: Division?, start: String)>((nil, ""))

  init(_ table: ImportedTable, isResumed: Bool) { (self.table, self.isResumed) = (table, isResumed) }

  var isExhausted: Bool {
    state.withLock { if case .conditions(let rest)? = $0.division { rest.isEmpty } else { false } }
  }

  func next(for source: any Database) throws -> ImportedTable? {
    try state.withLock { state in
      switch try state.division ?? source.division(of: table, byKey: isResumed) {
      case .conditions(let rest):
        state.division = .conditions(rest.dropFirst())
        return rest.first.map(table.restricted)
      case .key(let columns, let rows):
        let (rest, names) = (table.restricted(to: state.start), columns.map { source.quoted($0.name) })
        let list = names.joined(separator: ", ")
        guard !columns.isEmpty,
          let last = try source.run("SELECT \(list) FROM \(source.from(rest)) ORDER BY \(list) LIMIT 1 OFFSET \(rows)")
            .rows.first
        else {
          state.division = .conditions([])
          return rest
        }
        let literals = zip(last, columns).map { String(decoding: source.literal($0, of: $1), as: UTF8.self) }
        state = (.key(columns, rows: rows), source.condition(names, isAfter: true, literals))
        return rest.restricted(to: source.condition(names, isAfter: false, literals))
      }
    }
  }
}

extension ImportedTable {
  func restricted(to condition: String) -> ImportedTable {
    var range = self
    range.condition = [self.condition, condition].filter { !$0.isEmpty }.joined(separator: " AND ")
    return range
  }
}

extension Database {
  /// What follows FROM in a query for the rows of a table or range.
  func from(_ range: ImportedTable) -> String {
    ownRows(of: range) + (range.condition.isEmpty ? "" : " WHERE " + range.condition)
  }

  func hasRows(in range: ImportedTable) throws -> Bool { try !run("SELECT 1 FROM \(from(range)) LIMIT 1").rows.isEmpty }
}
