import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import RPC

/// Reads existing records from the meta node that a client follows.
enum LogHistory {
  /// The records about whose passwords the operator has been told.
  @LoopActor private static var warned: Set<UInt64> = []

  /// Prepares consecutive records for displays and exports.
  @LoopActor
  private final class Display {
    private var drops = FormerDrops()
    private var knowsEarlierRecords = false

    /// Tells the operator once if the log holds a password in the record.
    func shown(_ record: Record, _ client: MetadataClient) async -> Record {
      if record.holdsPassword { LogHistory.warn(ofPasswordsIn: [record.index]) }
      if record.previousIndex == 0 { knowsEarlierRecords = true }
      if !knowsEarlierRecords, drops.hasUnknownDrop(record) {
        knowsEarlierRecords = true
        // Without that image, the event keeps its logged form.
        if let image = try? await client.image(at: .index(record.previousIndex)) { drops.learn(image) }
      }
      defer { drops.learn(record) }
      return drops.typed(record).shown
    }
  }

  @LoopActor
  static func warn(ofPasswordsIn records: [UInt64]) {
    for index in records where warned.insert(index).inserted {
      StandardStream.error.write("warning: \(passwordAdvice([index]))\n")
    }
  }

  static func passwordAdvice(_ records: [UInt64]) -> String {
    "an older version has left a password in plain text in record\(records.count == 1 ? "" : "s") "
      + records.map(String.init).joined(separator: ", ")
      + ". The log cannot be altered: change the password of each user that the statement there names"
  }

  /// Like `readWithChronicle`, for displays.
  @LoopActor
  static func read(
    _ client: MetadataClient, tls: TLSConfiguration, from: UInt64?, isQuiet: Bool = false,
    _ body: @LoopActor (Record) throws -> Bool
  ) async throws {
    try await readBoth(client, tls: tls, from: from, isQuiet: isQuiet) { shown, _ in try body(shown) }
  }

  /// The same with each record as it is logged, for exports.
  @LoopActor
  static func readBoth(
    _ client: MetadataClient, tls: TLSConfiguration, from: UInt64?, isQuiet: Bool = false,
    _ body: @LoopActor (_ shown: Record, _ logged: Record) throws -> Bool
  ) async throws {
    let display = Display()
    try await readWithChronicle(client, tls: tls, from: from, isQuiet: isQuiet) {
      try body(await display.shown($0, client), $0)
    }
  }

  /// Like `readLogged`, but it begins with the permanent records among those that are pruned.
  @LoopActor
  static func readWithChronicle(
    _ client: MetadataClient, tls: TLSConfiguration, from: UInt64?, isQuiet: Bool = false,
    _ body: @LoopActor (Record) async throws -> Bool
  ) async throws {
    var start: UInt64? = max(1, from ?? 1) - 1
    try await readLogged(client, tls: tls, from: from) { record in
      if let after = start.take(), record.previousIndex > after {
        let kept = try await client.chronicle(after: after, through: record.previousIndex)
        if !isQuiet {
          StandardStream.error.write(
            "records up to \(record.previousIndex) are not kept any more\(kept.isEmpty ? "" : ", except the permanent ones")\n"
          )
        }
        for old in kept where try await !body(old) { return false }
      }
      return try await body(record)
    }
  }

  /// Passes the records from an index on (nil: from the oldest) to the closure, until it returns false or the present
  /// is reached. Checks each record against the hash chain.
  /// - Throws: if the chain is broken.
  @LoopActor
  static func readLogged(
    _ client: MetadataClient, tls: TLSConfiguration, from: UInt64?, _ body: @LoopActor (Record) async throws -> Bool
  ) async throws {
    // Future records are not part of the history; a meta node would wait for them.
    if let from, from > client.image.index { return }
    guard let endpoint = client.followed ?? client.configuration.endpoints.first else { return }
    let channel = RPCChannel(host: endpoint.host, port: endpoint.port, tls: tls)
    defer { channel.close() }
    var request = MetadataSubscription.Request()
    request.afterIndex = from.map { $0 > 0 ? $0 - 1 : 0 } ?? 0
    (request.readsArchive, request.readsSecrets) = (true, client.configuration.readsSecrets)
    request.endsAtPresent = true
    let subscription = MetadataSubscription(request, on: channel)
    defer { subscription.cancel() }
    var previous: Record?
    while let message = try await subscription.next() {
      switch message {
      case .bookmark, .heartbeat, .summary, .image: break
      case .record(let record):
        if let previous, record.previousHash != previous.hash || record.previousIndex != previous.index {
          throw LogDamaged(
            description: "The log's chain is broken between records \(previous.index) and \(record.index).")
        }
        previous = record
        guard try await body(record) else { return }
      }
    }
  }
}

extension LogHistory {
  /// Passes each record after an index to the closure as it is committed, until it returns false: exactly once and in
  /// order, switching to another meta node if the followed one fails.
  @LoopActor
  static func follow(
    _ client: MetadataClient, after index: UInt64, _ body: @LoopActor (Record) throws -> Bool
  ) async throws {
    let display = Display()
    for try await change in client.records(from: .after(index)) {
      guard let record = change.record else {
        StandardStream.error.write("records up to \(change.after.index) are not kept any more\n")
        continue
      }
      guard try body(await display.shown(record, client)) else { return }
    }
  }
}

/// The log has been changed or damaged.
struct LogDamaged: Error, CustomStringConvertible {
  let description: String
}
