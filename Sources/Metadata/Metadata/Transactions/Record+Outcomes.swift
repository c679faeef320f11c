extension Record {
  /// Whether it only decides transactions or forgets their decisions. Under load, most records do.
  package var isOnlyOutcomes: Bool { events.allSatisfy(\.isOutcome) }
}

extension Event {
  /// Whether it decides a transaction, or lets the log forget decisions.
  package var isOutcome: Bool {
    switch self {
    case .transaction(.decided), .transaction(.resolved), .transaction(.settled): true
    default: false
    }
  }
}
