import Glibc
import RareFunctions
import SQLTypes

/// The smaller functions of `NewerSignatures`.
enum NewerFunctions {
  static let all = arrays + numbers + others

  private static let arrays: [ScalarFunction] = [
    ScalarFunction("pg_array_reverse", 1) { a, _ throws(SQLError) in rearranged(try a.array(0)) { $0.reversed() } },
    ScalarFunction("pg_array_shuffle", 1, isDeterministic: false) { a, context throws(SQLError) in
      rearranged(try a.array(0)) { shuffled($0, context) }
    },
    ScalarFunction("pg_array_sample", 2, isDeterministic: false) { a, context throws(SQLError) in
      let (array, count) = (try a.array(0), Int(a.integer(1)))
      guard (0...(array.dimensions.first ?? 0)).contains(count) else {
        throw SQLError(.invalidParameterValue, "sample size must be between 0 and \(array.dimensions.first ?? 0)")
      }
      return rearranged(array, lowerBound: 1) { Array(shuffled($0, context).prefix(count)) }
    },
  ]

  private static func shuffled(_ places: [Int], _ context: SessionContext) -> [Int] {
    places.map { (FloatFunctions.random(context), $0) }.sorted(by: <).map(\.1)
  }

  /// The array with the slices of its first dimension in the order of their places.
  private static func rearranged(_ array: ArrayText.Elements, lowerBound: Int? = nil, _ order: ([Int]) -> [Int])
    -> StoredValue
  {
    guard let count = array.dimensions.first, count > 0, case let places = order(Array(0..<count)), !places.isEmpty
    else { return .text("{}") }
    let size = array.texts.count / count
    return .text(
      ArrayText.text(
        .init(
          dimensions: [places.count] + array.dimensions.dropFirst(),
          lowerBounds: [lowerBound ?? array.lowerBounds[0]] + array.lowerBounds.dropFirst(),
          texts: places.flatMap { array.texts[$0 * size..<($0 + 1) * size] })))
  }

  private static let numbers: [ScalarFunction] = [
    ScalarFunction("pg_random_between", 2, isDeterministic: false) { a, context throws(SQLError) in
      guard a.integer(0) <= a.integer(1) else {
        throw SQLError(.invalidParameterValue, "lower bound must be less than or equal to upper bound")
      }
      // A draw has 53 random bits, so two make a number that is uniform enough for any range.
      let drawn = [0, 1].reduce(UInt128(0)) { sum, _ in sum << 53 | UInt128(FloatFunctions.random(context) * 0x1p53) }
      return .integer(
        Int64(Int128(a.integer(0)) + Int128(drawn % UInt128(Int128(a.integer(1)) - Int128(a.integer(0)) + 1))))
    },
    // The transform of Box and Muller.
    ScalarFunction("pg_random_normal", 2, isDeterministic: false) { a, context throws(SQLError) in
      let radius = (-2 * log(1 - FloatFunctions.random(context))).squareRoot()
      return .float(a.double(0) + a.double(1) * radius * sin(2 * .pi * FloatFunctions.random(context)))
    },
    // The number, its width in bits, and the base.
    ScalarFunction("pg_to_base", 3) { a, _ throws(SQLError) in
      .text(String(UInt64(bitPattern: a.integer(0)) & .max >> (64 - a.integer(1)), radix: Int(a.integer(2))))
    },
  ]

  private static let others: [ScalarFunction] = [
    ScalarFunction("pg_is_input", 4) { a, context throws(SQLError) in
      let type = a.type(0).with(modifier: Int32(truncatingIfNeeded: a.integer(1)))
      do throws(SQLError) { _ = try TypeInput.parse(a.text(2), as: type, context: context.conversion) } catch {
        guard [.data, .syntaxOrAccess].contains(error.errorClass) else { throw error }
        return .boolean(false)
      }
      return .boolean(true)
    },
    ScalarFunction("pg_crc32", 1) { a, _ in .integer(Int64(CyclicChecksum.crc32.of(a.blob(0)))) },
    ScalarFunction("pg_crc32c", 1) { a, _ in .integer(Int64(CyclicChecksum.crc32c.of(a.blob(0)))) },
    ScalarFunction("pg_bytes_reverse", 1) { a, _ throws(SQLError) in .blob(a.blob(0).reversed()) },
    ScalarFunction("pg_hash_extended", 2) { a, _ throws(SQLError) in
      .integer(Int64(bitPattern: JenkinsHash.of(Array(a.text(0).utf8), seed: UInt64(bitPattern: a.integer(1)))))
    },
  ]
}
