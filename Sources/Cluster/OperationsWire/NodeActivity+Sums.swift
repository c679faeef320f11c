import ProtocolOperations

extension NodeActivity {
  /// The statements of several nodes as those of one, by text, user and database.
  package static func statements(of nodes: [NodeActivity]) -> [[String]: Statement] {
    Dictionary(nodes.flatMap(\.statements).map { ([$0.query, $0.user, $0.database], $0) }) { one, other in
      var sum = one
      (sum.minimum, sum.maximum) = (min(one.minimum, other.minimum), max(one.maximum, other.maximum))
      sum.calls += other.calls
      sum.rows += other.rows
      sum.total += other.total
      sum.sumOfSquares += other.sumOfSquares
      sum.shardRequests += other.shardRequests
      sum.twoPhaseCommits += other.twoPhaseCommits
      return sum
    }
  }
}
