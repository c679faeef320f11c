import StreamFormats

/// A place between two transactions of a server's log.
struct LogPosition: Sendable, Equatable {
  struct GTIDs: Sendable, Equatable {
    var applied: GTIDSet
    var restart: GTIDSet
  }

  var value: UInt64
  /// Where reading must begin to find the XA transactions that are prepared at `value`.
  var restart: UInt64
  /// Of a binlog: the `server_id` for which the numbers hold, if it is known.
  var server: UInt64?
  /// Of a binlog: the same two places in words that the server's replicas understand too.
  var gtids: GTIDs?

  init(_ value: UInt64, restart: UInt64? = nil, server: UInt64? = nil, gtids: GTIDs? = nil) {
    (self.value, self.restart, self.server, self.gtids) = (value, restart ?? value, server, gtids)
  }

  /// With GTIDs it lacks the numbers, because another server may have the source's address when it is read.
  var text: String {
    gtids.map { "gtid \($0.applied.text) \($0.restart.text)" } ?? "\(value) \(restart)"
      + (server.map { " \($0)" } ?? "")
  }

  init?(text: String) {
    let words = text.split(separator: " ")
    let (sets, numbers) = (words.compactMap { GTIDSet($0) }, words.compactMap { UInt64($0) })
    if sets.count == 2 {
      self.init(0, gtids: GTIDs(applied: sets[0], restart: sets[1]))
    } else {
      guard numbers.count >= 2 else { return nil }
      self.init(numbers[0], restart: numbers[1], server: numbers.dropFirst(2).first)
    }
  }
}
