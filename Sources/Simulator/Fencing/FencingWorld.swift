import Coordination
import Metadata

/// A run of the profile `fencing`: compute loops, shards and a metadata log around the real types of docs/design/fencing.md.
///
/// Each `Model…` type follows the shell that it is named after, with a callback where that one suspends. The world owns all
/// processes, dead ones too, until the run ends.
final class FencingWorld {
  let options: RunOptions
  let mutants: FencingMutants
  /// In microseconds.
  private(set) var now: UInt64 = 0
  var result = RunResult()
  var chance: Chance
  var loops: [ModelLoop] = []
  var processes: [ModelProcess] = []
  private(set) var shards: [ModelShard] = []
  private(set) lazy var log = ModelLog(self)
  private(set) lazy var faults = FencingFaults(self)
  private(set) lazy var checker = FencingChecker(self)

  private var queue = EventQueue()
  private var steps: [(process: ModelProcess?, body: () -> Void)?] = []
  private var freeSteps: [Int] = []
  private var hash = TraceHash()
  private var lastNumber: UInt64 = 0

  init(_ options: RunOptions) {
    self.options = options
    mutants = options.mutant?.fencingMutants ?? []
    chance = Chance(seed: options.seed, purpose: 4)
  }

  func run() -> RunResult {
    let nodes = 1...(2 + chance.below(3))
    shards = (0..<2).map { ModelShard($0, firstMachine: nodes.upperBound + 1 + 2 * $0, self) }
    log.createCluster(computeMachines: nodes)
    loops = nodes.map { ModelLoop(machine: $0, self) }
    faults.begin()
    let end = options.seconds * 1_000_000
    while result.violations.isEmpty || !options.stopsAtViolation, let event = queue.popNext(), event.time <= end {
      now = event.time
      result.events += 1
      hash.mix(event.time << 8 ^ UInt64(event.target))
      guard let (process, body) = steps[Int(event.value)].take() else { continue }
      freeSteps.append(Int(event.value))
      if let process { process.run(body) } else { body() }
    }
    (result.microseconds, result.traceHash) = (result.violations.isEmpty ? end : now, hash.value)
    steps = []
    for process in processes { process.kill() }
    return result
  }

  /// A step of a process waits while that is paused, and is dropped if it has died.
  func schedule(at time: UInt64, on process: ModelProcess? = nil, _ body: @escaping () -> Void) {
    let slot = freeSteps.popLast() ?? steps.count
    if slot == steps.count { steps.append(nil) }
    steps[slot] = (process, body)
    queue.add(Event(time: max(time, now), kind: .step, target: process?.machine ?? 0, value: slot))
  }

  func time(inMilliseconds milliseconds: UInt64) -> UInt64 { now + milliseconds * 1000 }

  /// Unique in the run.
  func nextNumber() -> UInt64 {
    lastNumber += 1
    return lastNumber
  }

  func oneIn(_ count: Int) -> Bool { chance.below(count) == 0 }

  func pick<Element>(_ elements: [Element]) -> Element { elements[chance.below(elements.count)] }

  func has(_ mutant: Mutant) -> Bool { options.mutant == mutant }

  func violated(_ invariant: String, _ text: String) {
    guard result.violations.count < 20 else { return }
    let violation = Violation(time: now, invariant: invariant, text: text)
    result.violations.append(violation)
    options.trace?("VIOLATION \(violation)")
  }

  func tell(_ text: @autoclosure () -> String) {
    options.trace?("\(now / 1_000_000).\(String(1_000_000 + now % 1_000_000).dropFirst()) \(text())")
  }
}
