import EventLoop
import Metadata
import MetadataClient
import OperationsWire
import ProtocolOperations
import RPC

/// Asks the compute nodes for the logins of imports and rehearsals.
@LoopActor
final class ClusterLogins {
  private let client: MetadataClient
  private let channels: NodeChannels

  init(_ client: MetadataClient, tls: TLSConfiguration?) { (self.client, channels) = (client, NodeChannels(tls: tls)) }

  func close() { channels.close() }

  /// Prefers a node that also serves MySQL's protocol.
  func admit(_ name: String, ends: Bool) async throws -> ImportControl.Login? {
    var (login, reason): (ImportControl.Login?, String) = (nil, "there is none")
    for node in client.image.nodes.values.filter({ $0.role == .compute }).sorted(by: { $0.id < $1.id }) {
      do throws(RPCError) {
        let answer = try await channels[node].unary(
          OperationMethods.admitImport, .with { ($0.name, $0.ends) = (name, ends) }, timeoutMilliseconds: 5000)
        if ends { return nil }
        func address(_ dialect: ServerAddress.Dialect, _ host: String, _ port: UInt32) -> ServerAddress {
          let first = client.image.databases[WellKnown.firstDatabase]?.name ?? ""
          return ServerAddress(
            dialect, user: answer.user, password: answer.password, host: host, port: Int(port), database: first)
        }
        login = ImportControl.Login(
          postgres: address(.postgresql, answer.postgresHost, answer.postgresPort),
          mysql: answer.mysqlPort == 0 ? nil : address(.mysql, answer.mysqlHost, answer.mysqlPort),
          featureLevel: client.image.featureLevel)
        if answer.mysqlPort > 0 { break }
      } catch {
        reason = "\(node.name): \(error.message)"
      }
    }
    guard login != nil else { throw ImportFailure("no compute node admits the import: \(reason)", .retry) }
    return login
  }
}
