import EventLoop
import MySQLFailover

/// Starts and stops a `PrimaryService`, and knows how far it has come.
@LoopActor
final class ServiceRunner {
  private let service: any PrimaryService
  private let onChange: @LoopActor () -> Void
  private var phase = KeeperPolicy.Service.idle
  private var task: Task<Void, Never>?
  /// Why the last `lead` has failed, unless one has succeeded since.
  private(set) var failure: String?

  init(_ service: any PrimaryService, onChange: @escaping @LoopActor () -> Void) {
    (self.service, self.onChange) = (service, onChange)
  }

  var state: KeeperPolicy.Service {
    if case .leading = phase, !service.isLeading { return .failed }
    return phase
  }

  /// The term in which it leads or starts.
  var term: UInt64? {
    switch phase {
    case .starting(let term, _), .leading(let term, _): term
    case .idle, .failed: nil
    }
  }

  func lead(term: UInt64, acknowledgements: Int) {
    assert(phase == .idle)
    let starting = KeeperPolicy.Service.starting(term: term, acknowledgements: acknowledgements)
    phase = starting
    task = LoopActor.start { [self] in
      guard phase == starting else { return }
      do {
        try await service.lead(term: term, acknowledgements: acknowledgements)
        if phase == starting { (phase, failure) = (.leading(term: term, acknowledgements: acknowledgements), nil) }
      } catch {
        if phase == starting { (phase, failure) = (.failed, "it cannot serve: \(error)") }
      }
      onChange()
    }
  }

  /// Stops the service at once. `resign` must follow before the next `lead`.
  func interrupt() {
    guard term != nil else { return }
    phase = .failed
    let leader = task
    let stopper = LoopActor.start { [service] in await service.resign() }
    task = LoopActor.start {
      await stopper.value
      await leader?.value
    }
  }

  func resign() async {
    phase = .failed
    await service.resign()
    await task?.value
    // `lead` may have succeeded after all.
    if service.isLeading { await service.resign() }
    (phase, task) = (.idle, nil)
  }
}
