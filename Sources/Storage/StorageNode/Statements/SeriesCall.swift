import EventLoop
import ProtocolStorage
import RPC
import StorageWire

/// Serves one call of `ExecuteSeries`: keeps its plans, and starts an `ExecuteCall` for each request.
@LoopActor
final class SeriesCall {
  /// A plan keeps the parameters of such a request, so that the two can share their fragments.
  private static let shortRequestBytes = 256

  private let service: StorageService
  private let writer: RPCWriter<Kunlog_Storage_V1_ExecuteResponse>
  private let context: RPCContext
  private let end: RPCStreamEnd
  private var plans: [UInt32: DecodedRequest] = [:]
  private var isBusy = false

  init(
    service: StorageService, writer: RPCWriter<Kunlog_Storage_V1_ExecuteResponse>, context: RPCContext,
    end: RPCStreamEnd
  ) {
    self.service = service
    self.writer = writer
    self.context = context
    self.end = end
    _ = writer.trySend(.with { $0.takesFragments = true })
  }

  func receive(_ bytes: UnsafeRawBufferPointer) {
    do throws(RPCError) {
      let use = try SeriesUse(bytes)
      guard !isBusy else { throw RPCError(.failedPrecondition, "the previous request has not been answered") }
      guard use.method == .execute else { return try startPhase(use) }
      if !use.definition.isEmpty { try define(use) }
      guard let plan = plans[use.plan] else {
        throw RPCError(.invalidArgument, "plan \(use.plan) is not defined")
      }
      let count = plan.fragments.count
      guard use.furtherParameters.count == max(0, count - 1) else {
        throw RPCError(.invalidArgument, "plan \(use.plan) has \(count) fragments")
      }
      plan.setParameters(of: use)
      let call = ExecuteCall(service: service, plan, use, writer: writer, context: context)
      if bytes.count > Self.shortRequestBytes { plan.forgetParameters() }
      isBusy = true
      try service.start(call) { [self] in
        isBusy = false
        context.forgetCancelHandlers()
        if let error = call.missingAnswer { end(error) }
      }
    } catch {
      end(error)
    }
  }

  private func startPhase(_ use: SeriesUse) throws(RPCError) {
    isBusy = true
    switch use.method {
    case .prepare:
      let request = try PrepareMessage(decoding: use.definition)
      try service.check(request.clusterID, request.shardID)
      answerLater { try await $0.prepare(request).encoded() }
    case .finish:
      let request = try FinishMessage(decoding: use.definition)
      try service.check(request.clusterID, request.shardID)
      service.finishAtOnce(request) { [self] isFinished in
        if isFinished { return answer(Kunlog_Storage_V1_FinishResponse.success) }
        answerLater { try await $0.finish(request).serializedBytes() }
      }
    default: throw RPCError(.invalidArgument, "the method is unknown")
    }
  }

  private func answerLater(_ phase: @escaping @LoopActor (StorageService) async throws -> [UInt8]) {
    LoopActor.start { [self] in
      do { answer(try await phase(service)) } catch { end(error) }
    }
  }

  /// There is room, because the caller has read all earlier answers.
  private func answer(_ response: [UInt8]) {
    var answer = ShardResponse()
    (answer.allValues, answer.isLast, isBusy) = (response, true, false)
    if !writer.trySend(answer) { end(RPCError(.aborted, "the request ended without an answer")) }
  }

  private func define(_ use: SeriesUse) throws(RPCError) {
    guard use.plan < StorageMethods.seriesPlans,
      let message = try? Kunlog_Storage_V1_ExecuteRequest(serializedBytes: use.definition),
      ((message.commit || message.hasClockQuestion ? 0 : 1)...StorageMethods.seriesFragments).contains(
        message.fragments.count)
    else {
      throw RPCError(
        .invalidArgument,
        "a plan needs a number below \(StorageMethods.seriesPlans) and 1 to \(StorageMethods.seriesFragments) fragments"
      )
    }
    try service.check(message.clusterID, message.shardID)
    plans[use.plan] = DecodedRequest(message)
  }
}
