import EventLoop
import SQLTypes
import SQLite

/// Computes simple expressions on the loop, such as a default of now(). That takes less time than waking a thread.
@LoopActor
final class BriefExpressions {
  private static let steps = 1000
  private static let maximumTextBytes = 256
  private static let maximumRefused = 1024

  private let context = SessionContext()
  private lazy var database: SQLiteDatabase? = {
    guard let database = try? SQLiteDatabase(.memory),
      (try? PostgresFunctions.register(on: database, context: context)) != nil
    else { return nil }
    return database
  }()
  /// Texts that have failed here.
  private var refused: Set<ExactText> = []

  /// nil: a `LocalEngine` has to do it, for whatever reason. Brief functions have no effects, so nothing was done.
  func evaluate(_ scalars: [LocalScalar], _ session: ComputeSession) -> [StoredValue]? {
    guard scalars.count <= 8 else { return nil }
    var values: [StoredValue] = []
    for scalar in scalars {
      guard let value = rows(of: "SELECT " + scalar.sql, scalar.values, session)?.first?.first else { return nil }
      values.append(value)
    }
    return values
  }

  /// The same for a query without tables.
  func rows(of sql: String, _ values: [StoredValue], _ session: ComputeSession) -> [[StoredValue]]? {
    guard sql.utf8.count <= Self.maximumTextBytes, !refused.contains(sql), let database else { return nil }
    (context.conversion, context.statementTimestamp) = (session.conversionContext, session.statementMicroseconds)
    var rows: [[StoredValue]]?
    database.briefly(steps: Self.steps, context: context) { rows = try? database.query(sql, values) }
    if rows != nil { return rows }
    if refused.count == Self.maximumRefused { refused = [] }
    refused.insert(sql)
    return nil
  }
}
