import CSQLite
import SQLTypes

/// LIKE. Most patterns are texts between `%`, which are found by their bytes.
enum LikeFunction {
  /// Longer work takes the path that a cancel can stop.
  private static let shortSteps = 50_000

  static let function = ScalarFunction(
    ScalarFunction("pg_like", 2) { a, _ throws(SQLError) in .boolean(try LikePattern(a.text(1)).matches(a.text(0))) }
  ) { context, _, values in
    let arguments = SQLiteArguments(values: values, count: 2)
    guard !arguments.hasNull, let matches = LikeFunction.matches(arguments.utf8(0), arguments.utf8(1)) else {
      return false
    }
    sqlite3_result_int(context, matches ? 1 : 0)
    return true
  }

  /// nil for other patterns, and for long ones.
  private static func matches(_ text: UnsafeRawBufferPointer, _ pattern: UnsafeRawBufferPointer) -> Bool? {
    guard text.count * pattern.count <= shortSteps,
      !pattern.contains(where: { $0 == UInt8(ascii: "_") || $0 == UInt8(ascii: "\\") })
    else { return nil }
    func has(_ piece: Range<Int>, at place: Int) -> Bool {
      for offset in 0..<piece.count where text[place + offset] != pattern[piece.lowerBound + offset] { return false }
      return true
    }
    var (start, place) = (0, 0)
    while let end = pattern[start...].firstIndex(of: UInt8(ascii: "%")) {
      let last = text.count - (end - start)
      while start > 0, place <= last, !has(start..<end, at: place) { place += 1 }
      guard place <= last, has(start..<end, at: place) else { return false }
      (start, place) = (end + 1, place + end - start)
    }
    let last = text.count - (pattern.count - start)
    return (start == 0 ? last == 0 : last >= place) && has(start..<pattern.count, at: last)
  }
}
