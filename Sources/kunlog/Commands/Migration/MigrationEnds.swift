import ArgumentParser
import EventLoop
import Metadata
import MetadataClient

/// `kunlog migration complete`.
struct MigrationComplete: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "complete",
    abstract: "Finish a move that was started with --keep-source, and delete the table's old copy.")

  @OptionGroup var change: MigrationChange

  @LoopActor
  func run() async throws {
    let client = try await change.run({ _, id in .complete(id) }) { sibling in
      sibling.isResting ? .complete(sibling.plan.id) : nil
    }
    defer { client.stop() }
    print("migration \(change.id) ends; the source's copy is being deleted")
    try await MigrationWatch(client, [MigrationID(rawValue: change.id.rawValue)]).untilEnded()
  }
}

/// `kunlog migration reverse`.
struct MigrationReverse: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reverse",
    abstract: "Return a table to its old shard, after a move that was started with --keep-source.",
    discussion: """
      The old copy has received all changes since the cutover, so no writes are lost. Both copies are compared, \
      and statements wait briefly while the table switches back. Until that switch, kunlog migration abort cancels \
      the reversal.
      """)

  @OptionGroup var change: MigrationChange

  @LoopActor
  func run() async throws {
    let id = MigrationID(rawValue: change.id.rawValue)
    let client = try await change.run({ _, id in .reverse(id, reason: change.reason) }) { sibling in
      sibling.isResting ? .reverse(sibling.plan.id, reason: change.reason) : nil
    }
    defer { client.stop() }
    client.warnWithoutManager("it starts once one runs")
    try await MigrationWatch(client, [id]).untilEnded(as: .reversed)
  }
}

/// `kunlog migration abort`.
struct MigrationAbort: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "abort",
    abstract: "Cancel a schema change, or cancel a move before its cutover and delete the copy on the target shard.",
    discussion: """
      If kunlog migration reverse is moving the table back, this command cancels only that reversal: the table stays \
      on the new shard, and the old copy is still kept up to date.
      """)

  @OptionGroup var change: MigrationChange

  private func calledOff(_ migration: Migration) -> MigrationCommand? {
    guard migration.wayBack != nil else { return .fail(migration.plan.id, reason: change.reason) }
    return .giveUpReverse(migration.plan.id, attempt: migration.attempt, isLost: false, reason: change.reason)
  }

  @LoopActor
  func run() async throws {
    if try await change.runOnSchemaChange({ .fail($0, reason: change.reason) }) {
      return print("schema change \(change.id) has ended; what it had recorded is taken back")
    }
    let id = MigrationID(rawValue: change.id.rawValue)
    let client = try await change.run({ image, id in
      image.migrations.open[id].flatMap(calledOff) ?? .fail(id, reason: change.reason)
    }) { sibling in
      let isUnderWay =
        sibling.phase.isForward
        || sibling.wayBack != nil && [.routed, .reversing].contains(sibling.phase)
      return isUnderWay ? calledOff(sibling) : nil
    }
    defer { client.stop() }
    if let migration = client.image.migrations.open[id], migration.phase == .routed {
      return print("migration \(change.id): the table stays on shard \(migration.plan.target)")
    }
    print("migration \(change.id) ends; its copy is being deleted")
    if client.warnWithoutManager("it needs one") { return }
    while client.image.migrations.open[id] != nil { try await loopSleep(milliseconds: 20) }
    print("migration \(change.id): \(client.image.migrations.ended[id]?.outcome?.text ?? "ended")")
  }
}
