import EventLoop
import Metadata
import MetadataAudit
import MetadataRPC
import MetadataWire
import ProtocolMetadata
import RPC

extension MetadataClient {
  /// A meta node that builds its index after a start sends nothing meanwhile.
  private static let searchSilenceMilliseconds = 120_000

  /// Searches the history at a meta node, and passes on the records in batches. If that node fails, another one continues. The client
  /// need not be started.
  ///
  /// - Throws: `MetadataError`, which is `refused` if the meta nodes run a version without searches; or what `take` throws.
  @discardableResult
  package func search(_ query: HistoryQuery, take: @LoopActor ([FoundRecord]) async throws -> Void) async throws
    -> HistoryHead
  {
    var (rest, head) = (query, HistoryHead?.none)
    var failure: (any Error)?
    try await askEach { (endpoint) async throws(MetadataError) in
      guard rest.limit > 0 else { return }
      var request = rest.wire
      request.clusterID = .init(configuration.clusterID?.rawValue ?? [])
      let reader = channels.channel(endpoint).serverStream(AuditMethods.search, request)
      defer { reader.cancel() }
      while let response = try await Self.next(of: reader) {
        var found: [FoundRecord] = []
        do throws(WireError) {
          if response.hasHead, head == nil { head = try HistoryHead(wire: response.head, kind: query.object?.kind) }
          for record in response.records { found.append(try FoundRecord(wire: record)) }
        } catch { throw .malformed(error.description) }
        do { try await take(found) } catch {
          failure = error
          return
        }
        guard let last = found.last?.record.index else { continue }
        if query.isNewestFirst { rest.to = last - 1 } else { rest.from = last + 1 }
        rest.limit -= found.count
      }
    }
    if let failure { throw failure }
    return head ?? HistoryHead()
  }

  /// The whole answer.
  package func search(_ query: HistoryQuery) async throws -> (head: HistoryHead, found: [FoundRecord]) {
    var all: [FoundRecord] = []
    let head = try await search(query) { all += $0 }
    return (head, all)
  }

  /// What `kunlog log blame` shows.
  package func history(of reference: ObjectReference) async throws -> ObjectHistory {
    let (head, found) = try await search(ObjectHistory.query(for: reference))
    var history = ObjectHistory(head, found)
    for index in history.relatedIndexes {
      var query = ObjectHistory.query(for: nil)
      (query.from, query.to) = (index, index)
      history.related[index] = try await search(query).found.first
    }
    return history
  }

  private static func next(of reader: RPCReader<Kunlog_Metadata_V1_SearchResponse>) async throws(MetadataError)
    -> Kunlog_Metadata_V1_SearchResponse?
  {
    let limit = LoopTimer(afterMilliseconds: searchSilenceMilliseconds) { reader.cancel() }
    defer { limit.cancel() }
    do throws(RPCError) { return try await reader.next() } catch { throw MetadataError(error) }
  }
}
