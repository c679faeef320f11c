import CatalogWrites
import Metadata
import NameLookup
import SessionCore
import SessionModel
import Writes

// What commands use most often.
extension ComputeSession {
  package var services: ExecutionServices { state.services }
  package var image: Image { state.image }
  package var catalog: CatalogLookup { state.catalog }
  package var transaction: SessionTransaction? { state.transaction }
  package var user: String { state.user }
  package var roleID: ObjectID { state.roleID }
  package var isSuperuser: Bool { state.isSuperuser }
  package var databaseID: ObjectID { state.databaseID }
  package var temporaryObjects: TemporaryObjectCommands { catalogWriter.temporaryObjects }
  package var internalStatements: InternalStatements { writes.internalStatements }

  package func report(_ notice: SQLNotice) { state.report(notice) }

  @discardableResult
  package func append(_ commands: [Command], preconditions: [Precondition] = []) async throws(SQLError) -> [Event] {
    try await catalogWriter.append(commands, preconditions: preconditions)
  }

  package func atomically(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    try await transactionCommands.atomically(body)
  }
}
