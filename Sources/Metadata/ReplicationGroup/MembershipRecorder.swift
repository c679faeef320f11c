import EventLoop
import Logging
import Metadata
import Replica

/// Keeps the metadata log in step with a group's members: clients learn from the image whom to ask, operators from the
/// log who joined and left.
///
/// The leader does this after a membership change and whenever it starts to lead, so that a change whose leader died
/// before recording it is recorded by the next one.
@LoopActor
package final class MembershipRecorder<Machine: StateMachine> {
  /// Returns commands that bring an image in line with the members; none while the metadata log cannot hold them yet.
  /// `names` are for new nodes.
  package typealias Missing =
    @LoopActor (
      _ members: [ReplicaStatus.MemberStatus], _ image: Image, _ names: [UInt64: String]
    ) -> [Command]

  private let replica: Replica<Machine>
  private let image: @LoopActor () -> Image
  private let missing: Missing
  private let append: @LoopActor (_ principal: String, [Command]) async -> RecordingOutcome
  private let logger: Logger
  private var isRecording = false

  /// - Parameters:
  ///   - image: returns this node's image of the metadata log.
  ///   - append: returns once `image` contains the commands' effects.
  package init(
    _ replica: Replica<Machine>, label: String, image: @escaping @LoopActor () -> Image, missing: @escaping Missing,
    append: @escaping @LoopActor (_ principal: String, [Command]) async -> RecordingOutcome
  ) {
    self.replica = replica
    self.image = image
    self.missing = missing
    self.append = append
    logger = Logger(label: label)
  }

  /// Starts to record missing changes, unless that is under way.
  package func wake(principal: String) {
    guard !isRecording, replica.isLeader, !missing(replica.status.members, image(), [:]).isEmpty else { return }
    Task { @LoopActor in await self.record(principal: principal, names: [:]) }
  }

  /// Returns once the metadata log matches the members, or this node no longer leads.
  package func record(principal: String, names: [UInt64: String]) async {
    while isRecording {
      guard (try? await loopSleep(milliseconds: 10)) != nil else { return }
    }
    isRecording = true
    defer { isRecording = false }
    var last: [Command] = []
    while replica.isLeader {
      // Read the image before confirming leadership. A member that the image names then joined earlier, so if it is
      // missing here, it has left again. A deposed leader that does not know it records nothing.
      let image = image()
      let leads = (try? await replica.readIndex()) != nil
      let status = replica.status
      if !leads || status.isJoint || status.configurationIndex > status.appliedIndex {
        guard (try? await loopSleep(milliseconds: 20)) != nil else { return }
        continue
      }
      let commands = missing(status.members, image, names)
      guard !commands.isEmpty else { return }
      switch await append(principal, commands) {
      case .recorded:
        guard commands != last else {
          return logger.error("cannot record the members in the metadata log: the append had no effect")
        }
        last = commands
      case .rejected(let reason):
        return logger.error("cannot record the members in the metadata log: \(reason)")
      case .failed(let reason):
        logger.info("cannot record the members yet: \(reason)")
        guard (try? await loopSleep(milliseconds: 200)) != nil else { return }
      }
    }
  }
}
