import Metadata

/// Selects records and their events. Empty: all.
package struct RecordSelection: Sendable {
  /// Kinds or families of events, in lower case.
  package var kinds: Set<String> = []
  package var families: Set<EventFamily> = []
  /// The requester, as login or as role; a trailing `*` matches anything.
  package var principal: String?
  /// Selects events that concern this object, or what belongs to it.
  package var object: ObjectMatcher?
  /// By the leader's clock, in microseconds since 1970; inclusive.
  package var since: Int64?
  package var until: Int64?

  package init() {}

  /// Whether everything is selected.
  package var isEmpty: Bool {
    kinds.isEmpty && families.isEmpty && principal == nil && object == nil && since == nil && until == nil
  }

  /// All names of events that can be selected: kinds and families, in lower case.
  package static let knownKinds = Set(Event.kinds.map { $0.lowercased() } + EventFamily.allCases.map(\.rawValue))

  /// The next record with only the selected events; nil if there are none. With an object, records must be passed in
  /// order, from the first available one.
  package mutating func take(_ record: Record) -> Record? {
    var events = places(in: record)
    if let touched = object?.take(record) { events = events.filter(touched.contains) }
    guard !events.isEmpty else { return nil }
    guard events.count < record.events.count else { return record }
    var result = record
    result.events = events.map { record.events[$0] }
    return result
  }

  /// The events that all conditions but `object` select.
  func places(in record: Record) -> [Int] {
    guard record.timeMicroseconds >= since ?? .min, record.timeMicroseconds <= until ?? .max, admits(record.principal)
    else { return [] }
    return record.events.indices.filter { position in
      let event = record.events[position]
      if !families.isEmpty, !families.contains(event.family) { return false }
      return kinds.isEmpty || event.searchedKinds.contains { kinds.contains($0.lowercased()) }
        || kinds.contains(event.family.rawValue)
    }
  }

  func admits(_ requester: String) -> Bool {
    guard let pattern = principal else { return true }
    return Requester(requester).names.contains {
      pattern.hasSuffix("*") ? $0.hasPrefix(pattern.dropLast()) : $0 == pattern
    }
  }
}
