import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import TabletSQL

/// SQLite's plan for a fragment (sqlite.org/eqp.html).
struct StatementPlan {
  struct Line {
    let id: Int64
    let parent: Int64
    let text: String
    /// What it scans or searches, if anything.
    let source: String?
    /// Set if the source is a tablet.
    let tablet: TabletID?

    /// Whether it stands for a loop over the rows that the lines below it find.
    var isUnion: Bool { text == "MULTI-INDEX OR" }

    /// The index that it reads, from `i123` or `i123_sorted`, or from `k123_1` for the keys of a GIN index.
    fileprivate var index: ObjectID? {
      if let source, source.first == "k" { return TabletSchema.indexID("i" + source.dropFirst().prefix { $0 != "_" }) }
      guard tablet != nil else { return nil }
      let name = text.split(separator: " ").drop { $0 != "INDEX" }.dropFirst().first
      return name.flatMap { TabletSchema.indexID($0.prefix { $0 != "_" }) }
    }
  }

  let lines: [Line]

  /// nil if SQLite cannot tell.
  init?(_ sql: String, _ tables: [FragmentOutline.Table], on connection: TabletConnection, _ bind: PathChooser.Bind) {
    guard let query = try? connection.database().prepare("EXPLAIN QUERY PLAN " + sql), (try? bind(query)) != nil else {
      return nil
    }
    var lines: [Line] = []
    do throws(SQLiteError) {
      while try query.step() {
        let text = TabletSchema.clustered(planLine: query.value(3).textValue ?? "")
        let words = text.split(separator: " ", maxSplits: 2)
        let source = words.count > 1 && (words[0] == "SCAN" || words[0] == "SEARCH") ? String(words[1]) : nil
        // A plain count(*) names its table instead of the alias.
        let table = tables.first { $0.name == source || TabletSchema.tableName($0.tablet) == source }
        let (id, parent) = (query.value(0).integerValue ?? 0, query.value(1).integerValue ?? 0)
        lines.append(Line(id: id, parent: parent, text: text, source: source, tablet: table?.tablet))
      }
    } catch { return nil }
    self.lines = lines
  }

  /// The ways in which it reads tablets.
  func scans(isWrite: Bool) -> Set<ScanKind> {
    var (kinds, last) = (Set<ScanKind>(), TabletID?.none)
    for line in lines {
      // The search of a GIN index follows the line of its table.
      last = line.tablet ?? last
      guard let tablet = last, line.tablet != nil || line.index != nil else { continue }
      let isByKey = line.text.split(separator: " ").drop { $0 != "KEY" }.dropFirst().first?.first == "("
      kinds.insert(ScanKind(tablet, line.index.map { .index($0) } ?? (isByKey ? .rowKey : .table), isWrite: isWrite))
    }
    return kinds
  }
}

extension TabletConnection {
  /// The counters that a run of the statement increments. `bind` sets its parameters.
  func counters(of statement: SQLiteStatement, isWrite: Bool, _ bind: PathChooser.Bind) -> [ScanCounters.Counter] {
    let notes = statement.notes
    if let known = notes.scanCounters { return known }
    // MySQL chooses the indexes of its tables. A write that only reads repeats the search of a foreign key's lock.
    let isCounted =
      overlays == nil && !statement.sql.utf8.starts(with: "EXPLAIN ".utf8) && !(isWrite && statement.isReadOnly)
    let tables = isCounted ? FragmentOutline(statement.sql).tables : []
    let kinds = tables.isEmpty ? [] : StatementPlan(statement.sql, tables, on: self, bind)?.scans(isWrite: isWrite)
    notes.scanCounters = kinds?.compactMap { scanCounters?.counter(for: $0) }
    return notes.scanCounters ?? []
  }
}
