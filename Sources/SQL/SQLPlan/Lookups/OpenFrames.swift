import SQLTypes

/// A window function that looks a bounded way ahead has its true value on a page unless its frame includes the page's last row.
/// The query asks for a larger page when it reads a row with such an open frame.
enum OpenFrames {
  private static let count = FunctionSignature(
    kind: .aggregate, name: "count", argumentTypes: [], resultType: .int8, implementation: .sqlite("count"))
  private static let less = FunctionSignature(
    kind: .function, name: "less", argumentTypes: [.int8, .int8], resultType: .bool,
    implementation: .inline("($1 < $2)"))

  /// Whether pages in this order can serve the window. Its values must not decide which rows come first.
  static func admits(_ window: TypedExpression.WindowCall, by keys: [SortKey], _ query: Query, _ select: Select) -> Bool
  {
    guard let frame = reach(of: window), select.distinct == .no, query.orderBy.allSatisfy(\.expression.windows.isEmpty)
    else { return false }
    return keys.isEmpty ? window.orderBy.isEmpty && frame.unit == .rows : window.orderBy.starts(with: keys)
  }

  /// Makes a SELECT evaluate `ends`, which are false, before it returns a row with an open frame.
  static func marking(_ query: Query, ends: [TypedExpression], _ rangeTable: inout RangeTable) -> Query {
    guard case .select(var select) = query.body else { return query }
    let areClosed: [TypedExpression] = select.targets.flatMap(\.windows).compactMap { window in
      reach(of: window).map {
        .call(.init(signature: less, arguments: [counting(window.orderBy, $0), counting([], nil)], type: .bool))
      }
    }
    guard let isClosed = TypedExpression.all(areClosed.withoutRepeats) else { return query }
    select.targets.append(isClosed)
    var rows = Query(select)
    rows.orderBy = query.orderBy
    let id = rangeTable.add(rows.fenced, name: "")
    var columns = rows.columns.enumerated().map { TypedExpression.column(relation: id, index: $0, $1.type) }
    let always = TypedExpression.constant(.boolean(true), .bool)
    let tests = ([columns.removeLast()] + ends).map { TypedExpression.TypedBranch(condition: $0, result: always) }
    var result = query.with(
      Select(targets: columns, from: [.relation(id)], condition: .caseWhen(tests, otherwise: always, .bool)))
    result.orderBy = []
    return result
  }

  /// All rows up to the last one that the window reads. nil unless that is a bounded way ahead.
  private static func reach(of window: TypedExpression.WindowCall) -> TypedFrame? {
    guard window.partitionBy.isEmpty else { return nil }
    switch window.signature.name {
    case "lag", "ntile", "percent_rank", "cume_dist": return nil
    case "lead":
      let rows = window.arguments.dropFirst().first ?? .constant(.integer(1), .int8)
      return rows.isPositive
        ? TypedFrame(unit: .rows, start: .unboundedPreceding, end: .following(rows), exclusion: .none) : nil
    default:
      guard let frame = window.frame, frame.calendar == nil, case .following = frame.end else { return nil }
      return TypedFrame(unit: frame.unit, start: .unboundedPreceding, end: frame.end, exclusion: .none)
    }
  }

  private static func counting(_ order: [SortKey], _ frame: TypedFrame?) -> TypedExpression {
    .window(
      .init(signature: count, arguments: [], isStar: true, partitionBy: [], orderBy: order, frame: frame, type: .int8))
  }
}
