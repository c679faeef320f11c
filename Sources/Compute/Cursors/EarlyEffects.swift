import EventLoop
import Metadata
import Plans
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore

/// What the volatile calls of a cursor have done for all rows at once, whereas PostgreSQL makes them as the rows are fetched. The result is
/// the same if all rows get fetched, and nothing uses the effects meanwhile.
@LoopActor
package struct EarlyEffects {
  /// The session's sequences and settings at one moment.
  @LoopActor
  package struct Snapshot {
    let sequences: [ObjectID: Int64]
    let sequenceReads: [ObjectID: Int]
    let settings: [ExactText: String]

    package init(_ session: SessionState) {
      (sequences, sequenceReads, settings) = (session.sequences.values, session.sequenceReads, session.info.settings)
    }

    /// A routine cannot remove a setting that it has created, so an empty one counts as missing.
    func changedSettings(since earlier: Snapshot) -> Set<String> {
      guard settings != earlier.settings else { return [] }
      let names = Set(settings.keys).union(earlier.settings.keys)
      return Set(
        names.filter { settings[$0, default: ""] != earlier.settings[$0, default: ""] }.map { $0.text.lowercased() })
    }
  }

  private let after: Snapshot
  /// What the calls have changed.
  private let tables: Set<ObjectID>
  private let sequences: [ObjectID]
  private let settings: Set<String>
  private let readSequences: [ObjectID]
  /// nil: they may have read any setting.
  private var readSettings: Set<String>? = []
  /// Whether they may have changed something else, such as an advisory lock.
  private var changesSession = false
  /// Whether other statements use a table or setting that they have changed.
  private var isShared = false

  package init(_ writes: Set<PlannedWrite>, since before: Snapshot, _ session: SessionState) {
    after = Snapshot(session)
    tables = Set(writes.flatMap { $0.affectedTables(in: session.image) })
    sequences = after.sequences.filter { before.sequences[$0.key] != $0.value }.map(\.key)
    readSequences = after.sequenceReads.filter { before.sequenceReads[$0.key] != $0.value }.map(\.key)
    settings = after.changedSettings(since: before)
  }

  package var changesTableOrSequence: Bool { !tables.isEmpty || !sequences.isEmpty }

  mutating func note(_ statement: AnalyzedStatement, in graph: CallGraph) {
    if statement.dependencies.tables.keys.contains(where: tables.contains) { isShared = true }
    guard !settings.isEmpty else { return }
    let triggers = SessionUse(writing: statement.writes.flatMap { $0.affectedTables(in: graph.image) }, in: graph)
    if statement.dependencies.readsSettings || triggers.readSettings?.contains(where: settings.contains) != false {
      isShared = true
    }
  }

  /// The session does not hear of `current_setting`, so those reads are found in the loop's statements.
  package mutating func note(_ body: LoopBody, query tree: Statement, in graph: CallGraph) {
    let query = SessionUse(of: [RoutineEffects(tree)], writing: Array(tables), in: graph)
    (readSettings, changesSession) = (query.readSettings, query.mayChange)
    if !settings.isEmpty, body.readSettings(in: graph)?.contains(where: settings.contains) != false { isShared = true }
  }

  private func conflicts(with now: Snapshot) -> Bool {
    (sequences + readSequences).contains { now.sequences[$0] != after.sequences[$0] }
      || sequences.contains { now.sequenceReads[$0] != after.sequenceReads[$0] }
      || now.changedSettings(since: after).contains { settings.contains($0) || readSettings?.contains($0) != false }
  }

  /// For a cursor with rows left. Throws 0A000.
  func check(isClosing: Bool, _ session: SessionState) throws(SQLError) {
    if isClosing {
      if changesTableOrSequence || !settings.isEmpty || changesSession {
        throw SessionCursor.unsupported("has side effects for rows which are never fetched")
      }
    } else if isShared || conflicts(with: Snapshot(session)) {
      throw SessionCursor.unsupported("shares a table, sequence or setting with the statements between its rows")
    }
  }
}
