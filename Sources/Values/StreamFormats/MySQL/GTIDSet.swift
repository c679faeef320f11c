/// The name that a transaction has on a server and on all its replicas.
package enum GTID: Sendable, Equatable {
  case mariadb(domain: UInt64, server: UInt64, number: UInt64)
  /// The source is the UUID of a server.
  case mysql(source: [UInt8], number: UInt64)
}

/// The transactions that a server has logged, as MariaDB's `gtid_binlog_pos` or MySQL's `gtid_executed` names them.
package struct GTIDSet: Sendable, Equatable {
  private struct Last: Sendable, Equatable {
    var server: UInt64
    var number: UInt64
  }

  /// MariaDB's: the last transaction of a domain stands for all before it.
  private var domains: [UInt64: Last] = [:]
  /// MySQL's: ascending, with gaps between them.
  private var sources: [[UInt8]: [ClosedRange<UInt64>]] = [:]

  package init() {}

  /// nil for an empty set, and for one with MySQL's tags.
  package init?(_ text: some StringProtocol) {
    for item in text.split(whereSeparator: { $0 == "," || $0.isWhitespace }) {
      let parts = item.split(separator: ":")
      if parts.count == 1 {
        let numbers = item.split(separator: "-").map { UInt64($0) }
        guard numbers.count == 3, let domain = numbers[0], let server = numbers[1], let number = numbers[2] else {
          return nil
        }
        domains[domain] = Last(server: server, number: number)
        continue
      }
      guard let digits = parts.first?.compactMap(\.hexDigitValue), digits.count == 32 else { return nil }
      for part in parts.dropFirst() {
        let ends = part.split(separator: "-")
        guard let low = ends.first.flatMap({ UInt64($0) }), let high = ends.last.flatMap({ UInt64($0) }), low <= high,
          high <= Int64.max
        else { return nil }
        insert(low...high, of: (0..<16).map { UInt8(digits[2 * $0] << 4 | digits[2 * $0 + 1]) })
      }
    }
    if domains.isEmpty == sources.isEmpty { return nil }
  }

  /// Without spaces.
  package var text: String {
    let lasts = domains.map { "\($0)-\($1.server)-\($1.number)" }
    let ranges = sources.map { source, ranges in
      source.indices.map {
        ([4, 6, 8, 10].contains($0) ? "-" : "") + String(256 + Int(source[$0]), radix: 16).dropFirst()
      }
      .joined() + ranges.map { ":\($0.lowerBound)-\($0.upperBound)" }.joined()
    }
    return (lasts + ranges).sorted().joined(separator: ",")
  }

  package var isOfMariaDB: Bool { sources.isEmpty }

  /// The set in MySQL's COM_BINLOG_DUMP_GTID.
  var encoded: [UInt8] {
    var bytes: [UInt8] = []
    bytes.append(littleEndian: UInt64(sources.count))
    for (source, ranges) in sources {
      bytes += source
      bytes.append(littleEndian: UInt64(ranges.count))
      for range in ranges {
        bytes.append(littleEndian: range.lowerBound)
        bytes.append(littleEndian: range.upperBound + 1)
      }
    }
    return bytes
  }

  package mutating func insert(_ id: GTID) {
    switch id {
    case .mariadb(let domain, let server, let number): domains[domain] = Last(server: server, number: number)
    case .mysql(let source, let number): insert(number...number, of: source)
    }
  }

  private mutating func insert(_ new: ClosedRange<UInt64>, of source: [UInt8]) {
    var merged: [ClosedRange<UInt64>] = []
    for range in (sources[source, default: []] + [new]).sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let last = merged.last, range.lowerBound <= last.upperBound + 1 {
        merged[merged.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        merged.append(range)
      }
    }
    sources[source] = merged
  }

  package func contains(_ id: GTID) -> Bool {
    switch id {
    case .mariadb(let domain, _, let number): domains[domain].map { $0.number >= number } ?? false
    case .mysql(let source, let number): sources[source]?.contains { $0.contains(number) } ?? false
    }
  }

  package func contains(_ other: GTIDSet) -> Bool {
    other.domains.allSatisfy { contains(.mariadb(domain: $0, server: $1.server, number: $1.number)) }
      && other.sources.allSatisfy { source, ranges in
        ranges.allSatisfy { range in sources[source]?.contains { range.clamped(to: $0) == range } ?? false }
      }
  }

  /// The transactions of both sets of MySQL.
  package func union(_ other: GTIDSet) -> GTIDSet {
    var result = self
    for (source, ranges) in other.sources {
      for range in ranges { result.insert(range, of: source) }
    }
    return result
  }

  /// The transactions that began on one MySQL server.
  package func part(of source: [UInt8]) -> GTIDSet {
    var result = GTIDSet()
    result.sources[source] = sources[source]
    return result
  }

  /// The number of MySQL's transactions.
  package var count: UInt64 { sources.values.joined().reduce(0) { $0 &+ ($1.upperBound - $1.lowerBound) &+ 1 } }
}
