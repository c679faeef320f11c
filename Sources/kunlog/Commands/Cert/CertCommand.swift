import ArgumentParser
import EventLoop
import Metadata

/// `kunlog cert`: the certificates that authenticate nodes and users.
struct CertCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cert", abstract: "Make, renew and show the certificates of a cluster.",
    discussion: """
      One directory holds the certificate authority, or CA (ca.pem, ca.key), and the certificates that it has \
      issued (NAME.pem, NAME.key). A node needs ca.pem and its own certificate and key, but not ca.key. Running \
      nodes reload changed files, and use them for new connections.
      """,
    subcommands: [
      CertInitAuthority.self, CertNode.self, CertOperator.self, CertRenew.self, CertRenewAuthority.self,
      CertRetireAuthority.self, CertShow.self,
    ])
}

/// The directory of the authority and its certificates.
struct CertificateDirectory: ParsableArguments {
  @Option(
    name: .long, help: "The CA's directory; in a quickstart cluster, the certificates folder of its data directory.")
  var directory: String

  var authorityFile: String { directory + "/ca.pem" }
  var authorityKeyFile: String { directory + "/ca.key" }
  func certificateFile(_ name: String) -> String { "\(directory)/\(name).pem" }
  func keyFile(_ name: String) -> String { "\(directory)/\(name).key" }

  /// The authority, which must exist.
  func authority() throws -> CertificateAuthority {
    for file in [authorityFile, authorityKeyFile] where !FileSystem.exists(file) {
      throw ValidationError(
        "There is no \(file). Create an authority first: kunlog cert init-ca --directory \(directory)")
    }
    return CertificateAuthority(certificateFile: authorityFile, keyFile: authorityKeyFile)
  }

  /// Throws if one of the files exists, unless `force` is set.
  func refuseToOverwrite(_ files: [String], force: Bool) throws {
    guard !force, let file = files.first(where: FileSystem.exists) else { return }
    throw ValidationError(
      "\(file) already exists and may be in use. To renew it: kunlog cert renew. To replace it anyway: "
        + "--force.")
  }

  /// Issues a certificate and prints its path.
  func issue(_ identity: AccessIdentity, hosts: [String], days: Int, force: Bool) throws {
    let files = [certificateFile(identity.name), keyFile(identity.name)]
    try refuseToOverwrite(files, force: force)
    guard identity.name != "ca" else {
      throw ValidationError("'ca' is reserved for the authority; choose another name.")
    }
    try authority().issue(
      identity, hosts: hosts, certificateFile: files[0], keyFile: files[1], validDays: days)
    print("\(identity.text): \(files[0]) and \(files[1]), valid for \(days) days")
  }
}

/// A certificate's validity, and whether it may replace another.
struct CertificateTerms: ParsableArguments {
  @Option(name: .long, help: "Validity period in days.")
  var days = 825

  @Flag(name: .long, help: "Replace files that exist.")
  var force = false

  func validate() throws {
    guard (1...36_500).contains(days) else { throw ValidationError("--days must be between 1 and 36500.") }
  }
}

/// `kunlog cert init-ca`.
struct CertInitAuthority: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init-ca", abstract: "Create a cluster's certificate authority (CA).")

  @OptionGroup var place: CertificateDirectory

  @Option(name: .long, help: "The CA's display name.")
  var name = "Kunlog authority"

  @Option(name: .long, help: "Validity period in days.")
  var days = 3650

  @Flag(name: .long, help: "Replace an existing CA, which invalidates all certificates that it has issued.")
  var force = false

  func validate() throws {
    guard (1...36_500).contains(days) else { throw ValidationError("--days must be between 1 and 36500.") }
    guard (1...64).contains(name.utf8.count) else { throw ValidationError("--name must have 1 to 64 bytes.") }
  }

  func run() async throws {
    if !FileSystem.isDirectory(place.directory) { try FileSystem.createDirectory(place.directory) }
    try place.refuseToOverwrite([place.authorityFile, place.authorityKeyFile], force: force)
    _ = try CertificateAuthority.create(
      commonName: name, certificateFile: place.authorityFile, keyFile: place.authorityKeyFile, validDays: days)
    print("authority: \(place.authorityFile) for every node, \(place.authorityKeyFile) to be kept safe")
  }
}

/// `kunlog cert node`.
struct CertNode: AsyncParsableCommand {
  static let configuration = CommandConfiguration(commandName: "node", abstract: "Make a node's certificate.")

  @OptionGroup var place: CertificateDirectory
  @OptionGroup var terms: CertificateTerms

  @Option(name: .long, help: "The node's role: meta, storage, compute or manager.")
  var role: String

  @Option(name: .long, help: "The node's name: letters, digits, '.', '_' and '-', 64 at most.")
  var name: String

  @Option(name: .long, help: "The node's number in the cluster.")
  var nodeID: UInt64

  @Option(
    name: .long, parsing: .singleValue,
    help: "A host name or address of the node; may be repeated (default: localhost)."
  )
  var host: [String] = []

  func run() async throws {
    guard let role = AccessRole(rawValue: role), role.isNode else {
      throw ValidationError(
        "--role of a node must be meta, storage, compute or manager. For people: kunlog cert operator.")
    }
    guard let identity = AccessIdentity(name: name, role: role, nodeID: NodeID(rawValue: nodeID)) else {
      throw ValidationError(
        "--name must consist of at most 64 letters, digits, '.', '_' and '-'; --node-id must be above 0.")
    }
    try place.issue(
      identity, hosts: host.isEmpty ? CertificateAuthority.standardHosts : host, days: terms.days, force: terms.force)
  }
}

/// `kunlog cert operator`.
struct CertOperator: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "operator", abstract: "Make the certificate of a person or a tool.")

  @OptionGroup var place: CertificateDirectory
  @OptionGroup var terms: CertificateTerms

  @Option(name: .long, help: "The holder's name: letters, digits, '.', '_' and '-', 64 at most.")
  var name: String

  @Option(name: .long, help: "What the holder may do: admin, operator or reader; see docs/guides/security.md.")
  var role = "operator"

  func run() async throws {
    guard let role = AccessRole(rawValue: role), !role.isNode else {
      throw ValidationError("--role must be admin, operator or reader. For nodes: kunlog cert node.")
    }
    guard let identity = AccessIdentity(name: name, role: role, nodeID: nil) else {
      throw ValidationError("--name must consist of at most 64 letters, digits, '.', '_' and '-'.")
    }
    try place.issue(identity, hosts: [], days: terms.days, force: terms.force)
  }
}
