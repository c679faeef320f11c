import COpenSSL
import Glibc

/// TLS of one connection, between two memory buffers: the socket's bytes on one side, the application's on the other.
@LoopActor
final class TLSSession {
  enum Outcome: Equatable {
    /// The handshake is done, or this many bytes were read.
    case done(Int)
    /// More bytes from the peer are needed first.
    case wantsMore
    /// The peer has closed its side cleanly.
    case ended
    case failed(String)
  }

  /// Retained because OpenSSL refers to it.
  private let context: TLSContext
  private let ssl: OpaquePointer
  private let incoming = ByteQueue()
  private let outgoing: ByteQueue
  private(set) var isEstablished = false
  private var isReleased = false

  /// - Parameters:
  ///   - host: the host a client connects to; the server's certificate must contain it (or `serverName`).
  ///   - outgoing: receives the bytes for the socket.
  init(_ configuration: TLSConfiguration, _ role: TLSContext.Role, host: String?, outgoing: ByteQueue)
    throws(NetworkError)
  {
    self.outgoing = outgoing
    let context = try TLSContext.load(configuration, role)
    guard let ssl = SSL_new(context.context), let input = incoming.makeBIO(), let output = outgoing.makeBIO()
    else { throw .tls(openSSLError("out of memory")) }
    self.context = context
    self.ssl = ssl
    SSL_set_bio(ssl, input, output)
    // OpenSSL then takes a record's header and body in one call.
    SSL_set_read_ahead(ssl, 1)
    if role == .server {
      SSL_set_accept_state(ssl)
      return
    }
    SSL_set_connect_state(ssl)
    guard let name = configuration.serverName ?? host else { return }
    if Self.isAddress(name) {
      if context.verifiesPeer { X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), name) }
    } else {
      _ = kunlog_SSL_set_server_name(ssl, name)
      if context.verifiesPeer { SSL_set1_host(ssl, name) }
    }
  }

  /// Frees the session, which must not be used afterwards.
  func release() {
    guard !isReleased else { return }
    isReleased = true
    SSL_free(ssl)
  }

  /// Keeps OpenSSL's two record buffers, about 33 KiB, instead of allocating one for each record.
  func keepBuffers() { SSL_ctrl(ssl, SSL_CTRL_CLEAR_MODE, Int(SSL_MODE_RELEASE_BUFFERS), nil) }

  private static func isAddress(_ host: String) -> Bool {
    var address = in6_addr()
    return inet_pton(AF_INET, host, &address) == 1 || inet_pton(AF_INET6, host, &address) == 1
  }

  /// Accepts bytes from the socket.
  func receive(_ bytes: UnsafeRawBufferPointer) {
    incoming.append(bytes)
  }

  /// Continues the handshake as far as the received bytes allow.
  func handshake() -> Outcome {
    ERR_clear_error()
    let result = SSL_do_handshake(ssl)
    guard result != 1 else {
      isEstablished = true
      return .done(0)
    }
    let verification = SSL_get_verify_result(ssl)
    if SSL_get_error(ssl, result) == SSL_ERROR_SSL, verification != Int(X509_V_OK) {
      ERR_clear_error()
      return .failed(
        "the peer's certificate is not accepted: \(String(cString: X509_verify_cert_error_string(verification)))")
    }
    return outcome(result, "handshake failed")
  }

  /// Reads decrypted bytes.
  func read(into buffer: UnsafeMutableRawBufferPointer) -> Outcome {
    guard hasInput else { return .wantsMore }
    // `SSL_get_error` needs an empty queue of errors. Looking at it is much cheaper than clearing it.
    if ERR_peek_error() != 0 { ERR_clear_error() }
    let result = SSL_read(ssl, buffer.baseAddress, Int32(buffer.count))
    return result > 0 ? .done(Int(result)) : outcome(result, "cannot read")
  }

  /// Encrypts all bytes; returns nil or an error text.
  func write(_ bytes: UnsafeRawBufferPointer) -> String? {
    var rest = bytes
    while !rest.isEmpty {
      let result = SSL_write(ssl, rest.baseAddress, Int32(min(rest.count, 1 << 24)))
      guard result > 0 else { return openSSLError("cannot write", code: ERR_peek_last_error()) }
      rest = UnsafeRawBufferPointer(rebasing: rest[Int(result)...])
    }
    return nil
  }

  /// Tells the peer that no more data follows.
  func shutdown() {
    ERR_clear_error()
    if isEstablished { SSL_shutdown(ssl) }
    ERR_clear_error()
  }

  /// Whether received bytes wait to be read, decrypted or not.
  var hasInput: Bool { !incoming.isEmpty || SSL_has_pending(ssl) != 0 }

  /// The subject of the peer's certificate; nil if there is none or it was not verified.
  var peerCertificate: PeerCertificate? {
    guard context.verifiesPeer, let certificate = SSL_get1_peer_certificate(ssl) else { return nil }
    defer { X509_free(certificate) }
    return PeerCertificate(certificate)
  }

  /// RFC 5929, 4.1: the signature's hash function, or SHA-256 in place of MD5 and SHA-1.
  var ownCertificateHash: [UInt8]? {
    var (signed, length, hash) = (NID_undef, UInt32(0), [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE)))
    guard let certificate = SSL_get_certificate(ssl), X509_get_signature_info(certificate, &signed, nil, nil, nil) == 1,
      signed != NID_undef,
      let function = [NID_md5, NID_sha1].contains(signed) ? EVP_sha256() : EVP_get_digestbyname(OBJ_nid2sn(signed)),
      X509_digest(certificate, function, &hash, &length) == 1
    else { return nil }
    return Array(hash.prefix(Int(length)))
  }

  /// The negotiated application protocol.
  var negotiatedProtocol: String? {
    var bytes: UnsafePointer<UInt8>?
    var count: UInt32 = 0
    SSL_get0_alpn_selected(ssl, &bytes, &count)
    guard let bytes, count > 0 else { return nil }
    return String(decoding: UnsafeBufferPointer(start: bytes, count: Int(count)), as: UTF8.self)
  }

  private func outcome(_ result: Int32, _ what: String) -> Outcome {
    switch SSL_get_error(ssl, result) {
    case SSL_ERROR_WANT_READ, SSL_ERROR_WANT_WRITE: return .wantsMore
    case SSL_ERROR_ZERO_RETURN: return .ended
    default: return .failed(openSSLError(what))
    }
  }
}
