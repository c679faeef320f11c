/// Limits and intervals of a server or a channel.
package struct RPCOptions: Sendable, Hashable {
  /// Largest message, sent or received; a larger one fails its call with RESOURCE_EXHAUSTED.
  package var maximumMessageBytes = 16 << 20
  /// Most open calls per connection to a server; HTTP/2 refuses more.
  package var maximumConcurrentStreams = 1024
  /// Most calls that a channel may have open or waiting; more fail with RESOURCE_EXHAUSTED.
  package var maximumPendingCalls = 65_536
  /// Most bytes that a peer may send on one call ahead of its reader.
  package var streamWindowBytes = 256 << 10
  /// Most bytes that a peer may send on a connection, over all calls, ahead of their readers.
  package var connectionWindowBytes = 16 << 20
  /// Most bytes of messages that a connection may hold, incomplete or waiting to be sent. Beyond it, a server refuses
  /// new calls and fails those that add to an incomplete message.
  package var maximumBufferedBytes = 64 << 20
  /// Most bytes that a call's writer queues while it is ready.
  package var writerQueueBytes = 128 << 10
  /// Silence after which the peer is pinged (by a client only while it has open calls).
  package var keepaliveMilliseconds = 10_000
  /// Time for a peer to answer a ping; then the connection ends.
  package var keepaliveTimeoutMilliseconds = 10_000
  /// Time to connect, including TLS. `RoundTrip` extends it.
  package var connectTimeoutMilliseconds = 5000
  /// Delay between a failed connection attempt and the next; doubles up to the maximum, with jitter.
  package var initialBackoffMilliseconds = 100
  /// The longest delay between connection attempts.
  package var maximumBackoffMilliseconds = 500
  /// For a channel: see `Connection.connect`.
  package var addressee: UInt8?
  /// For a channel: the metadata that it sends with every call.
  package var metadata: [String: String] = [:]

  /// The defaults.
  package init() {}
}
