import Metadata
import MetadataClient

/// Why a call has failed, by what the caller can do about it.
public enum LogError: Error, Sendable, Equatable, CustomStringConvertible {
  /// An expected version or epoch is out of date. Read the image again, and decide again.
  case conflict(String)
  /// The log has refused a command, with this SQLSTATE.
  case rejected(sqlState: String, String)
  /// Nothing was recorded; try again later.
  case unavailable(String)
  /// The commands may have been recorded: look at the image.
  case outcomeUnknown(String)
  /// Trying again does not help: a missing permission, another cluster, a moment outside of the history, a newer cluster.
  case refused(String)
  /// An argument is wrong.
  case invalid(String)

  init(_ error: MetadataError) {
    switch error {
    case .rejected(let rejection) where rejection.sqlError.sqlState == .serializationFailure:
      self = .conflict(error.description)
    case .rejected(let rejection): self = .rejected(sqlState: rejection.sqlError.sqlState.rawValue, error.description)
    case .outcomeUnknown, .timedOut: self = .outcomeUnknown(error.description)
    case .unavailable, .overloaded, .stopped: self = .unavailable(error.description)
    case .compacted, .inFuture, .refused, .malformed, .outdated: self = .refused(error.description)
    }
  }

  /// The reason, for people.
  public var description: String {
    switch self {
    case .conflict(let text), .rejected(_, let text), .unavailable(let text), .outcomeUnknown(let text),
      .refused(let text),
      .invalid(let text):
      text
    }
  }
}
