import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import SQLTypes

/// `kunlog table split`.
struct TableSplit: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "split",
    abstract: "Split a table or partition into pieces that can be on different shards, while it is read and written.",
    discussion: """
      SQL still sees one table. Rows are divided by the hash of the primary key's first column, or by ranges of \
      that column (--at). Rows of a table without a primary key are distributed evenly. The pieces stay on their \
      shard unless you pass --spread. kunlog table show lists the pieces.

      The cluster manager runs the split, and this command shows its progress.
      """)

  @OptionGroup var options: ReshapeOptions

  @Option(name: .long, help: "The number of pieces after the split (default without --at: twice the current number).")
  var into: Int?

  @Option(
    name: .long, parsing: .unconditionalSingleValue,
    help: "A value of the primary key's first column at which a new piece begins. May be repeated.")
  var at: [String] = []

  @Option(
    name: .long,
    help: "Split only one piece of the table. Give the piece's tablet number, as kunlog table show lists it.")
  var piece: UInt64?

  @Flag(name: .long, help: "After the split, distribute the pieces evenly over the shards.")
  var spread = false

  func validate() throws {
    guard into == nil || at.isEmpty else { throw ValidationError("--into and --at cannot be combined.") }
    guard (2...Piece.maximumCount).contains(into ?? 2) else {
      throw ValidationError("--into must be between 2 and \(Piece.maximumCount).")
    }
  }

  @LoopActor
  func run() async throws {
    let run = try await ReshapeRun(options)
    defer { run.stop() }
    let pieces = try run.pieces(piece.map { [$0] } ?? [])
    try await run.reshape(at.isEmpty ? byHash(pieces, run) : atKeys(pieces, run))
    if spread { try await run.spread() }
    run.showPieces()
  }

  @LoopActor
  private func byHash(_ pieces: [TabletDefinition], _ run: ReshapeRun) throws -> [Reshaping] {
    let count = into ?? 2 * pieces.count
    guard count > pieces.count, count.isMultiple(of: pieces.count) else {
      throw CommandFailure(
        description: "\(run.name) has \(pieces.count) pieces, so --into must be a larger multiple of that. "
          + "Or split one of them (--piece), or merge them first.")
    }
    return try pieces.map { tablet in
      guard let reshaping = Reshaping(splitting: tablet, into: count / pieces.count) else {
        throw CommandFailure(description: "\(run.name) is split into ranges: name a key with --at, or merge it first.")
      }
      return reshaping
    }
  }

  @LoopActor
  private func atKeys(_ pieces: [TabletDefinition], _ run: ReshapeRun) throws -> [Reshaping] {
    let (image, id) = (run.image, run.table.id)
    guard let key = image.isSplit(id) ? image.pieceKey(of: id) : image.splitKey(of: id) else {
      throw CommandFailure(
        description: "\(run.name) has no primary key by which it can be split into ranges: use --into.")
    }
    var keys: [TabletID: [StoredValue]] = [:]
    for text in at {
      let value: StoredValue
      do throws(SQLError) { value = try TypeInput.parse(text, as: key.type, context: .standard) } catch {
        throw CommandFailure(
          description: "'\(text)' is no value of column \(run.table.columns[key.column - 1].name): \(error.message).")
      }
      guard let home = pieces.first(where: { $0.piece?.holds(value, as: key.type) ?? true }) else {
        throw CommandFailure(
          description: "The key \(text) lies outside of that piece, which has \(image.boundText(of: pieces[0]) ?? "").")
      }
      let known = (keys[home.id] ?? []).map { .value($0) } + [home.piece?.range?.from ?? PartitionBound.Datum.minimum]
      guard
        known.allSatisfy({
          $0.isBelow(.value(value), as: key.type) || PartitionBound.Datum.value(value).isBelow($0, as: key.type)
        })
      else { throw CommandFailure(description: "A piece of \(run.name) begins at \(text) already.") }
      keys[home.id, default: []].append(value)
    }
    return try pieces.compactMap { tablet in
      guard let own = keys[tablet.id]?.sorted(by: { ValueOrder.compare($0, $1, as: key.type) < 0 }) else { return nil }
      guard let reshaping = Reshaping(splitting: tablet, at: own) else {
        throw CommandFailure(description: "\(run.name) is split by hash: use --into, or merge it first.")
      }
      return reshaping
    }
  }
}

/// `kunlog table merge`.
struct TableMerge: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "merge", abstract: "Merge the pieces of a split table or partition, while it is read and written.",
    discussion: """
      If the pieces are on different shards, they are first moved to the shard that already holds the most pieces.
      """)

  @OptionGroup var options: ReshapeOptions

  @Option(
    name: .long,
    help: "Merge only some pieces. Give each piece's tablet number (see kunlog table show) in a --piece of its own.")
  var piece: [UInt64] = []

  func validate() throws {
    guard Set(piece).count != 1 else { throw ValidationError("Name at least two pieces, or none for all.") }
  }

  @LoopActor
  func run() async throws {
    let run = try await ReshapeRun(options)
    defer { run.stop() }
    let pieces = try run.pieces(piece)
    guard pieces.count > 1 else { throw CommandFailure(description: "\(run.name) is not split.") }
    guard let reshaping = Reshaping(merging: pieces, run.image) else {
      throw CommandFailure(
        description:
          "These pieces of \(run.name) do not make up one: ranges must be neighbours, and hashes must come from one "
          + "split. See kunlog table show.")
    }
    try await run.gather(pieces)
    try await run.reshape([reshaping])
    run.showPieces()
  }
}
