import Metadata
import MetadataDecisions
import SQLTypes
import Synchronization

/// A definition asks the same question for its locks, its trial and its checks.
private let lastDecision = Mutex<(request: AppendRequest, image: Image, result: Result<[Event], Rejection>)?>(nil)

extension Image {
  /// What the meta leader would answer. Records nothing.
  package func decision(on commands: [Command], by principal: String) -> Result<[Event], Rejection> {
    let request = AppendRequest(principal: principal, commands: commands)
    if let last = lastDecision.withLock({ $0 }), last.request == request, last.image == self { return last.result }
    let result = decide(request, self)
    lastDecision.withLock { $0 = (request, self, result) }
    return result
  }

  /// The image that these commands would lead to. Records nothing; throws what the meta leader would answer.
  package func foreseeing(_ commands: [Command], by principal: String) throws(SQLError) -> Image {
    switch decision(on: commands, by: principal) {
    case .success(let events):
      var after = self
      for event in events { after.apply(event, at: index + 1) }
      return after
    case .failure(let rejection): throw rejection.sqlError
    }
  }
}
