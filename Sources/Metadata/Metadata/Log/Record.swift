/// One committed entry of the metadata log: events that were accepted together, and their requester.
package struct Record: Sendable, Hashable {
  /// Position in the log. Not contiguous: consensus adds entries between records; `previousIndex` links records.
  package var index: UInt64
  package var term: UInt64
  /// The record before this one; 0 for the first.
  package var previousIndex: UInt64
  /// The leader's wall clock, in microseconds since 1970-01-01 UTC; for people only, no decision depends on it.
  package var timeMicroseconds: Int64
  /// The requester: a role or a node.
  package var principal: String
  package var requestID: RequestID?
  /// See `AppendRequest.recordedDigest`.
  package var requestDigest: UInt64 = 0
  /// The record that caused the request.
  package var cause: UInt64?
  package var events: [Event]
  package var previousHash: RecordHash
  /// See `RecordHash.of`.
  package var hash: RecordHash
  /// An older version has kept it, and its source has no proof of it.
  package var isUnproved = false

  package init(
    index: UInt64, term: UInt64, previousIndex: UInt64, timeMicroseconds: Int64, principal: String,
    requestID: RequestID? = nil, cause: UInt64? = nil, events: [Event], previousHash: RecordHash, hash: RecordHash
  ) {
    self.index = index
    self.term = term
    self.previousIndex = previousIndex
    self.timeMicroseconds = timeMicroseconds
    self.principal = principal
    self.requestID = requestID
    self.cause = cause
    self.events = events
    self.previousHash = previousHash
    self.hash = hash
  }
}

extension Record {
  /// Whether it follows the image's last record, by index and hash.
  package func continues(_ image: Image) -> Bool {
    previousIndex == image.index && previousHash == image.hash && index > previousIndex
  }
}

/// A client's id for a request: a retry has the same id and gets the first result.
package struct RequestID: Sendable, Hashable {
  /// The client's name, unique per process start; at most `RequestTable.maximumClientLength` bytes.
  package var client: String
  /// Incremented by the client, from 1.
  package var sequence: UInt64
  package init(client: String, sequence: UInt64) {
    self.client = client
    self.sequence = sequence
  }
}
