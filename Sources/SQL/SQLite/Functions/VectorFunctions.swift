import SQLTypes

/// Functions of `vector` and `point`.
enum VectorFunctions {
  static let all: [ScalarFunction] = distances + vectors + points

  static let aggregates = [("sum", false), ("avg", true)].map { name, isAverage in
    AggregateFunction("pg_\(name)_vector", 1) { _ in VectorSum(isAverage: isAverage) }
  }

  static func floats(_ a: SQLiteArguments, _ index: Int = 0) -> [Float] { VectorForm.floats(a.blob(index)) }

  static func check(_ one: Int, _ other: Int) throws(SQLError) {
    guard one == other else { throw SQLError(.dataException, "different vector dimensions \(one) and \(other)") }
  }

  /// The sum of a term over all dimensions. Four sums let the processor work on several at once.
  @inline(__always)
  private static func sum(_ left: [Float], _ right: [Float], _ term: (Float, Float) -> Float) -> Double {
    var sums: (Float, Float, Float, Float) = (0, 0, 0, 0)
    let whole = left.count & ~3
    for place in stride(from: 0, to: whole, by: 4) {
      sums.0 += term(left[place], right[place])
      sums.1 += term(left[place + 1], right[place + 1])
      sums.2 += term(left[place + 2], right[place + 2])
      sums.3 += term(left[place + 3], right[place + 3])
    }
    for place in whole..<left.count { sums.0 += term(left[place], right[place]) }
    return Double(sums.0 + sums.1 + sums.2 + sums.3)
  }

  private static func pair(
    _ name: String, _ body: @escaping @Sendable ([Float], [Float]) throws(SQLError) -> StoredValue
  ) -> ScalarFunction {
    ScalarFunction("pg_vector_\(name)", 2) { a, _ throws(SQLError) in
      let (left, right) = (floats(a), floats(a, 1))
      try check(left.count, right.count)
      return try body(left, right)
    }
  }

  private static let distances = [
    pair("l2") { .float(sum($0, $1) { ($0 - $1) * ($0 - $1) }.squareRoot()) },
    pair("l1") { .float(sum($0, $1) { abs($0 - $1) }) },
    pair("product") { .float(sum($0, $1, *)) },
    pair("cosine") { left, right in
      let similarity = sum(left, right, *) / (sum(left, left, *) * sum(right, right, *)).squareRoot()
      return .float(similarity.isNaN ? .nan : 1 - min(1, max(-1, similarity)))
    },
  ]

  private static func norm(_ floats: [Float]) -> Double {
    floats.reduce(0) { $0 + Double($1) * Double($1) }.squareRoot()
  }

  private static let vectors = [
    pair("add") { (a, b) throws(SQLError) in try VectorForm.stored(zip(a, b).map(+)) },
    pair("subtract") { (a, b) throws(SQLError) in try VectorForm.stored(zip(a, b).map(-)) },
    pair("multiply") { (a, b) throws(SQLError) in try VectorForm.stored(zip(a, b).map(*)) },
    ScalarFunction("pg_vector_concat", 2) { a, _ throws(SQLError) in try VectorForm.stored(floats(a) + floats(a, 1)) },
    ScalarFunction("pg_vector_norm", 1) { a, _ in .float(norm(floats(a))) },
    ScalarFunction("pg_vector_normalize", 1) { a, _ throws(SQLError) in
      let length = norm(floats(a))
      return try VectorForm.stored(floats(a).map { length == 0 ? 0 : Float(Double($0) / length) })
    },
    // (vector, start from 1, count)
    ScalarFunction("pg_vector_part", 3) { a, _ throws(SQLError) in
      let (start, end) = (Int(a.integer(1)) - 1, Int(a.integer(1) + a.integer(2)) - 1)
      return try VectorForm.stored(Array(floats(a).prefix(max(0, end)).dropFirst(max(0, start))))
    },
    ScalarFunction("pg_vector_of_array", 1) { a, _ throws(SQLError) in
      let array = try a.array(0)
      guard array.dimensions.count <= 1 else { throw SQLError(.dataException, "array must be 1-D") }
      guard !array.texts.contains(nil) else { throw SQLError(.nullValueNotAllowed, "array must not contain nulls") }
      return try VectorForm.stored(array.texts.map { $0.flatMap { Float($0) } ?? .nan })
    },
    ScalarFunction("pg_halfvec", 1) { a, _ throws(SQLError) in try VectorForm.halved(floats(a)) },
    ScalarFunction(modifying: .vector), ScalarFunction(modifying: .halfvec),
  ]

  private typealias Point = (x: Double, y: Double)

  private static func points(_ name: String, _ body: @escaping @Sendable (Point, Point) -> StoredValue)
    -> ScalarFunction
  {
    ScalarFunction("pg_point_\(name)", 2) { a, _ in body(PointForm.point(a.blob(0)), PointForm.point(a.blob(1))) }
  }

  private static let points: [ScalarFunction] = [
    ScalarFunction("pg_point", 2) { a, _ in PointForm.stored(a.double(0), a.double(1)) },
    ScalarFunction("pg_point_part", 2) { a, _ in
      let point = PointForm.point(a.blob(0))
      return a.integer(1) == 0 ? .float(point.x) : a.integer(1) == 1 ? .float(point.y) : .null
    },
    points("distance") { (a: Point, b: Point) in
      // The squares of the sides could overflow.
      let (long, short) = (max(abs(a.x - b.x), abs(a.y - b.y)), min(abs(a.x - b.x), abs(a.y - b.y)))
      return .float(short == 0 ? long : long * (1 + short / long * (short / long)).squareRoot())
    },
    // As in PostgreSQL, within a millionth.
    points("same") { (a: Point, b: Point) in .boolean(a == b || abs(a.x - b.x) <= 1e-6 && abs(a.y - b.y) <= 1e-6) },
    points("add") { PointForm.stored($0.x + $1.x, $0.y + $1.y) },
    points("subtract") { PointForm.stored($0.x - $1.x, $0.y - $1.y) },
  ]
}

private final class VectorSum: AggregateState {
  private let isAverage: Bool
  private var (sums, count) = ([Double](), 0)

  init(isAverage: Bool) { self.isAverage = isAverage }

  func step(_ arguments: SQLiteArguments) throws(SQLError) { try add(arguments, 1) }
  func inverse(_ arguments: SQLiteArguments) throws(SQLError) { try add(arguments, -1) }

  private func add(_ arguments: SQLiteArguments, _ sign: Int) throws(SQLError) {
    guard !arguments.isNull(0) else { return }
    let floats = VectorFunctions.floats(arguments)
    if count == 0 { sums = floats.map { _ in 0 } }
    try VectorFunctions.check(sums.count, floats.count)
    for place in sums.indices { sums[place] += Double(sign) * Double(floats[place]) }
    count += sign
  }

  func value() throws(SQLError) -> StoredValue {
    count == 0 ? .null : try VectorForm.stored(sums.map { Float($0 / Double(isAverage ? count : 1)) })
  }
}

extension ScalarFunction {
  /// `FunctionCatalog.modifierCoercion` of a type with a form.
  convenience init(modifying type: SQLType) {
    self.init("pg_modify_\(type.entry?.name ?? "")", 3) { a, _ throws(SQLError) in
      try type.with(modifier: Int32(truncatingIfNeeded: a.integer(1))).fitted(a[0], isExplicit: a.integer(2) == 1)
    }
  }
}
