import COpenSSL

/// Signatures of RFC 8032, by OpenSSL. Keys have 32 bytes, and any 32 random bytes are a private key.
package enum Ed25519 {
  /// nil if the bytes are no private key.
  package static func publicKey(of privateKey: [UInt8]) -> [UInt8]? {
    guard let key = EVP_PKEY_new_raw_private_key(NID_ED25519, nil, privateKey, privateKey.count) else { return nil }
    defer { EVP_PKEY_free(key) }
    var (bytes, length) = ([UInt8](repeating: 0, count: 32), 32)
    return EVP_PKEY_get_raw_public_key(key, &bytes, &length) == 1 ? bytes : nil
  }

  /// nil if the bytes are no private key.
  package static func signature(of message: [UInt8], privateKey: [UInt8]) -> [UInt8]? {
    let (key, context) = (
      EVP_PKEY_new_raw_private_key(NID_ED25519, nil, privateKey, privateKey.count), EVP_MD_CTX_new()
    )
    defer { free(key, context) }
    var (bytes, length) = ([UInt8](repeating: 0, count: 64), 64)
    guard key != nil, EVP_DigestSignInit(context, nil, nil, nil, key) == 1 else { return nil }
    return EVP_DigestSign(context, &bytes, &length, message, message.count) == 1 ? bytes : nil
  }

  package static func isValid(_ signature: [UInt8], of message: [UInt8], publicKey: [UInt8]) -> Bool {
    let (key, context) = (EVP_PKEY_new_raw_public_key(NID_ED25519, nil, publicKey, publicKey.count), EVP_MD_CTX_new())
    defer { free(key, context) }
    return key != nil && EVP_DigestVerifyInit(context, nil, nil, nil, key) == 1
      && EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
  }

  private static func free(_ key: OpaquePointer?, _ context: OpaquePointer?) {
    EVP_MD_CTX_free(context)
    EVP_PKEY_free(key)
    // TLS reads the thread's errors, and must not find these.
    ERR_clear_error()
  }
}
