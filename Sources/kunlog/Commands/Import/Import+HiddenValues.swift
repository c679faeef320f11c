import EventLoop
import Imports
import Metadata
import MetadataClient
import OperationsWire
import ProtocolOperations

extension Import {
  /// The same with the values of rows in its problem, which only the acting manager has.
  @LoopActor
  func withHiddenValues(_ client: MetadataClient) async -> Import {
    guard problem.contains(UserData.placeholder) else { return self }
    let channels = NodeChannels(tls: client.configuration.tls)
    defer { channels.close() }
    let managers = client.image.nodes.values.filter { $0.role == .manager }
    let answers = await channels.ask(managers, OperationMethods.hiddenValues, .with { $0.importName = plan.name })
    var shown = self
    shown.problem =
      answers.first { !$0.answer.values.isEmpty }.map { UserData.joined(problem, $0.answer.values) }
      ?? problem + ". The manager's log has the hidden values"
    return shown
  }
}
