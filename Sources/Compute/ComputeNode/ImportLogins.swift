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
  static func admit(_ request: Kunlog_Operations_V1_ImportAdmission, _ metadata: MetadataClient) async throws
    -> Kunlog_Operations_V1_ImportLogin
  {
    try await metadata.catchUp()
    guard let state = metadata.image.streams.imports[request.name], request.ends || !state.phase.hasEnded else {
      throw RPCError(.failedPrecondition, "import \(request.name) is not under way")
    }
    let (user, password) = (state.plan.ownName, ByteaText.hexadecimal(SecureRandom.bytes(24)))
    let (role, verifier) = (metadata.image.role(named: user), RoleVerifier.make(password: password))
    let command: Command? =
      if request.ends { role.map { .dropRole($0.id) } } else if let role {
        .alterRole(role.id, RoleChange(password: .verifier(verifier)))
      } else { .createRole(RoleDraft(name: user, isSuperuser: true, canLogin: true, verifier: verifier)) }
    if let command { _ = try await metadata.append([command], principal: "import \(request.name)") }
    return .with { ($0.user, $0.password) = (user, password) }
  }
}
