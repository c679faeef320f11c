import SQLTypes

/// The collation of a MySQL column, and how far it agrees with the tablet's.
struct TextOrder: Sendable, Equatable {
  enum Agreement: Sendable { case none, equality, order }

  /// The collation's name in MySQL.
  private(set) var name = Self.binaryName
  private(set) var agreement = Agreement.order
  private(set) var repertoire = Repertoire.unicode
  /// The tablet's collation; nil if it compares bytes.
  private let folding: TextCollation?

  static let binaryName = "utf8mb4_0900_bin"
  private static let unicode9Name = "utf8mb4_0900_ai_ci"

  init(_ type: SQLType) {
    folding = type.folding
    if type.sqliteCollation == "RTRIM" {
      // SQLite cuts trailing blanks off and MySQL adds them, so `a\t` sorts on different sides of `a`.
      (name, agreement) = ("utf8mb4_bin", .equality)
    } else if let twin = folding.flatMap(Self.twin) {
      (name, repertoire) = (twin, twin.hasPrefix("latin1") ? .latin1 : .unicode)
    } else if type.sqliteCollation != nil {
      (name, agreement) = (folding?.name == Self.unicode9Name ? Self.unicode9Name : name, .none)
    }
  }

  /// MySQL's collation that orders all texts of its character set as Kunlog's does.
  private static func twin(of folding: TextCollation) -> String? {
    if folding == .padded { return "utf8mb4_bin" }
    if folding == .latin1 || folding.name == "latin1_general_cs" { return folding.name }
    // Only the revisions pad texts as MySQL does. Only MariaDB has UCA 14, and takes the Croatian `lJ` for one letter.
    let name = folding.former.name
    return folding == folding.former || name.contains("1400") || name.contains("croatian") ? nil : name
  }

  /// For a column of an index. It gives up some characters if that makes the order exact.
  var indexed: TextOrder {
    var order = self
    if name == Self.unicode9Name { (order.agreement, order.repertoire) = (.order, .unicode9) }
    return order
  }

  var characterBytes: Int { repertoire == .latin1 ? 1 : 4 }

  /// Whether equal texts have equal prefixes. Where `ß` equals `ss`, an index on a prefix would miss rows.
  var allowsPrefixes: Bool {
    folding == nil || folding == .general || folding == .padded || repertoire == .latin1 && name != "latin1_german2_ci"
  }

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
