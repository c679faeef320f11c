/// What an InnoDB table with pages of 16 kB and the DYNAMIC row format can hold (MySQL 8.4 manual, "InnoDB Limits" and "Limits on
/// Table Column Count and Row Size").
enum InnoDBLimits {
  static let columns = 1017
  /// With the primary key.
  static let indexes = 64
  static let keyParts = 16
  static let keyBytes = 3072
  /// Of all columns at their declared lengths, without the contents of long ones.
  static let declaredRowBytes = 65_535
  /// Of the part of a row that stays in its page. InnoDB's limit is 8,126; the rest is for the record's header.
  static let pageRowBytes = 8000

  /// What a column adds to `declaredRowBytes`.
  static func declaredBytes(_ form: ColumnForm) -> Int {
    (form.mostBytes ?? 10) + (form.characterBytes == nil ? 0 : 2)
  }

  /// Whether InnoDB can move the column's values out of the row's page, unless it is part of the primary key.
  static func canOverflow(_ form: ColumnForm) -> Bool { form.mostBytes ?? .max > 255 }

  /// What a column adds to `pageRowBytes` at worst. Values of up to 40 bytes never leave the page.
  static func pageBytes(_ form: ColumnForm, isKey: Bool) -> Int {
    guard isKey || !canOverflow(form) else { return 41 }
    return (form.mostBytes ?? 0) + (form.characterBytes == nil ? 0 : canOverflow(form) ? 2 : 1)
  }

  /// Divides bytes among columns. Those that need less than an equal share leave the rest to the others.
  static func shares(of bytes: Int, needs: [Int]) -> [Int] {
    var (shares, rest) = (needs, max(0, bytes))
    for (served, place) in needs.indices.sorted(by: { (needs[$0], $0) < (needs[$1], $1) }).enumerated() {
      shares[place] = min(needs[place], rest / (needs.count - served))
      rest -= shares[place]
    }
    return shares
  }
}
