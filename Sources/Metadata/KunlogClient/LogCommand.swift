import Metadata
import MetadataWire
import ProtocolMetadata

/// A request for a change of the metadata.
public struct LogCommand: Sendable {
  let command: Command

  private init(_ command: Command) { self.command = command }

  /// Any command, as the JSON of a `Command` in command.proto.
  public init(json: String) throws(LogError) {
    do { command = try Command(wire: Kunlog_Metadata_V1_Command(jsonString: json)) } catch {
      throw .invalid("that is no command: \(error)")
    }
  }

  /// Plans a migration, which the cluster's manager carries out. A conflict if the tablet has moved since the route was read.
  public static func move(_ route: Route, to shard: UInt32, reason: String = "") -> LogCommand {
    LogCommand(
      .migration(
        .plan(
          TabletID(rawValue: route.tablet), target: ShardID(rawValue: shard), epoch: route.epoch, maximumRetries: nil,
          reason: reason)))
  }

  /// Leaves a text in the history, without any effect.
  public static func note(topic: String, _ text: String) -> LogCommand {
    LogCommand(.recordNote(topic: topic, content: Array(text.utf8)))
  }
}
