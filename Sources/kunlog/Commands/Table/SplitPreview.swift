import Coordination
import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import SQLTypes

/// What `kunlog table split --dry-run` prints.
@LoopActor
struct SplitPreview {
  private static let mostStatements = 10

  let run: ReshapeRun

  func show(_ split: PlannedSplit, _ estimate: SplitEstimate, _ computeNodes: NodeChannels) async {
    showLayout(split)
    print("\nOnce spread over \(Set(split.shards).count) shards (--spread), \(estimate.text).")
    if estimate.before.totalWork > 0 {
      let total = estimate.before.totalWork
      for shard in Set(estimate.before.work.keys).union(estimate.after.work.keys).sorted() {
        let both = [estimate.after, estimate.before].map { Int((100 * $0.work[shard, default: 0] / total).rounded()) }
        print("  shard \(shard): \(both[0]) % of the present work (now \(both[1]) %)")
      }
      let texts = await texts(computeNodes)
      list(estimate.after.askEveryPiece, "ask every piece", texts)
      list(estimate.after.needTwoPhases, "need two phases", texts)
      print("\nThe split would \(estimate.gain >= SplitEstimate.leastGain ? "pay" : "not pay") for these statements.")
      if estimate.calls < SplitEstimator.leastCalls {
        print("But they are few: let the application run, and ask again.")
      }
    }
    print("Nothing was changed.")
  }

  private func showLayout(_ split: PlannedSplit) {
    let image = run.image
    for member in split.layout.members {
      let key = member.key.map { "by " + member.table.columns[$0.column - 1].name } ?? "without a split key"
      print("\(run.name(of: member.table)): \(split.shards.count) pieces \(key)")
      for index in image.indexes(of: member.table.id) {
        guard let options = member.options(of: index, image) else { continue }
        let names = options.includedAttributes.sorted().compactMap(member.table.column(ofAttribute:))
          .map { member.table.columns[$0 - 1].name }
        let included = options.includesAllColumns ? "all columns" : names.joined(separator: ", ")
        print("  global index \(index.name)" + (included.isEmpty ? "" : ", with \(included)"))
      }
    }
    for table in split.layout.mirrors.compactMap({ image.tables[$0] }) where !image.references(to: table.id).isEmpty {
      print("\(run.name(of: table)): mirrored")
    }
  }

  /// By `queryid`. Only an admin gets them.
  private func texts(_ computeNodes: NodeChannels) async -> [UInt64: String] {
    let answers = await computeNodes.ask(
      ComputeLoops(run.image).all, OperationMethods.activity, .with { $0.withStatements = true })
    return Dictionary(answers.flatMap(\.answer.statements).map { ($0.query.utf8.fnvHash, $0.query) }) { first, _ in
      first
    }
  }

  private func list(_ statements: [(queryID: UInt64, calls: Double)], _ what: String, _ texts: [UInt64: String]) {
    guard !statements.isEmpty else { return }
    print("\nCalls that would \(what):")
    for (id, calls) in statements.sorted(by: { $0.calls > $1.calls }).prefix(Self.mostStatements) {
      // A client's text must not control the terminal.
      let words = texts[id]?.unicodeScalars.split { $0 == " " || $0.properties.generalCategory == .control }.map {
        String($0)
      }
      let (text, count) = (
        words?.joined(separator: " ") ?? "queryid \(Int64(bitPattern: id))", "\(max(1, Int(calls.rounded())))"
      )
      print(
        String(repeating: " ", count: max(0, 10 - count.count))
          + "\(count)  \(text.prefix(160))\(text.count > 160 ? "…" : "")")
    }
    if statements.count > Self.mostStatements {
      print("  and \(statements.count - Self.mostStatements) rarer statements")
    }
  }
}
