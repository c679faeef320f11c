import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import Reports

/// `kunlog log at`: the metadata at a past moment.
struct LogAt: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "at",
    abstract: "Show the metadata as it was at a given record of the metadata log, or at a given time.",
    discussion: """
      For more detail, pass --at to kunlog table list, table show, shard list, cluster status.
        kunlog log at --index 1200
        kunlog log at --time 2h --list table,tablet
        kunlog log at --index 1200 --path /transactions/open
      """)

  @OptionGroup var options: HistoryOptions

  @Option(name: .long, help: "Show the metadata as it was just after the log record with this number.")
  var index: UInt64?

  @Option(name: .long, help: "Show the metadata as it was at this time: \(AuditTime.help).")
  var time: String?

  @Option(
    name: .long,
    help: """
      List the objects of these kinds with their fields. Give kinds such as table, separated by commas, or the word \
      'all'.
      """)
  var list: String?

  @Option(name: .long, help: "Browse the metadata as a tree of folders, at this path; / lists the top level.")
  var path: String?

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  func validate() throws {
    guard (index == nil) != (time == nil) else { throw ValidationError("Specify either --index N or --time T.") }
    guard path == nil || list == nil else { throw ValidationError("--path and --list cannot be combined.") }
    _ = try Moment.time(time)
    _ = try kinds()
  }

  private var names: [String] { (list ?? "").split(separator: ",").map { $0.lowercased() } }

  private var isAll: Bool { names.contains("all") }

  private func kinds() throws -> [ObjectKind] {
    if isAll { return ObjectKind.allCases }
    return try names.map { name in
      // Accepts tables as well as table.
      guard
        let kind = ObjectKind.allCases.first(where: {
          name == $0.rawValue || name == $0.plural || name == $0.rawValue + "s"
        })
      else {
        throw ValidationError(
          "Unknown kind of objects '\(name)'. Kinds: \(ObjectKind.allCases.map(\.rawValue).joined(separator: ", ")), or all."
        )
      }
      return kind
    }
  }

  @LoopActor
  func run() async throws {
    let moment: Moment = try index.map { .index($0) } ?? .time(Moment.time(time) ?? 0)
    let source = try await options.open()
    defer { source.close() }
    let past = try await source.image(at: moment)
    if let path { return try MetaImage.show(path, of: past.image, json: json) }
    let report = ImageReport(past, listing: try kinds(), isAll: isAll)
    StandardStream.output.write((json ? JSONOutput.text(report) : report.text) + "\n")
  }
}

/// The contents of an image: counts and, on request, the objects.
struct ImageReport: Codable, Sendable {
  var index: UInt64
  var time: String?
  var hash: String
  var clusterID: String
  var clusterName: String
  var featureLevel: UInt32
  var counts: [String: Int]
  var objects: [ObjectDescription]
  /// Entries that are not objects of a kind: functions, operations under way, recently ended ones.
  var places: [ImagePlaces.Value]

  private var otherCounts: [String] = []

  enum CodingKeys: String, CodingKey {
    case index, time, hash, counts, objects, places
    case clusterID = "cluster_id"
    case clusterName = "cluster_name"
    case featureLevel = "feature_level"
  }

  init(_ past: PastImage, listing kinds: [ObjectKind], isAll: Bool = false) {
    let image = past.image
    index = image.index
    time = past.timeMicroseconds.map(AuditTime.text)
    hash = "\(image.hash)"
    clusterID = image.clusterID?.hexadecimal ?? ""
    clusterName = image.clusterName
    featureLevel = image.featureLevel
    counts = Dictionary(uniqueKeysWithValues: ObjectKind.allCases.map { ($0.rawValue, image.count($0)) })
    objects = kinds.flatMap(image.descriptions)
    places = isAll ? ImagePlaces.values(image) : []
    for (name, plural, count) in ImagePlaces.counts(image) {
      counts[name] = count
      if count > 0 { otherCounts.append("\(count) \(count == 1 ? name : plural)") }
    }
  }

  /// For humans.
  var text: String {
    var lines = [
      "index \(index)" + (time.map { ", \($0)" } ?? ""), "hash \(hash)",
      "cluster \(clusterName) (\(clusterID)), feature level \(featureLevel)",
      (ObjectKind.allCases.filter { $0 != .cluster }.compactMap { kind in
        let count = counts[kind.rawValue] ?? 0
        return count == 0 ? nil : "\(count) \(Self.noun(kind, count))"
      } + otherCounts).joined(separator: ", "),
    ]
    for object in objects {
      lines.append("\(object.kind) \(object.name)" + (object.id == object.name ? "" : " (\(object.id))"))
      for field in object.fields where field.name != "name" && !field.value.isEmpty {
        lines.append("  \(field.name): \(field.value)")
      }
    }
    for place in places { lines.append("\(place.path): \(place.value)") }
    return lines.joined(separator: "\n")
  }

  private static func noun(_ kind: ObjectKind, _ count: Int) -> String {
    count == 1 ? kind.rawValue : kind.plural
  }
}
