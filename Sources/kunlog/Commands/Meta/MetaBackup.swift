import ArgumentParser
import CommandSupport
import EventLoop
import Glibc
import Metadata
import MetadataAudit
import MetadataClient
import MetadataLog
import ProtocolMetadata
import RPC
import Reports
import SQLTypes

/// `kunlog meta backup`: writes the metadata and its history to one file.
struct MetaBackup: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup", abstract: "Write the metadata and its history into a file.",
    discussion: """
      The backup is taken online, and verified after it is written. It holds the metadata at one position of the \
      metadata log, and the log's records up to that position. Protect the file: if an admin makes it, it contains \
      password verifiers and the signing key.
      It contains no table rows; kunlog backup saves both rows and metadata.
      """)

  static let secretsWarning = """
    warning: this backup lacks passwords and the signing key, because only an admin may read them. After a restore, earlier \
    heads do not match new exports, and each role needs: kunlog access password ROLE

    """

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "Back up only the current metadata, without the log's records.")
  var withoutHistory = false

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @Argument(help: "A new file, or a directory in which to create a file named after the cluster and log index.")
  var path: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator", readsSecrets: true)
    defer { client.stop() }
    let tls = try cluster.tls()
    try await client.catchUp()
    let image = client.image
    guard image.clusterID != nil, image.index > 0 else {
      throw CommandFailure(description: "The log does not contain a cluster yet: there is nothing to back up.")
    }
    if image.lacksSecrets { StandardStream.error.write(Self.secretsWarning) }
    let path = self.path(image)
    guard !FileSystem.exists(path) else {
      throw CommandFailure(description: "\(path) exists. A backup overwrites nothing: name another file.")
    }

    let temporary = "\(path).partial-\(getpid())"
    do {
      var length = 0
      try await Self.write(image, withHistory: !withoutHistory, client, tls) { bytes in
        try FileSystem.write(temporary, bytes, at: length)
        length += bytes.count
      }
      try FileSystem.syncFile(temporary)
      // Keep only what can be read back.
      let contents = try BackupFile.read(temporary)
      try FileSystem.rename(temporary, path)
      let report = BackupReport(path, contents, sizeBytes: try FileSystem.size(path))
      StandardStream.output.write((json ? JSONOutput.text(report) : report.text) + "\n")
    } catch {
      try? FileSystem.remove(temporary)
      throw error
    }
  }

  private func path(_ image: Image) -> String {
    guard FileSystem.isDirectory(path) else { return path }
    let name = image.clusterName.map { $0.isLetter || $0.isNumber ? $0 : "-" }
    return (path.hasSuffix("/") ? path : path + "/") + "kunlog-\(String(name))-\(image.index).backup"
  }

  /// The record before the first one kept; 0 if all are kept.
  @LoopActor
  private static func historyStart(_ client: MetadataClient, _ tls: TLSConfiguration) async throws -> UInt64? {
    var after: UInt64?
    try await LogHistory.readLogged(client, tls: tls, from: nil) { record in
      after = record.previousIndex
      return false
    }
    return after
  }

  @LoopActor
  private static func term(_ client: MetadataClient, _ tls: TLSConfiguration) async throws -> UInt64 {
    guard let endpoint = client.followed ?? client.configuration.endpoints.first else { return 1 }
    let channel = RPCChannel(host: endpoint.host, port: endpoint.port, tls: tls)
    defer { channel.close() }
    return try await MetadataStatus.ask(channel, timeoutMilliseconds: 5_000).term
  }

  /// The permanent records before the others. A damaged history must not prevent a backup of the present.
  @LoopActor
  private static func chronicle(through last: UInt64, of image: Image, _ client: MetadataClient) async
    -> [Kunlog_Metadata_V1_ChroniclePart]
  {
    guard last > 0, image.featureLevel >= FeatureLevel.audits else { return [] }
    do throws(MetadataError) { return try await client.chronicleParts(.with { $0.throughIndex = last }) } catch {
      StandardStream.error.write("warning: this backup lacks the permanent records up to \(last): \(error)\n")
      return []
    }
  }

  /// Gives the bytes of a backup of the image to `put`.
  @LoopActor
  static func write(
    _ image: Image, withHistory: Bool, _ client: MetadataClient, _ tls: TLSConfiguration, put: ([UInt8]) throws -> Void
  ) async throws {
    let header = MetadataBackup.Header(
      clusterID: image.clusterID ?? ClusterID(rawValue: []), clusterName: image.clusterName, index: image.index,
      hash: image.hash, term: try await term(client, tls),
      historyAfter: withHistory ? try await historyStart(client, tls) : nil,
      timeMicroseconds: Loop.wallClockMicroseconds(), principal: "operator")
    var writer = MetadataBackup.Writer()
    try put(writer.begin(header))
    var snapshot = ImageSnapshot.Writer(image)
    while let piece = try snapshot.next() { try put(writer.image(piece)) }
    if let after = header.historyAfter {
      for part in await chronicle(through: after, of: image, client) { try put(writer.permanent(part)) }
      let progress = ProgressBar("records")
      defer { progress.finish() }
      var count = 0
      var last = after
      try await LogHistory.readLogged(client, tls: tls, from: after + 1) { record in
        guard record.index <= image.index else { return false }
        guard record.previousIndex == last else {
          throw CommandFailure(
            description: "Records after \(last) were dropped from the archive meanwhile. Repeat the command.")
        }
        last = record.index
        count += 1
        if let bytes = try writer.add(record) { try put(bytes) }
        progress.update(fraction: Double(last - after) / Double(image.index - after), count: count)
        return last < image.index
      }
    }
    try put(writer.end())

  }
}

/// A verified backup's contents.
struct BackupReport: Codable, Sendable {
  var file: String
  var sizeBytes: Int
  var clusterID: String
  var clusterName: String
  var index: UInt64
  var hash: String
  var records: UInt64
  /// The predecessor of the first record; nil: no history.
  var historyAfter: UInt64?
  var madeAt: String
  /// The history is complete and leads to the state.
  var isProven: Bool
  var checksum: String

  enum CodingKeys: String, CodingKey {
    case file, index, hash, records, checksum
    case sizeBytes = "size_bytes"
    case clusterID = "cluster_id"
    case clusterName = "cluster_name"
    case historyAfter = "history_after"
    case madeAt = "made_at"
    case isProven = "is_proven"
  }

  init(_ path: String, _ contents: MetadataBackup.Contents, sizeBytes: Int) {
    file = path
    self.sizeBytes = sizeBytes
    clusterID = contents.header.clusterID.hexadecimal
    clusterName = contents.header.clusterName
    index = contents.header.index
    hash = "\(contents.header.hash)"
    records = contents.records
    historyAfter = contents.header.historyAfter
    madeAt = AuditTime.text(contents.header.timeMicroseconds)
    isProven = contents.isProven
    checksum = ByteaText.hexadecimal(contents.checksum)
  }

  /// For humans.
  var text: String {
    let history =
      historyAfter.map { after in
        after == 0
          ? "all \(records) records from the first on; their fold is the state"
          : "\(records) records after \(after); of older ones, only the permanent ones"
      } ?? "none"
    return """
      \(file): \(sizeBytes) bytes, whole
      cluster   \(clusterName) (\(clusterID))
      index     \(index), made \(madeAt)
      hash      \(hash)
      history   \(history)
      checksum  \(checksum)
      """
  }
}
