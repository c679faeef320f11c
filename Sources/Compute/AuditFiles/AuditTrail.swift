import EventLoop
import Glibc
import Logging
import Monitoring

/// A loop's audit files: writes their lines, syncs them each second, and anchors them in the metadata log. Before the node's first line, it
/// has no file, timer or thread.
@LoopActor
package final class AuditTrail {
  /// Anchors are kept for ever. So the pause between two doubles with each anchor of a file, up to this.
  private static let longestPauseSeconds: UInt64 = 60

  private let folder: String
  private let node: String
  private let writer: String
  private let cluster: String
  private let record: @LoopActor (AuditAnchor) async throws -> Void
  /// The node's log never suppresses lines with this label.
  private let lostLog = Logger(label: "audit")
  private let log = Logger(label: "compute")
  /// The last one takes the lines.
  private var files: [AuditFile] = []
  private var worker: WorkerThread?
  private var timer: LoopTimer?
  private var isBusy = false
  private var (pauseSeconds, nextAnchor): (UInt64, UInt64) = (0, 0)
  package private(set) var writtenLines: UInt64 = 0
  package private(set) var lostLines: UInt64 = 0

  /// - Parameter writer: ends the names of the files. No other loop of the cluster has the same.
  package init(
    folder: String, node: String, writer: String, cluster: String,
    record: @escaping @LoopActor (AuditAnchor) async throws -> Void
  ) {
    (self.folder, self.node, self.writer, self.cluster, self.record) = (folder, node, writer, cluster, record)
  }

  /// A line that the file refuses goes to the node's log, and the next anchor counts it.
  package func add(_ members: [(name: String, value: Logger.Metadata.Value)]) {
    let time = LogTime.text(microseconds: Loop.wallClockMicroseconds())
    var line = JSONLine()
    for (name, value) in [("time", .string(time)), ("node", .string(node))] + members { line.add(name, value) }
    do {
      try file(at: time).append(line.bytes.dropLast())
      writtenLines += 1
    } catch {
      lostLines += 1
      lostLog.error("\(error); the audit lacks this line: \(String(decoding: line.bytes, as: UTF8.self))")
    }
  }

  /// Gives the files of this loop's earlier processes their final anchors, if a crash has prevented that. Call it before `add`.
  package func recover() {
    let names = ((try? FileSystem.list(folder)) ?? []).filter { $0.hasSuffix("Z-\(writer).jsonl") }
    guard !names.isEmpty else { return }
    start()
    LoopActor.start { [self, folder] in
      for name in names {
        do {
          guard let chain = try await worker?.run({ try AuditFile.recover(name, in: folder) }) ?? nil else { continue }
          files.insert(AuditFile(folder: folder, name: name, finalChain: chain), at: 0)
        } catch { log.error("the last lines of an audit file stay without an anchor: \(error)") }
      }
    }
  }

  /// Anchors all lines, if the metadata log answers.
  package func close() async {
    timer?.cancel()
    files.last?.isFinal = true
    while isBusy { try? await loopSleep(milliseconds: 5) }
    await keep()
    worker?.shutdown()
  }

  private func file(at time: String) -> AuditFile {
    if let last = files.last, !last.hasEnded { return last }
    files.last?.isFinal = true
    let file = AuditFile(folder: folder, name: time.filter { $0 != "-" && $0 != ":" } + "-\(writer).jsonl")
    files.append(file)
    (pauseSeconds, nextAnchor) = (1, 0)
    start()
    return file
  }

  private func start() {
    guard timer == nil else { return }
    worker = WorkerThread(name: "audit")
    timer = LoopTimer(everyMilliseconds: 1000) { [weak self] in LoopActor.start { await self?.keep() } }
  }

  private func keep() async {
    guard !isBusy else { return }
    isBusy = true
    defer { isBusy = false }
    var due: [(file: AuditFile, anchor: AuditAnchor)] = []
    for file in files {
      file.isFinal = file.hasEnded
      // An anchor must name only synced lines.
      let anchor = AuditAnchor(
        file: file.name, file.chain, lostLines: file.lostLines, isFinal: file.isFinal, cluster: cluster)
      await sync(file)
      if anchor != file.anchor, anchor.isFinal || Loop.now >= nextAnchor { due.append((file, anchor)) }
    }
    for (file, anchor) in due {
      do { try await record(anchor) } catch {
        return log.warning("cannot anchor \(file.path) in the metadata log, and tries again: \(error)")
      }
      file.anchor = anchor
      if anchor.isFinal {
        file.makeReadOnly()
        files.removeAll { $0 === file }
      }
      nextAnchor = Loop.now + pauseSeconds * 1_000_000_000
      pauseSeconds = min(2 * pauseSeconds, Self.longestPauseSeconds)
    }
  }

  private func sync(_ file: AuditFile) async {
    guard let descriptor = file.descriptor, file.syncedLines < file.chain.lines else { return }
    let (path, isNew) = (file.path, file.syncedLines == 0)
    file.syncedLines = file.chain.lines
    do {
      try await worker?.run { [folder] in
        guard fdatasync(descriptor) == 0 else { throw FileError("sync", path) }
        if isNew { for directory in [folder, FileSystem.parent(folder)] { try FileSystem.syncDirectory(directory) } }
      }
    } catch {
      // A second try could succeed without writing anything. The anchor lets `log verify` find what the disk has lost.
      file.isFinal = true
      log.error("\(error); the audit goes on in a new file")
    }
  }
}
