import ProtocolStorage
import SQLTypes

extension Kunlog_Storage_V1_SQLFailure {
  /// The cause of an error that older storage nodes send only as a message.
  var causeOnOlderShards: SQLError.Cause? {
    if message == "the transaction held a table that moves to another shard" { return .tableMoved }
    return sqlState == SQLState.numericValueOutOfRange.rawValue && message.contains("for column") ? .columnRange : nil
  }
}
