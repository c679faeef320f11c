import EventLoop
import ProtocolStorage
import RPC
import StorageWire

/// Serves one call of `ExecuteSeries`: keeps its plans, and starts an `ExecuteCall` for each request.
@LoopActor
final class SeriesCall {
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
      guard use.method == .execute else { return startPhase(use) }
      if !use.definition.isEmpty { try define(use) }
      guard var request = plans[use.plan] else { throw RPCError(.invalidArgument, "plan \(use.plan) is not defined") }
      guard use.furtherParameters.count == max(0, request.fragments.count - 1) else {
        throw RPCError(.invalidArgument, "plan \(use.plan) has \(request.fragments.count) fragments")
      }
      request.fill(with: use)
      let call = ExecuteCall(service: service, request, writer: writer, context: context, isInSeries: true)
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

  private func startPhase(_ use: SeriesUse) {
    isBusy = true
    LoopActor.start { [self] in
      var answer = ShardResponse()
      do {
        if use.method == .prepare, let request = try? Kunlog_Storage_V1_PrepareRequest(serializedBytes: use.definition)
        {
          try service.check(request.clusterID, request.shardID)
          answer.allValues = try await service.prepare(request).serializedBytes()
        } else if use.method == .finish,
          let request = try? Kunlog_Storage_V1_FinishRequest(serializedBytes: use.definition)
        {
          try service.check(request.clusterID, request.shardID)
          answer.allValues = try await service.finish(request).serializedBytes()
        } else {
          throw RPCError(.invalidArgument, "the method is unknown, or its request is malformed")
        }
        (answer.isLast, isBusy) = (true, false)
        try await writer.send(answer)
      } catch {
        end(error)
      }
    }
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
