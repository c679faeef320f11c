import Testing

extension RealProcesses {
  /// Scripts that do what operators and applications do. Each says in its first line what it shows.
  @Suite
  struct OperationsTests {
    @Test(
      "Scripts on a quick start",
      arguments: [["watching", "queues", "orders", "continuous", "dumps", "upgrade"], ["backups"]])
    func scripts(_ names: [String]) throws {
      let cluster = try Cluster(nodePort: 19101, postgresPort: 15941)
      for name in names {
        let result = try Program.run(
          Program.python,
          ["-B", "\(Program.clients)/\(name).py", Program.kunlog, cluster.data, "\(cluster.postgresPort)"])
        #expect(result.status == 0, "\(name): \(result.errors)")
      }
    }
  }
}

/// It mostly waits, and has a network of its own, so it runs beside the others.
@Test(
  "The guide to installation, on machines that are namespaces", .long,
  .enabled(if: (try? Program.run("/usr/bin/unshare", ["-rnm", "true"]).status) == 0))
func machines() throws {
  let result = try Program.run(Program.python, ["-B", Program.clients + "/machines.py", Program.kunlog])
  #expect(result.status == 0, "\(result.errors)")
}
