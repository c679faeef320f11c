import SQLAnalysis
import SQLTypes
import SessionCore
import SessionModel

extension RowwiseWrite {
  /// The search locks rows before a late condition filters them, as InnoDB does and PostgreSQL does not. The warning must not depend
  /// on the rows, or it would reveal those that a policy hides.
  func warnOfExtraLocks(by search: RowwisePlan.Search) {
    guard !plan.isView, !session.dialect.writesNewestRows,
      search.actions.contains(where: { $0.late?.isFilter == true }),
      session.routines.warnedObjects.insert(plan.table.id).inserted
    else { return }
    session.report(
      .warning(
        .warning, "the statement may lock rows of table \"\(plan.table.name)\" that it does not change",
        detail: "A condition that depends on a VOLATILE function is tested after the rows are locked.",
        hint: "Declare the function STABLE if it only reads, and need not see the statement's own changes."))
  }
}
