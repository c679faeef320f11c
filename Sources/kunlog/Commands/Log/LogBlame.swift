import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient

/// `kunlog log blame`: who did what to an object, when and why.
struct LogBlame: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "blame", abstract: "Show every change to an object in the metadata log: when, who, why, what.",
    discussion: """
      Give the object's kind and its name or number: table public.t, view v, sequence s, index i, function f, type \
      t, trigger t.name, policy t.name, extension e, schema s, database d, role r, shard 2, node compute-1, tablet \
      7, setting NAME, topic NAME, cluster.
      A table's history includes its tablets (the units in which its rows are stored and moved), indexes, owned \
      sequences, triggers, policies and partitions. A shard's history includes its tablets. If a name was reused after \
      a DROP, each object is shown separately.
      To add the reason for a change, run kunlog log note --about N TEXT, where N is the change's record number.
      """)

  @OptionGroup var options: HistoryOptions

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @Argument(help: "The object: KIND NAME.")
  var object: [String]

  func validate() throws { _ = try reference() }

  private func reference() throws -> ObjectReference {
    do throws(ObjectReference.Malformed) { return try ObjectReference(words: object) } catch {
      throw ValidationError(error.description)
    }
  }

  @LoopActor
  func run() async throws {
    let reference = try reference()
    let history = try await history(of: reference)
    LogHistory.warn(ofPasswordsIn: history.found.filter(\.holdsPassword).map(\.record.index))
    let lives = history.lives
    guard !lives.isEmpty else {
      throw CommandFailure(description: history.head.notFound ?? "The history has no event of \(reference).")
    }
    StandardStream.output.write((json ? BlameReport.json(reference, lives) : BlameReport.text(reference, lives)) + "\n")
  }

  @LoopActor
  private func history(of reference: ObjectReference) async throws -> ObjectHistory {
    if let export = try options.export() { return ObjectHistory(of: reference, in: export.records) }
    if options.head != nil { try await options.open().close() }
    let client = try options.cluster.client(principal: "operator")
    defer { client.stop() }
    do { return try await client.history(of: reference) } catch let error as MetadataError {
      return try await readWhole(reference, after: error)
    }
  }

  /// For meta nodes of a version without searches.
  @LoopActor
  private func readWhole(_ reference: ObjectReference, after error: MetadataError) async throws -> ObjectHistory {
    let client = try await options.cluster.connect(principal: "operator")
    defer { client.stop() }
    guard client.image.featureLevel < FeatureLevel.audits else { throw error }
    var records: [Record] = []
    try await LogHistory.readWithChronicle(client, tls: try options.cluster.tls(), from: nil) { record in
      if !record.isOnlyOutcomes { records.append(record) }
      return true
    }
    return ObjectHistory(of: reference, in: records, after: records.first?.previousIndex == 0 ? Image() : client.image)
  }
}

/// An object's history, for humans and as JSON.
enum BlameReport {
  static func text(_ reference: ObjectReference, _ lives: [ObjectHistory.Life]) -> String {
    lives.map { life in
      var head = "\(reference)"
      if "\(life.identity)" != reference.name, reference.kind != .cluster { head += " (\(life.identity))" }
      head += life.createdAt.map { ": created at \($0)" } ?? ": from before the history"
      head += life.droppedAt.map { ", dropped at \($0)" } ?? ""
      return ([head] + life.entries.map(text)).joined(separator: "\n")
    }.joined(separator: "\n\n")
  }

  private static func text(_ entry: ObjectHistory.Entry) -> String {
    var lines = [RecordText.text(entry.record, texts: entry.texts)]
    if let cause = entry.cause {
      let events = cause.events.map { "\(cause.record.events[$0.ordinal].kind) \($0.text)" }.joined(separator: "; ")
      lines.append("    because of \(cause.record.index) by \(cause.record.principal): \(events)")
    }
    for note in entry.notes {
      for event in note.events where note.record.events[event.ordinal].family == .notes {
        lines.append("    note at \(note.record.index) by \(note.record.principal): \(event.text)")
      }
    }
    return lines.joined(separator: "\n")
  }

  static func json(_ reference: ObjectReference, _ lives: [ObjectHistory.Life]) -> String {
    let all = lives.map { life in
      var fields = ["\"id\":\(JSONOutput.quoted("\(life.identity)"))"]
      if let index = life.createdAt { fields.append("\"created_at\":\(index)") }
      if let index = life.droppedAt { fields.append("\"dropped_at\":\(index)") }
      fields.append("\"entries\":[\n\(life.entries.map(json).joined(separator: ",\n"))\n]")
      return "{\(fields.joined(separator: ","))}"
    }
    return "{\"object\":\(JSONOutput.quoted("\(reference)")),\"lives\":[\(all.joined(separator: ",\n"))]}"
  }

  private static func json(_ entry: ObjectHistory.Entry) -> String {
    var fields = ["\"record\":\(RecordJSON.text(entry.record))"]
    if let cause = entry.cause { fields.append("\"cause\":\(RecordJSON.text(cause.record))") }
    if !entry.notes.isEmpty {
      fields.append("\"notes\":[\(entry.notes.map(\.record).map(RecordJSON.text).joined(separator: ","))]")
    }
    return "{\(fields.joined(separator: ","))}"
  }
}
