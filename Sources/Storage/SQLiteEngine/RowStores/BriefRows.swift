import StorageEngine

/// What a virtual table shows while a query runs on the loop, where it must not wait for a `RowStore`.
///
/// The first run finds no rows, and shows which key the query wants. The second run gets that row.
struct BriefRows {
  private let fetched: (search: KeySearch, rows: [TabletRow])?
  /// The searches that it could not answer; nil for one that is not by key. Unless there are none, the query's result is void.
  private(set) var missed: [KeySearch?] = []

  init(fetched: (search: KeySearch, rows: [TabletRow])? = nil) { self.fetched = fetched }

  mutating func rows(_ search: RowSearch, _ access: TableAccess) -> [TabletRow]? {
    let wanted = KeySearch(search, access)
    if let fetched, wanted?.isAnswered(by: fetched.search) == true { return fetched.rows }
    missed.append(wanted)
    return nil
  }
}
