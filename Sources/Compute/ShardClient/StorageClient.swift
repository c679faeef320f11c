import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import Metrics
import ProtocolStorage
import RPC
import SQLTypes
import StorageModel
import StorageWire

/// Connects a compute node to the shards. It finds each shard's leader among the replicas in the metadata, follows
/// redirects, and waits for elections.
///
/// It repeats requests that no leader has begun, and requests that commit at once if they have had no effect (`SentCommit`).
/// It does not repeat a request within a transaction whose leader has failed, because that transaction is lost, unless it
/// has only read a snapshot there.
@LoopActor
package final class StorageClient: ShardAccess {
  /// How long a request waits for a shard without a leader.
  package static let electionPatienceMilliseconds = 15_000
  /// Time limit of a commit that the leader works on. Large transactions take long; a failed leader is noticed by its
  /// connection.
  static let commitPatienceMilliseconds = 600_000
  /// Time limit for questions whose answers would soon be stale: who waits for whom, who is still at work.
  private static var waitsMilliseconds: Int { RoundTrip.extend(200) }
  /// Time limit for a list of all transactions.
  private static let transactionsMilliseconds = 2000
  /// Interval of the messages that keep open transactions alive.
  private static let keepAliveMilliseconds = 500

  package let clusterID: ClusterID
  private let tls: TLSConfiguration?
  let image: @LoopActor () -> Image
  /// That of `image`, if it is quicker to get.
  package var imageIndex: (@LoopActor () -> UInt64)?
  private var links: [NodeID: StorageLink] = [:]
  private var contacts: [ShardID: ShardContact] = [:]
  /// The one that was looked up last. Contacts are never removed.
  private var recent: (shardID: ShardID, contact: ShardContact)?
  private var keepAliveTimer: LoopTimer?
  /// Shards whose leader is being looked up in advance.
  private var meeting: Set<ShardID> = []
  package let reach = ShardReach()
  package var slots = CommitSlots()
  /// Of the last request within a transaction.
  var lastSequence: UInt64 = 0
  /// Called when a shard says that an epoch of this loop has ended.
  package var onFenced: @LoopActor (UInt64) -> Void = { _ in }
  /// Lets a test answer a request in the shard's place.
  package var refusal: (@LoopActor (ShardRequest) -> ShardFailure?)?
  package private(set) var isClosed = false
  package let commitClock = SessionClock()
  var replicaChoice = ReplicaChoice()
  var askedTerms: [ShardID: UInt64] = [:]
  var askedClocks: [ShardID: Timestamp] = [:]

  /// - Parameters:
  ///   - image: returns the newest known metadata.
  ///   - tls: this node's certificate, if nodes use TLS among themselves.
  package init(clusterID: ClusterID, tls: TLSConfiguration?, image: @escaping @LoopActor () -> Image) {
    self.clusterID = clusterID
    self.tls = tls
    self.image = image
    // The client lives until `close`. A weak reference would slow down all its retains and releases.
    keepAliveTimer = LoopTimer(everyMilliseconds: Self.keepAliveMilliseconds) { [self] in
      sendKeepAlive()
      for link in links.values { link.closeIdle() }
    }
  }

  /// Closes all connections; running requests fail.
  package func close() {
    isClosed = true
    keepAliveTimer?.cancel()
    for link in links.values { link.close() }
    links = [:]
  }

  /// Adds the duration and the failures of requests.
  package func addMetrics(to set: inout MetricSet) {
    for (id, contact) in contacts.sorted(by: { $0.key < $1.key }) { contact.addMetrics(of: id, to: &set) }
  }

  func contact(with shardID: ShardID) -> ShardContact {
    if let recent, recent.shardID == shardID { return recent.contact }
    if let known = contacts[shardID] {
      recent = (shardID, known)
      return known
    }
    let contact = ShardContact()
    contacts[shardID] = contact
    return contact
  }

  package func execute(_ request: ShardRequest) -> any ShardCall {
    let call = StorageCall(client: self, request: request)
    if let failure = refusal?(request) { call.refuse(failure) } else { call.start() }
    return call
  }

  package func commit(_ transactionID: [UInt8], on shardID: ShardID) async throws(ShardFailure) {
    defer { forget(transactionID, on: shardID) }
    let response = try await askLeader(of: shardID, StorageMethods.commit, commitRequest(transactionID, on: shardID)) {
      $0.isOutcome ? .answer(.success($0)) : .elsewhere($0.notLeader)
    }
    if let refusal = refusal(in: response) { throw refusal }
  }

  package func commitRequest(_ transactionID: [UInt8], on shardID: ShardID) -> Kunlog_Storage_V1_CommitRequest {
    .with {
      $0.clusterID = Data(clusterID.rawValue)
      $0.shardID = shardID.rawValue
      $0.transactionID = Data(transactionID)
      $0.clock = clockForCommit.wire
    }
  }

  package func unloggedLocks(of transactionID: [UInt8], on shardID: ShardID) -> UnloggedLocks? {
    contacts[shardID]?.transactions[TransactionName(transactionID)]?.unloggedLocks
  }

  package func prepare(
    _ transactionID: [UInt8], as preparation: ShardRequest.Preparation, keepsLocks: Bool, on shardID: ShardID
  ) async throws(ShardFailure) -> Bool {
    defer { forget(transactionID, on: shardID) }
    var request = PrepareMessage(
      preparation.id, participants: preparation.participants, timeMicroseconds: preparation.timeMicroseconds)
    (request.clusterID, request.shardID, request.keepsLocks) = (clusterID.rawValue, shardID.rawValue, keepsLocks)
    // Another node can only know the name from a delayed first try, which lacks the later statements.
    let (keeper, hasEpochs) = (node(of: transactionID, on: shardID), image().featureLevel >= FeatureLevel.epochs)
    return try await askLeader(of: shardID) { (link, node) async throws(RPCError) in
      request.transactionID = node == keeper || !hasEpochs ? transactionID : []
      let answer = try await link.call(StorageMethods.prepare, request.encoded, inSeries: .prepare)
      return try Kunlog_Storage_V1_PrepareResponse(decoding: answer)
    } read: { response in
      switch response.kind {
      case .preparedIndex: .answer(.success(true))
      case .nothingWritten: .answer(.success(false))
      case .failure(let failure): .answer(.failure(.statement(StorageMessages.error(failure), nil)))
      case .unknownTransaction: .answer(.failure(.transactionLost))
      case .notLeader(let redirect): .elsewhere(redirect)
      case nil: nil
      }
    }
  }

  package func keepPreparing(
    _ transactionID: [UInt8], as id: GlobalTransactionID, on shardID: ShardID
  ) async -> Bool {
    guard let node = contacts[shardID]?.leader, let channel = channel(to: node) else { return false }
    let request = Kunlog_Storage_V1_KeepAliveRequest.with {
      $0.clusterID = Data(clusterID.rawValue)
      $0.shardID = shardID.rawValue
      $0.transactionIds = [Data(transactionID)]
      $0.preparing = [id.storageWire]
    }
    let response = try? await channel.unary(
      StorageMethods.keepAlive, request, timeoutMilliseconds: Self.waitsMilliseconds)
    return response?.loggingIds.isEmpty == false
  }

  package func finish(
    _ transactionID: [UInt8], as id: GlobalTransactionID, _ outcome: TransactionOutcome, decisionIndex: UInt64,
    on shardID: ShardID
  ) async throws(ShardFailure) {
    defer { forget(transactionID, on: shardID) }
    var request = FinishMessage(id, outcome, decisionIndex: decisionIndex)
    (request.clusterID, request.shardID, request.transactionID) = (clusterID.rawValue, shardID.rawValue, transactionID)
    try await askLeader(of: shardID) { (link, _) async throws(RPCError) in
      let answer = try await link.call(StorageMethods.finish, request.encoded, inSeries: .finish)
      return try Kunlog_Storage_V1_FinishResponse(decoding: answer)
    } read: { response in
      switch response.kind {
      case .finished: .answer(.success(()))
      case .failure(let failure): .answer(.failure(.statement(StorageMessages.error(failure), nil)))
      case .notLeader(let redirect): .elsewhere(redirect)
      case nil: nil
      }
    }
  }

  package func confirm(on shardID: ShardID) async throws(ShardFailure) {
    let request = Kunlog_Storage_V1_CommitRequest.with {
      ($0.clusterID, $0.shardID) = (Data(clusterID.rawValue), shardID.rawValue)
    }
    try await askLeader(of: shardID, StorageMethods.confirm, request) { response in
      switch response.kind {
      case .committedIndex: .answer(.success(()))
      case .failure(let failure): .answer(.failure(.statement(StorageMessages.error(failure), nil)))
      case .notLeader(let redirect): .elsewhere(redirect)
      case .unknownTransaction, nil: nil
      }
    }
  }

  package func maintain(_ tablets: [TabletID], _ upkeep: TabletUpkeep, on shardID: ShardID, metadataIndex: UInt64)
    async throws(ShardFailure) -> [TabletID: String]
  {
    let request = Kunlog_Storage_V1_VacuumRequest.with {
      ($0.clusterID, $0.shardID, $0.metadataIndex) = (Data(clusterID.rawValue), shardID.rawValue, metadataIndex)
      $0.tabletIds = tablets.map(\.rawValue)
      ($0.isFull, $0.onlyAwaitsIndexes) = (upkeep == .vacuumFull, upkeep == .awaitIndexes)
    }
    return try await askLeader(of: shardID, StorageMethods.vacuum, request, patienceMilliseconds: 86_400_000) {
      if $0.hasNotLeader { return .elsewhere($0.notLeader) }
      return .answer(.success(Dictionary(uniqueKeysWithValues: $0.skipped.map { (TabletID(rawValue: $0), $1) })))
    }
  }

  package var clock: Timestamp { commitClock.last }

  package func observe(_ timestamp: Timestamp) { commitClock.observe(timestamp) }

  package func nextCommitMicroseconds() -> Int64 { commitClock.nextMicroseconds(metadataIndex: image().index) }

  var clockForCommit: Timestamp { commitClock.forCommit }

  package func askedTerm(of shardID: ShardID) -> UInt64? { askedTerms[shardID] }

  package func askedClock(of shardID: ShardID) -> Timestamp { askedClocks[shardID] ?? .zero }

  /// The result of a request that only a leader answers; nil if the response is malformed.
  enum LeaderAnswer<Value> {
    case answer(Result<Value, ShardFailure>)
    case elsewhere(Kunlog_Storage_V1_NotLeader)
  }

  /// Sends a request to the shard's leader and repeats it if the leader changes. Only for requests that can be repeated
  /// safely.
  func askLeader<Request, Response, Value>(
    of shardID: ShardID, _ method: RPCMethod<Request, Response>, _ request: Request,
    patienceMilliseconds: Int = commitPatienceMilliseconds, searchMilliseconds: Int = electionPatienceMilliseconds,
    read: (Response) -> LeaderAnswer<Value>?
  ) async throws(ShardFailure) -> Value {
    try await askLeader(
      of: shardID, searchMilliseconds: searchMilliseconds,
      call: { (link, _) async throws(RPCError) in
        try await link.channel.unary(method, request, timeoutMilliseconds: patienceMilliseconds)
      }, read: read)
  }

  /// The same for any call.
  private func askLeader<Response, Value>(
    of shardID: ShardID, searchMilliseconds: Int = electionPatienceMilliseconds,
    call: @LoopActor (StorageLink, NodeID) async throws(RPCError) -> Response,
    read: (Response) -> LeaderAnswer<Value>?
  ) async throws(ShardFailure) -> Value {
    let search = LeaderSearch(deadlineMilliseconds: searchMilliseconds, reach)
    var wasAsked = false
    while true {
      guard let node = leader(of: shardID, search), let link = watchedLink(to: node, contact(with: shardID)) else {
        throw wasAsked ? .interrupted(search.reason) : failure(toReach: shardID, search)
      }
      let response: Response
      let askedAt = Loop.now
      do throws(RPCError) {
        response = try await call(link, node)
      } catch {
        search.extend(byNanoseconds: Loop.now - askedAt)
        wasAsked = wasAsked || !error.isUnsent
        search.reason = "node \(node): \(error)"
        lost(node, shardID)
        guard !isClosed, await search.pause() else { throw .interrupted(search.reason) }
        continue
      }
      switch read(response) {
      case .answer(let result):
        isLeading(node, shardID)
        return try result.get()
      case .elsewhere(let redirect):
        // A leader that is deposed while it logs the request answers this too.
        wasAsked = true
        do throws(ShardFailure) {
          try await follow(redirect, from: node, shardID, search)
        } catch {
          guard wasAsked, case .unavailable(let reason) = error else { throw error }
          throw .interrupted(reason)
        }
      case nil: throw .interrupted("node \(node) answered with nothing")
      }
    }
  }

  package func transactions(onlyBlocking: Bool) async -> [ShardID: ShardTransactions] {
    await transactions(of: image().shards.values.filter { !$0.replicas.isEmpty }, onlyBlocking: onlyBlocking)
  }

  package func waits(on isAsked: (ShardID) -> Bool, suspectsDeadlock: Bool) async -> [ShardID: ShardTransactions] {
    await transactions(
      of: image().shards.values.filter { !$0.replicas.isEmpty && isAsked($0.id) }, onlyBlocking: true,
      suspectsDeadlock: suspectsDeadlock)
  }

  package func transactions(of shards: [ShardDefinition], onlyBlocking: Bool, suspectsDeadlock: Bool = false) async
    -> [ShardID: ShardTransactions]
  {
    let timeout = onlyBlocking ? Self.waitsMilliseconds : Self.transactionsMilliseconds
    let asking = shards.map { shard in
      Task { @LoopActor in
        // The known leader first, then the other replicas.
        let known = knownLeader(of: shard.id).map { [$0] } ?? []
        return await ShardTransactions.ask(
          shard.id, of: clusterID, replicas: known + shard.replicas.filter { !known.contains($0) },
          onlyBlocking: onlyBlocking, suspectsDeadlock: suspectsDeadlock, timeoutMilliseconds: timeout,
          channel: { channel(to: $0) })
      }
    }
    var all: [ShardID: ShardTransactions] = [:]
    for (shard, task) in zip(shards, asking) { all[shard.id] = await task.value }
    return all
  }

  package func touched(_ request: Kunlog_Storage_V1_TouchedRequest, on shard: ShardID) async
    -> Kunlog_Storage_V1_TouchedResponse?
  {
    var request = request
    (request.clusterID, request.shardID) = (Data(clusterID.rawValue), shard.rawValue)
    for node in [contacts[shard]?.leader].compactMap({ $0 }) + (image().shards[shard]?.replicas ?? []) {
      if let answer = try? await channel(to: node)?.unary(StorageMethods.touched, request, timeoutMilliseconds: 3000) {
        return answer
      }
    }
    return nil
  }

  package func diskSpaces(of replicas: [NodeID]) async -> [NodeID: DiskSpace] {
    await DiskSpace.ask(replicas: replicas, timeoutMilliseconds: RoundTrip.extend(500), channel: { channel(to: $0) })
  }

  package func tabletSizes() async -> [ShardID: [TabletID: UInt64]] {
    let shards = image().shards.values.filter { !$0.replicas.isEmpty }
    let asking = shards.map { shard in
      Task { @LoopActor in
        await ShardUsage.ask(
          replicas: shard.replicas, timeoutMilliseconds: Self.transactionsMilliseconds,
          graceMilliseconds: Self.waitsMilliseconds,
          channel: { channel(to: $0) })
      }
    }
    var sizes: [ShardID: [TabletID: UInt64]] = [:]
    for (shard, task) in zip(shards, asking) { sizes[shard.id] = await task.value?.tablets.mapValues(\.sizeBytes) }
    return sizes
  }

  package func scanCounts() async -> [NodeID: [(kind: ScanKind, count: UInt64)]?] {
    let asking = image().shards.values.filter { $0.mysql == nil }.map { shard in
      Task { @LoopActor in
        await Kunlog_Storage_V1_StatusResponse.ask(
          shard.replicas, withScans: true, timeoutMilliseconds: Self.transactionsMilliseconds,
          graceMilliseconds: Self.waitsMilliseconds, channel: { channel(to: $0) })
      }
    }
    var counts: [NodeID: [(kind: ScanKind, count: UInt64)]?] = [:]
    for task in asking {
      for (node, status) in await task.value { counts[node] = .some(status.hasScans ? status.scans.values : nil) }
    }
    return counts
  }

  package func rollback(_ transactionID: [UInt8], on shardID: ShardID) {
    let node = contacts[shardID]?.transactions[TransactionName(transactionID)]?.node ?? contacts[shardID]?.leader
    forget(transactionID, on: shardID)
    // If the leader has changed, the transaction is already lost. If it cannot be reached, it will time the transaction
    // out.
    guard let node, let channel = channel(to: node) else { return }
    let request = Kunlog_Storage_V1_RollbackRequest.with {
      $0.clusterID = Data(clusterID.rawValue)
      $0.shardID = shardID.rawValue
      $0.transactionID = Data(transactionID)
    }
    LoopActor.start {
      for _ in 0..<3 {
        if (try? await channel.unary(StorageMethods.rollback, request, timeoutMilliseconds: 5000)) != nil { return }
        try? await loopSleep(milliseconds: 200)
      }
    }
  }

  // MARK: Leaders

  /// Looks up the leaders of shards to which tablets are moving. The first request to a shard takes several times as
  /// long as others, and statements that wait for the move would notice.
  package func meetTargets() {
    for migration in image().migrations.open.values where !migration.isPaused { meet(migration.follower) }
  }

  private func meet(_ shardID: ShardID) {
    guard contacts[shardID]?.leader == nil, image().shards[shardID] != nil, meeting.insert(shardID).inserted else {
      return
    }
    let request = ShardTransactions.request(shardID, of: clusterID, onlyBlocking: true)
    Task {
      // On failure, the first real request looks for the leader.
      try? await askLeader(of: shardID, StorageMethods.transactions, request) { response in
        response.hasNotLeader ? .elsewhere(response.notLeader) : .answer(.success(()))
      }
      meeting.remove(shardID)
    }
  }

  /// The node to ask next: the known leader, else the replicas in turn.
  func leader(of shardID: ShardID, _ search: LeaderSearch) -> NodeID? {
    if let known = usableLeader(contact(with: shardID)) { return known }
    guard let shard = image().shards[shardID], !shard.replicas.isEmpty else {
      search.reason = "shard \(shardID) has no replicas"
      return nil
    }
    return search.next(shard.replicas)
  }

  /// Why there is no node to ask.
  func failure(toReach shardID: ShardID, _ search: LeaderSearch) -> ShardFailure {
    guard image().shards[shardID]?.isLeftOut == true else { return .unavailable(search.reason) }
    let error = SQLError(
      .objectNotInPrerequisiteState, "the rows of shard \(shardID) were not restored",
      detail: "It is a MySQL shard, which the backup has left out.",
      hint: "Drop its tables, and load them again from a backup of the MySQL servers.")
    return .statement(error, nil)
  }

  /// A new node may be named as leader before the metadata about it have arrived here.
  func usableLeader(_ contact: ShardContact) -> NodeID? {
    guard let leader = contact.leader else { return nil }
    let isLinked = contact.link?.node == leader && contact.link?.checkedIndex != nil
    return isLinked || links[leader] != nil || image().nodes[leader] != nil ? leader : nil
  }

  func knownLeader(of shardID: ShardID) -> NodeID? { contacts[shardID]?.leader }

  /// Records that the node leads the shard.
  func isLeading(_ node: NodeID, _ shardID: ShardID) { (contact(with: shardID).leader, reach.hasAnswer) = (node, true) }

  /// Records that the node did not answer.
  func lost(_ node: NodeID, _ shardID: ShardID) {
    if contacts[shardID]?.leader == node { contacts[shardID]?.leader = nil }
  }

  /// Follows a redirect to the named leader, or waits a little. Throws when the time is over.
  func follow(
    _ redirect: Kunlog_Storage_V1_NotLeader, from node: NodeID, _ shardID: ShardID, _ search: LeaderSearch
  ) async throws(ShardFailure) {
    let named = NodeID(rawValue: redirect.leaderNodeID)
    if redirect.leaderNodeID != 0, named != node, search.follows(named) {
      contact(with: shardID).leader = named
      return
    }
    contacts[shardID]?.leader = nil
    search.reason = "the shard has no leader"
    guard await search.pause() else { throw .unavailable(search.reason) }
  }

  private func channel(to node: NodeID) -> RPCChannel? { link(to: node)?.channel }

  /// The connection for a request that waits as long as the node leads.
  func watchedLink(to node: NodeID, _ contact: ShardContact) -> StorageLink? {
    let index = imageIndex?()
    if let index, let last = contact.link, last.node == node, last.checkedIndex == index, last.isWatched { return last }
    contact.link = self.link(to: node)
    guard let link = contact.link else { return nil }
    if !link.isWatched {
      link.isWatched = true
      LoopActor.start { [self] in
        await watch(link, to: node)
        link.isWatched = false
      }
    }
    return link
  }

  /// Ends a connection; its requests fail.
  package func close(_ link: StorageLink, to node: NodeID) {
    if links[node] === link { links[node] = nil }
    link.close()
  }

  var isAwaitingAnswers: Bool { links.values.contains { $0.isAwaited } }

  func closeSilentLinks(forNanoseconds silence: UInt64) {
    for (node, link) in links where link.isAwaited && link.channel.lastReceived + silence < Loop.now {
      close(link, to: node)
    }
  }

  /// The connection to a node; nil if the metadata do not know it.
  func link(to node: NodeID) -> StorageLink? {
    let index = imageIndex?()
    if let index, let open = links[node], open.checkedIndex == index { return open }
    guard let definition = image().nodes[node] else {
      for contact in contacts.values where contact.leader == node { contact.leader = nil }
      return links[node]
    }
    if let open = links[node] {
      open.checkedIndex = index
      if open.host == definition.host, open.port == definition.port { return open }
      open.close()
    }
    links[node] = StorageLink(
      to: node, host: definition.host, port: definition.port, tls: tls, clusterID: clusterID, image: image)
    return links[node]
  }

  // MARK: Open transactions

  func node(of transactionID: [UInt8], on shardID: ShardID) -> NodeID? {
    contacts[shardID]?.transactions[TransactionName(transactionID)]?.node
  }

  /// Records that the transaction has ended.
  package func forget(_ transactionID: [UInt8], on shardID: ShardID) {
    contacts[shardID]?.transactions.removeValue(forKey: TransactionName(transactionID))
  }

  private func sendKeepAlive() {
    for (shardID, contact) in contacts where !contact.transactions.isEmpty {
      for (node, entries) in Dictionary(grouping: contact.transactions, by: \.value.node) {
        guard let link = link(to: node) else { continue }
        let request = Kunlog_Storage_V1_KeepAliveRequest.with {
          $0.clusterID = Data(clusterID.rawValue)
          $0.shardID = shardID.rawValue
          $0.transactionIds = entries.map { Data($0.key.bytes) }
        }
        link.keepAlives += 1
        // Failures are ignored: the next message follows soon.
        _ = link.channel.unary(
          StorageMethods.keepAlive, request, timeoutMilliseconds: Self.keepAliveMilliseconds,
          then: { _ in link.keepAlives -= 1 })
      }
    }
  }
}
