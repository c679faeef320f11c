import Metadata
import MySQLFailover
import Testing

struct PrimaryElectionTests {
  private typealias Report = PrimaryElection.Report

  private func node(_ number: UInt64) -> NodeID { NodeID(rawValue: number) }

  private func shard(primary: UInt64? = nil, successor: UInt64? = nil, term: UInt64 = 5) -> MySQLReplication {
    let servers = (1...3).map { (node(UInt64($0)), MySQLReplication.Server(host: "server", port: $0)) }
    return MySQLReplication(
      servers: Dictionary(uniqueKeysWithValues: servers), term: term, primary: primary.map(node),
      successor: successor.map(node), hasHadPrimary: true)
  }

  private func report(_ state: ServerState, hasHistory: Bool = true) -> Report {
    Report(state: state, promisedTerm: 5, hasHistory: hasHistory)
  }

  private func vote(_ history: UInt64, _ transactions: UInt64, in term: UInt64 = 5) -> Report {
    Report(
      state: .detached, promisedTerm: term, hasHistory: true,
      vote: Vote(historyTerm: history, transactions: transactions))
  }

  /// The first decision within two minutes, and its time.
  private func run(
    _ election: inout PrimaryElection, _ shard: MySQLReplication, _ reports: [UInt64: Report], acknowledgements: Int = 1
  ) -> (decision: PrimaryElection.Decision, milliseconds: Int)? {
    let reports = Dictionary(uniqueKeysWithValues: reports.map { (node($0.key), $0.value) })
    for time in stride(from: 0, to: 120_000, by: 100) {
      let decision = election.step(
        shard, acknowledgements: acknowledgements, reports: reports, elapsedMilliseconds: 100)
      if let decision { return (decision, time) }
    }
    return nil
  }

  private func run(_ shard: MySQLReplication, _ reports: [UInt64: Report], acknowledgements: Int = 1) -> (
    decision: PrimaryElection.Decision, milliseconds: Int
  )? {
    var election = PrimaryElection()
    return run(&election, shard, reports, acknowledgements: acknowledgements)
  }

  @Test func `an election begins when the primary has been silent for three seconds`() {
    let result = run(shard(primary: 1), [2: report(.replica), 3: report(.replica)])
    #expect(result?.decision == .begin(term: 6, reason: "node 1, the primary, does not answer"))
    #expect(result?.milliseconds == 3000)
  }

  @Test func `no election begins that could not help`() {
    #expect(run(shard(primary: 1), [1: report(.starting)]) == nil)
    #expect(run(shard(primary: 1), [1: report(.unreachable), 2: report(.replica)]) == nil)
    #expect(run(shard(primary: 1), [1: report(.starting), 2: report(.rebuilding, hasHistory: false)]) == nil)
    #expect(run(shard(primary: 1), [2: report(.replica), 3: report(.replica)], acknowledgements: 2) == nil)
  }

  @Test func `a manager does not take its own pause for the primary's silence`() {
    var election = PrimaryElection()
    let reports = [node(2): report(.replica), node(3): report(.replica)]
    for elapsed in [100, 60_000, 100] {
      #expect(
        election.step(shard(primary: 1), acknowledgements: 1, reports: reports, elapsedMilliseconds: elapsed) == nil)
    }
  }

  @Test func `a later history term beats more transactions`() {
    #expect(run(shard(), [1: vote(3, 900), 2: vote(4, 7)])?.decision == .choose(term: 5, node(2)))
  }

  @Test func `votes of another term and of blank servers do not count`() {
    var blank = vote(0, 0)
    blank.hasHistory = false
    #expect(run(shard(), [1: vote(4, 9), 2: vote(4, 9, in: 4), 3: blank]) == nil)
  }

  @Test func `a server that is being rebuilt supports only a server that has reached its donor`() {
    let rebuilding = Report(
      state: .rebuilding, promisedTerm: 5, hasHistory: false, vote: Vote(historyTerm: 4, transactions: 9))
    #expect(run(shard(), [1: rebuilding, 2: vote(4, 8)]) == nil)
    #expect(run(shard(), [1: rebuilding, 2: vote(4, 9)])?.decision == .choose(term: 5, node(2)))
  }

  @Test func `the successor wins only a tie, and is awaited for five seconds`() {
    #expect(run(shard(successor: 3), [1: vote(4, 9), 3: vote(4, 9)])?.decision == .choose(term: 5, node(3)))
    #expect(run(shard(successor: 3), [1: vote(4, 9), 3: vote(4, 8)])?.decision == .choose(term: 5, node(1)))
    #expect(run(shard(successor: 3), [1: vote(4, 9), 2: vote(4, 9), 3: report(.replica)])?.milliseconds == 5000)
  }

  @Test func `a primary that its replicas cannot reach is replaced, although it has the most transactions`() {
    var election = PrimaryElection()
    #expect(run(&election, shard(primary: 1), [1: report(.primary), 2: report(.replica), 3: report(.detached)]) == nil)
    let result = run(&election, shard(primary: 1), [1: report(.primary), 2: report(.detached), 3: report(.detached)])
    #expect(result?.decision == .begin(term: 6, reason: "the replicas cannot follow node 1, the primary"))
    let votes = [1 as UInt64: vote(5, 9, in: 6), 2: vote(5, 8, in: 6), 3: vote(5, 8, in: 6)]
    #expect(run(&election, shard(term: 6), votes)?.decision == .choose(term: 6, node(2)))
  }

  @Test func `after the metadata has gone back in time, no term gets a second primary`() {
    var election = PrimaryElection()
    let reports = [2 as UInt64: vote(4, 9), 3: vote(4, 9)]
    for term: UInt64 in 3...5 {
      let decision = run(&election, shard(term: term), reports)?.decision
      #expect(decision == .begin(term: term + 1, reason: "the servers have reached term 5"))
    }
    var written = vote(5, 2)
    written.historyTerm = 5
    #expect(
      run(shard(), [2: written, 3: vote(4, 9)])?.decision == .begin(term: 6, reason: "the servers have reached term 5"))
  }

  @Test func `a primary that never served is passed over, and the next one gets more time`() {
    var election = PrimaryElection()
    let stuck: [UInt64: Report] = [1: report(.starting), 2: report(.starting), 3: report(.detached)]
    #expect(run(&election, shard(primary: 1), stuck)?.milliseconds == 10_000)
    let votes = [1 as UInt64: vote(4, 9, in: 6), 2: vote(4, 8, in: 6), 3: vote(4, 8, in: 6)]
    #expect(run(&election, shard(term: 6), votes)?.decision == .choose(term: 6, node(2)))
    #expect(run(&election, shard(primary: 2, term: 6), stuck)?.milliseconds == 20_000)
  }
}
