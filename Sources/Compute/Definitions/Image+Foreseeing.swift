import Metadata
import MetadataDecisions
import SQLTypes

extension Image {
  /// The image that these commands would lead to. Records nothing; throws what the meta leader would answer.
  package func foreseeing(_ commands: [Command], by principal: String) throws(SQLError) -> Image {
    switch decide(AppendRequest(principal: principal, commands: commands), self) {
    case .success(let events):
      var after = self
      for event in events { after.apply(event, at: index + 1) }
      return after
    case .failure(let rejection): throw rejection.sqlError
    }
  }
}
