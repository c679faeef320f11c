extension Record {
  /// Whether it only decides transactions or forgets their decisions. Under load, most records do.
  package var isOnlyOutcomes: Bool {
    events.allSatisfy {
      switch $0 {
      case .transaction(.decided), .transaction(.resolved), .transaction(.settled): true
      default: false
      }
    }
  }
}
