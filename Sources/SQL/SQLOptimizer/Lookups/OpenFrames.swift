import SQLTypes

/// A window function that looks a bounded way ahead has its true value on a page unless its frame includes the page's last row.
/// The query asks for a larger page when it reads a row with such an open frame.
enum OpenFrames {
  private static let count = FunctionSignature(
    kind: .aggregate, name: "count", argumentTypes: [], resultType: .int8, implementation: .sqlite("count"))
  private static let less = FunctionSignature(
    kind: .function, name: "less", argumentTypes: [.int8, .int8], resultType: .bool,
    implementation: .inline("($1 < $2)"))

  /// Whether pages in this order can serve the window.
  static func admits(_ window: TypedExpression.WindowCall, by keys: [SortKey], _ query: Query, _ select: Select) -> Bool
  {
    guard let frame = reach(of: window), canMark(query, select), case let leading = partitionKeys(of: window, in: keys),
      leading.isEmpty == window.partitionBy.isEmpty
    else { return false }
    return keys.isEmpty
      ? window.orderBy.isEmpty && frame.unit == .rows : window.orderBy.starts(with: keys.dropFirst(leading.count))
  }

  /// The values of windows must not decide which rows come first.
  private static func canMark(_ query: Query, _ select: Select) -> Bool {
    select.distinct == .no && query.orderBy.allSatisfy(\.expression.windows.isEmpty)
  }

  private static func partitionKeys(of window: TypedExpression.WindowCall, in order: [SortKey]) -> [SortKey] {
    Array(order.prefix { window.partitionBy.contains($0.expression) })
  }

  /// Makes a SELECT evaluate `ends`, which are false, before it returns a row with an open frame.
  static func marking(_ query: Query, ends: [TypedExpression], _ rangeTable: inout RangeTable) -> Query {
    guard case .select(var select) = query.body, canMark(query, select) else { return query }
    let order = Paging.resultOrder(query, select)
    let areClosed: [TypedExpression] = select.targets.flatMap(\.windows).compactMap { window in
      guard let frame = reach(of: window) else { return nil }
      let inPartition = hasRows(after: frame, by: window.orderBy, in: window.partitionBy)
      // A page has all rows of each partition but its last.
      return window.partitionBy.isEmpty
        ? inPartition : .or([inPartition, hasRows(after: nil, by: partitionKeys(of: window, in: order), in: [])])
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

  /// Whether further rows of the partition follow a frame that begins with its first row.
  private static func hasRows(after frame: TypedFrame?, by order: [SortKey], in partition: [TypedExpression])
    -> TypedExpression
  {
    let counts = [(order, frame), ([], nil)].map {
      TypedExpression.window(
        .init(
          signature: count, arguments: [], isStar: true, partitionBy: partition, orderBy: $0, frame: $1, type: .int8))
    }
    return .call(.init(signature: less, arguments: counts, type: .bool))
  }
}
