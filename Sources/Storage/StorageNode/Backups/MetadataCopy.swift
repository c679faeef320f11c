import EventLoop
import Logging
import Metadata
import MetadataClient
import ProtocolStorage
import RPC
import StorageWire
import Synchronization

/// Keeps the metadata that a storage node has received on its disk. A backup lacks the tables, routes and definitions under which the
/// newest rows were written; if all meta nodes are lost, `kunlog meta rebuild` takes them from here. The node itself never uses it.
@LoopActor
package final class MetadataCopy {
  /// Records of outcomes are collected for this long. All others are written at once, as are summaries, which are batches already.
  private static let outcomeMilliseconds = 100
  private static let syncMilliseconds = 1000

  private let client: MetadataClient
  private let file: MetadataCopyFile
  private let worker = WorkerThread(name: "metadata")
  private let logger = Logger(label: "storage")
  /// nil: the image has jumped, so the file must be written anew.
  private var pending: [MetadataCopyFile.Step]?
  private var isStarted = false
  /// The worker wakes the loop after a write only if more has arrived meanwhile, or after a failure.
  private nonisolated let progress = Mutex((isWriting: false, isAwaited: false))
  private var hasFailed = false
  private var timer: LoopTimer?
  private var syncTimer: LoopTimer?

  /// Call it before the client and the server start.
  package init(of client: MetadataClient, _ configuration: StorageNodeConfiguration, server: RPCServer) {
    self.client = client
    file = MetadataCopyFile(path: configuration.dataDirectory + "/metadata-copy")
    client.observe { [weak self] in self?.changed($0) }
    server.handleStream(BackupMethods.readMetadata) { [self] request, writer, _ in
      guard Array(request.clusterID) == configuration.clusterID.rawValue else {
        throw RPCError(.failedPrecondition, "this node belongs to another cluster")
      }
      await flush()
      for part in try await worker.run({ [file] in file.parts() }) { try await writer.send(part) }
    }
  }

  private func changed(_ change: MetadataClient.Change) {
    let step: MetadataCopyFile.Step? = change.record.map { .record($0) } ?? change.summary.map { .summary($0) }
    if let step { pending?.append(step) } else { pending = nil }
    guard change.record?.isOnlyOutcomes == true || hasFailed else {
      write()
      return
    }
    guard timer?.isActive != true else { return }
    timer = LoopTimer(afterMilliseconds: hasFailed ? Self.syncMilliseconds : Self.outcomeMilliseconds) { [weak self] in
      self?.write()
    }
  }

  /// The node may write to its directory from now on.
  package func start() {
    isStarted = true
    write()
  }

  /// Returns once all that has arrived is on the disk.
  package func flush() async {
    while !write() { try? await loopSleep(milliseconds: 1) }
    try? await worker.run { [file] in file.sync() }
  }

  /// False: the worker is busy, and gets the rest afterwards.
  @discardableResult
  private func write() -> Bool {
    guard isStarted, client.image.index > 0, pending?.isEmpty != true else { return true }
    let isBusy = progress.withLock {
      $0 = (isWriting: true, isAwaited: $0.isWriting)
      return $0.isAwaited
    }
    guard !isBusy else { return false }
    let (steps, image) = (exchange(&pending, with: []), client.image)
    worker.post { [self, file, hasFailed] in
      do { try file.add(steps, leadingTo: image) } catch { return LoopActor.post { self.written(failure: error) } }
      let tells = progress.withLock {
        $0.isWriting = $0.isAwaited || hasFailed
        return $0.isWriting
      }
      if tells { LoopActor.post { self.written(failure: nil) } }
    }
    if syncTimer?.isActive != true {
      syncTimer = LoopTimer(afterMilliseconds: Self.syncMilliseconds) { [worker, file] in worker.post { file.sync() } }
    }
    return true
  }

  private func written(failure: (any Error)?) {
    progress.withLock { $0.isWriting = false }
    if let failure, !hasFailed { logger.warning("cannot keep a copy of the metadata: \(failure)") }
    hasFailed = failure != nil
    if hasFailed { pending = nil } else { write() }
  }
}
