import EventLoop
import Metadata
import MetadataClient

/// A connection to a cluster's metadata log. It keeps an image up to date, and changes to another meta node if one fails.
///
/// All methods may be called from any task. The work is done on one thread of the library's own.
public final class LogClient: Sendable {
  /// Who the client is. Paths name PEM files.
  public enum Credential: Sendable {
    case certificate(String, key: String)
    /// From `kunlog access token create`.
    case token(String)
  }

  private let client: MetadataClient

  init(_ client: MetadataClient) { self.client = client }

  /// Returns once the first image has arrived.
  ///
  /// - Parameters:
  ///   - endpoints: meta nodes, as `host:port`. One is enough to find the others.
  ///   - authority: the certificate of the cluster's authority; nil for a cluster without TLS.
  public static func connect(
    to endpoints: [String], as credential: Credential?, authority: String?, timeoutMilliseconds: Int = 10_000
  )
    async throws(LogError) -> LogClient
  {
    var addresses: [MetadataEndpoint] = []
    for text in endpoints {
      guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[colon...].dropFirst()) else {
        throw .invalid("'\(text)' is not HOST:PORT")
      }
      addresses.append(MetadataEndpoint(host: text[..<colon].filter { $0 != "[" && $0 != "]" }, port: Int(port)))
    }
    guard !addresses.isEmpty else { throw .invalid("no meta node is named") }
    guard credential == nil || authority != nil else { throw .invalid("a credential needs the cluster's authority") }
    var tls = authority.map { TLSConfiguration(authorityFile: $0, requirePeerCertificate: true, alpn: ["h2"]) }
    if case .certificate(let file, let key) = credential { (tls!.certificateFile, tls!.keyFile) = (file, key) }
    if case .token(let token) = credential { tls?.token = token }
    return try await start(.init(endpoints: addresses, tls: tls, principal: "consumer"), timeoutMilliseconds)
  }

  @LoopActor
  private static func start(_ configuration: MetadataClient.Configuration, _ timeoutMilliseconds: Int)
    async throws(LogError) -> LogClient
  {
    let client = MetadataClient(configuration)
    client.start()
    let limit = LoopTimer(afterMilliseconds: timeoutMilliseconds) { client.stop() }
    await client.ready()
    limit.cancel()
    if let reason = client.outdated { throw .refused(reason) }
    guard client.isReady else { throw .unavailable("no meta node answers, or none accepts the credential") }
    return LogClient(client)
  }

  deinit { LoopActor.post { [client] in client.stop() } }

  /// Ends the connections, and all sequences of changes.
  public func close() async { await client.stop() }

  /// The metadata as far as they have arrived.
  public var image: ClusterImage { get async { ClusterImage(await client.image) } }

  /// The metadata with all that was committed before the call.
  public func latestImage() async throws(LogError) -> ClusterImage {
    do throws(MetadataError) { _ = try await client.catchUp() } catch { throw LogError(error) }
    return await image
  }

  /// The metadata as they were after a record.
  public func image(at index: UInt64) async throws(LogError) -> ClusterImage {
    do throws(MetadataError) { return ClusterImage(try await client.auditedImage(at: .index(index)).image) } catch {
      throw LogError(error)
    }
  }

  /// Every change after a record, once and in order. A slow consumer holds up nobody.
  ///
  /// - Parameter index: 0: from the beginning; nil: from now on.
  public func changes(after index: UInt64?) async -> LogChanges {
    let present = await client.image.index
    return LogChanges(records: await client.records(from: .after(index ?? present)), client: self)
  }

  /// All routes and leaders, and again after each change.
  ///
  /// - Parameter index: the record at which the first map stands, unless it is pruned; nil: the present.
  public func routes(after index: UInt64? = nil) -> RouteChanges {
    RouteChanges(client: client, index: index ?? 0, owner: self)
  }

  /// A position that is stored in a file, which need not exist yet.
  public func position(in path: String) async throws(LogError) -> LogPosition {
    do throws(MetadataError) { return LogPosition(try await client.position(in: path)) } catch { throw LogError(error) }
  }

  /// Records all commands as one record, or none. Tries again by itself if the leader changes, and never records twice.
  ///
  /// - Parameter expected: throws `conflict` if one of these objects has another version by now.
  @discardableResult
  public func append(_ commands: [LogCommand], expecting expected: [ObjectVersion] = []) async throws(LogError)
    -> AppendedRecord
  {
    let preconditions = expected.map { Precondition(objectID: ObjectID(rawValue: $0.objectID), version: $0.version) }
    do throws(MetadataError) {
      let result = try await client.append(commands.map(\.command), preconditions: preconditions)
      return AppendedRecord(index: result.index, events: result.events.map(LogEvent.init))
    } catch { throw LogError(error) }
  }
}

/// What an append has recorded.
public struct AppendedRecord: Sendable {
  /// The record's place in the log.
  public let index: UInt64
  /// The events that the commands have led to.
  public let events: [LogEvent]
}

/// How far a consumer has come. A change that was handled but not acknowledged comes again after a restart.
public final class LogPosition: Sendable {
  private let position: ConsumerPosition

  init(_ position: ConsumerPosition) { self.position = position }

  deinit { LoopActor.post { [position] in position.close() } }

  /// nil: nothing was acknowledged yet.
  public var index: UInt64? { get async { await position.index } }

  /// Returns once the index is on the disk.
  public func acknowledge(_ index: UInt64) async throws(LogError) {
    do throws(MetadataError) { try await position.acknowledge(index) } catch { throw LogError(error) }
  }
}
