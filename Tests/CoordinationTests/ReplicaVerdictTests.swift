import Coordination
import Metadata
import Testing

@Suite("Which replicas are rebuilt")
struct ReplicaVerdictTests {
  private let right = TabletChecksum.rows(count: 2, crc32c: 7)
  private let wrong = TabletChecksum.rows(count: 2, crc32c: 8)

  /// Nodes 1 to 3 vote. nil: the node has not answered.
  private func verdict(_ checksums: TabletChecksum?...) -> ReplicaVerdict {
    var answers: [NodeID: TabletChecksum] = [:]
    for (place, checksum) in checksums.enumerated() { answers[NodeID(rawValue: UInt64(place + 1))] = checksum }
    return ReplicaVerdict(answers, voters: Set(nodes(1, 2, 3)))
  }

  private func nodes(_ numbers: UInt64...) -> [NodeID] { numbers.map { NodeID(rawValue: $0) } }

  @Test("The one that differs from two others is rebuilt, whatever it holds")
  func minority() {
    #expect(verdict(right, right, right) == .agree)
    #expect(verdict(right, nil, right) == .agree)
    for other in [wrong, .missing, .damaged("a page")] {
      #expect(verdict(other, right, right) == .rebuild(nodes(1), from: nodes(2, 3)))
    }
    #expect(verdict(right, right, nil, wrong) == .rebuild(nodes(4), from: nodes(1, 2)))
  }

  @Test("Silent voters, learners, and files that are damaged or missing make no majority")
  func noMajority() {
    #expect(verdict(right, wrong, nil) == .noMajority)
    #expect(verdict(right, wrong, .missing, right) == .noMajority)
    #expect(verdict(right, .missing, .missing) == .noMajority)
    #expect(verdict(right, .damaged("a page"), .damaged("a page")) == .noMajority)
  }
}
