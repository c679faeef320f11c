import Coordination
import ProtocolStorage
import RPC

/// The methods of the service `kunlog.storage.v1.Tablets`.
package enum TabletMethods {
  private static let service = "kunlog.storage.v1.Tablets"
  package typealias Request = Kunlog_Storage_V1_TabletRequest
  package typealias ChecksumsRequest = Kunlog_Storage_V1_ChecksumsRequest
  package typealias ChecksumsResponse = Kunlog_Storage_V1_ChecksumsResponse

  package static let checksums = RPCMethod<ChecksumsRequest, ChecksumsResponse>(service: service, method: "Checksums")
  package static let mark = RPCMethod<ChecksumsRequest, ChecksumsResponse>(service: service, method: "Mark")
  package static let rebuild = RPCMethod<Request, Kunlog_Storage_V1_TabletResponse>(service: service, method: "Rebuild")
  package static let read = RPCMethod<Request, Kunlog_Storage_V1_SnapshotBytes>(service: service, method: "Read")
  package static let conflicts = RPCMethod<Request, Kunlog_Storage_V1_TabletConflict>(
    service: service, method: "Conflicts")
  package static let resume = RPCMethod<Request, Kunlog_Storage_V1_TabletResponse>(service: service, method: "Resume")
}

extension Kunlog_Storage_V1_ChecksumsResponse {
  /// Its content as a value.
  package var checksum: TabletChecksum {
    get {
      switch content {
      case .rows(let rows): .rows(count: rows.count, crc32c: rows.crc32C)
      case .damage(let problem): .damaged(problem)
      case nil: .missing
      }
    }
    set {
      switch newValue {
      case .rows(let count, let crc32c): rows = .with { ($0.count, $0.crc32C) = (count, crc32c) }
      case .damaged(let problem): damage = problem
      case .missing: content = nil
      }
    }
  }
}
