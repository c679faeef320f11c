import Metadata
import ProtocolOperations

extension NodeWorkload {
  package init(_ measured: [MeasuredStatement]) {
    self.init()
    func numbers(_ columns: Set<Int>) -> [UInt32] { columns.sorted().map(UInt32.init(clamping:)) }
    for statement in measured {
      var wire = Statement()
      (wire.queryID, wire.calls, wire.rows) = (statement.queryID, statement.calls, statement.rows)
      (wire.leastMilliseconds, wire.laterWrites) = (statement.leastMilliseconds, statement.laterWrites)
      wire.firstWrittenTableID = statement.firstWritten?.rawValue ?? 0
      wire.uses = statement.uses.map { use in
        .with {
          $0.tableID = use.tableID.rawValue
          ($0.inserts, $0.deletes) = (use.inserts, use.deletes)
          ($0.given, $0.listed) = (numbers(use.given), numbers(use.listed))
          ($0.read, $0.updated) = (numbers(use.read), numbers(use.updated))
          for (column, number) in use.joined { $0.joined[UInt32(clamping: column)] = UInt32(clamping: number) }
        }
      }
      statements.append(wire)
    }
  }

  fileprivate var measured: [MeasuredStatement] {
    func columns(_ numbers: [UInt32]) -> Set<Int> { Set(numbers.map(Int.init)) }
    func figure(_ value: Double) -> Double { (0..<1e15).contains(value) ? value : 0 }
    return statements.map { wire in
      var statement = MeasuredStatement([], calls: figure(wire.calls))
      (statement.queryID, statement.rows) = (wire.queryID, figure(wire.rows))
      (statement.leastMilliseconds, statement.laterWrites) = (figure(wire.leastMilliseconds), figure(wire.laterWrites))
      statement.firstWritten = wire.firstWrittenTableID == 0 ? nil : ObjectID(rawValue: wire.firstWrittenTableID)
      for one in wire.uses {
        var use = Metadata.TableUse(ObjectID(rawValue: one.tableID))
        (use.given, use.listed, use.inserts) = (columns(one.given), columns(one.listed), one.inserts)
        (use.read, use.updated, use.deletes) = (columns(one.read), columns(one.updated), one.deletes)
        for (column, number) in one.joined { use.joined[Int(column)] = Int(number) }
        statement.uses.append(use)
      }
      return statement
    }
  }
}

extension NodeChannels {
  /// The statements that each live loop has measured. Loops that do not answer are left out.
  package func workloads(_ image: Image) async -> [NodeID: [MeasuredStatement]] {
    guard image.featureLevel >= FeatureLevel.scaling else { return [:] }
    let loops = ComputeLoops(image).all.filter { image.epochs.liveEpoch(of: $0.id) != nil }
    let answers = await ask(loops, OperationMethods.workload, .init())
    return Dictionary(answers.map { ($0.node.id, $0.answer.measured) }) { first, _ in first }
  }
}
