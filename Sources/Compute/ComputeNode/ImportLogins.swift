import EventLoop
import Metadata
import MetadataClient
import OperationsWire
import Passwords
import ProtocolOperations
import RPC
import SQLTypes

/// Gives managers the logins with which they write the databases that they import.
@LoopActor
enum ImportLogins {
  /// Creates the import's role or gives it a new password; or drops it.
  ///
  /// - Parameter users: those of the cluster's sessions.
  static func admit(
    _ request: Kunlog_Operations_V1_ImportAdmission, _ metadata: MetadataClient, users: () async -> [String]
  ) async throws -> Kunlog_Operations_V1_ImportLogin {
    try await metadata.catchUp()
    let (user, password) = (ImportPlan.ownPrefix + request.name, ByteaText.hexadecimal(SecureRandom.bytes(24)))
    let state = metadata.image.streams.imports[request.name]
    if state == nil, ImportPlan.isRehearsal(request.name) {
      // The manager asks for the login of each rehearsal, to clean up after those that have no session any more.
      if !request.ends, metadata.image.role(named: user) != nil, await users().contains(user) {
        throw RPCError(.failedPrecondition, "rehearsal \(request.name) is under way")
      }
    } else if !request.ends, state?.phase.hasEnded != false {
      throw RPCError(.failedPrecondition, "import \(request.name) is not under way")
    }
    let (role, verifier) = (metadata.image.role(named: user), RoleVerifier.make(password: password))
    let command: Command? =
      if request.ends { role.map { .dropRole($0.id) } } else if let role {
        .alterRole(role.id, RoleChange(password: .verifier(verifier)))
      } else { .createRole(RoleDraft(name: user, isSuperuser: true, canLogin: true, verifier: verifier)) }
    if let command { _ = try await metadata.append([command], principal: "import \(request.name)") }
    return .with { ($0.user, $0.password) = (user, password) }
  }
}
