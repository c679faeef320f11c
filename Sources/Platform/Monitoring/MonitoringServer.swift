import EventLoop
import Metrics

/// What a process reports to its monitoring.
@LoopActor
package struct MonitoringSource {
  /// Its metrics, except those common to all processes.
  package var metrics: @LoopActor () async -> MetricSet
  /// Why it is not ready; nil if it is.
  package var unreadiness: @LoopActor () -> String?
  /// The metrics of the node's other processes as Prometheus' text, to be added to its own.
  package var further: @LoopActor () async -> [[UInt8]] = { [] }
  /// The JSON of `/targets`, if it knows the cluster.
  package var targets: (@LoopActor () async -> String)?

  package init(
    metrics: @escaping @LoopActor () async -> MetricSet, unreadiness: @escaping @LoopActor () -> String?
  ) {
    self.metrics = metrics
    self.unreadiness = unreadiness
  }
}

/// Serves `/metrics`, `/healthz` (liveness) and `/readyz` (readiness). There is no TLS and no login: listen on the loopback address or
/// in a separate network.
@LoopActor
package final class MonitoringServer {
  package typealias Limits = HTTPServer.Limits

  private let source: MonitoringSource
  private var server: HTTPServer?
  private let process = ProcessMetrics()

  /// Starts to listen.
  package init(host: String, port: Int, limits: Limits = Limits(), source: MonitoringSource) throws(NetworkError) {
    self.source = source
    server = try HTTPServer(host: host, port: port, limits: limits) { [weak self] in
      await self?.answer($0) ?? HTTPResponse(503, "The node stops.")
    }
    process.start()
  }

  package var port: Int { server?.port ?? 0 }

  package var connectionCount: Int { server?.connectionCount ?? 0 }

  /// Ends all connections and stops listening.
  package func close() {
    server?.close()
    process.stop()
  }

  private func answer(_ head: HTTPRequestHead) async -> HTTPResponse {
    guard
      ["/", "/metrics", "/healthz", "/readyz"].contains(head.path) || (head.path == "/targets" && source.targets != nil)
    else {
      return HTTPResponse(404, "There is /metrics, /healthz and /readyz.")
    }
    guard head.method == "GET" || head.method == "HEAD" else {
      var response = HTTPResponse(405, "GET and HEAD only.")
      response.headers = [("Allow", "GET, HEAD")]
      return response
    }
    switch head.path {
    case "/metrics":
      var set = process.collect()
      set.add(await source.metrics())
      return HTTPResponse(
        PrometheusText.contentType, PrometheusText.sum([PrometheusText.render(set)] + (await source.further())))
    case "/targets":
      // A node that is cut off would list nodes that have left.
      if let reason = source.unreadiness() { return HTTPResponse(503, reason) }
      return HTTPResponse("application/json", Array((await source.targets?() ?? "[]").utf8))
    case "/healthz": return HTTPResponse(200, "alive")
    case "/readyz":
      let reason = source.unreadiness()
      return HTTPResponse(reason == nil ? 200 : 503, reason ?? "ready")
    default: return HTTPResponse(200, "/metrics\n/healthz\n/readyz")
    }
  }
}
