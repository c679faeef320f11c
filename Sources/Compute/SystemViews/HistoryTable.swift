import EventLoop
import Execution
import Metadata
import MetadataAudit
import MetadataWire
import Plans
import SQLTypes
import SessionCore
import Settings

/// The rows of `kunlog.history`, from a meta node. The query tests its conditions itself, so the search may find more.
@LoopActor
struct HistoryTable {
  let session: ComputeSession
  let scope: StatementScope

  func read(
    _ key: VirtualKey?, columns: [String], into take: @LoopActor ([[StoredValue]]) async throws(SQLError) -> Void
  )
    async throws(SQLError)
  {
    guard session.image.showsActivity(of: nil, to: session.roleID) else {
      throw SQLError(
        .insufficientPrivilege, "permission denied for view history",
        hint: "Only superusers and members of pg_read_all_stats may read it.")
    }
    var query = HistoryQuery()
    if case .comparisons(let comparisons)? = key?.source {
      for comparison in comparisons {
        let values = try await session.expressions.evaluate(comparison.values).filter { $0 != .null }
        guard !values.isEmpty else { return }
        Self.narrow(&query, comparison, values)
      }
    }
    try await session.services.metadata.searchHistory(query) { (found) async throws(SQLError) in
      try scope.check()
      var rows: [[StoredValue]] = []
      for record in found {
        for event in record.events {
          var row: [StoredValue] = []
          for column in columns { row.append(try Self.value(column, of: event, in: record)) }
          rows.append(row)
        }
      }
      try await take(rows)
    }
  }

  private static func narrow(_ query: inout HistoryQuery, _ comparison: VirtualKey.Comparison, _ values: [StoredValue])
  {
    let (numbers, texts) = (values.compactMap(\.integerValue), values.compactMap(\.textValue))
    let lowest = comparison.symbol.hasPrefix("<") ? nil : numbers.min()
    let highest = comparison.symbol.hasPrefix(">") ? nil : numbers.max()
    func unixTime(_ time: Int64) -> Int64 {
      min(time, .max - postgresEpochMicroseconds) + postgresEpochMicroseconds
    }
    switch comparison.column {
    case "record":
      if let lowest { query.from = max(query.from, UInt64(clamping: lowest)) }
      if let highest { query.to = min(query.to, UInt64(clamping: highest)) }
    case "time":
      if let lowest { query.selection.since = max(query.selection.since ?? .min, unixTime(lowest)) }
      if let highest { query.selection.until = min(query.selection.until ?? .max, unixTime(highest)) }
    case "object" where comparison.symbol == "=": query.names = texts
    case "kind" where comparison.symbol == "=": query.selection.kinds = Set(texts.map { $0.lowercased() })
    default: break
    }
  }

  private static func value(_ column: String, of found: FoundEvent, in record: FoundRecord) throws(SQLError)
    -> StoredValue
  {
    func text(_ value: String?) -> StoredValue { value.map(StoredValue.text) ?? .null }
    let event = record.record.events[found.ordinal]
    switch column {
    case "record": return .integer(Int64(clamping: record.record.index))
    case "ordinal": return .integer(Int64(found.ordinal))
    case "time": return .integer(record.record.timeMicroseconds - postgresEpochMicroseconds)
    case "login": return .text(Requester(record.record.principal).login)
    case "role": return text(Requester(record.record.principal).role)
    case "node": return text(Requester(record.record.principal).node)
    case "kind": return .text(event.kind)
    case "object_kind": return text(found.object?.kind.rawValue)
    case "object": return text(found.object?.name)
    case "statement": return text(record.statements)
    default:
      guard let json = try? event.withoutSecrets.json() else { return .null }
      // jsonb cannot hold the character 0.
      return (try? TypeInput.parse(json, as: .jsonb, context: .standard)) ?? .null
    }
  }
}
