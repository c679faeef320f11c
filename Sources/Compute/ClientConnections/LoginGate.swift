import EventLoop
import Execution
import Logging
import Metadata
import SQLTypes
import SessionModel

/// Applies the access file to logins of both protocols, and logs and counts those that fail.
@LoopActor
package final class LoginGate {
  private let log = Logger(label: "login")
  private let fileLog = Logger(label: "access")
  private var file: (path: String, text: String, rules: HostRules)?
  private var image: @LoopActor () -> Image = { Image() }
  package private(set) var failures: UInt64 = 0

  /// Without a file, everybody may log in with a password.
  init() {}

  package init(file path: String, image: @escaping @LoopActor () -> Image) throws {
    self.image = image
    try read(path)
  }

  private func read(_ path: String) throws {
    let text = try FileSystem.readText(path)
    guard text != file?.text else { return }
    do { file = (path, text, try HostRules(text)) } catch { throw SQLError(error.sqlState, "\(path):\(error.message)") }
  }

  /// Whether the client needs no password. Throws 28000 if it may not log in at all.
  package func trusts(_ session: any ClientSession, user: String, database: String) throws(SQLError) -> Bool {
    guard let path = file?.path else { return false }
    do { try read(path) } catch { fileLog.error("the access file stays as it was: \(error)") }
    let image = image()
    var login = HostRules.Login(
      user: user, database: database, host: session.host, isEncrypted: session.connection.isEncrypted)
    if let role = image.role(named: user) {
      login.roles = Set(texts: image.roles(of: role.id).compactMap { image.role($0)?.name })
    }
    let method = file?.rules.method(for: login)
    guard method == nil || method == .reject else { return method == .trust }
    // Drivers and people know PostgreSQL's words.
    throw SQLError(
      .invalidAuthorizationSpecification,
      "\(method == nil ? "no pg_hba.conf entry" : "pg_hba.conf rejects connection") for host \"\(login.host)\", user \"\(user)\", "
        + "database \"\(database)\", \(login.isEncrypted ? "SSL" : "no") encryption",
      hint: "The rules are in the compute node's --access-file.")
  }

  package func failed(
    _ session: any ClientSession, user: String, database: String, _ error: SQLError, auditor: any SessionBackendFactory
  ) {
    failures += 1
    auditor.auditFailedLogin(of: session, user: user, database: database, error)
    log.warning("login failed: \(error.message.prefix(300))", metadata: ["client": "\(session.peerAddress)"])
  }
}
