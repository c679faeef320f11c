import AccessControl
import BinaryCoding
import CommandSupport
import EventLoop
import FoundationEssentials
import Metadata

/// What a machine needs to belong to a cluster: whom to obey, and a certificate that allows it to do nothing but serve.
package struct JoinToken: Codable {
  package var clusterID: String
  package var machine: String
  package var address: Endpoint
  package var authority: String
  package var certificate: String
  package var key: String

  private static let prefix = "kunlog1."
  package var text: String { Self.prefix + Base64.encode(Array(JSONOutput.text(self).utf8)) + "\n" }

  package static func read(_ text: String) throws -> JoinToken {
    let bare = text.filter { !$0.isWhitespace && $0 != "\u{feff}" }
    guard bare.hasPrefix(prefix), let bytes = Base64.decode(bare.dropFirst(prefix.count)),
      let token = try? JSONDecoder().decode(Self.self, from: Data(bytes))
    else {
      throw CommandFailure(
        description:
          "That is no whole token. 'kunlog cluster create' has written one for each machine, in the folder tokens.")
    }
    return token
  }
}

extension ClusterDirectory {
  package func tokenFile(_ machine: String) -> String { path + "/tokens/" + machine }

  package func tls(_ name: String) -> TLSConfiguration {
    .node(certificateFile: certificateFile(name), keyFile: keyFile(name), authorityFile: authorityFile)
  }

  /// Makes the directory of a new cluster.
  package func create(_ layout: ClusterLayout) throws {
    try createFolders()
    try createCertificates(layout)
    try save(layout)
  }

  /// Creates what is missing or expires soon: the authority, a certificate for each process and for the operator, and a
  /// token for each machine. Anyone who can read the directory has full access.
  package func createCertificates(_ layout: ClusterLayout) throws {
    let bearers =
      try layout.processes.map {
        (try $0.identity(), $0.machine == nil ? CertificateAuthority.standardHosts : [$0.host])
      }
      + [(AccessIdentity(name: "operator", role: .admin, nodeID: nil)!, CertificateAuthority.standardHosts)]
    for (identity, hosts) in bearers where current(identity.name, host: hosts[0])?.subject != identity.subject {
      try authority().issue(
        identity, hosts: hosts, certificateFile: certificateFile(identity.name), keyFile: keyFile(identity.name))
    }
    for (machine, address) in layout.machines ?? [:] {
      // In a folder of their own: they have no role, which 'kunlog cert renew' expects.
      let name = "machines/" + machine
      for folder in [certificates + "/machines", path + "/tokens"] { try FileSystem.createDirectory(folder) }
      if current(name, host: address.host) == nil {
        try authority().issue(
          commonName: machine, hosts: [address.host], certificateFile: certificateFile(name), keyFile: keyFile(name),
          validDays: 3650)
      }
      let token = JoinToken(
        clusterID: layout.clusterID, machine: machine, address: address,
        authority: try FileSystem.readText(authorityFile),
        certificate: try FileSystem.readText(certificateFile(name)), key: try FileSystem.readText(keyFile(name)))
      try FileSystem.atomicReplace(tokenFile(machine), Array(token.text.utf8))
    }
  }

  private func authority() throws -> CertificateAuthority {
    FileSystem.exists(authorityFile)
      ? CertificateAuthority(certificateFile: authorityFile, keyFile: keyFile("ca"))
      : try CertificateAuthority.create(
        commonName: "Kunlog authority", certificateFile: authorityFile, keyFile: keyFile("ca"))
  }

  /// The certificate, if it has its key and is valid for the host and for another month.
  private func current(_ name: String, host: String) -> CertificateDetails? {
    guard FileSystem.exists(keyFile(name)), let certificate = try? CertificateDetails.read(certificateFile(name)).first
    else { return nil }
    return certificate.secondsLeft > 30 * 86_400 && certificate.hosts.contains(host) ? certificate : nil
  }
}
