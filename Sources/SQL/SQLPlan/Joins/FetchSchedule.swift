import SQLTypes

/// Decides in which rounds the compute node fetches the inputs of a query, and which of their rows.
///
/// It knows no statistics. It first tries the inputs that seem small, with a limit, and asks for the others by the keys that
/// it has found. All rounds must read one snapshot.
package struct FetchSchedule {
  /// A fragment and the input that its rows are for.
  package struct Fetch {
    package var input: Int
    package var fragment: Fragment
  }
  /// Rows for the table of an input, as `RowCodec` has them.
  package struct Rows {
    package var input: Int
    package var count: Int
    package var values: [UInt8]
  }

  /// An input with more rows than these is no good start.
  static let fewRows = 1000
  private static let growth = 8

  private enum Extent: Equatable {
    case whole
    /// The rows are dropped if a tablet has this many.
    case trial(Int)
    case prefix(Int)
  }

  /// The order in which inputs are fetched.
  private enum Rank: Comparable { case tiny, indexed, filtered, prefix, unknown, largeButNarrowed, large }

  private struct State {
    var isFetched = false
    /// The number of links that could be used when a trial found too many rows.
    var linksWhenLarge: Int?
    /// Whether a condition or LIMIT has left out rows, here or in the inputs whose keys it has used.
    var isSelective = false
    var dependsOnPrefix = false
    /// By column, for those that other inputs can use.
    var keys: [Int: KeySet] = [:]
    var extent = Extent.whole
    /// The rows of a trial or a prefix, until the round ends.
    var held: [Rows] = []
  }

  private let inputs: [BoundInput]
  private let takesChances: Bool
  private var states: [State]
  private var round: [(input: Int, rowCount: Int)] = []
  /// How many rows of the input with a prefix are fetched; nil: all.
  private var prefixRows: Int?
  private var limit = 0
  private var isPrefixCut = false

  /// - Parameter takesChances: whether it may ask for rows that it then drops. Not if asking locks them.
  package init(_ inputs: [BoundInput], takesChances: Bool = true) {
    (self.inputs, self.takesChances) = (inputs, takesChances)
    states = inputs.map { State(isFetched: $0.fragments == nil) }
    guard takesChances, let prefix = inputs.lazy.compactMap(\.narrowing.prefix).first,
      case .constant(.integer(let limit)) = prefix.limit,
      case .constant(.integer(let offset)) = prefix.offset ?? .constant(.integer(0)),
      [limit, offset].allSatisfy((0...Int64(KeySet.maximumCount / 4)).contains)
    else { return }
    // Some more, because the join may drop rows.
    (self.limit, prefixRows) = (Int(limit), Int(limit + offset) * 5 / 4 + 10)
  }

  /// Whether there may be more than one round.
  package var hasRounds: Bool { prefixRows != nil || inputs.contains { !$0.narrowing.links.isEmpty } }

  /// If only the first rows of an input were fetched: how many rows the query must return. Else call `widen`.
  package var requiredRows: Int? { isPrefixCut ? limit : nil }

  /// Goes on with more rows of the input that was cut. Returns the inputs whose tables must be emptied.
  package mutating func widen() -> [Int] {
    prefixRows = prefixRows.flatMap { $0 * Self.growth <= KeySet.maximumCount ? $0 * Self.growth : nil }
    isPrefixCut = false
    let stale = states.indices.filter { states[$0].dependsOnPrefix }
    for input in stale { states[input] = State() }
    return stale
  }

  // MARK: Choosing

  /// What to fetch next, side by side; nil if all inputs are fetched. `endRound` must follow.
  package mutating func beginRound() -> [Fetch]? {
    let pending = states.indices.filter { !states[$0].isFetched }
    guard !pending.isEmpty else { return nil }
    let sources = { [inputs] (input: Int) in inputs[input].narrowing.links.map(\.source).filter(pending.contains) }
    let ranks = Dictionary(uniqueKeysWithValues: pending.map { ($0, rank($0)) })
    // Waiting would gain these nothing.
    let certain = pending.filter { ranks[$0] == .tiny || sources($0).isEmpty }
    var chosen = certain
    if certain.isEmpty {
      let useful = pending.filter { input in ranks[input] == .prefix || pending.contains { sources($0).contains(input) }
      }
      let best = useful.compactMap { ranks[$0] }.min()
      chosen = useful.filter { ranks[$0] == best }
      if best == .largeButNarrowed || !takesChances { chosen = [start(among: chosen)] }
    }
    var fetches: [Fetch] = []
    for input in chosen {
      let isTrial = certain.isEmpty && takesChances && ranks[input] ?? .large <= .unknown
      fetches += begin(input, isTrial: isTrial).map { Fetch(input: input, fragment: $0) }
    }
    round = fetches.map { ($0.input, 0) } + chosen.map { ($0, 0) }
    return fetches
  }

  private func rank(_ input: Int) -> Rank {
    let (narrowing, usable) = (inputs[input].narrowing, usableLinks(input))
    let few = usable.filter { $0.keys.count <= Self.fewRows }
    if narrowing.filter == .unique || few.contains(where: { $0.keys.count == 0 || $0.link.access == .unique }) {
      return .tiny
    }
    if narrowing.prefix != nil, prefixRows != nil { return .prefix }
    let isNarrowed = narrowing.filter != nil || !usable.isEmpty
    if states[input].linksWhenLarge == usable.count { return isNarrowed ? .largeButNarrowed : .large }
    if narrowing.filter == .indexed || few.contains(where: { $0.link.access == .indexed }) { return .indexed }
    return isNarrowed ? .filtered : .unknown
  }

  /// A table that others refer to by its key tends to be the smaller one, and so to narrow them. Without trials it is better
  /// to look its rows up.
  private func start(among candidates: [Int]) -> Int {
    let isReferred = { (input: Int) in self.inputs[input].narrowing.links.contains { $0.access == .unique } }
    return candidates.first { isReferred($0) == takesChances } ?? candidates[0]
  }

  /// The links whose keys are known and worth sending, the best first.
  private func usableLinks(_ input: Int) -> [(link: Narrowing.Link, keys: KeySet)] {
    let copies = inputs[input].fragments?.count ?? 0
    var sizeBytes = 0
    return inputs[input].narrowing.links.compactMap { link -> (link: Narrowing.Link, keys: KeySet)? in
      let source = states[link.source]
      guard source.isFetched, let keys = source.keys[link.sourceColumn],
        keys.count <= Self.fewRows || source.isSelective, sizeBytes + keys.sizeBytes * copies <= KeySet.maximumBytes
      else { return nil }
      sizeBytes += keys.sizeBytes * copies
      return (link, keys)
    }.sorted {
      ($0.link.access == .scanned ? 1 : 0, $0.keys.count) < ($1.link.access == .scanned ? 1 : 0, $1.keys.count)
    }
  }

  // MARK: Asking

  private mutating func begin(_ input: Int, isTrial: Bool) -> [Fragment] {
    let (narrowing, usable) = (inputs[input].narrowing, usableLinks(input))
    var fragments = inputs[input].fragments ?? []
    var state = State(linksWhenLarge: usable.count)
    state.isSelective = narrowing.filter != nil || usable.contains { states[$0.link.source].isSelective }
    state.dependsOnPrefix = usable.contains { states[$0.link.source].dependsOnPrefix }
    for link in inputs.flatMap(\.narrowing.links) where link.source == input {
      state.keys[link.sourceColumn] = KeySet()
    }
    var (sql, values, searches) = ("", [PlanParameter](), 1)
    let count = fragments.first?.parameters.count ?? 0
    for (link, keys) in usable {
      fragments = link.remaining(fragments, keys)
      // SQLite searches an index for each combination of keys, and would prefer any keys to a better condition.
      let isSearched =
        searches * keys.count <= KeySet.maximumCount && (narrowing.filter == nil || states[link.source].isSelective)
      if isSearched { searches *= keys.count }
      sql += narrowing.filter == nil && values.isEmpty ? " WHERE " : " AND "
      values.append(.constant(.text(keys.json)))
      sql += link.condition(parameter: count + values.count, isSearched: isSearched)
    }
    if let prefix = narrowing.prefix, let prefixRows {
      (state.extent, sql) = (.prefix(prefixRows), sql + prefix.sql)
    } else if isTrial {
      state.extent = .trial(max(Self.fewRows / max(1, fragments.count), 50) + 1)
    }
    switch state.extent {
    case .whole: break
    case .trial(let rows), .prefix(let rows):
      values.append(.constant(.integer(Int64(rows))))
      sql += " LIMIT ?\(count + values.count)"
    }
    states[input] = state
    for place in fragments.indices {
      fragments[place].sql += sql
      fragments[place].parameters += values
    }
    return fragments
  }

  // MARK: Answers

  /// Takes rows of one of the round's fetches. Returns them if they can be loaded at once.
  package mutating func receive(_ values: [UInt8], count: Int, ofFetch fetch: Int) throws(SQLError) -> Rows? {
    let rows = Rows(input: round[fetch].input, count: count, values: values)
    round[fetch].rowCount += count
    guard states[rows.input].extent == .whole else {
      states[rows.input].held.append(rows)
      return nil
    }
    try noteKeys(of: rows)
    return rows
  }

  /// Returns the rows that are still to be loaded.
  package mutating func endRound() throws(SQLError) -> [Rows] {
    var loaded: [Rows] = []
    for input in Set(round.map(\.input)).sorted() {
      var held = exchange(&states[input].held, with: [])
      let counts = round.filter { $0.input == input }.map(\.rowCount)
      switch states[input].extent {
      case .trial(let rows) where counts.contains(rows): continue
      case .prefix(let rows) where counts.contains(rows):
        if counts.reduce(0, +) > rows { held = [try first(rows, of: held, input)] }
        (isPrefixCut, states[input].dependsOnPrefix, states[input].isSelective) = (true, true, true)
      default: break
      }
      for rows in held { try noteKeys(of: rows) }
      states[input].isFetched = true
      loaded += held
    }
    return loaded
  }

  /// The first rows of all tablets together.
  private func first(_ count: Int, of held: [Rows], _ input: Int) throws(SQLError) -> Rows {
    guard let rows = try? RowCodec.decodeRows(held.flatMap(\.values), columnCount: inputs[input].columnCount) else {
      throw Self.damaged
    }
    let order = inputs[input].narrowing.prefix?.order ?? []
    return Rows(
      input: input, count: count, values: rows.sorted(by: order.isOrderedBefore).prefix(count).flatMap(RowCodec.encode))
  }

  private mutating func noteKeys(of rows: Rows) throws(SQLError) {
    for column in states[rows.input].keys.keys.sorted() {
      guard var keys = states[rows.input].keys.removeValue(forKey: column) else { continue }
      let isUsable: Bool? = rows.values.withUnsafeBytes { [width = inputs[rows.input].columnCount] bytes in
        var offset = 0
        for place in 0..<(rows.count * width) {
          guard let length = RowCodec.length(at: offset, in: bytes) else { return nil }
          if place % width == column, !keys.add(UnsafeRawBufferPointer(rebasing: bytes[offset..<(offset + length)])) {
            return false
          }
          offset += length
        }
        return true
      }
      guard let isUsable else { throw Self.damaged }
      if isUsable { states[rows.input].keys[column] = keys }
    }
  }

  private static let damaged = SQLError(.dataCorrupted, "rows of a shard cannot be read")
}

extension Narrowing.Link {
  /// The fragments whose tablets can have one of the keys.
  fileprivate func remaining(_ fragments: [Fragment], _ keys: KeySet) -> [Fragment] {
    guard keys.count > 0 else { return [] }
    guard let (tree, column) = partitioning, keys.count <= FetchSchedule.fewRows else { return fragments }
    let condition = PartitionPruning.Condition(column: column, test: .among(keys.values.map { .constant($0) }))
    let leaves = PartitionPruning(tree: tree, alternatives: [[condition]]).leaves(parameters: [])
    let tablets = Set(leaves.map { tree.leaves[$0].tabletID })
    return fragments.filter { tablets.contains($0.tablets[0].tabletID) }
  }

  /// - Parameter isSearched: whether SQLite may use an index for it.
  fileprivate func condition(parameter: Int, isSearched: Bool) -> String {
    let key = isBlob ? "pg_in(\(SQLType.bytea.oid), value, -1)" : "value"
    return "\(isSearched ? "" : "+")\(sql) IN (SELECT \(key) FROM json_each(?\(parameter)))"
  }
}
