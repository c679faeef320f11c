import EventLoop
import Metadata

/// Why a change of a group could not be carried out, and what to do.
package struct GroupFailure: Error, Sendable, CustomStringConvertible {
  package let description: String
}

/// Terms and commands for one kind of replication group, used in messages.
package struct GroupWords: Sendable {
  /// `the group of meta nodes`, `shard 3`.
  package var group: String
  /// Several of its nodes.
  package var nodes: String
  /// The command that starts a new node.
  package var start: @Sendable (NodeID, _ address: String) -> String
  /// The command that adds one.
  package var add: @Sendable (NodeID) -> String
  /// What to do if a node is a member at another address.
  package var moved: @Sendable (NodeID, _ address: String) -> String
  /// What remains if a majority is lost.
  package var lost: String

  /// For the group of meta nodes.
  package static let meta = GroupWords(
    group: "the group of meta nodes", nodes: "meta nodes",
    start: { "kunlog meta --join --node-id \($0) --listen \($1) …" },
    add: { "kunlog meta member add \($0)=HOST:PORT" },
    moved: { "If it has moved: kunlog meta member set-address \($0)=\($1). " },
    lost: "Only if they are lost permanently: kunlog meta recover.")

  /// For a shard.
  package static func shard(_ id: ShardID) -> GroupWords {
    GroupWords(
      group: "shard \(id)", nodes: "storage nodes",
      start: { "kunlog storage --join --shard \(id) --node-id \($0) --listen \($1) …" },
      add: { "kunlog storage add --shard \(id) --member \($0)=HOST:PORT" }, moved: { _, _ in "" },
      lost: "Only if they are lost permanently: kunlog storage recover. It may lose acknowledged data.")
  }
}

/// Brings a replication group to the state that an operator wants. Each step first checks the current state and does
/// only what is missing, so that an interrupted command can be repeated.
@LoopActor
package final class GroupOperator {
  private let client: ReplicationGroupClient
  private let words: GroupWords
  private let deadline: UInt64
  private let timeoutSeconds: Int
  private let onProgress: @LoopActor (String) -> Void
  private var lastProgress = ""

  /// The interval between checks of the group.
  private static let pauseMilliseconds = 100
  /// How long a node that was just started may take to answer.
  private static let startNanoseconds: UInt64 = 10_000_000_000

  /// - Parameter onProgress: called for each completed step and each wait, once each.
  package init(
    client: ReplicationGroupClient, words: GroupWords, timeoutSeconds: Int,
    onProgress: @escaping @LoopActor (String) -> Void
  ) {
    self.client = client
    self.words = words
    self.timeoutSeconds = timeoutSeconds
    self.onProgress = onProgress
    deadline = Loop.now + UInt64(timeoutSeconds) * 1_000_000_000
  }

  /// The members as the leader knows them.
  package func membership() async throws -> GroupMembership {
    do throws(MetadataError) {
      return try await client.membership(timeoutMilliseconds: min(5_000, max(1, remainingMilliseconds)))
    } catch {
      throw GroupFailure(description: await explanation(error))
    }
  }

  /// Adds a node as a learner.
  package func add(_ id: NodeID, at endpoint: MetadataEndpoint, name: String?) async throws {
    try await ensure("node \(id) at \(endpoint) receives the log") { membership in
      guard let known = membership.member(id) else { return [.addLearner(id, name: name, endpoint)] }
      guard known.address == endpoint.description else {
        throw GroupFailure(
          description: "Node \(id) is already a member, at \(known.address). "
            + words.moved(id, endpoint.description) + "A new node needs a new id.")
      }
      return []
    }
  }

  /// Returns once the node can become a voter.
  package func awaitCaughtUp(_ id: NodeID) async throws {
    let startedAt = Loop.now
    while true {
      let membership = try await membership()
      guard let member = membership.member(id) else {
        throw GroupFailure(
          description: "Node \(id) is not a member. Add it first: \(words.add(id))")
      }
      if member.standing != .learner || member.isCaughtUp == true { return }
      let lag = membership.lastIndex - min(membership.lastIndex, member.matchIndex ?? 0)
      if member.isAlive == true {
        report("node \(id) is catching up: \(lag) of \(membership.lastIndex) entries left")
      } else if Loop.now - startedAt < Self.startNanoseconds {
        report("waiting for node \(id) at \(member.address) to answer")
      } else {
        report("node \(id) does not answer at \(member.address); is it running? (\(words.start(id, member.address)))")
      }
      try await pause("node \(id) catches up")
    }
  }

  /// Makes a learner a voter.
  @discardableResult
  package func promote(_ id: NodeID) async throws -> GroupMembership {
    try await ensure("node \(id) votes") { membership in
      guard let member = membership.member(id) else {
        throw GroupFailure(description: "Node \(id) is not a member.")
      }
      return member.standing == .learner ? [.promote(id)] : []
    }
  }

  /// Fails if the replacement makes no sense; succeeds if it is already done.
  package func requireReplaceable(_ old: NodeID, by new: NodeID) async throws {
    let membership = try await membership()
    guard membership.member(old) != nil || membership.member(new)?.standing == .voter else {
      throw GroupFailure(
        description: "Node \(old) is not a member of \(words.group); its members are \(Self.names(membership)).")
    }
  }

  /// Removes one node and gives its vote, if it has one, to the other, in one step.
  package func swap(_ old: NodeID, for new: NodeID) async throws -> GroupMembership {
    let votes = try await membership().member(old)?.standing != .learner
    return try await ensure("node \(new) \(votes ? "votes" : "is") in place of node \(old)") { membership in
      guard let member = membership.member(new) else {
        throw GroupFailure(description: "Node \(new) is no longer a member: another command removed it.")
      }
      var changes: [GroupMemberChange] = []
      if member.standing == .learner, votes { changes.append(.promote(new)) }
      if membership.member(old) != nil { changes.append(.remove(old)) }
      return changes
    }
  }

  /// Removes a node.
  package func remove(_ id: NodeID) async throws -> GroupMembership {
    let before = try await membership()
    guard before.member(id) != nil else {
      throw GroupFailure(
        description: "Node \(id) is not a member of \(words.group); its members are \(Self.names(before)).")
    }
    return try await ensure("node \(id) is removed") { membership in
      membership.member(id) == nil ? [] : [.remove(id)]
    }
  }

  /// Changes a node's address.
  package func setAddress(_ id: NodeID, to endpoint: MetadataEndpoint) async throws -> GroupMembership {
    try await ensure("node \(id) is reached at \(endpoint)") { membership in
      guard let known = membership.member(id) else {
        throw GroupFailure(
          description: "Node \(id) is not a member of \(words.group); its members are \(Self.names(membership)).")
      }
      return known.address == endpoint.description ? [] : [.setAddress(id, endpoint)]
    }
  }

  /// Transfers the leadership; returns once there is a new leader.
  ///
  /// - Parameter sparesTransactions: fail rather than roll back transactions that stay open on a shard's leader.
  package func transfer(to id: NodeID?, sparesTransactions: Bool = false) async throws -> GroupMembership {
    let before = try await membership()
    if let id, before.leaderID == id { return before }
    do throws(MetadataError) {
      try await client.transferLeadership(to: id, sparesTransactions: sparesTransactions)
    } catch {
      throw GroupFailure(description: await explanation(error))
    }
    while true {
      let after = try await membership()
      if id == nil ? after.leaderID != before.leaderID : after.leaderID == id { return after }
      guard id != nil, after.leaderID == before.leaderID else {
        throw GroupFailure(
          description: "The leadership went to node \(after.leaderID.map(String.init(describing:)) ?? "?") instead: "
            + "an election interfered. Repeat the command.")
      }
      try await pause("the leadership is transferred")
    }
  }

  // MARK: - Goals

  /// Changes the members until nothing is left to change.
  @discardableResult
  private func ensure(
    _ goal: String, _ missing: @LoopActor (GroupMembership) throws -> [GroupMemberChange]
  ) async throws -> GroupMembership {
    while true {
      let membership = try await membership()
      if membership.isJoint {
        report("waiting for the change under way")
        try await pause(goal)
        continue
      }
      let changes = try missing(membership)
      guard !changes.isEmpty else {
        report("done: \(goal)")
        return membership
      }
      do throws(MetadataError) {
        _ = try await client.change(
          changes, at: membership.configurationIndex, timeoutMilliseconds: max(1, min(10_000, remainingMilliseconds)))
      } catch {
        // The group is being changed by others, or its leadership is moving; check again.
        if case .rejected(let rejection) = error, ![.serializationFailure, .objectInUse].contains(rejection.sqlState) {
          throw GroupFailure(description: Self.text(rejection))
        }
        if case .refused = error { throw GroupFailure(description: error.description) }
        report("trying again: \(error)")
        try await pause(goal)
      }
    }
  }

  private var remainingMilliseconds: Int {
    let now = Loop.now
    return now < deadline ? Int((deadline - now) / 1_000_000) : 0
  }

  private func pause(_ goal: String) async throws {
    guard remainingMilliseconds > 0 else {
      throw GroupFailure(
        description: "Not reached within \(timeoutSeconds) s: \(goal). Last state: \(lastProgress). "
          + "Repeat the command to continue; nothing is done twice.")
    }
    try await loopSleep(milliseconds: Self.pauseMilliseconds)
  }

  private func report(_ text: String) {
    guard text != lastProgress else { return }
    lastProgress = text
    onProgress(text)
  }

  // MARK: - Words

  private static func text(_ rejection: Rejection) -> String {
    var text = rejection.message.prefix(1).uppercased() + rejection.message.dropFirst() + "."
    if let detail = rejection.detail { text += " " + detail }
    if let hint = rejection.hint { text += " " + hint }
    return text
  }

  private static func names(_ membership: GroupMembership) -> String {
    membership.members.map { "\($0.nodeID)=\($0.address)" }.joined(separator: ", ")
  }

  /// Without a leader, the operator needs to know how each node sees the group.
  private func explanation(_ error: MetadataError) async -> String {
    switch error {
    case .rejected(let rejection): return Self.text(rejection)
    case .unavailable(let reason):
      let opinions = await client.opinions()
      guard let best = opinions.max(by: { ($0.term, $0.lastIndex) < ($1.term, $1.lastIndex) }) else {
        return
          "None of the \(words.nodes) answers (\(reason)). Is the cluster running? Are --endpoints and certificate right?"
      }
      let voters = best.members.filter { $0.standing != .learner }
      let reached = voters.filter { voter in opinions.contains { $0.nodeID == voter.nodeID } }
      let missing = voters.filter { voter in !reached.contains(voter) }
      var text =
        "\(words.group.prefix(1).uppercased())\(words.group.dropFirst()) has no leader: \(reached.count) of \(voters.count) voters answer"
        + (missing.isEmpty
          ? "." : ", not " + missing.map { "\($0.nodeID) at \($0.address)" }.joined(separator: " and ") + ".")
      if reached.count * 2 <= voters.count {
        text += " Restart one of them. \(words.lost)"
      }
      return text
    default: return error.description
    }
  }
}
