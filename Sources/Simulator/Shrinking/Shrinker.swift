/// Reduces a failing run while it fails in the same way: shorter, with fewer kinds of fault, clients and faults (after
/// Zeller and Hildebrandt's delta debugging, 2002, one dimension after the other).
package struct Shrinker {
  /// The smallest failing run so far.
  package private(set) var options: RunOptions
  /// Its violation.
  package private(set) var violation: Violation
  /// The number of runs done.
  package private(set) var runs = 0
  private let maximumRuns: Int

  /// - Parameters:
  ///   - options: a failing run.
  ///   - violation: its first violation.
  ///   - maximumRuns: limits the work.
  package init(_ options: RunOptions, failsWith violation: Violation, maximumRuns: Int = 200) {
    self.options = options
    self.options.trace = nil
    self.options.stopsAtViolation = true
    // Fix the phases, which must not change when the run gets shorter.
    self.options.cycleSeconds = options.effectiveCycleSeconds
    self.violation = violation
    self.maximumRuns = maximumRuns
  }

  /// Shrinks as far as possible.
  package mutating func shrink() {
    shorten()
    removeKinds()
    reduceClients()
    reduceFaults()
    removeKinds()
    shorten()
  }

  private mutating func shorten() {
    let needed = violation.time / 1_000_000 + 1
    if needed < options.seconds { attempt { $0.seconds = needed } }
  }

  private mutating func removeKinds() {
    // Half of them at once first, then one by one.
    let all = options.profile.kinds.subtracting(options.without).kinds
    for half in [Array(all.prefix(all.count / 2)), Array(all.suffix(all.count - all.count / 2))] {
      attempt { $0.without.formUnion(FaultKinds(half)) }
    }
    for kind in all where !options.without.contains(FaultKinds(kind)) {
      attempt { $0.without.insert(FaultKinds(kind)) }
      shorten()
    }
  }

  private mutating func reduceClients() {
    for count in [1, 2, 3] where count < options.clients ?? .max {
      if attempt({ $0.clients = count }) { break }
    }
    shorten()
  }

  private mutating func reduceFaults() {
    var low = 0
    var high = min(options.maximumFaults, 4_096)
    while low < high {
      let middle = (low + high) / 2
      if attempt({ $0.maximumFaults = middle }) { high = middle } else { low = middle + 1 }
    }
    shorten()
  }

  /// Keeps a change if the run still fails in the same way.
  @discardableResult
  private mutating func attempt(_ change: (inout RunOptions) -> Void) -> Bool {
    guard runs < maximumRuns else { return false }
    var candidate = options
    change(&candidate)
    runs += 1
    let result = candidate.run()
    guard let found = result.violations.first, found.invariant == violation.invariant else { return false }
    options = candidate
    violation = found
    return true
  }
}

extension RunOptions {
  /// The arguments of `kunlog simulate` that reproduce this run.
  package var arguments: String {
    var words = ["--seed \(seed)", "--profile \(profile.rawValue)", "--seconds \(seconds)"]
    if let cycleSeconds { words.append("--cycle-seconds \(cycleSeconds)") }
    if !without.isEmpty { words.append("--without " + without.kinds.map(\.name).joined(separator: ",")) }
    if let clients { words.append("--clients \(clients)") }
    if maximumFaults != .max { words.append("--faults \(maximumFaults)") }
    if let mutant { words.append("--mutant \(mutant.rawValue)") }
    return words.joined(separator: " ")
  }
}
