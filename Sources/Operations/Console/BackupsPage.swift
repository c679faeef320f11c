import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import Reports

/// Backups, imports and replication slots.
struct BackupsPage: Encodable {
  struct Backup: Encodable {
    var timeMilliseconds: Int64
    var principal: String
    var text: String
  }

  struct Slot: Encodable {
    var name: String
    var database: String?
    /// The process that reads it.
    var pid: Int32?
    var invalidation: String?
    var lagBytes: UInt64?
  }

  struct ImportRow: Encodable {
    var state: ImportDocument
    /// The subcommands of `kunlog import` that make sense now.
    var verbs: [String] = []

    init(_ one: Import) {
      state = ImportDocument(one)
      guard !one.phase.hasEnded else { return }
      verbs = [one.isPaused ? "resume" : "pause"]
      if one.phase.isBeforeCut { verbs.append("abort") }
      if one.phase == .ready, !one.isPaused { verbs.append("cut") }
      if one.phase == .cut { verbs += one.plan.keepsSource && !one.isPaused ? ["reverse", "finish"] : ["finish"] }
    }
  }

  var nowMilliseconds: Int64
  /// The newest first; nil if the metadata log does not answer.
  var backups: [Backup]? = []
  var archiveAgeSeconds: Double?
  var canBackUp: Bool
  /// Only for admins.
  var lastCommand: ConsoleActions.Outcome?
  var imports: [ImportRow]
  var slots: [Slot]

  @LoopActor
  init(
    _ request: ConsoleRequest, _ image: Image, _ watch: ClusterWatch?, _ actions: ConsoleActions,
    _ client: MetadataClient
  ) async {
    (nowMilliseconds, canBackUp) = (Loop.wallClockMicroseconds() / 1000, actions.canBackUp)
    imports = image.streams.sortedImports.map(ImportRow.init)
    slots = image.streams.sortedSlots.map { slot in
      Slot(
        name: slot.name, database: image.databases[slot.databaseID]?.name, pid: slot.holder?.processID,
        invalidation: slot.invalidation, lagBytes: watch?.report?.lagBytes(ofSlot: slot.name))
    }
    if request.role == .admin, watch != nil { lastCommand = actions.backupOutcome }
    guard client.image.notes[BackupNote.topic] != nil else { return }
    var query = EventsPage.query(through: image.index)
    (query.object, query.limit) = (ObjectReference(.topic, name: BackupNote.topic), 10)
    backups = try? await client.search(query).found.map(\.record).compactMap { record in
      guard case .noteRecorded(_, let content) = record.events.first else { return nil }
      return Backup(
        timeMilliseconds: record.timeMicroseconds / 1000, principal: record.principal,
        text: String(decoding: content.prefix(500), as: UTF8.self))
    }
  }
}
