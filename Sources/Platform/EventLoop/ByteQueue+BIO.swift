import COpenSSL

extension ByteQueue {
  /// A BIO through which OpenSSL reads and writes the queue, which must outlive its use. With OpenSSL's memory BIO, even
  /// asking for the number of bytes is expensive.
  func makeBIO() -> OpaquePointer? {
    guard let method = Self.method, let bio = BIO_new(method) else { return nil }
    BIO_set_data(bio, Unmanaged.passUnretained(self).toOpaque())
    BIO_set_init(bio, 1)
    return bio
  }

  /// Unsafe: created once, then only read by OpenSSL.
  private nonisolated(unsafe) static let method: OpaquePointer? = {
    guard let method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "byte queue") else { return nil }
    BIO_meth_set_write_ex(method) { bio, bytes, count, written in
      queue(of: bio).append(UnsafeRawBufferPointer(start: bytes, count: count))
      written?.pointee = count
      return 1
    }
    BIO_meth_set_read_ex(method) { bio, buffer, capacity, read in
      let source = queue(of: bio)
      let count = min(capacity, source.count)
      read?.pointee = count
      guard count > 0, let buffer, let start = source.bytes.baseAddress else {
        BIO_set_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY)
        return 0
      }
      BIO_clear_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY)
      UnsafeMutableRawPointer(buffer).copyMemory(from: start, byteCount: count)
      source.consume(count)
      return 1
    }
    BIO_meth_set_ctrl(method) { _, command, _, _ in command == BIO_CTRL_FLUSH ? 1 : 0 }
    return method
  }()
}

private func queue(of bio: OpaquePointer?) -> ByteQueue {
  Unmanaged<ByteQueue>.fromOpaque(BIO_get_data(bio)).takeUnretainedValue()
}
