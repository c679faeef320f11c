import Metadata
import SQLTypes
import SessionCore
import Settings

extension SessionState {
  /// Whether an import or the copy of a database writes in this session, also within a SECURITY DEFINER function.
  package var isImporting: Bool {
    fillsDatabaseCopy
      || statementSettings.isReplica && ownRole.name.hasPrefix(ImportPlan.ownPrefix)
        && services.metadata.image.roles[ownRole.id]?.isSuperuser == true
  }

  /// Makes an import's superuser act as the table's owner, once a plan is admitted. The source's users wrote the functions
  /// that checks, indexes and generated columns call.
  ///
  /// - Returns: the settings to restore afterwards, which also undoes a function's SET; nil if nothing has changed.
  package func confineImport(to table: @autoclosure () -> ObjectID?) -> SessionSettings? {
    guard isImporting, routines.depth == 0, let owner = table().flatMap(image.owner), owner != ownRole.id else {
      return nil
    }
    let former = settings
    // Only a setting could fail.
    try? settings.enter(as: image.roles[owner]?.name ?? "")
    return former
  }
}
