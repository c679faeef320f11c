import FoundationEssentials
import Metadata
import ProtocolStorage
import RPC
import Replica
import StorageEngine

// Tells continuous views what has changed. It keeps nothing between calls.
extension StorageService {
  /// Of the log that one call reads, and of the values that it returns. With more, a view is computed anew.
  private static let limitBytes = (log: 32 << 20, values: 256 << 10)

  func touched(_ request: Kunlog_Storage_V1_TouchedRequest) async throws -> Kunlog_Storage_V1_TouchedResponse {
    try check(request.clusterID, request.shardID)
    guard machine.isLeader else { throw RPCError(.unavailable, "it is not the leader") }
    try await replica.readIndex()
    await prepared.awaitShown()
    var response = Kunlog_Storage_V1_TouchedResponse()
    await machine.gate.enter()
    (response.position.index, response.position.logFrom) = (
      machine.appliedIndex, machine.logStart(for: request.watches.map { TabletID(rawValue: $0.tabletID) })
    )
    machine.gate.leave()
    // The log may not reach back so far any more.
    if request.after.logFrom > 0 {
      response.touched = (try? await read(request, through: response.position.index)) ?? []
    }
    return response
  }

  private func read(_ request: Kunlog_Storage_V1_TouchedRequest, through end: UInt64) async throws
    -> [Kunlog_Storage_V1_TouchedResponse.Values]
  {
    var (last, room) = (request.after.logFrom, Self.limitBytes)
    var readers = request.watches.map {
      (filter: TabletLogFilter([TabletID(rawValue: $0.tabletID)], after: last), found: TouchedValues())
    }
    while last < end {
      let entries = try await replica.entries(from: last + 1, limitBytes: 256 << 10)
      for entry in entries where entry.index <= end {
        room.log -= entry.payload.count
        guard room.log > 0 else { return [] }
        for (place, watch) in request.watches.enumerated() {
          for item in try await machine.read(entry, &readers[place].filter) where entry.index > request.after.index {
            guard case .rows(let changes, _) = item,
              try readers[place].found.add(changes.read(), watch, room: &room.values)
            else { return [] }
          }
        }
      }
      last = entries.last?.index ?? end
    }
    return readers.map { reader in
      .with { ($0.values, $0.keys) = (Array(reader.found.values), Array(reader.found.keys)) }
    }
  }
}

private struct TouchedValues {
  var values: Set<Data> = []
  var keys: Set<Data> = []

  /// False if they are too many, or the table has changed.
  mutating func add(_ changes: [UInt8], _ watch: Kunlog_Storage_V1_TouchedRequest.Watch, room: inout Int) throws -> Bool
  {
    try changes.withUnsafeBytes { bytes in
      var (reader, row) = (try ChangeReader(bytes), [Range<Int>]())
      while let kind = try reader.nextKind() {
        guard kind != .definition, max(watch.column, watch.keyColumn) < reader.columnCount, room > 0 else {
          return false
        }
        for isFirst in kind == .update ? [true, false] : [true] {
          try reader.nextRow(into: &row)
          let (value, key) = (Data(bytes[row[Int(watch.column)]]), Data(bytes[row[Int(watch.keyColumn)]]))
          if value.first != ChangeFormat.unchangedTag {
            if values.insert(value).inserted { room -= value.count }
          } else if isFirst || key.first != ChangeFormat.unchangedTag, keys.insert(key).inserted {
            room -= key.count
          }
        }
      }
      return room > 0
    }
  }
}

extension ShardStateMachine {
  /// The index after which all transactions on these tablets begin that are under way; 0 if that is not known.
  func logStart(for tablets: [TabletID]) -> UInt64 {
    let prepared = state.prepared.values.filter { $0.changesets.contains { tablets.contains($0.tabletID) } }.map(
      \.index)
    return (prepared + [partsSince ?? .max]).reduce(appliedIndex) { min($0, max(1, $1) - 1) }
  }
}
