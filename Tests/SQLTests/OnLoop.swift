import Dispatch
import EventLoop
import Synchronization

/// Waits for work on the cluster's loop. For the thread of the clients.
func onLoop<Value: Sendable>(_ body: @escaping @Sendable @LoopActor () async -> Value) -> Value {
  let done = DispatchSemaphore(value: 0)
  let result = Mutex<Value?>(nil)
  Task { @LoopActor in
    let value = await body()
    result.withLock { $0 = value }
    done.signal()
  }
  done.wait()
  return result.withLock { $0! }
}
