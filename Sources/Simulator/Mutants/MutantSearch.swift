/// Searches for the first seed that exposes a bug, over the profiles in which it is likely to show.
package struct MutantSearch: Sendable {
  /// The result for one mutant.
  package struct Row: Sendable {
    /// The mutant.
    package var mutant: Mutant
    /// The run that exposed it; nil: none.
    package var options: RunOptions?
    /// The violation.
    package var violation: Violation?
    /// Events of all runs so far.
    package var events: UInt64 = 0
    /// Whether the same run passes without the bug.
    package var isCleanWithout = true
  }

  /// The maximum number of seeds to try.
  package var maximumSeeds: UInt64 = 300
  /// Virtual time of each run, in seconds.
  package var seconds: UInt64 = 1_800

  /// The defaults.
  package init() {}

  /// Runs seeds from 1 on until the bug shows.
  package func run(_ mutant: Mutant) -> Row {
    var row = Row(mutant: mutant)
    for seed in 1...maximumSeeds {
      var options = RunOptions(seed: seed, profile: mutant.profiles[Int(seed) % mutant.profiles.count])
      options.seconds = seconds
      options.mutant = mutant
      let result = options.run()
      row.events += result.events
      guard let violation = result.violations.first else { continue }
      row.options = options
      row.violation = violation
      options.mutant = nil
      row.isCleanWithout = options.run().violations.isEmpty
      break
    }
    return row
  }
}
