import BinaryCoding
import SQLTypes

/// A link of the chain that makes the log tamper-evident: a SHA-256 digest.
package struct RecordHash: Sendable, Hashable, CustomStringConvertible {
  package static let lengthBytes = 32

  /// Not a SIMD vector: Swift 6.3.1 overruns the frame of an async function that keeps one across an `await`.
  private struct Words: Hashable {
    var first: UInt64 = 0
    var second: UInt64 = 0
    var third: UInt64 = 0
    var fourth: UInt64 = 0
  }

  // Stored inline rather than in an array: every record has two.
  private var words: Words

  /// The hash before the first record.
  package static let zero = RecordHash(words: Words())

  private init(words: Words) { self.words = words }

  /// nil unless there are exactly 32 bytes.
  package init?(_ bytes: UnsafeRawBufferPointer) {
    guard bytes.count == RecordHash.lengthBytes else { return nil }
    words = bytes.loadUnaligned(as: Words.self)
  }

  /// nil unless there are exactly 32 bytes.
  package init?(_ bytes: [UInt8]) {
    guard let hash = bytes.withUnsafeBytes({ RecordHash($0) }) else { return nil }
    self = hash
  }

  /// 32 bytes.
  package var bytes: [UInt8] { withBytes { Array($0) } }

  /// Calls the body with the 32 bytes.
  package func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    withUnsafeBytes(of: words) { body($0) }
  }

  /// SHA-256 of index and term (8 bytes each, little-endian), and the record's body as encoded by the leader
  /// (`RecordBody` in record.proto). The body includes the hash of the record before.
  ///
  /// - Parameter body: with or without the secrets that are logged before it.
  package static func of(index: UInt64, term: UInt64, body: [UInt8]) -> RecordHash {
    var hash = RecordHash.zero
    withUnsafeBytes(of: (index.littleEndian, term.littleEndian)) { place in
      body.withUnsafeBytes { logged in
        let body = UnsafeRawBufferPointer(rebasing: logged[secretsLength(in: logged)...])
        withUnsafeMutableBytes(of: &hash.words) { SHA256.digest(place, body, into: $0) }
      }
    }
    return hash
  }

  /// The number of logged bytes before a record's body. Secrets stand there as lines of `SealedText` between two zero bytes. No
  /// protobuf message begins with that byte.
  package static func secretsLength(in logged: UnsafeRawBufferPointer) -> Int {
    guard logged.first == 0, let end = logged.dropFirst().firstIndex(of: 0) else { return 0 }
    return end + 1
  }

  /// The hash of a leaf of the record tree, from the record's hash (RFC 9162, section 2.1.1).
  package static func leaf(_ record: RecordHash) -> RecordHash {
    var hash = RecordHash.zero
    withUnsafeBytes(of: UInt8(0)) { prefix in
      record.withBytes { record in
        withUnsafeMutableBytes(of: &hash.words) { SHA256.digest(prefix, record, into: $0) }
      }
    }
    return hash
  }

  /// The hash of an inner node of the record tree, from those of its children (RFC 9162, section 2.1.1).
  package static func node(_ left: RecordHash, _ right: RecordHash) -> RecordHash {
    var hash = RecordHash.zero
    withUnsafeTemporaryAllocation(byteCount: 1 + lengthBytes, alignment: 8) { head in
      head[0] = 1
      left.withBytes { UnsafeMutableRawBufferPointer(rebasing: head[1...]).copyMemory(from: $0) }
      right.withBytes { right in
        withUnsafeMutableBytes(of: &hash.words) { SHA256.digest(UnsafeRawBufferPointer(head), right, into: $0) }
      }
    }
    return hash
  }

  /// Lower-case hexadecimal.
  package var description: String { ByteaText.hexadecimal(bytes) }
}
