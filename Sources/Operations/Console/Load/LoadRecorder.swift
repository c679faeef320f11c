import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import OperationsWire
import ProtocolOperations
import RPC
import Reports

/// Fills the history: asks every process for its load once in each frame, whether or not a browser is open.
@LoopActor
final class LoadRecorder {
  private static let timeoutMilliseconds = 8000
  /// The statements of a longer period cannot be placed in time.
  private static let longestPeriodMilliseconds: UInt64 = 120_000

  private let client: MetadataClient
  private let channels: NodeChannels
  private let startedAt = Loop.now
  private(set) var history = LoadHistory()
  /// False once a node has refused the console's own credential, which is then no admin's.
  private(set) var recordsStatements = true
  /// As of the last round; nil if no node that answered knows of an archive.
  private(set) var archiveAgeSeconds: Double?
  private var lastRankings: [NodeID: UInt64] = [:]
  private var task: Task<Void, Never>?

  private static var now: Int64 { Loop.wallClockMicroseconds() / 1000 }

  init(_ client: MetadataClient, _ channels: NodeChannels) { (self.client, self.channels) = (client, channels) }

  func start() {
    client.observe { [weak self] change in
      guard let self, let record = change.record, !record.isRoutine, record.events.contains(where: Self.isMarked)
      else { return }
      let image = client.image
      history.add(
        .init(
          time: Self.now, text: Self.text(of: record.shown, image), record: record.index,
          isMinor: record.events.contains { $0.family == .catalog }))
    }
    task = LoopActor.start { [self] in
      let step = LoadHistory.stepMilliseconds
      // The margin keeps a timer that fires early within its frame.
      repeat {
        await ask(at: Self.now / step * step)
      } while (try? await loopSleep(milliseconds: Int(step - Self.now % step) + 20)) != nil
    }
  }

  func stop() { task?.cancel() }

  private func ask(at time: Int64) async {
    let image = client.image
    let nodes = image.nodes.values.sorted { $0.id < $1.id }
    let loops = ComputeLoops(image)
    lastRankings = lastRankings.filter { loops[$0.key] != nil }
    let questions = (recordsStatements ? loops.all : []).map { loop in
      Task { @LoopActor in await self.rankings(of: loop) }
    }
    let answers = await channels.ask(
      nodes.flatMap(\.loops), OperationMethods.describe, .with { $0.withLoad = true },
      timeoutMilliseconds: Self.timeoutMilliseconds)
    var loads: [NodeID: NodeLoad] = [:]
    for (node, answer) in answers where answer.hasLoad { loads[node.id] = answer.load }
    archiveAgeSeconds = loads.values.filter(\.hasArchiveAgeSeconds).map(\.archiveAgeSeconds).min()
    let readings = nodes.map { node in
      let processes = node.loops.compactMap { loads[$0.id] }
      return LoadHistory.Reading(
        name: node.name, role: "\(node.role)", processes: processes.count == node.loopCount ? processes : [])
    }
    var rankings: [StatementRanking] = []
    for question in questions { rankings += await question.value }
    history.add(readings, rankings, record: image.index, at: time)
  }

  private func rankings(of loop: NodeDefinition) async -> [StatementRanking] {
    do {
      let rankings = try await channels[loop].unary(
        OperationMethods.activity, .with { $0.ranksAfter = lastRankings[loop.id] ?? 0 },
        timeoutMilliseconds: Self.timeoutMilliseconds
      ).rankings
      lastRankings[loop.id] = rankings.last?.id
      let oldest = min(Self.longestPeriodMilliseconds, (Loop.now - startedAt) / 1_000_000)
      return rankings.filter { $0.ageMilliseconds <= oldest }
    } catch {
      if error.code == .permissionDenied { recordsStatements = false }
      return []
    }
  }

  private static func isMarked(_ event: Event) -> Bool {
    switch event {
    case .migration(.planned), .migration(.routed), .migration(.failed): true
    case .migration, .transaction: false
    case .noteRecorded(let topic, _): topic == BackupNote.topic
    default: true
    }
  }

  /// As in `kunlog log show`.
  private static func line(of event: Event?, in record: Record, _ image: Image) -> String {
    var record = record
    record.events = event.map { [$0] } ?? []
    return RecordText.text(record, ObjectNames(image)).drop { $0 != "\n" }.split(whereSeparator: \.isWhitespace).joined(
      separator: " ")
  }

  private static func text(of record: Record, _ image: Image) -> String {
    let event = record.events.first { $0.family == .migrations && isMarked($0) } ?? record.events.first(where: isMarked)
    let text =
      switch event {
      case .migration(.planned(let plan)):
        "\(image.tableName(of: plan) ?? "a table"): \(plan.options.reshaping?.text ?? "move to shard \(plan.target)") begins"
      case .migration(.routed(let route)):
        "\(image.migrations.open[route.migrationID].flatMap { image.tableName(of: $0.plan) } ?? "a table"): cutover to shard \(route.shardID)"
      case .noteRecorded(_, let content): String(decoding: content, as: UTF8.self)
      case .settingChanged(let name, _): "SettingChanged \(name)"
      default: record.statements.first?.text ?? line(of: event, in: record, image)
      }
    return "\(String(text.unicodeScalars.prefix(120))), by \(record.principal)"
  }
}
