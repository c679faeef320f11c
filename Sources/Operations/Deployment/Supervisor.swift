import CommandSupport
import EventLoop
import FoundationEssentials
import Glibc
import Metadata
import OperationsWire
import ProtocolOperations

/// Keeps the processes of a quick start or a machine alive: starts all, restarts those that end (the first time at once, then after
/// a delay that doubles up to 5 s while it keeps failing), and stops all in reverse order.
@LoopActor
package final class Supervisor {
  private struct Child {
    var layout: ProcessLayout
    var process: ChildProcess?
    var startedAt: UInt64 = 0
    var pauseMilliseconds = 0
    /// What it was started with.
    var started: ProcessLayout?
    /// Why it has ended last.
    var failure = ""
    var retry: LoopTimer?
    /// It was removed from the cluster.
    var isRetired = false
  }

  /// How long a MySQL server may take to shut down before it is killed.
  private static let serverGraceMilliseconds = 15_000
  /// How mysqld asks to be started again, after CLONE or RESTART.
  private static let serverRestart = ChildExit.code(16)

  private let directory: ClusterDirectory
  private var commandLine: NodeCommandLine
  private let machine: String?
  private var children: [Child]
  private var isStopping = false
  private var onChildEnd: [CheckedContinuation<Void, Never>] = []
  /// Receives messages for the user, such as restarts.
  package var onEvent: (@LoopActor (String) -> Void)?

  package init(layout: ClusterLayout, directory: ClusterDirectory, machine: String? = nil) {
    self.directory = directory
    self.machine = machine
    commandLine = NodeCommandLine(layout: layout, directory: directory)
    children = layout.supervised.filter { $0.machine == machine }.map { Child(layout: $0) }
  }

  /// Starts the processes that were not started before.
  package func startAll(exceptRole role: String? = nil) throws {
    for index in children.indices where children[index].started == nil && children[index].layout.role != role {
      try start(index)
    }
  }

  /// Starts and ends processes as a new layout says. Changed options count from a process's next start.
  package func follow(_ layout: ClusterLayout) {
    retire(absentFrom: layout)
    for index in children.indices {
      let known = children[index].layout
      if let process = layout.supervised.first(where: { $0.id == known.id && $0.role == known.role }) {
        children[index].layout = process
      }
    }
    extend(to: layout)
  }

  func restart(_ name: String) { children.last { $0.layout.name == name }?.process?.signal(SIGTERM) }

  var processes: [String: MachineStatus.Process] {
    children.filter { !$0.isRetired }.reduce(into: [:]) { all, child in
      all[child.layout.name] = .with {
        ($0.pid, $0.isStale) = (child.process?.pid ?? 0, child.started != child.layout)
        if Loop.now - child.startedAt < 2_000_000_000 || child.process == nil { $0.failure = child.failure }
      }
    }
  }

  private func lastLine(of name: String) -> String {
    let file = directory.logFile(name)
    let end = (try? FileSystem.read(file, at: max(0, FileSystem.size(file) - 1000), count: 1000)) ?? []
    return String(decoding: end.split(separator: 10).last ?? [], as: UTF8.self)
  }

  private func extend(to layout: ClusterLayout) {
    commandLine = NodeCommandLine(layout: layout, directory: directory)
    let known = Set(children.filter { !$0.isRetired }.map(\.layout.name))
    for process in layout.supervised where process.machine == machine && !known.contains(process.name) {
      children.append(Child(layout: process))
      do {
        try start(children.count - 1)
        onEvent?("\(process.name) was added")
      } catch { onEvent?("\(process.name) cannot start: \(error)") }
    }
  }

  /// Stops the processes that a new layout lacks, and moves their files aside.
  private func retire(absentFrom layout: ClusterLayout) {
    let named = Set(layout.supervised.map(\.name))
    for index in children.indices where !children[index].isRetired && !named.contains(children[index].layout.name) {
      children[index].isRetired = true
      children[index].retry?.cancel()
      guard let process = children[index].process else {
        putAside(children[index].layout.name)
        continue
      }
      process.signal(SIGTERM)
      let isServer = children[index].layout.role == ProcessLayout.serverRole
      children[index].retry = LoopTimer(afterMilliseconds: isServer ? Self.serverGraceMilliseconds : 5000) {
        [weak self] in
        self?.children[index].process?.signal(SIGKILL)
      }
    }
  }

  private func putAside(_ name: String) {
    do {
      let place = try directory.putAside(name)
      onEvent?("\(name) was removed" + (place.map { "; its files are in \($0)" } ?? ""))
    } catch { onEvent?("\(name) was removed; cannot move its files: \(error)") }
  }

  /// Stops all processes: compute nodes first, so that no client sees a shard disappear; meta nodes last. Kills those
  /// that do not end within the grace period.
  package func stopAll(_ signal: Int32 = SIGINT, graceMilliseconds: Int = 5000) async {
    isStopping = true
    for child in children { child.retry?.cancel() }
    for role in ["compute", "manager", "storage", ProcessLayout.serverRole, "meta"] {
      let group = children.indices.filter { children[$0].layout.role == role }
      // mysqld ignores SIGINT, and takes longer than a node.
      let isServer = role == ProcessLayout.serverRole
      for index in group { children[index].process?.signal(isServer ? SIGTERM : signal) }
      let kill = LoopTimer(afterMilliseconds: isServer ? Self.serverGraceMilliseconds : graceMilliseconds) {
        [weak self] in
        for index in group { self?.children[index].process?.signal(SIGKILL) }
      }
      while group.contains(where: { children[$0].process != nil }) {
        await withCheckedContinuation { onChildEnd.append($0) }
      }
      kill.cancel()
    }
  }

  private func start(_ index: Int) throws {
    let layout = children[index].layout
    let process = try ChildProcess.spawn(
      executable: KunlogExecutable.path, arguments: commandLine.arguments(for: layout, parent: getpid()),
      output: .append(directory.logFile(layout.name)), errors: .append(directory.logFile(layout.name)), detached: true
    ) { [weak self] status in self?.ended(index, status: status) }
    children[index].process = process
    children[index].startedAt = Loop.now
    children[index].started = layout
    try directory.writePID(process.pid, name: layout.name)
  }

  private func ended(_ index: Int, status: ChildExit) {
    children[index].process = nil
    directory.removePID(children[index].layout.name)
    let waiting = onChildEnd
    onChildEnd = []
    for continuation in waiting { continuation.resume() }
    if children[index].isRetired {
      children[index].retry?.cancel()
      return putAside(children[index].layout.name)
    }
    guard !isStopping else { return }
    if status == .code(Int(removedExitCode)), children[index].layout.role != ProcessLayout.serverRole {
      onEvent?("\(children[index].layout.name) was removed from the cluster; it is not started again")
      return
    }
    let livedMilliseconds = (Loop.now - children[index].startedAt) / 1_000_000
    let pause = livedMilliseconds > 10_000 ? 0 : min(5000, max(100, children[index].pauseMilliseconds * 2))
    children[index].pauseMilliseconds = pause
    children[index].failure = status == .code(0) ? "" : lastLine(of: children[index].layout.name)
    onEvent?("\(children[index].layout.name) ended (\(status)); starting it again\(pause > 0 ? " in \(pause) ms" : "")")
    if case .code(1...) = status, status != Self.serverRestart { onEvent?("  " + children[index].failure) }
    children[index].retry = LoopTimer(afterMilliseconds: max(1, pause)) { [weak self] in
      guard let self, !self.isStopping else { return }
      do { try self.start(index) } catch { self.onEvent?("\(self.children[index].layout.name) cannot start: \(error)") }
    }
  }
}

/// Exit code of a node that was removed from its cluster: restarting it is useless.
package let removedExitCode: Int32 = 3
