import SQLTypes

/// The collation of a MySQL column, and how far it agrees with the tablet's.
struct TextOrder: Sendable, Equatable {
  enum Agreement: Sendable { case none, equality, order }

  /// The collation's name in MySQL.
  let name: String
  let agreement: Agreement
  /// The tablet's collation; nil if it compares bytes.
  private let folding: TextCollation?

  static let binary = TextOrder(name: "utf8mb4_0900_bin", agreement: .order, folding: nil)

  private init(name: String, agreement: Agreement, folding: TextCollation?) {
    (self.name, self.agreement, self.folding) = (name, agreement, folding)
  }

  init(_ type: SQLType) {
    if type.sqliteCollation == nil {
      self = .binary
    } else if type.sqliteCollation == "RTRIM" {
      // SQLite cuts trailing blanks off and MySQL adds them, so `a\t` sorts on different sides of `a`.
      self.init(name: "utf8mb4_bin", agreement: .equality, folding: nil)
    } else if let folding = type.folding, let name = Self.twins[folding] {
      self.init(name: name, agreement: .order, folding: folding)
    } else {
      self.init(name: Self.binary.name, agreement: .none, folding: type.folding)
    }
  }

  /// MySQL's collations that order all texts as Kunlog's do.
  private static let twins: [TextCollation: String] = [.general: "utf8mb4_general_ci", .padded: "utf8mb4_bin"]

  var characterBytes: Int { 4 }

  /// Whether equal texts have equal prefixes. Otherwise an index on a prefix would miss rows.
  var allowsPrefixes: Bool { true }

  /// The tablet's order of two texts, unless `agreement` is `none`.
  func compare(_ left: String, _ right: String) -> Int {
    var (left, right) = (left, right)
    return left.withUTF8 { left in
      right.withUTF8 { right in
        if let comparison = folding?.comparison { return comparison(.init(left), .init(right)).signum() }
        return agreement == .equality ? Self.compare(trimmed(left), trimmed(right)) : Self.compare(left, right)
      }
    }
  }

  private func trimmed(_ text: UnsafeBufferPointer<UInt8>) -> UnsafeBufferPointer<UInt8> {
    UnsafeBufferPointer(rebasing: text[..<((text.lastIndex { $0 != UInt8(ascii: " ") } ?? -1) + 1)])
  }

  static func compare(_ left: UnsafeBufferPointer<UInt8>, _ right: UnsafeBufferPointer<UInt8>) -> Int {
    for (one, other) in zip(left, right) where one != other { return one < other ? -1 : 1 }
    return (left.count - right.count).signum()
  }
}
