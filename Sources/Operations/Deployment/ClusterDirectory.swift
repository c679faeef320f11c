import ArgumentParser
import CommandSupport
import EventLoop
import FoundationEssentials
import Glibc
import MetadataClient

/// The directory of a quick start, of a machine, or of the operator of machines: `cluster.json` (the layout),
/// `certificates/`, `run/` (process ids), `log/`, `mysql/` (for MySQL shards), and a directory per process.
package struct ClusterDirectory: Sendable {
  package var path: String

  package init(path: String) {
    let whole = path.hasPrefix("/") ? path : FileManager.default.currentDirectoryPath + "/" + path
    self.path = "/" + whole.split(separator: "/").joined(separator: "/")
  }

  /// The default data directory.
  package static var standardPath: String {
    (ProcessInfo.processInfo.environment["HOME"] ?? "/tmp") + "/.kunlog/quickstart"
  }

  /// Where commands look for a cluster if none is named.
  package static var operatorPath: String {
    let environment = ProcessInfo.processInfo.environment
    return environment["KUNLOG_DATA"] ?? (environment["HOME"] ?? "/root") + "/.kunlog/cluster"
  }

  /// The first superuser's first password.
  package var passwordFile: String { path + "/password" }
  /// The token by which a machine has joined.
  package var joinedFile: String { path + "/token" }
  package var layoutFile: String { path + "/cluster.json" }
  var certificates: String { path + "/certificates" }
  package var authorityFile: String { certificates + "/ca.pem" }
  package func certificateFile(_ name: String) -> String { certificates + "/\(name).pem" }
  package func keyFile(_ name: String) -> String { certificates + "/\(name).key" }
  var mysqlFolder: String { path + "/mysql" }
  /// A wrapper's `MySQLServerFile`.
  func mysqlServerFile(_ name: String) -> String { mysqlFolder + "/\(name).server" }
  /// The option file of a MySQL server that a quick start runs.
  func mysqlSettingsFile(_ name: String) -> String { mysqlFolder + "/\(name).cnf" }
  package func dataDirectory(_ name: String) -> String { path + "/" + name }
  package func logFile(_ name: String) -> String { path + "/log/\(name).log" }
  func pidFile(_ name: String) -> String { path + "/run/\(name).pid" }
  /// The last known meta nodes, if they differ from the layout.
  package var metaEndpointsFile: String { path + "/meta-nodes" }
  /// Exists once every process has been ready since the supervisor's start. In a quick start, it says where the
  /// password comes from.
  package var readyFile: String { path + "/run/ready" }
  /// Exists once every process has been ready for the first time: a node without data has lost it since.
  package var begunFile: String { path + "/begun" }
  package var hasBegun: Bool { access(begunFile, F_OK) == 0 }
  /// The same for a process that was added later.
  package func begunFile(_ name: String) -> String { path + "/begun-\(name)" }
  /// Records that the process has data from now on.
  package func noteBegun(_ name: String) throws { try Data().write(to: URL(filePath: begunFile(name))) }
  package func hasBegun(_ process: ProcessLayout) -> Bool {
    hasBegun && (process.isAdded != true || access(begunFile(process.name), F_OK) == 0)
  }

  /// The layout of an existing quick start; nil if there is none.
  package func loadLayout() throws -> ClusterLayout? {
    guard let data = FileManager.default.contents(atPath: layoutFile) else { return nil }
    let layout: ClusterLayout
    do {
      layout = try JSONDecoder().decode(ClusterLayout.self, from: data)
    } catch {
      throw ValidationError("Cannot read \(layoutFile) (\(error)). Restore it, or start over with --fresh.")
    }
    guard layout.format == ClusterLayout.currentFormat else {
      throw ValidationError(
        "\(path) was made by another version of Kunlog (format \(layout.format), this one reads "
          + "\(ClusterLayout.currentFormat)). Use that version, another --data, or --fresh to erase it.")
    }
    return layout
  }

  /// The layout of a quick start that must exist.
  package func requireLayout() throws -> ClusterLayout {
    guard let layout = try loadLayout() else {
      throw ValidationError("There is no quick start in \(path). To start one: \(command("quickstart"))")
    }
    return layout
  }

  /// The layout of a cluster on real machines.
  package func requireMachines() throws -> ClusterLayout {
    guard let layout = try loadLayout(), layout.machines != nil, !FileSystem.exists(joinedFile) else {
      throw CommandFailure(description: "\(path) is no directory that 'kunlog cluster create' has made.")
    }
    return layout
  }

  /// Addresses of meta nodes: the last known ones, then those of the layout.
  package func metaEndpoints() throws -> [MetadataEndpoint] {
    let known = EndpointFile.read(metaEndpointsFile)
    // A pod's directory has no layout.
    if !known.isEmpty, !FileSystem.exists(layoutFile) { return known }
    let began = try requireLayout().processes(role: "meta").map { MetadataEndpoint(host: $0.host, port: $0.port) }
    guard !known.isEmpty || !began.isEmpty else {
      throw CommandFailure(
        description: "The cluster in \(path) has no nodes yet. First: kunlog cluster apply DESCRIPTION")
    }
    return known + began.filter { !known.contains($0) }
  }

  package func save(_ layout: ClusterLayout) throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
    try FileSystem.atomicReplace(layoutFile, Array(try encoder.encode(layout)))
  }

  /// A command for this cluster that works as printed.
  package func command(_ words: String) -> String {
    "\(KunlogExecutable.shellWord) \(words) --data \(ShellWord.quoted(path))"
  }

  package func createFolders() throws {
    for folder in [path, certificates, path + "/run", path + "/log"] {
      try FileSystem.createDirectory(folder, permissions: 0o777)
    }
    chmod(path, 0o700)
  }

  /// Keeps the files of removed processes for inspection; nothing reads them.
  var removedFolder: String { path + "/removed" }

  /// Moves a process's files to `removedFolder`. Returns their path; nil if there were none.
  func putAside(_ name: String) throws -> String? {
    let manager = FileManager.default
    for file in [begunFile(name), mysqlServerFile(name)] { try? manager.removeItem(atPath: file) }
    guard manager.fileExists(atPath: dataDirectory(name)) else { return nil }
    try manager.createDirectory(atPath: removedFolder, withIntermediateDirectories: true)
    var place = "\(removedFolder)/\(name)"
    var number = 1
    while manager.fileExists(atPath: place) {
      number += 1
      place = "\(removedFolder)/\(name)-\(number)"
    }
    try manager.moveItem(atPath: dataDirectory(name), toPath: place)
    return place
  }

  /// Deletes a quick start's files. A directory with other contents is not touched.
  package func erase() throws {
    let manager = FileManager.default
    guard manager.fileExists(atPath: path) else { return }
    let entries = try manager.contentsOfDirectory(atPath: path)
    guard entries.isEmpty || entries.contains("cluster.json") else {
      throw ValidationError(
        "\(path) is not a quick start's directory; --fresh erases only those. Choose another --data.")
    }
    for entry in entries { try manager.removeItem(atPath: path + "/" + entry) }
  }

  /// The process id in a pid file, if that process is alive and belongs to Kunlog.
  package func runningProcess(_ name: String) -> Int32? {
    guard let data = FileManager.default.contents(atPath: pidFile(name)),
      let pid = Int32(String(decoding: data, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)), pid > 0,
      kill(pid, 0) == 0,
      // A restarted container uses the same ids again, also for this process and its threads.
      !FileSystem.exists("/proc/self/task/\(pid)"),
      let commandLine = FileManager.default.contents(atPath: "/proc/\(pid)/cmdline")
    else { return nil }
    let words = commandLine.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    // A pid may have been reused by another program, but only ours have the data directory on their command line.
    return words.dropFirst().starts(with: ["machine", "run"])
      || words.contains { $0 == path || $0.hasPrefix(path + "/") || $0.hasPrefix("--datadir=\(path)/") }
      || name == "supervisor" && hasLockOpen(pid)
      ? pid : nil
  }

  /// Recognizes a supervisor that was started with a relative `--data`, or with none.
  private func hasLockOpen(_ pid: Int32) -> Bool {
    var (lock, file) = (stat(), stat())
    guard stat(path + "/LOCK", &lock) == 0,
      let descriptors = try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(pid)/fd")
    else { return false }
    return descriptors.contains {
      stat("/proc/\(pid)/fd/\($0)", &file) == 0 && file.st_dev == lock.st_dev && file.st_ino == lock.st_ino
    }
  }

  package func writePID(_ pid: Int32, name: String) throws {
    try Data("\(pid)\n".utf8).write(to: URL(filePath: pidFile(name)), options: .atomic)
  }

  package func removePID(_ name: String) { unlink(pidFile(name)) }
}
