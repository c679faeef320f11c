import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import SessionModel

extension WriteExecution {
  /// Gives the rows their values of AUTO_INCREMENT. Neighbours get consecutive ones, on which drivers rely.
  func number(_ rows: inout [[StoredValue]], _ automatic: InsertPlan.AutoIncrement) async throws(SQLError) {
    let (sequences, user, id, column) = (session.services.sequences, session.user, automatic.sequence, automatic.column)
    func needsValue(_ row: [StoredValue]) -> Bool {
      row[column].isNull || automatic.replacesZero && row[column] == .integer(0)
    }
    var start = 0
    while start < rows.count {
      let isOpen = needsValue(rows[start])
      let run = rows[start...].prefix { needsValue($0) == isOpen }.indices
      start = run.upperBound
      guard isOpen else {
        let highest = run.compactMap { rows[$0][column].integerValue }.max() ?? 0
        while let missing = sequences.pass(highest, id) {
          try await session.waiting { () throws(SQLError) in
            try await sequences.extend(id, principal: user, demand: missing)
          }
        }
        session.sequences.givenInStatement = rows[start - 1][column].integerValue
        continue
      }
      while sequences.available(id) < run.count {
        try await session.waiting { () throws(SQLError) in
          try await sequences.extend(id, principal: user, demand: Int64(run.count))
        }
      }
      for place in run {
        guard let value = sequences.cached(id) else { break }
        rows[place][column] = .integer(value)
        session.sequences.gave(value, id)
      }
    }
  }

  /// Takes the keys of the written rows from the outcome. A new value counts only if its row was inserted.
  func takeKeys(from outcome: inout WriteOutcome, _ automatic: InsertPlan.AutoIncrement) {
    let keys = outcome.rows.take()?.values.compactMap(\.integerValue) ?? []
    let (first, last) = (
      session.sequences.firstOfStatement ?? .max, session.sequences.values[automatic.sequence] ?? .min
    )
    session.sequences.firstOfStatement =
      keys.filter { $0 >= first && $0 <= last }.min() ?? (automatic.remembersExisting ? keys.last : nil)
    session.sequences.givenInStatement = outcome.affected > 0 ? keys.last : nil
  }
}
