import EventLoop
import Execution
import PostgresWire
import SQLTypes
import SessionCore
import SessionModel

/// Remembers what a session tells its client.
@LoopActor
final class ObservedClient: SessionClient {
  let processID: Int32 = 7
  let peerAddress = "127.0.0.1:1"
  private(set) var notices: [SQLNotice] = []
  private(set) var settings: [String: String] = [:]

  func report(_ notice: SQLNotice) { notices.append(notice) }
  func reportSetting(name: String, value: String) { settings[name] = value }
  func deallocatePreparedStatement(named name: String?) -> Bool { false }
}
