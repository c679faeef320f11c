/// Assigns the text of a match to the parts of the expression. Each part takes the longest or the shortest text that lets the
/// rest match. As in PostgreSQL, a part that has matched a text is not tried with other groups for the same text.
struct RegexDissector {
  /// The whole match, then the groups.
  typealias Groups = [Range<Int>?]

  private static let maximumSteps = 100_000_000

  private let root: RegexPart
  private let text: RegexText
  private let groupCount: Int
  private var steps = 0

  init(_ root: RegexPart, _ text: RegexText, groupCount: Int) {
    (self.root, self.text, self.groupCount) = (root, text, groupCount)
  }

  /// The leftmost match at or after a position.
  mutating func find(from position: Int) throws(SQLError) -> Groups? {
    var (search, position) = (RegexSimulator(root.program, text, capturing: true), position)
    while position <= text.count, let likely = search.find(from: position, anchored: false)?[0] {
      if let groups = try match(likely) { return groups }
      let start = likely.lowerBound
      for end in try ends(of: root, in: start..<text.count) where end != likely.upperBound {
        if let groups = try match(start..<end) { return groups }
      }
      position = start + 1
    }
    return nil
  }

  private mutating func match(_ range: Range<Int>) throws(SQLError) -> Groups? {
    try dissect(root, range, [range] + Groups(repeating: nil, count: groupCount))
  }

  /// Where a part may end that starts with the range, the preferred position first.
  private mutating func ends(of part: RegexPart, in range: Range<Int>) throws(SQLError) -> [Int] {
    var (simulator, ends) = (RegexSimulator(part.program, text, capturing: false), [Int]())
    _ = simulator.hasMatch(in: range) {
      ends.append($0)
      return false
    }
    steps += 1 + ends.count
    guard steps < Self.maximumSteps else {
      throw SQLError(.programLimitExceeded, "regular expression failed: too many steps")
    }
    return Interruption.isRequested ? [] : part.prefersLongest ? ends.reversed() : ends
  }

  private mutating func mayMatch(_ part: RegexPart, _ range: Range<Int>) throws(SQLError) -> Bool {
    if case .backReference = part.kind { return true }
    return try ends(of: part, in: range).contains(range.upperBound)
  }

  /// The groups with those of a part that `mayMatch` the range; nil if a back reference fails.
  private mutating func dissect(_ part: RegexPart, _ range: Range<Int>, _ groups: Groups) throws(SQLError) -> Groups? {
    switch part.kind {
    case .plain: return groups
    case .group(let inner, let number):
      var groups = try dissect(inner, range, groups)
      groups?[number] = range
      return groups
    case .sequence(let head, let tail):
      for middle in try ends(of: head, in: range) where try mayMatch(tail, middle..<range.upperBound) {
        guard let first = try dissect(head, range.lowerBound..<middle, groups) else { continue }
        if let all = try dissect(tail, middle..<range.upperBound, first) { return all }
      }
      return nil
    case .alternatives(let branches):
      for branch in branches where try mayMatch(branch, range) {
        if let all = try dissect(branch, range, groups) { return all }
      }
      return nil
    case .repetition(let inner, let counts):
      let mayBeSkipped = range.isEmpty && counts.contains(0)
      if mayBeSkipped, !inner.prefersLongest { return groups }
      return try rounds(of: inner, counts, range, groups) ?? (mayBeSkipped ? groups : nil)
    case .backReference(let number, let counts):
      return groups[number].map { repeats($0, counts, in: range) } == true ? groups : nil
    }
  }

  /// Divides the range into rounds. A round is empty only if the least number of rounds requires it.
  private mutating func rounds(of part: RegexPart, _ counts: ClosedRange<Int>, _ range: Range<Int>, _ groups: Groups)
    throws(SQLError) -> Groups?
  {
    let (minimum, last) = (max(1, counts.lowerBound), range.upperBound)
    var pending = try ends(of: part, in: range).reversed().map { (round: 1, range: range.lowerBound..<$0) }
    var visited: Set<[Int]> = []
    while let (round, range) = pending.popLast() {
      let end = range.upperBound
      let isAllowed =
        end == last ? round >= minimum : round < counts.upperBound && (!range.isEmpty || minimum - round >= last - end)
      guard isAllowed, let all = try dissect(part, range, groups) else { continue }
      if end == last { return all }
      guard visited.insert([end, counts.upperBound == .max ? min(round, minimum) : round]).inserted else { continue }
      pending += try ends(of: part, in: end..<last).reversed().map { (round + 1, end..<$0) }
    }
    return nil
  }

  private func repeats(_ group: Range<Int>, _ counts: ClosedRange<Int>, in range: Range<Int>) -> Bool {
    guard !group.isEmpty else { return range.isEmpty }
    return range.count.isMultiple(of: group.count) && counts.contains(range.count / group.count)
      && range.allSatisfy {
        let wanted = text.scalars[group.lowerBound + ($0 - range.lowerBound) % group.count]
        return text.has(.scalar(wanted), at: $0, ignoresCase: root.program.ignoresCase)
      }
  }
}
