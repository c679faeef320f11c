import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import Reports

/// The image at a moment, with the time of its last record.
struct PastImage: Sendable {
  var image: Image
  /// Microseconds since 1970 by the leader's clock; nil if the record was not read.
  var timeMicroseconds: Int64?

  /// Reads the image at a moment.
  /// - Throws: for moments in the future, before the first record, or older than what the meta nodes keep.
  @LoopActor
  static func read(_ client: MetadataClient, _ cluster: ClusterOptions, at moment: Moment) async throws -> PastImage {
    try moment.check(present: client.image.index)
    let image: Image
    do throws(MetadataError) { image = try await read(client, at: moment.history).masked } catch {
      throw CommandFailure(description: "Cannot read the metadata of that moment: \(error).")
    }
    let tls = try cluster.tls()
    guard image.index > 0 else {
      var first = "The log has no records yet."
      try await LogHistory.readWithChronicle(client, tls: tls, from: nil, isQuiet: true) { record in
        first =
          "The log begins at index \(record.index), at \(AuditTime.text(record.timeMicroseconds)): nothing was before."
        return false
      }
      throw CommandFailure(description: first)
    }
    var time: Int64?
    try await LogHistory.readWithChronicle(client, tls: tls, from: image.index, isQuiet: true) { record in
      if record.index == image.index { time = record.timeMicroseconds }
      return false
    }
    return PastImage(image: image, timeMicroseconds: time)
  }

  @LoopActor
  private static func read(_ client: MetadataClient, at moment: HistoryMoment) async throws(MetadataError) -> Image {
    let found: (image: Image, isVerified: Bool)
    do throws(MetadataError) { found = try await client.auditedImage(at: moment) } catch {
      guard case .compacted = error else { throw error }
      let image = try await client.auditedImage(at: moment, allowsPruned: true).image
      StandardStream.error.write(
        "note: the routine records of that time are pruned, so sequences and transactions may differ\n")
      return image
    }
    if !found.isVerified {
      StandardStream.error.write(
        "note: the state at record \(found.image.index) is not verified, because an older version has kept too few records\n"
      )
    }
    return found.image
  }
}

extension Moment {
  /// The moment in the client's notation.
  var history: HistoryMoment {
    switch self {
    case .index(let index): .index(index)
    case .time(let time): .time(microseconds: time)
    }
  }
}

/// The `--at` option of reading commands.
struct MomentOptions: ParsableArguments {
  @Option(
    name: .long,
    help: """
      Show a past state. Give a record number of the metadata log (see kunlog log show), or a time such as \
      \(AuditTime.help).
      """)
  var at: Moment?

  /// The requested image: the current one, or a past one.
  @LoopActor
  func image(_ client: MetadataClient, _ cluster: ClusterOptions) async throws -> Image {
    guard let at else { return client.image }
    return try await PastImage.read(client, cluster, at: at).image
  }
}
