/// gRPC's status codes (https://grpc.github.io/grpc/core/md_doc_statuscodes.html).
package enum RPCStatusCode: Int, Sendable, Hashable, CustomStringConvertible {
  case ok = 0
  case cancelled = 1
  case unknown = 2
  case invalidArgument = 3
  case deadlineExceeded = 4
  case notFound = 5
  case alreadyExists = 6
  case permissionDenied = 7
  case resourceExhausted = 8
  case failedPrecondition = 9
  case aborted = 10
  case outOfRange = 11
  case unimplemented = 12
  case internalError = 13
  case unavailable = 14
  case dataLoss = 15
  case unauthenticated = 16

  /// The name in gRPC's documentation.
  package var description: String {
    switch self {
    case .ok: "OK"
    case .cancelled: "CANCELLED"
    case .unknown: "UNKNOWN"
    case .invalidArgument: "INVALID_ARGUMENT"
    case .deadlineExceeded: "DEADLINE_EXCEEDED"
    case .notFound: "NOT_FOUND"
    case .alreadyExists: "ALREADY_EXISTS"
    case .permissionDenied: "PERMISSION_DENIED"
    case .resourceExhausted: "RESOURCE_EXHAUSTED"
    case .failedPrecondition: "FAILED_PRECONDITION"
    case .aborted: "ABORTED"
    case .outOfRange: "OUT_OF_RANGE"
    case .unimplemented: "UNIMPLEMENTED"
    case .internalError: "INTERNAL"
    case .unavailable: "UNAVAILABLE"
    case .dataLoss: "DATA_LOSS"
    case .unauthenticated: "UNAUTHENTICATED"
    }
  }
}

/// A failed call: thrown by a server's handler, received by the client.
package struct RPCError: Error, Sendable, Equatable, CustomStringConvertible {
  /// Never `.ok`.
  package var code: RPCStatusCode
  /// A message for users, sent to the client.
  package var message: String
  /// Trailing metadata, for programs.
  package var metadata: RPCMetadata
  /// Whether the call failed before anything was sent. Otherwise the server may have carried it out, or still do so.
  package private(set) var isUnsent = false

  /// Makes an error; the message is sent to the client, truncated to 4 KiB.
  package init(_ code: RPCStatusCode, _ message: String, metadata: RPCMetadata = []) {
    self.code = code
    self.message = message
    self.metadata = metadata
  }

  /// Makes an error; the message is sent to the client, truncated to 4 KiB.
  package init(code: RPCStatusCode, message: String, metadata: RPCMetadata = []) {
    self.init(code, message, metadata: metadata)
  }

  var unsent: RPCError {
    var error = self
    error.isUnsent = true
    return error
  }

  package var description: String { message.isEmpty ? code.description : "\(code): \(message)" }

  /// The error that a client gets for any error thrown by a handler.
  init(thrown error: any Error) {
    switch error {
    case let error as RPCError: self = error
    case is CancellationError: self.init(.cancelled, "cancelled")
    default: self.init(.unknown, "\(error)")
    }
  }
}
