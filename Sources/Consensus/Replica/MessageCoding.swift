import ProtocolRaft
import Raft
import WireFormat

/// A malformed message from a peer.
package struct MalformedMessage: Error, Sendable, Equatable, CustomStringConvertible {
  package var description: String

  package init(description: String) {
    self.description = description
  }
}

/// Converts the core's messages to and from `kunlog.raft.v1`. The stream identifies both members and the sender's disk.
extension Message {
  /// The protobuf message.
  package var wire: Kunlog_Raft_V1_Message {
    var wire = Kunlog_Raft_V1_Message()
    wire.term = term
    switch body {
    case .preVoteRequest(let index, let term):
      wire.preVoteRequest = .with { ($0.lastIndex, $0.lastTerm) = (index, term) }
    case .preVoteResponse(let isGranted): wire.preVoteResponse = .with { $0.isGranted = isGranted }
    case .voteRequest(let index, let term, let isTransfer):
      wire.voteRequest = .with { ($0.lastIndex, $0.lastTerm, $0.isTransfer) = (index, term, isTransfer) }
    case .voteResponse(let isGranted): wire.voteResponse = .with { $0.isGranted = isGranted }
    case .appendRequest(let request): wire.appendRequest = request.wire
    case .promiseRecalled(let position):
      wire.promiseRecalled = .with { ($0.lastIndex, $0.lastTerm) = (position.index, position.term) }
    case .promiseKept: wire.promiseKept = .init()
    case .promiseQuestion(let id): wire.heartbeatResponse = heartbeat { $0.promiseQuestion = id }
    case .promiseAnswer(let id, let position):
      wire.promiseRecalled = .with { ($0.lastIndex, $0.lastTerm, $0.question) = (position.index, position.term, id) }
    case .appendAccepted(let match, let round):
      wire.appendAccepted = .with { ($0.matchIndex, $0.round) = (match, round) }
    case .appendRejected(let previous, let hint, let term, let round):
      wire.appendRejected = .with {
        ($0.previousIndex, $0.hintIndex, $0.hintTerm, $0.round) = (previous, hint, term, round)
      }
    case .heartbeatRequest(let commit, let round):
      wire.heartbeatRequest = heartbeat { ($0.commitIndex, $0.round) = (commit, round) }
    case .heartbeatResponse(let round): wire.heartbeatResponse = heartbeat { $0.round = round }
    case .leaseRequest(let commit, let round, let milliseconds, let end):
      wire.heartbeatRequest = heartbeat {
        ($0.commitIndex, $0.round, $0.leaseMilliseconds, $0.leaseEnd) = (commit, round, milliseconds, end)
      }
    case .leaseGranted(let round, let end):
      wire.heartbeatResponse = heartbeat { ($0.round, $0.leaseEnd) = (round, end) }
    case .restOffer(let commit, let round, let milliseconds):
      wire.heartbeatRequest = heartbeat {
        ($0.commitIndex, $0.round, $0.restMilliseconds) = (commit, round, milliseconds)
      }
    case .restAgreed(let round): wire.heartbeatResponse = heartbeat { ($0.round, $0.rests) = (round, true) }
    case .commitAdvanced(let commit): wire.commitAdvanced = .with { $0.commitIndex = commit }
    case .timeoutNow: wire.timeoutNow = .init()
    case .readIndexRequest(let id): wire.readIndexRequest = .with { $0.id = id }
    case .readIndexResponse(let id, let index):
      wire.readIndexResponse = .with {
        $0.id = id
        if let index { $0.index = index }
      }
    case .foreignDisk(let recorded): wire.foreignDisk = .with { $0.recordedDisk = recorded }
    }
    return wire
  }

  private func heartbeat(_ fill: (inout Kunlog_Raft_V1_Heartbeat) -> Void) -> Kunlog_Raft_V1_Heartbeat {
    var wire = Kunlog_Raft_V1_Heartbeat()
    wire.usualLatencyMilliseconds = UInt32(network.latency.usualMilliseconds)
    wire.peakLatencyMilliseconds = UInt32(network.latency.peakMilliseconds)
    (wire.asksForReach, wire.reach) = (network.asksForReach, UInt32(network.reach))
    fill(&wire)
    return wire
  }

  /// Decodes a received message.
  package init(wire: Kunlog_Raft_V1_Message, from: NodeID, to: NodeID, fromDisk: UInt64 = 0) throws(MalformedMessage) {
    self.init(from: from, to: to, term: wire.term, body: try Body(wire: wire), fromDisk: fromDisk)
    switch wire.body {
    case .heartbeatRequest(let request):
      network.latency = Latency(
        usualMilliseconds: UInt16(clamping: request.usualLatencyMilliseconds),
        peakMilliseconds: UInt16(clamping: request.peakLatencyMilliseconds))
      network.asksForReach = request.asksForReach
    case .heartbeatResponse(let response): network.reach = UInt8(clamping: response.reach)
    default: break
    }
  }
}

extension Message.Body {
  fileprivate init(wire: Kunlog_Raft_V1_Message) throws(MalformedMessage) {
    switch wire.body {
    case .preVoteRequest(let body): self = .preVoteRequest(lastIndex: body.lastIndex, lastTerm: body.lastTerm)
    case .preVoteResponse(let body): self = .preVoteResponse(isGranted: body.isGranted)
    case .voteRequest(let body):
      self = .voteRequest(lastIndex: body.lastIndex, lastTerm: body.lastTerm, isTransfer: body.isTransfer)
    case .voteResponse(let body): self = .voteResponse(isGranted: body.isGranted)
    case .appendRequest(let body): self = .appendRequest(try Message.AppendRequest(wire: body))
    case .promiseRecalled(let body):
      let position = LogPosition(index: body.lastIndex, term: body.lastTerm)
      self = body.question == 0 ? .promiseRecalled(position) : .promiseAnswer(id: body.question, position)
    case .promiseKept: self = .promiseKept
    case .appendAccepted(let body): self = .appendAccepted(matchIndex: body.matchIndex, round: body.round)
    case .appendRejected(let body):
      self = .appendRejected(
        previousIndex: body.previousIndex, hintIndex: body.hintIndex, hintTerm: body.hintTerm, round: body.round)
    case .heartbeatRequest(let body) where body.leaseMilliseconds > 0:
      guard body.leaseMilliseconds <= Self.maximumLeaseMilliseconds else {
        throw MalformedMessage(description: "an endless lease")
      }
      self = .leaseRequest(
        commitIndex: body.commitIndex, round: body.round, milliseconds: body.leaseMilliseconds, end: body.leaseEnd)
    case .heartbeatRequest(let body) where body.restMilliseconds > 0:
      self = .restOffer(commitIndex: body.commitIndex, round: body.round, milliseconds: body.restMilliseconds)
    case .heartbeatResponse(let body) where body.rests: self = .restAgreed(round: body.round)
    case .heartbeatRequest(let body): self = .heartbeatRequest(commitIndex: body.commitIndex, round: body.round)
    case .heartbeatResponse(let body):
      if body.promiseQuestion != 0 {
        self = .promiseQuestion(id: body.promiseQuestion)
      } else {
        self =
          body.leaseEnd == 0
          ? .heartbeatResponse(round: body.round) : .leaseGranted(round: body.round, end: body.leaseEnd)
      }
    case .commitAdvanced(let body): self = .commitAdvanced(commitIndex: body.commitIndex)
    case .timeoutNow: self = .timeoutNow
    case .readIndexRequest(let body): self = .readIndexRequest(id: body.id)
    case .readIndexResponse(let body):
      self = .readIndexResponse(id: body.id, index: body.hasIndex ? body.index : nil)
    case .foreignDisk(let body): self = .foreignDisk(recorded: body.recordedDisk)
    case nil: throw MalformedMessage(description: "a message of a kind that this version does not know")
    }
  }
}

extension Message.AppendRequest {
  fileprivate var wire: Kunlog_Raft_V1_AppendRequest {
    var wire = Kunlog_Raft_V1_AppendRequest()
    wire.previousIndex = previousIndex
    wire.previousTerm = previousTerm
    wire.commitIndex = commitIndex
    wire.round = round
    var batch = FieldWriter()
    writeEntries(to: &batch)
    wire.entries = .init(batch.bytes)
    return wire
  }

  fileprivate init(wire: Kunlog_Raft_V1_AppendRequest) throws(MalformedMessage) {
    guard wire.previousIndex <= Self.maximumIndex else { throw MalformedMessage(description: "an index out of range") }
    self.init(
      previousIndex: wire.previousIndex, previousTerm: wire.previousTerm, commitIndex: wire.commitIndex,
      round: wire.round, entries: [])
    guard let batch = try? Kunlog_Raft_V1_EntryBatch(serializedBytes: wire.entries) else {
      throw MalformedMessage(description: "damaged entries")
    }
    for (index, entry) in zip((previousIndex + 1)..., batch.entries) {
      guard let kind = UInt8(exactly: entry.kind.rawValue).flatMap(Entry.Kind.init) else {
        throw MalformedMessage(description: "an entry of kind \(entry.kind.rawValue), which this version does not know")
      }
      entries.append(Entry(index: index, term: entry.term, kind: kind, payload: [UInt8](entry.payload)))
    }
  }
}

extension SnapshotOffer {
  func wire(hello: Kunlog_Raft_V1_Hello) -> Kunlog_Raft_V1_SnapshotHeader {
    .with {
      $0.hello = hello
      $0.term = term
      $0.index = metadata.index
      $0.indexTerm = metadata.term
      $0.configuration = .init(metadata.configuration.encoded())
      $0.sizeBytes = UInt64(sizeBytes)
      $0.checksum = checksum
    }
  }

  init(wire: Kunlog_Raft_V1_SnapshotHeader) throws(MalformedMessage) {
    guard let configuration = Configuration(encoded: [UInt8](wire.configuration)),
      let size = Int(exactly: wire.sizeBytes)
    else { throw MalformedMessage(description: "a snapshot without members") }
    self.init(
      from: wire.hello.from, term: wire.term,
      metadata: SnapshotMetadata(index: wire.index, term: wire.indexTerm, configuration: configuration),
      sizeBytes: size, checksum: wire.checksum)
  }
}
