import ArgumentParser
import EventLoop
import Metadata
import MetadataClient
import Reports

/// `kunlog log note`: adds a note to the history.
struct LogNote: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "note",
    abstract: "Record a note in the metadata log.",
    discussion: """
      The note is stored with its time and author, and cannot be changed later. Read notes with: kunlog log show \
      --kind notes
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "A label for the note, such as maintenance, a ticket number or a tool's name.")
  var topic = "note"

  @Option(
    name: .long,
    help: """
      Normally ignored, because the note's author is the name in your certificate or token. If you authenticate with a \
      compute node's certificate, the author is recorded as this value, followed by @ and the node's name.
      """)
  var principal = "operator"

  @Option(
    name: .long,
    help: "The number (index) of the log record to annotate; 'kunlog log blame' shows the note with that record.")
  var about: UInt64?

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @Argument(help: "The text of the note.")
  var text: String

  func validate() throws {
    guard !topic.isEmpty, topic.utf8.count <= NoteTopic.maximumNameBytes else {
      throw ValidationError("A topic must have 1 to \(NoteTopic.maximumNameBytes) bytes.")
    }
    guard text.utf8.count <= NoteTopic.maximumContentBytes else {
      throw ValidationError("A note must have at most \(NoteTopic.maximumContentBytes) bytes.")
    }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: principal)
    defer { client.stop() }
    if let about { try Moment.index(about).check(present: client.image.index) }
    let result = try await client.append(
      [.recordNote(topic: topic, content: Array(text.utf8))], principal: principal, cause: about)
    print(json ? "{\"index\": \(result.index)}" : "recorded at index \(result.index)")
  }
}
