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
    guard scalars.count <= 8,
      scalars.allSatisfy({ $0.sql.utf8.count <= Self.maximumTextBytes && !refused.contains($0.sql) }),
      let database
    else { return nil }
    (context.conversion, context.statementTimestamp) = (session.conversionContext, session.statementMicroseconds)
    var values: [StoredValue] = []
    database.briefly(steps: Self.steps, context: context) {
      for scalar in scalars {
        guard let value = try? database.query("SELECT " + scalar.sql, scalar.values).first?.first else { break }
        values.append(value)
      }
    }
    guard values.count < scalars.count else { return values }
    if refused.count == Self.maximumRefused { refused = [] }
    refused.insert(scalars[values.count].sql)
    return nil
  }
}
