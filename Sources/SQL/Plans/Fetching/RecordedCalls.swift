import SQLTypes

/// The values of volatile calls such as `random()`. The nth call at one place of a query returns the same value in each run.
///
/// Drawing again would never settle on a set of lookups, or would favour the values whose rows are cheap or already fetched.
struct RecordedCalls: Sendable {
  private struct Series {
    var values: [StoredValue] = []
    var next = 0

    mutating func take() -> StoredValue? {
      defer { next += 1 }
      return next < values.count ? values[next] : nil
    }
  }

  /// By the encoded number and arguments of the call.
  private var series: [[UInt8]: Series] = [:]
  /// Those of the routines that dry runs have called, by the encoded call. None is volatile, but each may ask shards.
  private var results: [[UInt8]: StoredValue] = [:]
  private(set) var sizeBytes = 0

  func result(of call: [StoredValue]) -> StoredValue? { results.isEmpty ? nil : results[RowCodec.encode(call)] }

  mutating func note(_ result: StoredValue, of call: [StoredValue]) {
    results[RowCodec.encode(call)] = result
    sizeBytes += RowCodec.encode(call + [result]).count
  }

  mutating func rewind() { series = series.mapValues { Series(values: $0.values) } }

  /// The value from an earlier run; `fresh` if no run has made so many calls.
  mutating func replay(_ call: [StoredValue], fresh: StoredValue, isLastRun: Bool) -> StoredValue {
    let key = RowCodec.encode(call)
    if let recorded = series[key]?.take() { return recorded }
    guard !isLastRun else { return fresh }
    series[key, default: Series(next: 1)].values.append(fresh)
    sizeBytes += key.count + RowCodec.encode([fresh]).count + MemoryLayout<StoredValue>.stride
    return fresh
  }
}
