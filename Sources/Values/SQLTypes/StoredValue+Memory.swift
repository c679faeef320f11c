extension StoredValue {
  /// Approximate size in memory.
  package var memoryBytes: Int {
    switch self {
    case .null, .integer, .real: 16
    case .text(let text): 16 + text.utf8.count
    case .blob(let bytes): 48 + bytes.count
    }
  }
}
