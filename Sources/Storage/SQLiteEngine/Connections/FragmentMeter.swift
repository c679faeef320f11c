import CSQLite
import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import TabletSQL

/// Measures a fragment for EXPLAIN ANALYZE.
///
/// Debian's SQLite does not count the rows of each loop. So each table gets two more conditions, which count and are always true.
/// SQLite tests a loop's conditions in their order, but first those that its index can answer, and last those with a correlated
/// subquery. If the conditions change the plan, the statement runs without them.
///
/// Confined like its connection.
final class FragmentMeter {
  /// The fragment with one choice of access paths.
  private final class Variant {
    var work: FragmentWork
    var statement: SQLiteStatement
    /// By the table's place in the outline.
    var rows: [FragmentWork.Rows] = []
    /// The table that each step counts, by the step's place.
    var tables: [Int: Int] = [:]

    init(_ work: FragmentWork, _ statement: SQLiteStatement) { (self.work, self.statement) = (work, statement) }
  }

  private let empty: FragmentWork
  private let collector: any WorkCollector
  private let connection: TabletConnection
  private let rowMeter: RowMeter
  private var variants: [(sql: ExactText, variant: Variant)] = []
  private var running: Variant?
  private var (resumedAt, nanoseconds) = (Loop.now, 0)

  init(_ empty: FragmentWork, _ collector: any WorkCollector, on connection: TabletConnection) {
    (self.empty, self.collector, self.connection) = (empty, collector, connection)
    rowMeter = connection.rowMeter ?? RowMeter(on: connection.handle)
    connection.rowMeter = rowMeter
  }

  /// The time between batches belongs to the receiver of the rows.
  func resume() {
    resumedAt = Loop.now
    rowMeter.lastRead = resumedAt
  }

  func pause() { nanoseconds += Int(Loop.now - resumedAt) }

  /// Begins a run, and returns the statement for it, which is not bound yet. The meter must be paused, and resumes.
  func start(_ statement: SQLiteStatement, _ bind: PathChooser.Bind) -> SQLiteStatement {
    defer { resume() }
    running?.rows = rowMeter.rows
    let variant = variants.first { $0.sql == ExactText(statement.sql) }?.variant ?? addVariant(statement, bind)
    (running, rowMeter.rows) = (variant, variant.rows)
    variant.work.runs += 1
    return variant.statement
  }

  /// Reports all runs.
  func end() {
    pause()
    running?.rows = rowMeter.rows
    for (_, variant) in variants {
      var work = variant.work
      work.nanoseconds = exchange(&nanoseconds, with: 0)
      for (step, table) in variant.tables { work.steps[step].rows = variant.rows[table] }
      // SQLite counts the steps from one row to the next.
      let steps = variant.statement.takeAutomaticIndexSteps()
      work.indexedRows = steps == 0 ? 0 : steps + work.steps.count { $0.text.contains("AUTOMATIC") }
      collector.add(work)
    }
  }

  private func addVariant(_ statement: SQLiteStatement, _ bind: PathChooser.Bind) -> Variant {
    let (variant, outline) = (Variant(empty, statement), FragmentOutline(statement.sql))
    variants.append((ExactText(statement.sql), variant))
    variant.work.tablets = outline.tables.map(\.tablet)
    _ = statement.takeAutomaticIndexSteps()
    // On a MySQL shard, the server's own plan would matter.
    guard connection.overlays == nil, !outline.tables.isEmpty, let database = try? connection.database(),
      let plan = StatementPlan(statement.sql, outline.tables, on: connection, bind)
    else { return variant }
    variant.work.steps = plan.lines.map { .init($0.text, isNested: $0.parent != 0, tablet: $0.tablet) }
    let sql = outline.sql { place in
      // Each index has the key, so naming it reads nothing more, but ties the condition to the table's loop.
      let table = outline.tables[place]
      let key = (try? TabletColumns(database, table.tablet)).map { columns in columns.key.map { columns.names[$0] } }
      let values = (key ?? []).map { ", \(table.name).\(TabletSchema.quoted($0))" }.joined()
      // A likelihood of 1 leaves SQLite's estimates as they are. The subquery's FROM shows in the plan.
      return (
        "likelihood(\(RowMeter.function)(\(place), 0\(values)), 1.0)",
        "likelihood((SELECT \(RowMeter.function)(\(place), 1\(values)) FROM (SELECT 1) AS \(Self.marker)\(place)), 1.0)"
      )
    }
    guard let counting = StatementPlan(sql, outline.tables, on: connection, bind),
      let places = Self.places(of: counting, in: plan), let prepared = try? database.prepare(sql)
    else { return variant }
    (variant.statement, variant.rows) = (prepared, outline.tables.map { _ in FragmentWork.Rows() })
    for (line, table) in Self.countedTables(counting, outline.tables) {
      guard let step = places[line], !variant.tables.values.contains(table) else { continue }
      variant.tables[step] = table
      let text = plan.lines[step].text
      variant.work.steps[step] = .init(
        text, isNested: plan.lines[step].parent != 0, tablet: outline.tables[table].tablet)
    }
    return variant
  }

  private static let marker = "counter"

  /// For the lines that read tablets or sort: their places in the original plan; nil if the plans differ.
  private static func places(of counting: StatementPlan, in plan: StatementPlan) -> [Int: Int]? {
    func steps(_ plan: StatementPlan) -> [(offset: Int, element: StatementPlan.Line)] {
      plan.lines.enumerated().filter { $1.tablet != nil || $1.isUnion || $1.text.hasPrefix("USE TEMP") }
    }
    let (new, old) = (steps(counting), steps(plan))
    // A plain count(*) has a shortcut, which reads all rows too.
    let isCount = old.count == 1 && new.count == 1 && (old + new).allSatisfy { $1.text.hasPrefix("SCAN") }
    guard isCount || new.map(\.element.text) == old.map(\.element.text) else { return nil }
    return Dictionary(zip(new, old).map { ($0.offset, $1.offset) }) { $1 }
  }

  /// The lines whose loops have their table's conditions. SQLite moves them out of the loop if constants give the whole key,
  /// and behind those of WHERE if it makes a LEFT JOIN an inner one.
  private static func countedTables(_ plan: StatementPlan, _ tables: [FragmentOutline.Table]) -> [(
    line: Int, table: Int
  )] {
    plan.lines.enumerated().compactMap { place, line in
      guard let source = line.source, source.hasPrefix(marker), let table = Int(source.dropFirst(marker.count)),
        tables.indices.contains(table), let subquery = plan.lines[..<place].last(where: { $0.id == line.parent }),
        let loop = plan.lines[..<place].lastIndex(where: {
          $0.parent == subquery.parent && ($0.source != nil || $0.isUnion)
        })
      else { return nil }
      let scan =
        plan.lines[loop].isUnion ? plan.lines[loop...].first { $0.source == tables[table].name } : plan.lines[loop]
      guard let scan, scan.source == tables[table].name, !tables[table].isOuter || scan.text.hasSuffix("LEFT-JOIN")
      else {
        return nil
      }
      return (loop, table)
    }
  }
}

/// The SQL function that counts rows. Its arguments are a table's place, and 0 for a row that is read or 1 for one that is kept.
///
/// Confined like its connection, which keeps it.
final class RowMeter {
  fileprivate static let function = "_kunlog_count_row"

  fileprivate var rows: [FragmentWork.Rows] = []
  /// The time from one row to the next is charged to the table of the later one.
  fileprivate var lastRead: UInt64 = 0

  fileprivate init(on database: OpaquePointer) {
    sqlite3_create_function_v2(
      database, Self.function, -1, SQLITE_UTF8, Unmanaged.passUnretained(self).toOpaque(),
      { context, count, arguments in
        sqlite3_result_int(context, 1)
        guard count >= 2, let arguments else { return }
        Unmanaged<RowMeter>.fromOpaque(sqlite3_user_data(context)).takeUnretainedValue()
          .count(Int(sqlite3_value_int(arguments[0])), isKept: sqlite3_value_int(arguments[1]) == 1)
      }, nil, nil, nil)
  }

  private func count(_ table: Int, isKept: Bool) {
    guard rows.indices.contains(table) else { return }
    guard !isKept else { return rows[table].kept += 1 }
    let now = Loop.now
    rows[table].read += 1
    rows[table].lastNanoseconds += Int(now - exchange(&lastRead, with: now))
    if rows[table].kept == 0 { rows[table].firstNanoseconds = rows[table].lastNanoseconds }
  }
}
