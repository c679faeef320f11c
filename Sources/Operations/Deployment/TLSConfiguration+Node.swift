import EventLoop

extension TLSConfiguration {
  /// Configuration between nodes: both sides present certificates of the same authority.
  package static func node(certificateFile: String, keyFile: String, authorityFile: String) -> TLSConfiguration {
    TLSConfiguration(
      certificateFile: certificateFile, keyFile: keyFile, authorityFile: authorityFile, requirePeerCertificate: true,
      alpn: ["h2"])
  }
}
