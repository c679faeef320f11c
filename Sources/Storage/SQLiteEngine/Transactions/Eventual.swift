import EventLoop
import StorageEngine

/// The result of a step that seldom has to wait.
@LoopActor
enum Eventual<Value> {
  case ready(Value)
  /// Holds no connection until it is called, so it may be dropped.
  case waits(@LoopActor () async throws(EngineFailure) -> Value)

  func value() async throws(EngineFailure) -> Value {
    switch self {
    case .ready(let value): value
    case .waits(let wait): try await wait()
    }
  }
}
