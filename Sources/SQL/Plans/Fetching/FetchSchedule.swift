import Metadata
import SQLTypes

/// Decides in which rounds the compute node fetches the inputs of a query, and which of their rows.
///
/// It first tries the inputs that seem small, with a limit, and asks for the others by the keys that it has found. Statistics
/// only choose what is tried: an input that has far more rows than estimated is put off. All rounds must read one snapshot.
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

    package init(input: Int, count: Int, values: [UInt8]) {
      (self.input, self.count, self.values) = (input, count, values)
    }
  }

  /// An input with more rows than these is no good start.
  package static let fewRows = 1000
  private static let growth = 8
  /// A search for less than this share of a column's values is cheaper than a scan.
  private static let rareShare = 0.1
  /// For sending and loading a row, in rows of a scan.
  private static let transferCost = 2.0

  private enum Extent: Equatable {
    case whole
    /// The rows are dropped if a tablet has this many.
    case trial(Int)
    case prefix(Int)
  }

  /// The order in which inputs are fetched.
  private enum Rank: Comparable { case tiny, indexed, filtered, few, prefix, many, unknown, largeButNarrowed, large }

  private typealias Keys = (link: Narrowing.Link, keys: KeySet)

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
    /// The keys by which this round fetches it.
    var used: [Keys] = []
    /// Set if it is fetched in batches: the fragments that have yet to get the present batch.
    var unsent: ArraySlice<Fragment>?
  }

  private let inputs: [BoundInput]
  private let languages: LanguageOrder
  private let takesChances: Bool
  private let leastBatches: Int
  private var states: [State]
  private var round: [(input: Int, rowCount: Int)] = []
  /// How many rows of the input with a prefix are fetched; nil: all.
  private var prefixRows: Int?
  private var limit = 0
  private var isPrefixCut = false
  /// Whether a prefix was too short. The keys of small inputs then filter the next one.
  private var hasWidened = false
  /// See `LaterBranches`.
  private var reachedBranches: Set<Int> = []
  package private(set) var loadedRows = 0
  /// The inputs of this round that have no fetches yet: see `fetches(taking:of:)`.
  package private(set) var batches: [KeyBatches] = []

  /// - Parameter takesChances: whether it may ask for rows that it then drops. Not if asking locks them.
  /// - Parameter leastBatches: more than 1 divides even few keys.
  package init(
    _ inputs: [BoundInput], languages: @escaping LanguageOrder, takesChances: Bool = true, leastBatches: Int = 1
  ) {
    (self.inputs, self.languages) = (inputs, languages)
    (self.takesChances, self.leastBatches) = (takesChances, leastBatches)
    states = inputs.map { State(isFetched: $0.fragments == nil) }
    guard takesChances, let prefix = inputs.lazy.compactMap(\.narrowing.prefix).first,
      case .constant(.integer(let limit)) = prefix.limit,
      case .constant(.integer(let offset)) = prefix.offset ?? .constant(.integer(0)),
      [limit, offset].allSatisfy((0...Int64(KeySet.maximumCount / 4)).contains)
    else { return }
    // Some more if the join may drop rows.
    let rows = Int(limit + offset)
    (self.limit, prefixRows) = (Int(limit), prefix.keepsRows ? max(1, rows) : rows * 5 / 4 + 10)
  }

  /// Whether there may be more than one round.
  package var hasRounds: Bool {
    prefixRows != nil || inputs.contains { $0.narrowing.links.contains { inputs[$0.source].fragments != nil } }
  }

  /// Whether the keys that are known now take several requests to a shard.
  package var needsBatches: Bool { inputs.indices.contains { isBatched($0, usableLinks($0)) } }

  /// Whether fetching twice would be cheap and unnoticed: indexes find all rows, and the compute node runs no part of the query
  /// before the last fetch has ended.
  package var isRepeatable: Bool {
    func isSearched(_ input: BoundInput) -> Bool { input.narrowing.filter ?? .scanned <= .indexed }
    return prefixRows == nil && inputs.contains(where: isSearched)
      && inputs.allSatisfy { input in
        input.fragments != nil && (isSearched(input) || input.narrowing.links.contains { $0.access <= .indexed })
      }
  }

  /// Before the first round: all rows of this input are about to be passed to `noteKeys`, so they can narrow the others.
  package mutating func expectRows(of input: Int) {
    states[input].isSelective = true
    states[input].keys = emptyKeys(of: input, for: Array(inputs.indices))
  }

  /// A set for each column of the input that these others can use.
  private func emptyKeys(of input: Int, for others: [Int]) -> [Int: KeySet] {
    var sets: [Int: KeySet] = [:]
    for other in others {
      for link in inputs[other].narrowing.links where link.source == input {
        var keys = sets[link.sourceColumn] ?? KeySet()
        keys.batchedCount = max(keys.batchedCount, batchedCount(link, of: other))
        sets[link.sourceColumn] = keys
      }
    }
    return sets
  }

  /// The most keys that are worth sending in batches. Each batch must search an index, and indexes compare arrays and composite
  /// values by their bytes. A group of an island lies in one batch, because `JoinLinks` narrows groups only by their keys.
  private func batchedCount(_ link: Narrowing.Link, of input: Int) -> Int {
    let narrowing = inputs[input].narrowing
    guard link.access <= .indexed, link.type.equalityCollation == link.type.sqliteCollation,
      inputs[input].origin != nil
    else { return 0 }
    guard let own = narrowing.estimate else { return narrowing.filter == .unique ? 0 : .max }
    return Int(min(link.spread * min(Self.rareShare, own.cost / own.tableRows), Double(Int32.max)))
  }

  /// If only the first rows of an input were fetched: how many rows the query must return. Else call `widen`.
  package var requiredRows: Int? { isPrefixCut ? limit : nil }

  /// Goes on with more rows of the input that was cut. Returns the inputs whose tables must be emptied.
  ///
  /// - Parameter foundRows: the result's rows so far, from which it guesses how many more it needs.
  package mutating func widen(foundRows: Int) -> [Int] {
    let growth = foundRows == 0 ? Self.growth : min(3 * limit / (2 * foundRows) + 1, 4 * Self.growth)
    prefixRows = prefixRows.flatMap { $0 * growth <= KeySet.maximumCount ? $0 * growth : nil }
    (isPrefixCut, hasWidened) = (false, true)
    let stale = states.indices.filter { states[$0].dependsOnPrefix }
    for input in stale { states[input] = State() }
    return stale
  }

  /// Lets the next rounds fetch the inputs of one of the `LaterBranches`.
  package mutating func reach(branch: Int) { reachedBranches.insert(branch) }

  /// The `orderSQL` that a fetched input needs. An island comes sorted, unless it comes in batches.
  package func orderSQL(of input: Int) -> String? {
    inputs[input].narrowing.isIsland && states[input].unsent == nil ? nil : inputs[input].orderSQL
  }

  // MARK: Choosing

  /// What to fetch next, side by side; nil if all inputs are fetched. `endRound` must follow.
  package mutating func beginRound() -> [Fetch]? {
    let pending = states.indices.filter {
      !states[$0].isFetched && inputs[$0].narrowing.branch.map(reachedBranches.contains) != false
    }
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
      if [.few, .many, .largeButNarrowed].contains(best) || !takesChances {
        chosen = [start(among: chosen)]
      } else if best == .large, let first = startWithoutStatistics(among: chosen) {
        chosen = [first]
      }
    }
    batches = []
    var fetches: [Fetch] = []
    for input in chosen {
      let isTrial =
        certain.isEmpty && takesChances && ranks[input] ?? .large <= .unknown && !inputs[input].narrowing.isIsland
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
    if states[input].linksWhenLarge == usable.count {
      let rows = max(narrowing.estimate?.rows ?? .infinity, Double(Self.fewRows + 1))
      return isNarrowed || narrowsOthers(input, rows: rows) ? .largeButNarrowed : .large
    }
    if let (rows, cost) = estimate(input) {
      // A prefix that was too short suggests that the other inputs have few rows, whatever the estimates say.
      let hasCheapTrial = narrowing.mayBeSearched && !narrowing.isIsland
      if hasWidened, prefixRows != nil, rows <= TableLookup.fewRows || hasCheapTrial { return .few }
      guard isSelective(input, usable) || narrowsOthers(input, rows: rows) else { return .large }
      // A long search waits until the prefix has grown to a like cost.
      return prefixCost.map { cost <= $0 } == true ? .few : .many
    }
    if narrowing.isIsland || isBatched(input, usable) { return isNarrowed ? .largeButNarrowed : .large }
    if narrowing.filter == .indexed || few.contains(where: { $0.link.access <= .indexed }) { return .indexed }
    return isNarrowed ? .filtered : .unknown
  }

  /// The work for the prefix, whose own conditions may drop most rows that its index gives. nil without a prefix.
  private var prefixCost: Double? {
    guard let prefixRows, let narrowing = inputs.lazy.map(\.narrowing).first(where: { $0.prefix != nil }) else {
      return nil
    }
    let least = Double(max(Self.fewRows, prefixRows * Self.growth))
    guard let own = narrowing.estimate else { return least }
    let walk = Double(prefixRows) * own.tableRows / own.rows * Narrowing.Access.indexed.cost
    return max(least, narrowing.prefix?.isSorted == true ? own.cost : min(own.cost, walk))
  }

  private func isSelective(_ input: Int, _ usable: [Keys]) -> Bool {
    let narrowing = inputs[input].narrowing
    return narrowing.filter != nil
      || usable.contains { states[$0.link.source].isSelective || narrowing.estimate != nil && Self.share($0) < 0.5 }
  }

  /// Whether even all its rows have far fewer keys than an input that waits.
  private func narrowsOthers(_ input: Int, rows: Double) -> Bool {
    inputs.indices.contains { other in
      let narrowing = inputs[other].narrowing
      return !states[other].isFetched
        && narrowing.links.contains { link in
          guard link.source == input else { return false }
          if rows <= Double(Self.fewRows) { return narrowing.estimate == nil || rows < link.spread / 2 }
          return narrowing.estimate != nil && link.access <= .indexed && rows < link.spread * Self.rareShare
        }
    }
  }

  /// The rows that an input has with the keys that are known, and the work to find them. nil without statistics.
  private func estimate(_ input: Int) -> (rows: Double, cost: Double)? {
    guard let own = inputs[input].narrowing.estimate else { return nil }
    let usable = usableLinks(input)
    // Links of one column leave about the same rows.
    let shares = Dictionary(usable.map { ($0.link.sql, Self.share($0)) }, uniquingKeysWith: min).values.sorted()
    let searches = usable.filter { $0.link.access <= .indexed }.map { Self.share($0) * $0.link.access.cost }
    return (shares.reduce(own.rows, *), searches.map { $0 * own.tableRows }.reduce(own.cost, min))
  }

  private static func share(_ keys: Keys) -> Double { min(1, Double(keys.keys.count) / keys.link.spread) }

  /// Without statistics, a table that others refer to by its key tends to be the smaller one, and so to narrow them. Without
  /// trials it is better to look its rows up.
  private func start(among candidates: [Int]) -> Int {
    let costs = candidates.compactMap(estimate).map { $0.cost + $0.rows * Self.transferCost }
    if costs.count == candidates.count, let best = costs.min().flatMap(costs.firstIndex) { return candidates[best] }
    let isReferred = { (input: Int) in self.inputs[input].narrowing.links.contains { $0.access == .unique } }
    return candidates.first { isReferred($0) == takesChances } ?? candidates[0]
  }

  /// Among large inputs, the one whose keys should search the others; nil if statistics show that this gains nothing.
  private func startWithoutStatistics(among candidates: [Int]) -> Int? {
    func access(_ input: Int) -> Narrowing.Access {
      inputs[input].narrowing.links.filter { candidates.contains($0.source) }.map(\.access).min() ?? .scanned
    }
    // One that no index finds is scanned anyway. A table with more tablets tends to be larger.
    func size(_ input: Int) -> Int { access(input) <= .indexed ? inputs[input].fragments?.count ?? 0 : 0 }
    guard candidates.contains(where: { inputs[$0].narrowing.estimate == nil }),
      candidates.contains(where: { size($0) > 0 })
    else { return nil }
    return candidates.min { (size($0), access($1)) < (size($1), access($0)) }
  }

  /// The links whose keys are known and worth sending, the best first. Only the first may need batches.
  private func usableLinks(_ input: Int) -> [Keys] {
    let narrowing = inputs[input].narrowing
    let known = narrowing.links.compactMap { link -> Keys? in
      let source = states[link.source]
      guard source.isFetched, let keys = source.keys[link.sourceColumn] else { return nil }
      let isRare = link.access <= .indexed && (narrowing.estimate == nil || Self.share((link, keys)) < Self.rareShare)
      return keys.count <= Self.fewRows || source.isSelective || isRare ? (link, keys) : nil
    }
    func order(_ keys: Keys) -> (Int, Double) {
      let work = narrowing.estimate == nil ? Double(keys.keys.count) : Self.share(keys) * keys.link.access.cost
      return (keys.link.access <= .indexed ? 0 : 1, work)
    }
    var (sizeBytes, columns) = (0, Set<String>())
    return known.sorted { order($0) < order($1) }.filter { link, keys in
      let isDivided = columns.isEmpty && isBatched(input, [(link, keys)])
      let bytes = isDivided ? KeyBatches.maximumBytes : keys.sizeBytes * copies(link, input)
      guard isDivided || keys.isComplete, sizeBytes + bytes <= KeySet.maximumBytes, columns.insert(link.sql).inserted
      else { return false }
      sizeBytes += bytes
      return true
    }
  }

  /// How many fragments get each key.
  private func copies(_ link: Narrowing.Link, _ input: Int) -> Int {
    link.isRouted ? 1 : inputs[input].fragments?.count ?? 0
  }

  /// Whether the first of these keys go in batches.
  private func isBatched(_ input: Int, _ usable: [Keys]) -> Bool {
    guard let (link, keys) = usable.first, inputs[input].narrowing.prefix == nil || prefixRows == nil
    else { return false }
    let copies = copies(link, input)
    return (!keys.isComplete || keys.sizeBytes * copies > KeySet.maximumBytes || min(leastBatches, keys.count) > 1)
      && keys.count <= batchedCount(link, of: input) && !keys.hasOverlongKey
  }

  // MARK: Asking

  /// Whether SQLite may use an index for each of the links. It would take any keys for better than other conditions, and it
  /// searches an index once for each combination of keys.
  private func searched(_ usable: [Keys], _ narrowing: Narrowing) -> [Bool] {
    guard let best = usable.first, best.link.access <= .indexed,
      narrowing.filter == nil || states[best.link.source].isSelective || narrowing.estimate != nil,
      narrowing.estimate == nil || best.keys.count <= 100 || Self.share(best) * best.link.access.cost <= 1.5
    else { return usable.map { _ in false } }
    // A search for most values would sort the table for its prefix.
    if hasWidened, narrowing.prefix != nil, Self.share(best) >= 0.5, !states[best.link.source].isSelective {
      return usable.map { _ in false }
    }
    var searches = best.keys.count
    return [true]
      + usable.dropFirst().map { link, keys in
        guard link.access == .following, searches * keys.count <= 5 * Self.fewRows else { return false }
        searches *= keys.count
        return true
      }
  }

  private mutating func begin(_ input: Int, isTrial: Bool) -> [Fragment] {
    let (narrowing, usable) = (inputs[input].narrowing, usableLinks(input))
    var state = State(linksWhenLarge: usable.count, used: usable)
    state.isSelective = isSelective(input, usable)
    state.dependsOnPrefix = usable.contains { states[$0.link.source].dependsOnPrefix }
    // After `widen`, inputs are fetched again.
    state.keys = emptyKeys(of: input, for: inputs.indices.filter { !states[$0].isFetched || prefixRows != nil })
    if isBatched(input, usable), let (link, keys) = usable.first {
      let count = min(KeySet.maximumCount, (keys.count + leastBatches - 1) / leastBatches)
      batches.append(
        KeyBatches(for: input, link, source: inputs[link.source], count: count, copies: copies(link, input)))
      states[input] = state
      return []
    }
    var (tail, ordered) = ("", [SQLTemplate.Part]?.none)
    if let prefix = narrowing.prefix, let prefixRows {
      (state.extent, tail) = (.prefix(prefixRows), prefix.sql)
      if usable.isEmpty { ordered = inputs[input].origin?.template.partsOfPrefix }
    } else if isTrial {
      let expected = estimate(input).map { Int(min($0.rows, Double(KeySet.maximumCount))) * Self.growth } ?? 0
      let rows = max(Self.fewRows, min(expected, Int(min(prefixCost ?? .infinity, Double(2 * KeySet.maximumCount)))))
      state.extent = .trial(max(rows / max(1, inputs[input].fragments?.count ?? 0), 50) + 1)
    }
    let fragments = narrowed(inputs[input], by: usable, searched: searched(usable, narrowing))
    states[input] = state
    switch state.extent {
    case .whole: return fragments
    case .trial(let rows), .prefix(let rows):
      return fragments.map { given in
        var fragment = given
        fragment.parameters.append(.constant(.integer(Int64(rows))))
        fragment.sql = ordered.map { SQLTemplate.sql($0, fragment.tablets) } ?? fragment.sql + tail
        fragment.sql += " LIMIT ?\(fragment.parameters.count)"
        return fragment
      }
    }
  }

  /// The next fetches for these keys, which are rows of `batches.sql`; nil if all are sent. All earlier fetches must be answered.
  package mutating func fetches(taking keys: inout ArraySlice<StoredValue>, of batches: KeyBatches) -> [Fetch]? {
    let input = batches.input
    var unsent = states[input].unsent ?? []
    if unsent.isEmpty {
      guard !keys.isEmpty else { return nil }
      states[input].used[0].keys = batches.take(from: &keys)
      var used = states[input].used
      // A long key leaves no room for those of other links.
      if used[0].keys.sizeBytes > KeyBatches.maximumBytes { used = [used[0]] }
      unsent = narrowed(inputs[input], by: used, searched: used.indices.map { $0 == 0 })[...]
    }
    let fragments = unsent.prefix(batches.fragmentsAtOnce(for: states[input].used[0].keys))
    states[input].unsent = unsent.dropFirst(fragments.count)
    round.insert(contentsOf: fragments.map { _ in (input, 0) }, at: 0)
    return fragments.map { Fetch(input: input, fragment: $0) }
  }

  /// The fragments whose tablets can have keys of each link, with these as conditions.
  private func narrowed(_ input: BoundInput, by usable: [Keys], searched: [Bool]) -> [Fragment] {
    guard !usable.isEmpty, let origin = input.origin else { return input.fragments ?? [] }
    let lists = usable.map { $0.link.lists(of: $0.keys) }
    return (input.fragments ?? []).compactMap { given in
      var (fragment, conditions) = (given, [String]())
      for (place, (link, _)) in usable.enumerated() {
        guard let list = lists[place](fragment) else { return nil }
        fragment.parameters.append(.constant(.text(list)))
        conditions.append(link.condition(parameter: fragment.parameters.count, isSearched: searched[place]))
      }
      fragment.sql = origin.template.sql(fragment.tablets, keys: conditions)
      return fragment
    }
  }

  /// For each input of the round that has any: the questions to global indexes that may spare some of its fetches.
  package func probes(for fetches: [Fetch]) -> [(input: Int, probes: [EntryProbe])] {
    inputs.indices.compactMap { input in
      guard !inputs[input].entrySources.isEmpty, let values = inputs[input].origin?.values else { return nil }
      let tablets = fetches.filter { $0.input == input }.flatMap(\.fragment.tablets)
      guard !tablets.isEmpty else { return nil }
      var probes = inputs[input].searches.compactMap { $0.probe(values, among: tablets) }
      for (link, keys) in states[input].used where probes.isEmpty {
        probes = link.searches.compactMap { $0.probe(keys, of: link, values, among: tablets) }
      }
      return probes.isEmpty ? nil : (input, probes)
    }
  }

  /// Takes an input's fetches from these pieces out of the round, before it is sent.
  package mutating func skip(_ pieces: Set<TabletID>, of input: Int, in fetches: inout [Fetch]) {
    for place in fetches.indices.reversed()
    where fetches[place].input == input && fetches[place].fragment.uses(anyOf: pieces) {
      fetches.remove(at: place)
      round.remove(at: place)
    }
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
    let sorted = rows.sorted { order.isOrderedBefore($0, $1, by: languages) }
    return Rows(input: input, count: count, values: sorted.prefix(count).flatMap(RowCodec.encode))
  }

  package mutating func noteKeys(of rows: Rows) throws(SQLError) {
    loadedRows += rows.count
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
  /// Whether each key goes to one partition only.
  fileprivate var isRouted: Bool {
    guard let (tree, column) = partitioning else { return false }
    return tree.root.keyColumns == [column] && tree.root.children.allSatisfy { $0.node.leaf != nil }
  }

  /// The keys for a fragment, as JSON; nil if its tablets can have none.
  fileprivate func lists(of keys: KeySet) -> (Fragment) -> String? {
    guard keys.count > 0 else { return { _ in nil } }
    var lists: [TabletID: String] = [:]
    if let (tree, _) = partitioning, isRouted {
      for (child, part) in keys.split(by: { tree.root.child(forKey: [$0]) }) {
        if let leaf = tree.root.children[child].node.leaf { lists[tree.leaves[leaf].tabletID] = part.json }
      }
    } else if let (tree, column) = partitioning, keys.count <= FetchSchedule.fewRows {
      let condition = KeyRanges.Condition(column: column, test: .among(keys.values.map { .constant($0) }))
      let json = keys.json
      for leaf in PartitionPruning(tree: tree, ranges: KeyRanges(alternatives: [[condition]])).leaves(parameters: []) {
        lists[tree.leaves[leaf].tabletID] = json
      }
    } else {
      return { [json = keys.json] _ in json }
    }
    return { fragment in fragment.tablets.lazy.compactMap { lists[$0.tabletID] }.first }
  }

  /// - Parameter isSearched: whether SQLite may use an index for it.
  func condition(parameter: Int, isSearched: Bool) -> String {
    var keys = "\(KeySet.keyText(type)) FROM json_each(?\(parameter))"
    if convertsKeys {
      // '07' is not the text of 7, and two batches must not find the same row.
      let key = "CAST(value AS \(type.sqliteColumnType))"
      keys = "\(key) FROM json_each(?\(parameter)) WHERE CAST(\(key) AS TEXT) = CAST(value AS TEXT)"
    }
    return "\(isSearched ? "" : "+")\(sql) IN (SELECT \(keys))"
  }
}
