import TestChance
import Testing

extension FirstLane {
  /// Scripts that do what operators do. Each says in its first line what it shows.
  @Suite
  struct OperationsTests {
    @Test("Scripts that stop or reconfigure a quick start", arguments: Share.cases(of: ["backups", "upgrade"]))
    func scripts(_ name: String) throws { try Cluster().run(script: name) }

    @Test("Scripts on lost meta nodes and on the log's history", .long, arguments: ["meta_loss", "history"])
    func metadata(_ name: String) throws { try Cluster().run(script: name) }

    @Test("The access audit has what the settings choose in both protocols, and verification finds forgeries")
    func accessAudit() throws { try Cluster().run(script: "access_audit") }

    @Test("Single tables are restored from a backup", .long)
    func tableRestores() throws { try Cluster().run(script: "table_restores") }

    @Test("Scripts on restored copies and on reading the past", .long, arguments: ["copies", "past_access"])
    func past(_ name: String) throws { try Cluster().run(script: name) }

    @Test("Restores and past moments after the clock has jumped", .long)
    func clockJumps() throws { try Cluster().run(script: "clock_jumps") }

    @Test("Restores after the clocks of one role were wrong", .long)
    func roleClock() throws { try Cluster().run(script: "role_clock") }
  }
}

extension SecondLane {
  /// Scripts that do what users do. Each says in its first line what it shows.
  @Suite
  struct UsageTests {
    @Test(
      "Scripts on a shared quick start",
      arguments: Share.cases(of: ["watching", "queues", "dumps", "conflicts", "pipelines"]))
    func shared(_ name: String) throws { try Cluster.shared().run(script: name) }

    @Test("Scripts that kill processes of a quick start", .turn(3), arguments: Share.cases(of: ["orders", "loops"]))
    func killing(_ name: String) throws { try Cluster().run(script: name) }

    @Test(
      "Continuous views and follower reads, while processes are killed", .long, arguments: ["continuous", "followers"])
    func readers(_ name: String) throws { try Cluster().run(script: name) }

    @Test("The console in a browser, while processes are killed", .long)
    func console() throws { try Cluster().run(script: "console") }

    @Test("Commands say what has happened, and advise what works", .long)
    func advice() throws { try Cluster().run(script: "advice") }

    @Test("Locks and definitions hold on all compute nodes, also on one that falls silent or starts again", .turn(1))
    func locks() throws {
      let cluster = try Cluster()
      for name in ["fencing", "table_locks"] { try cluster.run(script: name) }
    }

    @Test("A statement that fails or is cancelled has committed nothing, unless its error says otherwise", .turn(2))
    func answers() throws { try Cluster().run(script: "answers") }

    @Test("Locks, LISTEN and NOTIFY take effect once, and with their transaction", .turn(2))
    func sessionEffects() throws { try Cluster().run(script: "session_effects") }

    @Test("No lock is handed on while a shard is silent, and a node that is cut off says so", .long)
    func outages() throws { try Cluster().run(script: "outages") }

    @Test("The tutorial's commands do what it says")
    func tutorial() throws {
      let ports = try Ports.free()
      defer { withExtendedLifetime(ports) {} }
      try Program.script("tutorial", Program.kunlog, "\(ports.postgres)", "\(ports.node)")
    }
  }
}

extension Cluster {
  func run(script name: String) throws {
    try Program.script(name, Program.kunlog, data, "\(ports.postgres)")
  }
}

/// It mostly waits, and has a network of its own, so it runs beside the others.
@Test(
  "The guide to installation, on machines that are namespaces", .long, Lane(),
  .enabled(if: (try? Program.run("/usr/bin/unshare", ["-rnm", "true"]).status) == 0, "namespaces cannot be made"))
func machines() throws { try Program.script("machines", Program.kunlog) }
