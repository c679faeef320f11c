import Metadata
import MetadataDecisions

/// The metadata log as one process that never loses a record. The decisions and images are real.
final class ModelLog: ModelProcess {
  /// A request with an id: if it is repeated, it gets its first result.
  final class Append {
    let request: AppendRequest
    var onRecorded: () -> Void = {}
    fileprivate var result: Answer?

    init(_ commands: [Command], epoch: UInt64 = 0) {
      request = AppendRequest(principal: "root", loopEpoch: epoch, commands: commands)
    }
  }

  enum Answer {
    case recorded(index: UInt64)
    case refused
  }

  /// By index.
  private(set) var images = [Image()]
  private(set) var epochs = EpochTable()
  var lastIndex: UInt64 { UInt64(images.count - 1) }

  init(_ world: FencingWorld) { super.init(machine: 0, world) }

  func createCluster(computeMachines: ClosedRange<Int>) {
    let id = ClusterID(rawValue: [UInt8](repeating: 7, count: 16))
    var commands = [Command.createCluster(ClusterDraft(id: id, name: "simulated", roleName: "root", roleVerifier: nil))]
    for machine in Array(computeMachines) + world.shards.flatMap(\.replicas).map(\.machine) {
      let node = NodeDefinition(
        id: NodeID(rawValue: UInt64(machine)), role: computeMachines.contains(machine) ? .compute : .storage,
        name: "n\(machine)", host: "h", port: machine)
      commands.append(.registerNode(node))
    }
    commands += world.shards.map { .createShard(ShardDraft(replicas: $0.replicas.map(\.nodeID))) }
    for command in commands {
      if case .refused = record(Append([command])) { world.violated("liveness", "the log refuses \(command)") }
    }
  }

  @discardableResult
  func record(_ append: Append) -> Answer {
    if let result = append.result { return result }
    var next = images[images.count - 1]
    guard case .success(let events) = decide(append.request, next) else { return .refused }
    guard !events.isEmpty else { return .recorded(index: lastIndex) }
    next.index += 1
    for event in events {
      next.apply(event, at: next.index)
      world.tell("record \(next.index): \(event)")
      if case .node(.epochFenced) = event { world.result.fencing.fences += 1 }
    }
    images.append(next)
    epochs = next.epochs
    world.result.appends += 1
    append.result = .recorded(index: lastIndex)
    append.onRecorded()
    for process in world.processes where process.isAlive && process !== self {
      world.faults.transmit(from: self, to: process, mayDuplicate: false) { process.readFeed() }
    }
    return .recorded(index: lastIndex)
  }
}

// What `MetadataClient` does.
extension ModelProcess {
  var nodeID: NodeID { NodeID(rawValue: UInt64(machine)) }

  /// Answers once the local image has the record. nil: the outcome is unknown.
  func append(_ request: ModelLog.Append, until deadline: UInt64, then: @escaping (ModelLog.Answer?) -> Void) {
    guard world.now < deadline else { return then(nil) }
    let log = world.log
    call(log, serve: { $0(log.record(request)) }) { [self] (answer: ModelLog.Answer?) in
      switch answer {
      case nil: append(request, until: deadline, then: then)
      case .refused: then(.refused)
      case .recorded(let index):
        follow(to: index, until: max(deadline, world.time(inMilliseconds: 5000))) { then($0 ? answer : nil) }
      }
    }
  }

  /// Whether the local image has all that the log had at the call, within a second.
  func catchUp(then: @escaping (Bool) -> Void) {
    let (log, deadline) = (world.log, world.time(inMilliseconds: 1000))
    call(log, timeoutMilliseconds: 1000, serve: { $0(log.lastIndex) }) { [self] (index: UInt64?) in
      if let index { follow(to: index, until: deadline, then: then) } else { then(false) }
    }
  }
}
