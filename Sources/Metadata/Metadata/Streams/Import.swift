import SQLTypes

/// What an operator has ordered to be imported.
package struct ImportPlan: Sendable, Hashable {
  package var name: String
  /// URLs, without passwords. The standby may be empty.
  package var source: String
  package var standby = ""
  /// A file of the managers' machines; empty: their environment has the password.
  package var passwordFile = ""
  /// Of mydumper, on the managers' machines; empty: the rows are read from the source.
  package var dumpFolder = ""
  /// The database that the import creates, and its owner.
  package var database: String
  package var owner: String
  /// None: the whole database.
  package var tables: [String] = []
  package var maximumLagMilliseconds: UInt32 = 3000
  /// 0: no limit.
  package var bytesPerSecond: UInt64 = 0
  /// Whether changes flow back to the source after the cut.
  package var keepsSource = false
  /// Whether imported roles keep SUPERUSER, CREATEROLE, REPLICATION and BYPASSRLS. Since feature level 29.
  package var keepsRoleAttributes = false
  /// Whether objects keep the owners that they have at the source; `owner` gets the rest. Since feature level 29.
  package var keepsOwners = false

  package init(name: String, source: String, database: String, owner: String) {
    (self.name, self.source, self.database, self.owner) = (name, source, database, owner)
  }

  /// The name of the import's role, and of what it creates for itself on both servers.
  package var ownName: String { Self.ownPrefix + name }
  package static let ownPrefix = "kunlog_import_"

  /// Whether `import check` has made this name for a rehearsal: `check_` and 16 hexadecimal digits.
  package static func isRehearsal(_ name: String) -> Bool {
    name.hasPrefix("check_") && name.utf8.count == 22 && UInt64(name.dropFirst(6), radix: 16) != nil
  }
}

/// The move of a database from a MySQL or PostgreSQL server into the cluster. Since feature level 17.
package struct Import: Sendable, Hashable {
  package enum Phase: String, Sendable, Hashable, CaseIterable {
    case planned, copying
    case catchingUp = "catching up"
    case comparing, ready
    /// Writes at the source may be stopped. Whoever finds this phase lets them go on.
    case cutting
    /// The cluster takes the writes.
    case cut
    /// As `cutting`, with the cluster as the source.
    case reversing
    case completed, reversed, aborted

    package var hasEnded: Bool { [.completed, .reversed, .aborted].contains(self) }
    package var isBeforeCut: Bool { [.planned, .copying, .catchingUp, .comparing, .ready].contains(self) }
  }

  package enum Request: String, Sendable, Hashable, CaseIterable {
    case pause, resume, cut, reverse, finish, abort, resync
  }

  package struct Progress: Sendable, Hashable {
    package var bytes: UInt64 = 0
    /// An estimate.
    package var totalBytes: UInt64 = 0
    package var rows: UInt64 = 0
    package var bytesPerSecond: UInt64 = 0
    package var lagMilliseconds: UInt64 = 0
    /// How long writes stood at the last cut.
    package var stopMilliseconds: UInt64 = 0
    /// Of a comparison that is running. Since feature level 29.
    package var comparedRows: UInt64 = 0
    package var tablesToCompare: UInt32 = 0
    package init() {}
  }

  /// Both sides were equal. Since feature level 29.
  package struct Proof: Sendable, Hashable {
    /// In the log of the side that had the writes.
    package var position = ""
    package var tables: UInt32 = 0
    package var rows: UInt64 = 0
    /// Keyed with a secret that is not kept, so it reveals nothing about the rows.
    package var rowsChecksum: UInt64 = 0
    package var schemaChecksum: UInt64 = 0
    /// A random number that was written on one side and has arrived through its log.
    package var marker: UInt64 = 0
    package init() {}
  }

  /// The arguments of setval.
  package struct Counter: Sendable, Hashable {
    package var sequence: ObjectID
    package var value: Int64
    package var isCalled: Bool

    package init(_ sequence: ObjectID, value: Int64, isCalled: Bool) {
      (self.sequence, self.value, self.isCalled) = (sequence, value, isCalled)
    }
  }

  /// What a manager hands in with a report. Since feature level 29.
  package enum Outcome: Sendable, Hashable {
    /// Needed to begin `cutting` or `reversing`.
    case proved(Proof)
    case resynced([String])
    /// One record sets all these sequences: a record for each would stop writes for too long.
    case counters([Counter])
  }

  /// Most imports that can be under way at once.
  package static let maximumCount = 100

  package var plan: ImportPlan
  package var phase = Phase.planned
  /// What an operator has asked for and the manager has not done yet.
  package var request: Request?
  package var isPaused = false
  /// Why the last attempt has failed; empty if it has not.
  package var problem = ""
  package var progress = Progress()
  /// Of the last cutover, unless that was given up.
  package var proof: Proof?
  /// Tables that must be copied again, as the operator has named them. They stay until that has succeeded.
  package var tablesToResync: [String] = []

  package init(_ plan: ImportPlan) { self.plan = plan }

  /// Of the snapshot. Its size is an estimate, so this stays below 100 until it is loaded.
  package var percent: Int {
    guard phase == .copying else { return phase == .planned || phase == .aborted ? 0 : 100 }
    return Int(min(99, Double(progress.bytes) * 100 / Double(max(1, progress.totalBytes))))
  }

  /// Until the snapshot is loaded; nil if that is not known.
  package var secondsLeft: UInt64? {
    guard phase == .copying, progress.bytesPerSecond > 0, progress.totalBytes > progress.bytes else { return nil }
    return (progress.totalBytes - progress.bytes) / progress.bytesPerSecond
  }
}
