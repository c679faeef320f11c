import EventLoop
import KeyConstraints
import Metadata
import SQLAnalysis
import SQLTypes
import SessionCore

/// The writes of the actions for several deleted rows. PostgreSQL runs a statement for each deleted row and foreign key, so the
/// written rows are sorted into that order before their triggers fire.
@LoopActor
struct ActionBatch {
  let parents: CheckedKeys
  /// No two of them have the same table.
  let references: [ReferenceChecks.Reference]
  var written: [WrittenRows] = []

  func sortedByParent(_ session: SessionState) async throws(SQLError) -> [WrittenRows] {
    var (sorted, last) = ([WrittenRows](), [WrittenRows]())
    var children: [Int: [(write: RowwiseWrite, rows: AfterRows)]] = [:]
    for rows in written {
      guard let write = rows.write, let reference = references.first(where: { $0.tableID == write.plan.table.id }),
        let numbers = ParentRows(reference, among: [parents], session.image)
      else {
        if children.isEmpty { sorted.append(rows) } else { last.append(rows) }
        continue
      }
      // No actions follow these updates, so their keys are checked together.
      if write.plan.events != [.delete] { sorted.append(WrittenRows(keys: rows.keys)) }
      try await rows.forEachBatch { (batch) throws(SQLError) in
        for row in batch {
          let parent = row.old.flatMap(numbers.number) ?? .max
          if children[parent]?.last?.write !== write {
            children[parent, default: []].append(
              (write, AfterRows(columnCount: write.plan.table.columns.count, session)))
          }
          let own = children[parent]?.last?.rows
          own?.append(row)
          try await own?.flush()
        }
      }
    }
    // Neighbours of one write stay together, so that their own actions run in batches too.
    for (write, rows) in children.sorted(by: { $0.key < $1.key }).flatMap(\.value) {
      let checks = write.plan.events == [.delete] ? write.checks(of: .delete, nil) : nil
      if sorted.last?.write !== write {
        sorted.append(WrittenRows(keys: checks.map { [CheckedKeys($0)] } ?? [], write: write))
      }
      let place = sorted.count - 1
      sorted[place].after.append(rows)
      guard let checks else { continue }
      try await rows.forEachBatch { batch in
        for old in batch.compactMap(\.old) { sorted[place].keys[0].add(checks.values(of: old, old: old)[...]) }
      }
    }
    return sorted + last
  }
}
