import Coordination

/// `StorageClient`: finds the leaders of shards.
final class ModelStorageClient {
  static let patienceMilliseconds: UInt64 = 15_000

  private unowned let loop: ModelLoop
  var slots = CommitSlots()
  /// The commits whose outcomes it does not know, counted apart from `slots` for the checker.
  var openCommits = 0
  /// By shard: the replica that it takes for the leader.
  private var leaderPlaces = [0, 0]

  init(_ loop: ModelLoop) { self.loop = loop }

  func leader(of shard: ModelShard) -> ModelReplica { shard.replicas[leaderPlaces[shard.number]] }

  func lost(_ replica: ModelReplica, _ shard: ModelShard) {
    if leader(of: shard).machine == replica.machine { leaderPlaces[shard.number] ^= 1 }
  }

  /// Repeats a request until a leader answers; nil after the deadline, or once the scope is stopped.
  func askLeader<Answer>(
    of shard: ModelShard, until deadline: UInt64? = nil, scope: ModelScope? = nil, timeoutMilliseconds: UInt64 = 500,
    serve: @escaping (ModelReplica, @escaping (Answer?) -> Void) -> Void, then: @escaping (Answer?) -> Void
  ) {
    let deadline = deadline ?? loop.world.time(inMilliseconds: Self.patienceMilliseconds)
    func attempt(pauseMilliseconds: UInt64) {
      guard loop.world.now < deadline, scope?.isStopped != true else { return then(nil) }
      let replica = leader(of: shard)
      loop.call(replica, timeoutMilliseconds: timeoutMilliseconds, serve: { serve(replica, $0) }) {
        [self] (answer: Answer?) in
        if let answer { return then(answer) }
        lost(replica, shard)
        loop.after(milliseconds: pauseMilliseconds) { attempt(pauseMilliseconds: min(200, pauseMilliseconds * 4)) }
      }
    }
    attempt(pauseMilliseconds: 2)
  }

  /// `StorageCall`, for a request that commits nothing.
  func execute(
    on shard: ModelShard, epoch: UInt64, _ scope: ModelScope, timeoutMilliseconds: UInt64 = 500,
    serve: @escaping (ModelReplica, @escaping ModelReplica.Reply) -> Void, then: @escaping ModelReplica.Reply
  ) {
    let sender = ModelReplica.Sender(epoch: epoch, metadataIndex: loop.epochsIndex)
    scope.answer(then: then) { give in
      askLeader(of: shard, scope: scope, timeoutMilliseconds: timeoutMilliseconds) { replica, reply in
        replica.admit(sender, { reply($0 == .unproposed ? nil : $0) }) { serve(replica, reply) }
      } then: { [loop] (answer: ModelReplica.Answer?) in
        if answer == .fenced { loop.fenced(epoch) }
        give(answer)
      }
    }
  }

  /// Tells whether the shard's leader has answered, and has logged the roster if there is one.
  func fence(
    _ roster: EpochRoster?, on shard: ModelShard, from epoch: UInt64, until deadline: UInt64,
    then: @escaping (Bool) -> Void
  ) {
    askLeader(of: shard, until: deadline, serve: { $0.fence(roster, from: epoch, reply: $1) }) { [loop] answer in
      if answer == .fenced { loop.fenced(epoch) }
      then(answer != nil)
    }
  }
}
