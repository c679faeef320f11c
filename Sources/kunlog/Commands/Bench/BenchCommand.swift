import ArgumentParser

/// `kunlog bench`: the client side of `tools/bench`, which starts the servers, alternates the rounds and reports.
struct BenchCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bench", abstract: "Benchmark a running cluster. For other benchmarks, use tools/bench.",
    subcommands: [BenchMeta.self, BenchWatch.self])
}

/// `kunlog bench meta`: generates load on a metadata log, or on etcd for comparison.
struct BenchMeta: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "meta", abstract: "Measure a metadata log, or etcd with the same client.",
    subcommands: [
      BenchCertificates.self, BenchPrepare.self, BenchLoad.self, BenchProbe.self, BenchSubscribers.self,
      BenchReach.self, BenchCatalog.self, BenchHistory.self, BenchRoutes.self,
    ])
}
