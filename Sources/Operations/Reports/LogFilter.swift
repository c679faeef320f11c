import ArgumentParser
import Metadata
import MetadataAudit

/// Selects the records that `log show` and `log tail` print.
package struct LogFilter: ParsableArguments {
  @Option(
    name: .long,
    help: """
      Only changes of these kinds, such as TableCreated, or families of kinds, such as catalog. Separate them with \
      commas; case is ignored.
      """)
  var kind: String?

  @Option(
    name: .long, help: "Only changes in these families (groups of related kinds, such as catalog): comma-separated.")
  var family: String?

  @Option(name: .long, help: "Only changes requested by this user or node; a trailing * is a wildcard.")
  var principal: String?

  @Option(
    name: .long,
    help: "Only changes to this object or its parts, such as \"table public.t\", \"shard 2\", \"role abc\".")
  var object: String?

  @Option(name: .long, help: "Only records of this time or later: \(AuditTime.help).")
  var since: String?

  @Option(name: .long, help: "Only records of this time or earlier.")
  var until: String?

  package init() {}

  package func validate() throws {
    for name in Self.names(kind) where !RecordSelection.knownKinds.contains(name) {
      throw ValidationError(
        "Unknown event '\(name)'. Families: \(EventFamily.allCases.map(\.rawValue).joined(separator: ", ")). "
          + "Kinds: \(Event.kinds.joined(separator: ", ")).")
    }
    for name in Self.names(family) where EventFamily(rawValue: name) == nil {
      throw ValidationError(
        "Unknown family '\(name)'. Families: \(EventFamily.allCases.map(\.rawValue).joined(separator: ", ")).")
    }
    if object != nil { _ = try reference() }
    let (first, last) = (try Moment.time(since), try Moment.time(until))
    if let first, let last, first > last { throw ValidationError("--since is after --until.") }
  }

  /// Whether earlier records must be read too, to know which events belong to an object.
  package var needsHistory: Bool { object != nil }

  /// The selection, ready to filter records.
  /// - Parameter image: the current image.
  package func selection(_ image: Image) throws -> RecordSelection {
    var selection = try selection()
    if let reference = try reference() { selection.object = ObjectMatcher(reference, image: image) }
    return selection
  }

  /// Without the object.
  package func selection() throws -> RecordSelection {
    var selection = RecordSelection()
    selection.kinds = Set(Self.names(kind))
    selection.families = Set(Self.names(family).compactMap(EventFamily.init(rawValue:)))
    selection.principal = principal
    selection.since = try Moment.time(since)
    selection.until = try Moment.time(until)
    return selection
  }

  package func reference() throws -> ObjectReference? {
    guard let object else { return nil }
    do throws(ObjectReference.Malformed) { return try ObjectReference(words: [object]) } catch {
      throw ValidationError(error.description)
    }
  }

  private static func names(_ list: String?) -> [String] {
    (list ?? "").split(separator: ",").map { word in
      let name = word.lowercased().filter { $0 != " " }
      // Accepts migration as well as migrations.
      return EventFamily(rawValue: name + "s") == nil ? name : name + "s"
    }
  }
}
