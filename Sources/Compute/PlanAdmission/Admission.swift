import Cursors
import EventLoop
import Metadata
import Plans
import PreparedStatements
import SQLTypes
import SessionCore
import TransactionSteps

/// What every plan passes before it runs. All of it follows from the plan's lists of what it reads and writes.
@LoopActor
package final class Admission {
  /// The result of `check`, without which no plan can `enter`.
  package struct Permit {
    fileprivate let analyzed: AnalyzedStatement
    fileprivate let hidesRows: Bool
  }

  package let session: SessionState
  package let transactions: TransactionControl
  let lockCommands: TableLockCommands
  package let cursors: OpenCursors
  /// The materialized view that the running statement fills.
  package var filledView: ObjectID?
  /// The tables whose changes subscribers can apply, as of an index of the catalog.
  private var identified: (index: UInt64, updated: Set<ObjectID>, deleted: Set<ObjectID>) = (0, [], [])

  package init(
    _ session: SessionState, _ transactions: TransactionControl, _ lockCommands: TableLockCommands,
    _ cursors: OpenCursors
  ) {
    self.session = session
    self.transactions = transactions
    self.lockCommands = lockCommands
    self.cursors = cursors
  }

  package func admit(_ analyzed: AnalyzedStatement, of command: PreparedCommand, _ scope: StatementScope)
    throws(SQLError)
  {
    enter(try check(analyzed), of: command, scope)
  }

  /// The same without privileges, for a step of the running statement.
  package func admit(internal analyzed: AnalyzedStatement, _ scope: StatementScope) throws(SQLError) {
    try checkWrites(of: analyzed)
    if !session.isAltering { session.audit?.runs(analyzed, nil) }
    hold(analyzed, scope)
  }

  /// Throws if the plan may not run now. Has no effects.
  package func check(_ analyzed: AnalyzedStatement) throws(SQLError) -> Permit {
    let hidesRows = try session.catalog.checkAccess(analyzed.dependencies)
    if let refusal = analyzed.dependencies.refusal { throw refusal }
    if let view = analyzed.dependencies.isPopulated.first(where: { !$0.value && $0.key != filledView })?.key {
      throw SQLError(
        .objectNotInPrerequisiteState, "materialized view \"\(session.catalog.name(of: view))\" has not been populated",
        hint: "Use the REFRESH MATERIALIZED VIEW command.")
    }
    try checkWrites(of: analyzed)
    return Permit(analyzed: analyzed, hidesRows: hidesRows)
  }

  /// Locking rows counts as writing them.
  package func check(_ locks: TabletLocks) throws(SQLError) {
    for relation in locks.relations {
      try transactions.checkWritable("SELECT \(locks.clause)", on: relation.tableID)
    }
  }

  package func checkNextValue(_ sequence: ObjectID) throws(SQLError) {
    if transactions.modes.isReadOnly { try transactions.checkWritable("nextval()", on: sequence) }
    try session.catalog.checkNextValue(sequence)
  }

  /// Tells the audit, the statement and its transaction what the plan will do, before its first read.
  package func enter(_ permit: Permit, of command: PreparedCommand, _ scope: StatementScope) {
    session.audit?.runs(permit.analyzed, command.wholeText)
    if permit.hidesRows { scope.hidesRows = true }
    // A single request outside of a transaction holds nothing.
    guard let transaction = session.transaction else { return }
    if !transaction.isBlock, permit.analyzed.isCompound { transaction.machine.expectSeveralSteps() }
    hold(permit.analyzed, scope)
  }

  private func hold(_ analyzed: AnalyzedStatement, _ scope: StatementScope) {
    lockCommands.hold(analyzed.dependencies)
    scope.tellCallers(of: analyzed)
    if !cursors.byName.isEmpty { for cursor in cursors.byName.values { cursor.note(analyzed) } }
    guard !analyzed.writes.isEmpty else { return }
    scope.isWrite = true
    if !session.temporary.onCommit.isEmpty { session.temporary.writes(analyzed.dependencies.tables.keys) }
  }

  private func checkWrites(of analyzed: AnalyzedStatement) throws(SQLError) {
    for write in analyzed.writes {
      try transactions.checkWritable(analyzed.commandName, on: write.table)
      if session.catalogFacts.hasMaterializedViews { try checkIsNoMaterializedView(write.table) }
      if write.events.contains(.update) { try checkReplicaIdentity(of: write.table, deletes: false) }
      if write.events.contains(.delete) { try checkReplicaIdentity(of: write.table, deletes: true) }
    }
  }

  /// Throws 55000 for an update or delete that subscribers could not apply.
  private func checkReplicaIdentity(of table: ObjectID, deletes: Bool) throws(SQLError) {
    guard !session.isAltering else { return }
    let (index, isShared) = (session.services.metadata.catalogIndex, !session.hasOwnCatalog)
    if identified.index != index { identified = (index, [], []) }
    if isShared, (deletes ? identified.deleted : identified.updated).contains(table) { return }
    try Publications(of: session.databaseID, session.image).checkIdentity(of: table, for: deletes ? .delete : .update)
    guard isShared else { return }
    if deletes { identified.deleted.insert(table) } else { identified.updated.insert(table) }
  }

  /// Throws 42809 for a write to a materialized view, except by REFRESH or an import, which copies the view's rows.
  private func checkIsNoMaterializedView(_ table: ObjectID) throws(SQLError) {
    guard filledView != table, session.image.materializedViews[table] != nil, !session.isImporting else { return }
    throw SQLError(.wrongObjectType, "cannot change materialized view \"\(session.catalog.name(of: table))\"")
  }
}
