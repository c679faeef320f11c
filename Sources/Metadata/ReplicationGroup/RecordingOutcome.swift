import Metadata
import MetadataClient

/// The result of an append to the metadata log.
package enum RecordingOutcome: Sendable {
  case recorded
  case rejected(String)
  /// A retry may succeed.
  case failed(String)
}

extension MetadataClient {
  /// Appends, and says whether another try could help.
  package func record(_ commands: [Command]) async -> RecordingOutcome {
    do throws(MetadataError) {
      _ = try await append(commands)
      return .recorded
    } catch {
      switch error {
      case .rejected(let rejection): return .rejected(rejection.message)
      case .refused: return .rejected("\(error)")
      default: return .failed("\(error)")
      }
    }
  }
}
