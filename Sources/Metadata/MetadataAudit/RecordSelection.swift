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
    var events = Array(record.events.indices)
    if object != nil {
      let touched = Set(object!.take(record).map(\.event))
      events = events.filter(touched.contains)
    }
    if let since, record.timeMicroseconds < since { return nil }
    if let until, record.timeMicroseconds > until { return nil }
    if let principal, !record.principals.contains(where: { Self.matches($0, principal) }) { return nil }
    events = events.filter { position in
      let event = record.events[position]
      if !families.isEmpty, !families.contains(event.family) { return false }
      return kinds.isEmpty || kinds.contains(event.kind.lowercased()) || kinds.contains(event.family.rawValue)
    }
    guard !events.isEmpty else { return nil }
    guard events.count < record.events.count else { return record }
    var result = record
    result.events = events.map { record.events[$0] }
    return result
  }

  private static func matches(_ principal: String, _ pattern: String) -> Bool {
    pattern.hasSuffix("*") ? principal.hasPrefix(pattern.dropLast()) : principal == pattern
  }
}
