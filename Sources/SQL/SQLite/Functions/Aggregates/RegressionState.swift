import SQLTypes

/// Sums over pairs of floats for regression and correlation, by the method of Youngs and Cramer like PostgreSQL.
struct RegressionSums {
  private(set) var count = 0.0
  private var sumX = 0.0
  private var sumY = 0.0
  private var deviationsX = 0.0
  private var deviationsY = 0.0
  private var products = 0.0

  mutating func add(y: Double, x: Double) throws(SQLError) {
    count += 1
    sumX += x
    sumY += y
    if count > 1 {
      let (distanceX, distanceY) = (x * count - sumX, y * count - sumY)
      let scale = 1 / (count * (count - 1))
      deviationsX += distanceX * distanceX * scale
      deviationsY += distanceY * distanceY * scale
      products += distanceX * distanceY * scale
      if x.isFinite, y.isFinite, [sumX, sumY, deviationsX, deviationsY, products].contains(where: \.isInfinite) {
        throw FloatFunctions.overflow
      }
    } else {
      if !x.isFinite { (deviationsX, products) = (.nan, .nan) }
      if !y.isFinite { (deviationsY, products) = (.nan, .nan) }
    }
  }

  /// The results by their names; nil is NULL.
  static let results: [(name: String, result: @Sendable (RegressionSums) -> Double?)] = [
    ("regr_sxx", { $0.count < 1 ? nil : $0.deviationsX }), ("regr_syy", { $0.count < 1 ? nil : $0.deviationsY }),
    ("regr_sxy", { $0.count < 1 ? nil : $0.products }), ("regr_avgx", { $0.count < 1 ? nil : $0.sumX / $0.count }),
    ("regr_avgy", { $0.count < 1 ? nil : $0.sumY / $0.count }),
    ("covar_pop", { $0.count < 1 ? nil : $0.products / $0.count }),
    ("covar_samp", { $0.count < 2 ? nil : $0.products / ($0.count - 1) }),
    (
      "corr",
      { sums in
        sums.count < 1 || sums.deviationsX == 0 || sums.deviationsY == 0
          ? nil : sums.products / (sums.deviationsX * sums.deviationsY).squareRoot()
      }
    ),
    (
      "regr_r2",
      { sums in
        if sums.count < 1 || sums.deviationsX == 0 { return nil }
        return sums.deviationsY == 0
          ? 1 : sums.products * sums.products / (sums.deviationsX * sums.deviationsY)
      }
    ), ("regr_slope", { $0.count < 1 || $0.deviationsX == 0 ? nil : $0.products / $0.deviationsX }),
    (
      "regr_intercept",
      { sums in
        sums.count < 1 || sums.deviationsX == 0
          ? nil : (sums.sumY - sums.sumX * sums.products / sums.deviationsX) / sums.count
      }
    ),
  ]
}

/// An aggregate over pairs. When rows leave a window frame, it starts again with the remaining ones.
final class RegressionState: AggregateState {
  private let result: (RegressionSums) -> StoredValue
  private var sums = RegressionSums()
  private var pairs: [(y: Double, x: Double)] = []
  private var head = 0

  init(_ result: @escaping (RegressionSums) -> StoredValue) { self.result = result }

  static let aggregates: [AggregateFunction] =
    [AggregateFunction("pg_regr_count", 2) { _ in RegressionState { .integer(Int64($0.count)) } }]
    + RegressionSums.results.map { name, result in
      AggregateFunction("pg_\(name)", 2) { _ in RegressionState { result($0).map { .float($0) } ?? .null } }
    }

  func step(_ arguments: SQLiteArguments) throws(SQLError) {
    if arguments.isNull(0) || arguments.isNull(1) { return }
    let pair = (y: arguments.double(0), x: arguments.double(1))
    pairs.append(pair)
    try sums.add(y: pair.y, x: pair.x)
  }

  func inverse(_ arguments: SQLiteArguments) throws(SQLError) {
    if arguments.isNull(0) || arguments.isNull(1) { return }
    head += 1
    sums = RegressionSums()
    for pair in pairs[head...] { try sums.add(y: pair.y, x: pair.x) }
  }

  func value() -> StoredValue { result(sums) }
}
