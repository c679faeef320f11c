/// Values of a source's column that the cluster cannot store.
struct ValueLimit {
  enum Effect {
    case refused
    /// A query shows it like a valid value, so checksums miss it.
    case disguised
    /// The cluster stores a value that compares equal.
    case normalized
  }

  var column: String
  /// In the source's SQL.
  var condition: String
  var text: String
  var effect: Effect

  static let remedy = "Correct such values at the source"
  /// `import check` searches the smallest tables up to this size in all.
  private static let searchedBytes: UInt64 = 128 << 20

  static func findings(in tables: [ImportedTable], of source: any Database) -> [ImportFinding] {
    var (findings, bytes, skipped) = ([ImportFinding](), UInt64(0), [String]())
    for table in tables.sorted(by: { $0.sizeBytes < $1.sizeBytes }) where !source.valueLimits(of: table).isEmpty {
      bytes += table.sizeBytes
      do {
        guard bytes <= searchedBytes else { throw ImportFailure("too large") }
        guard let row = try source.rowBeyondLimits(in: table) else { continue }
        let text = "In \(table.text), \(UserData.shown(row.text))."
        findings.append(row.effect == .normalized ? .note(text) : .obstacle("\(text) \(remedy)."))
      } catch { skipped.append("\(table.text) (\(error))") }
    }
    guard !skipped.isEmpty else { return findings }
    return findings + [.note("Did not search for values that Kunlog cannot store in \(Proof.list(skipped)).")]
  }
}

extension Database {
  /// Describes one row with such a value. It may read the whole table.
  func rowBeyondLimits(in table: ImportedTable, only effect: ValueLimit.Effect? = nil) throws -> (
    text: String, effect: ValueLimit.Effect
  )? {
    let limits = valueLimits(of: table).filter { effect == nil || $0.effect == effect }
    guard address.isSource, !limits.isEmpty else { return nil }
    let choice = "CASE \(limits.enumerated().map { "WHEN \($1.condition) THEN \($0) " }.joined())END"
    let query = "SELECT \(columnList(table)), \(choice) FROM \(from(table.restricted(to: choice + " >= 0"))) LIMIT 1"
    guard let row = try run(query).rows.first,
      let place = Int(String(decoding: row[row.count - 1] ?? [], as: UTF8.self))
    else { return nil }
    let limit = limits[place]
    return ("column \(limit.column) of \(table.rowText(key: keyText(row, of: table))) has \(limit.text)", limit.effect)
  }

  /// Runs a copy from this source. If the cluster refuses a value, the failure names a row.
  func namingRefusedRow(of table: ImportedTable, _ copy: () throws -> Void) throws {
    do { try copy() } catch let failure as ImportFailure where failure.remedy == .resume {
      // The failure has ended this connection.
      guard let row = try? address.connect(sockets).rowBeyondLimits(in: table, only: .refused) else { throw failure }
      throw ImportFailure("\(failure); \(row.text). \(ValueLimit.remedy)")
    }
  }
}
