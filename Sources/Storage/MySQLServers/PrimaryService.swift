import EventLoop

/// The part of a wrapper that serves compute nodes while its server is the primary.
@LoopActor
package protocol PrimaryService: AnyObject {
  /// Called when the server is writable, replicates semi-synchronously and older leases have ended. Returns when the wrapper
  /// serves. It may wait for acknowledgements for any time, and `resign` ends that. If it throws, the keeper checks the server and
  /// calls it again.
  func lead(term: UInt64, acknowledgements: Int) async throws
  /// Stops serving and cuts its connections before it first suspends. May be called at any time, repeatedly.
  func resign() async
  /// Turns false by itself when a write fails or is not acknowledged.
  var isLeading: Bool { get }
}
