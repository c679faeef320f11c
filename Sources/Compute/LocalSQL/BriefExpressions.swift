import EventLoop
import SQLTypes
import SQLite

/// Computes simple expressions on the loop, such as a default of now(). That takes less time than waking a thread.
@LoopActor
package final class BriefExpressions {
  private static let steps = 1000
  private static let maximumTextBytes = 264
  private static let maximumRefused = 1024

  /// What the expressions need of the session.
  package typealias Moment = (conversion: ConversionContext, statementMicroseconds: Int64)

  private let context = SessionContext()
  private lazy var database: SQLiteDatabase? = {
    guard let database = try? SQLiteDatabase(.memory),
      (try? PostgresFunctions.register(on: database, context: context)) != nil
    else { return nil }
    return database
  }()
  /// Texts that have failed here.
  private var refused: Set<ExactText> = []

  package init() {}

  /// nil: a `LocalEngine` has to do it, for whatever reason. Brief functions have no effects, so nothing was done.
  package func evaluate(_ scalars: [LocalScalar], _ moment: @autoclosure () -> Moment) -> [StoredValue]? {
    guard scalars.count <= 8 else { return nil }
    let values = run(scalars.map { ("SELECT " + $0.sql, $0.values) }, moment())?.compactMap { $0.first?.first }
    return values?.count == scalars.count ? values : nil
  }

  /// The same for a query without tables.
  package func rows(of sql: String, _ values: [StoredValue], _ moment: @autoclosure () -> Moment) -> [[StoredValue]]? {
    run([(sql, values)], moment())?.first
  }

  /// The rows of each query. They share the steps.
  private func run(_ queries: [(sql: String, values: [StoredValue])], _ moment: @autoclosure () -> Moment)
    -> [[[StoredValue]]]?
  {
    guard queries.allSatisfy({ $0.sql.utf8.count <= Self.maximumTextBytes && !refused.contains($0.sql) }), let database
    else { return nil }
    (context.conversion, context.statementTimestamp) = moment()
    var results: [[[StoredValue]]] = []
    database.briefly(steps: Self.steps, context: context) {
      for query in queries {
        guard let rows = try? database.query(query.sql, query.values) else { return }
        results.append(rows)
      }
    }
    guard results.count < queries.count else { return results }
    if refused.count == Self.maximumRefused { refused = [] }
    refused.insert(queries[results.count].sql)
    return nil
  }
}
