/// Deliberate bugs that the simulator can inject into the replica's core, to prove that it would find them
/// (docs/testing/simulator.md). None in production.
package struct ReplicaMutants: OptionSet, Sendable {
  package let rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  /// Lets a leader decide before it has applied the entries before its term (Redpanda #13614).
  package static let servesBeforeReplay = ReplicaMutants(rawValue: 1 << 0)
  /// Answers reads when they are confirmed, before the state has caught up.
  package static let readsBeforeApplied = ReplicaMutants(rawValue: 1 << 1)
}
