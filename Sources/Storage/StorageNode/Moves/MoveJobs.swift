import EventLoop
import Metadata

/// The result of a step.
struct MoveStepResult: Equatable, Sendable {
  var shardIndex: UInt64 = 0
  var sourceIndex: UInt64 = 0
  var lengthBytes: UInt64 = 0
  var checksum: [UInt8] = []
  var rows: UInt64 = 0
  /// Index of the shard's own log, if the tablet follows another shard.
  var followerIndex: UInt64 = 0
  var logFrom: UInt64 = 0
  var nodeID: NodeID?
}

/// The progress of a step.
@LoopActor
final class MoveProgress {
  var bytes: UInt64 = 0
  /// 0: unknown.
  var totalBytes: UInt64 = 0
  var rows: UInt64 = 0
}

/// The running steps of moves at a node. A repeated request returns the progress of the running step instead of
/// starting it again. The result is returned once.
@LoopActor
final class MoveJobs {
  struct Key: Hashable {
    var migrationID: MigrationID
    var attempt: UInt32
    /// The step with its arguments.
    var step: String
  }
  final class Job {
    let progress = MoveProgress()
    fileprivate var result: Result<MoveStepResult, MoveFailure>?
    fileprivate let ended = WakeUp()
  }

  private var jobs: [Key: Job] = [:]

  var count: Int { jobs.values.count { $0.result == nil } }

  /// Starts the step unless it is running, and waits a while for its result; nil: it is still running.
  func run(
    _ key: Key, waitMilliseconds: Int,
    _ body: @escaping @LoopActor (MoveProgress) async throws -> MoveStepResult
  ) async -> (result: Result<MoveStepResult, MoveFailure>?, progress: MoveProgress) {
    let job: Job
    if let known = jobs[key] {
      job = known
    } else {
      job = Job()
      jobs[key] = job
      LoopActor.start {
        do { job.result = .success(try await body(job.progress)) } catch { job.result = .failure(MoveFailure(error)) }
        job.ended.wake()
      }
    }
    if job.result == nil { await job.ended.wait(milliseconds: waitMilliseconds) }
    if job.result != nil, jobs[key] === job { jobs[key] = nil }
    return (job.result, job.progress)
  }

  /// Drops results that nobody has asked for.
  func forget(except open: (MigrationID) -> Bool) {
    jobs = jobs.filter { $0.value.result == nil || open($0.key.migrationID) }
  }
}
