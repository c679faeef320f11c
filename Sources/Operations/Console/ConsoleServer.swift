import CConsolePages
import CommandSupport
import EventLoop
import Foundation
import Metadata
import MetadataClient
import Monitoring

/// The web console: its files, the login, and the paths of its data (docs/design/console.md).
@LoopActor
package final class ConsoleServer {
  package nonisolated static let standardPort = 5400

  private static let headers = [
    (
      "Content-Security-Policy",
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
        + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'"
    ),
    ("X-Content-Type-Options", "nosniff"), ("Referrer-Policy", "no-referrer"),
    ("Cross-Origin-Resource-Policy", "same-origin"),
    ("Cross-Origin-Opener-Policy", "same-origin"),
  ]
  private static let types = ["html": "text/html", "css": "text/css", "js": "text/javascript", "svg": "image/svg+xml"]

  package private(set) var address = ""
  private let client: MetadataClient
  private let timeline: Timeline
  private let watch: ClusterWatch
  private let recorder: LoadRecorder
  private let actions: ConsoleActions
  private var server: HTTPServer?

  /// - Parameter directory: the cluster's, if this machine has it.
  /// - Parameter backupFile: the options of `kunlog backup`; nil: `backup.toml` in the directory.
  package init(
    _ client: MetadataClient, directory: String?, backupFile: String? = nil, at endpoint: Endpoint,
    tls: TLSConfiguration?
  ) throws {
    guard let own = client.configuration.tls else {
      throw CommandFailure(description: "The console needs a cluster with TLS.")
    }
    self.client = client
    (timeline, watch) = (Timeline(client), ClusterWatch(client, tls: own))
    actions = ConsoleActions(client, directory: directory, backupFile: backupFile)
    recorder = LoadRecorder(client, watch.channels)
    var limits = HTTPServer.Limits()
    limits.connections = 128
    do {
      server = try HTTPServer(host: endpoint.host, port: endpoint.port, tls: tls, limits: limits) {
        [weak self] request in
        var response = await self?.answer(request) ?? HTTPResponse(503, "The console stops.")
        response.headers += Self.headers
        return response
      }
    } catch {
      throw CommandFailure(description: "The console cannot listen on \(endpoint): \(error). Choose another port.")
    }
    let host = endpoint.host.contains(":") ? "[\(endpoint.host)]" : endpoint.host
    address = "\(tls == nil ? "http" : "https")://\(host):\(server?.port ?? 0)/"
    recorder.start()
  }

  package func close() {
    server?.close()
    recorder.stop()
    watch.close()
  }

  private func answer(_ head: HTTPRequestHead) async -> HTTPResponse {
    let method = head.path == "/api/run" ? "POST" : "GET"
    guard head.method == method || head.method == "HEAD" && method == "GET" else {
      var response = HTTPResponse(405, "\(method) only.")
      response.headers = [("Allow", method)]
      return response
    }
    guard head.path.hasPrefix("/api/") else {
      return file(head.path == "/" ? "index.html" : String(head.path.dropFirst()))
    }
    do {
      let request = try ConsoleRequest(head, client.image)
      // The first page comes before the history.
      defer { if head.path != "/api/head" || request["at"] != nil { timeline.start() } }
      let encoder = JSONEncoder()
      encoder.keyEncodingStrategy = .convertToSnakeCase
      return HTTPResponse(
        "application/json", [UInt8](try encoder.encode(try await data(head.path.dropFirst(5), request))))
    } catch let refusal as ConsoleRefusal {
      return HTTPResponse(refusal.status, refusal.message)
    } catch {
      return HTTPResponse(503, "\(error)")
    }
  }

  private func file(_ name: String) -> HTTPResponse {
    guard let page = kunlog_console_page_named(name)?.pointee,
      let type = name.split(separator: ".").last.flatMap({ Self.types[String($0)] })
    else { return HTTPResponse(404, "There is no such page.") }
    return HTTPResponse(type + "; charset=utf-8", Array(UnsafeBufferPointer(start: page.bytes, count: page.length)))
  }

  private func data(_ name: Substring, _ request: ConsoleRequest) async throws -> any Encodable {
    let at: UInt64? = try request.number("at")
    func image() async throws -> Image { try await timeline.image(at: at) }
    func live(_ topics: ClusterWatch.Topic...) async -> ClusterWatch? { at == nil ? await watch.current(topics) : nil }
    switch name {
    case "head": return try await HeadPage(request, client, timeline)
    case "cluster": return ClusterPage(try await image(), await live(.nodes, .usage))
    case "objects": return try ObjectsPage(request, try await image(), await live(.usage))
    case "object": return try await ObjectPage(request, try await image(), await live(.usage), client)
    case "events": return try await EventsPage(request, client)
    case "difference":
      return try await DifferencePage(from: timeline.image(at: request.number("from") ?? 0), to: image())
    case "proof": return try await ProofPage(request, client)
    case "moves": return MovesPage(try await image(), timeline)
    case "plan": return try await PlanPage(watch.measured(), client.image)
    case "work": return try await WorkPage(request, recorder, watch, client.image)
    case "sessions": return await SessionsPage(request, client.image, watch)
    case "backups":
      var page = await BackupsPage(request, try await image(), await live(.nodes), actions, client)
      if at == nil { page.archiveAgeSeconds = recorder.archiveAgeSeconds }
      return page
    case "command": return ["command": try actions.text(request)]
    case "run": return try await actions.run(request)
    default: throw ConsoleRefusal(404, "There is no such page.")
    }
  }
}
