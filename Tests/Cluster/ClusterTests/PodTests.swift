import Testing

extension FirstLane {
  @Suite
  struct PodTests {
    @Test("Pods found one cluster, replace wiped volumes, add a shard, and never begin anew", .turn(2))
    func pods() throws {
      let ports = try Ports.free()
      _ = try withExtendedLifetime(ports) { try Program.script("pods", Program.kunlog, "\(ports.node)") }
    }
  }
}
