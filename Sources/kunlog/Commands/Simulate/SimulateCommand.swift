import ArgumentParser
import Foundation
import Simulator

/// `kunlog simulate`: runs the metadata group in a simulated world determined by a seed.
struct SimulateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "simulate",
    abstract: "Simulate the meta nodes with injected faults, and check their invariants.",
    discussion: """
      The real consensus, log format and state machine run on a simulated clock, network and disk. Everything follows \
      from the seed: the same command gives the same run. The exit status is 1 if an invariant is violated, or a \
      deliberate bug (--mutant) is not detected.
      """)

  @Option(help: "The first seed.")
  var seed: UInt64 = 1
  @Option(help: "How many seeds, one after another.")
  var seeds: UInt64 = 1
  @Option(
    help:
      "The fault profile: \(Profile.allCases.map(\.rawValue).joined(separator: ", ")) (default: each in turn)."
  )
  var profile: Profile?
  @Option(help: "Simulated hours for each seed (default: 1, or ten minutes with --profile fencing or indexes).")
  var hours: Double?
  @Option(help: "Simulated seconds for each seed; overrides --hours.")
  var seconds: UInt64?
  @Option(help: "Seconds for one cycle: a period with faults, and a period without.")
  var cycleSeconds: UInt64?
  @Option(help: "Kinds of fault that are left out, separated by commas.")
  var without: FaultList?
  @Option(help: "How many clients.")
  var clients: Int?
  @Option(name: .customLong("faults"), help: "Inject at most this many faults, not counting faults of single messages.")
  var maximumFaults: Int?
  @Option(help: "Enable this deliberate bug in the code under test.")
  var mutant: Mutant?
  @Flag(help: "Enable each deliberate bug in turn (or only --mutant), and search for a seed that exposes it.")
  var mutants = false
  @Option(help: "How many simulations run in parallel.")
  var jobs = max(1, ProcessInfo.processInfo.activeProcessorCount)
  @Flag(help: "One JSON document per line; the last one sums up.")
  var json = false
  @Flag(help: "Tell what happens, line by line.")
  var trace = false
  @Flag(inversion: .prefixedNo, help: "Reduce the first failing run to a minimal one.")
  var shrink = true

  func validate() throws {
    let hours = hours ?? 1
    guard seeds > 0, jobs > 0, hours > 0, hours <= 10_000, (seconds ?? 1) > 0, (cycleSeconds ?? 60) >= 10 else {
      throw ValidationError("--seeds, --jobs, --hours and --seconds must be above 0, --cycle-seconds at least 10")
    }
    guard (1...14).contains(clients ?? 1) else { throw ValidationError("--clients must be between 1 and 14") }
    guard !trace || (seeds == 1 && !mutants) else { throw ValidationError("--trace requires a single seed") }
  }

  func run() async throws {
    let isGood =
      mutants
      ? await MutantReport(mutants: mutant.map { [$0] } ?? Mutant.allCases, json: json, jobs: jobs).run()
      : await runSeeds()
    if !isGood { throw ExitCode(1) }
  }

  private func options(_ seed: UInt64) -> RunOptions {
    var options = RunOptions(seed: seed, profile: profile ?? .rotating(seed))
    options.seconds = seconds ?? hours.map { UInt64(max(1, ($0 * 3_600).rounded())) } ?? options.seconds
    options.cycleSeconds = cycleSeconds
    options.without = without?.kinds ?? []
    options.clients = clients
    options.maximumFaults = maximumFaults ?? .max
    options.mutant = mutant
    if trace { options.trace = { print($0) } }
    return options
  }

  private func runSeeds() async -> Bool {
    var report = SeedReport(json: json)
    let last = seed + seeds - 1
    report.begin()
    await inOrder(seed...last, jobs: jobs) { seed in
      let options = options(seed)
      let start = processorSeconds()
      return SeedReport.Run(options: options, result: options.run(), seconds: processorSeconds() - start)
    } then: { run in
      report.add(run)
    }
    if let failed = report.firstFailure, let violation = failed.result.violations.first, shrink {
      var shrinker = Shrinker(failed.options, failsWith: violation)
      shrinker.shrink()
      report.addShrunk(shrinker)
    }
    report.end()
    return report.firstFailure == nil
  }
}

/// Fault kinds in an option, comma-separated.
struct FaultList: ExpressibleByArgument {
  var kinds: FaultKinds

  init?(argument: String) {
    var kinds: FaultKinds = []
    for name in argument.split(separator: ",") {
      guard let kind = FaultKind.allCases.first(where: { $0.name == name }) else { return nil }
      kinds.insert(FaultKinds(kind))
    }
    self.kinds = kinds
  }

  static var allValueStrings: [String] { FaultKind.allCases.map(\.name) }
}

extension Profile: ExpressibleByArgument {}
extension Mutant: ExpressibleByArgument {}

/// Processes each element, several concurrently, and passes on the results in order.
func inOrder<Numbers: Collection, Result: Sendable>(
  _ numbers: Numbers, jobs: Int, _ work: @escaping @Sendable (Numbers.Element) -> Result, then: (Result) -> Void
) async where Numbers.Element: Sendable {
  await withTaskGroup(of: (Int, Result).self) { group in
    var rest = Array(numbers).enumerated().makeIterator()
    var waiting: [Int: Result] = [:]
    var next = 0
    func start() {
      guard let (position, number) = rest.next() else { return }
      group.addTask { (position, work(number)) }
    }
    for _ in 0..<jobs { start() }
    while let (position, result) = await group.next() {
      waiting[position] = result
      start()
      while let result = waiting.removeValue(forKey: next) {
        next += 1
        then(result)
      }
    }
  }
}

/// Processor time used by this thread, in seconds.
func processorSeconds() -> Double {
  var time = timespec()
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
  return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
}
