import EventLoop
import Metadata
import MetadataRPC
import MetadataWire
import ProtocolMetadata
import RPC

extension MetadataClient {
  /// A meta node that verifies its history after a start sends nothing meanwhile.
  private static let chronicleSilenceMilliseconds = 120_000

  /// The permanent records after an index, which the meta node has verified.
  /// - Parameter last: 0: up to the first record of the archive.
  package func chronicle(after first: UInt64 = 0, through last: UInt64 = 0) async throws -> [Record] {
    var records: [Record] = []
    for part in try await chronicleParts(.with { ($0.afterIndex, $0.throughIndex) = (first, last) }) {
      // An older version ignores the indexes, and may repeat records.
      for sealed in part.records
      where sealed.index > records.last?.index ?? first && (last == 0 || sealed.index <= last) {
        records.append(try sealed.opened())
      }
    }
    return records
  }

  /// The whole answer of the first meta node that has it.
  package func chronicleParts(_ request: Kunlog_Metadata_V1_ChronicleRequest) async throws(MetadataError)
    -> [Kunlog_Metadata_V1_ChroniclePart]
  {
    var request = request
    request.clusterID = .init(image.clusterID?.rawValue ?? [])
    return try await askEach { (endpoint) async throws(MetadataError) in
      do throws(RPCError) { return try await Self.chronicleParts(request, on: channels.channel(endpoint)) } catch {
        // The first versions keep none.
        if error.code == .unimplemented { return [] }
        throw MetadataError(error)
      }
    }
  }

  package static func chronicleParts(_ request: Kunlog_Metadata_V1_ChronicleRequest, on channel: RPCChannel)
    async throws(RPCError) -> [Kunlog_Metadata_V1_ChroniclePart]
  {
    let reader = channel.serverStream(AuditMethods.chronicle, request)
    var parts: [Kunlog_Metadata_V1_ChroniclePart] = []
    while true {
      let limit = LoopTimer(afterMilliseconds: chronicleSilenceMilliseconds) { reader.cancel() }
      defer { limit.cancel() }
      guard let part = try await reader.next() else { return parts }
      parts.append(part)
    }
  }
}
