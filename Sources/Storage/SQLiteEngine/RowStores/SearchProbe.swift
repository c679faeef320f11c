import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import TabletSQL

/// Finds out which rows an UPDATE or DELETE may change. It runs the statement on a view of the tablet's name, over a virtual
/// table that notes each search and finds nothing.
///
/// Confined like the connection of its overlay.
final class SearchProbe {
  private final class Notes: VirtualRows {
    var searches: [RowSearch] = []

    func rows(_ search: RowSearch, _ plan: SearchPlan) -> (any RowCursor)? {
      searches.append(search)
      return nil
    }

    func endStatement() { searches = [] }
  }

  private let connection: TabletConnection
  private let notes = Notes()
  private let table: VirtualTable

  init(_ overlay: ForkOverlay) throws(EngineFailure) {
    connection = try TabletConnection(path: nil, tablet: overlay.tablet, purpose: .loader)
    let (database, name) = (try connection.database(), TabletSchema.tableName(overlay.tablet))
    table = try connection.checked { [notes] () throws(SQLiteError) in
      try VirtualTable("searched", like: overlay, notes, on: database)
    }
    // SQLite allows RETURNING on a view with such triggers, but not on a virtual table.
    try connection.execute(
      ["CREATE TEMP VIEW \(name) AS SELECT * FROM searched"]
        + ["INSERT", "UPDATE", "DELETE"].map {
          "CREATE TEMP TRIGGER on_\($0) INSTEAD OF \($0) ON \(name) BEGIN SELECT 1; END"
        })
  }

  /// Searches for all columns of the rows, in any order. Those that only test the same columns for equality are combined.
  func searches(of fragment: ShardFragment, _ session: ShardSession) throws(EngineFailure) -> [RowSearch] {
    defer { table.endStatement() }
    var session = session
    session.noteError = nil
    connection.setSession(session)
    try run(fragment)
    var (searches, lists) = ([RowSearch](), [(columns: [Int], tuples: [[StoredValue]])]())
    for var search in notes.searches {
      search.neededColumns = .max
      let columns = search.conditions.map(\.column)
      guard notes.searches.count > 1, search.list == nil, !columns.isEmpty,
        search.conditions.allSatisfy({ $0.comparison == .equal })
      else {
        if columns.isEmpty, search.list == nil { return [search] }
        searches.append(search)
        continue
      }
      let place = lists.firstIndex { $0.columns == columns } ?? lists.count
      if place == lists.count { lists.append((columns, [])) }
      lists[place].tuples.append(search.conditions.map(\.value))
    }
    return searches + lists.flatMap { RowSearch.lists(of: $0.tuples, in: $0.columns) }
  }

  private func run(_ fragment: ShardFragment) throws(EngineFailure) {
    let given = try connection.prepare(OptionalSQL.removed(from: fragment.sql) ?? fragment.sql)
    let width = fragment.parameterColumns
    guard let values = try? RowCodec.decode(fragment.parameters), given.parameterCount <= width,
      values.count >= width * max(1, fragment.parameterRows)
    else { throw EngineFailure(error: SQLError(.protocolViolation, "the fragment's parameters are damaged")) }
    for row in 0..<max(1, fragment.parameterRows) {
      func bind(_ query: SQLiteStatement) throws(EngineFailure) {
        try connection.checked { () throws(SQLiteError) in
          try query.bind(Array(values[(row * width)...].prefix(query.parameterCount)))
        }
      }
      do throws(EngineFailure) {
        let statement = try connection.choosingPaths(of: given, bind)
        defer { statement.release() }
        try bind(statement)
        try connection.checked { () throws(SQLiteError) in while try statement.step() {} }
      } catch {
        var failure = error
        failure.parameterRow = row
        throw failure
      }
    }
  }
}

extension RowSearch {
  /// Searches for the rows in which the columns have one of these tuples.
  static func lists(of tuples: [[StoredValue]], in columns: [Int]) -> [RowSearch] {
    stride(from: 0, to: tuples.count, by: 1000).map { start in
      var search = RowSearch()
      search.list = List(columns: columns, tuples: Array(tuples[start...].prefix(1000)))
      return search
    }
  }
}
