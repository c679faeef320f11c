import Glibc

/// Holds the row events of a transaction until the binlog shows its outcome.
///
/// A transaction that has used a temporary or MyISAM table is logged with the changes that it has rolled back, and an XA
/// transaction is logged before it is decided.
final class LoggedTransaction {
  /// What exceeds this goes to a temporary file.
  private static let memoryBytes = 16 << 20

  private var first: [FeedItem] = []
  private var firstBytes = 0
  private var file: UnsafeMutablePointer<FILE>?
  private var count = 0
  private var savepoints: [String: Int] = [:]
  /// The numbers of the changes that were rolled back, in ascending order.
  private var undone: ArraySlice<Range<Int>> = []
  private var taken = 0
  /// Of an XA transaction.
  var branch = ""

  var isEmpty: Bool { count == 0 }

  deinit { if let file { fclose(file) } }

  func add(_ change: SourceChange, to table: Int) throws {
    count += 1
    guard firstBytes > Self.memoryBytes else {
      first.append(.change(table, change))
      return firstBytes += 100 + (change.old?.memoryBytes ?? 0) + (change.new?.memoryBytes ?? 0)
    }
    try write(table << 1 | (change.cascades ? 1 : 0))
    for row in [change.old, change.new] {
      try write(row?.count ?? -1)
      for value in row ?? [] {
        try write(value?.count ?? -1)
        if let value { try check(fwrite(value, 1, value.count, spill()) == value.count) }
      }
    }
  }

  func setSavepoint(_ name: String) { savepoints[name] = count }

  /// A savepoint from before the transaction's first change is not always logged.
  func rollBack(to name: String) {
    let start = savepoints[name] ?? 0
    while let last = undone.last, last.lowerBound >= start { undone.removeLast() }
    if start < count { undone.append(start..<count) }
  }

  /// The next change that was not rolled back. Nothing may be added afterwards.
  func next() throws -> FeedItem? {
    while taken < count {
      if taken == first.count { try check(fseek(spill(), 0, SEEK_SET) == 0) }
      let item = taken < first.count ? first[taken] : try readChange()
      if undone.first?.upperBound == taken { undone.removeFirst() }
      taken += 1
      if undone.first?.contains(taken - 1) != true { return item }
    }
    return nil
  }

  private func readChange() throws -> FeedItem {
    func row() throws -> [Field]? { try readNumber().map { try (0..<$0).map { _ in try readNumber().map(readBytes) } } }
    let head = try readNumber() ?? 0
    return .change(head >> 1, SourceChange(old: try row(), new: try row(), cascades: head & 1 == 1))
  }

  private func write(_ number: Int) throws {
    var number = number
    try check(fwrite(&number, 8, 1, spill()) == 1)
  }

  private func readNumber() throws -> Int? {
    var number = 0
    try check(fread(&number, 8, 1, spill()) == 1)
    return number < 0 ? nil : number
  }

  private func readBytes(_ count: Int) throws -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    try check(fread(&bytes, 1, count, spill()) == count)
    return bytes
  }

  /// The temporary file, which is made when it is first needed.
  private func spill() throws -> UnsafeMutablePointer<FILE> {
    guard let open = file ?? tmpfile() else { throw failure }
    file = open
    return open
  }

  private func check(_ hasSucceeded: Bool) throws {
    if !hasSucceeded { throw failure }
  }

  private var failure: ImportFailure {
    ImportFailure("the manager cannot keep a large transaction in /tmp: \(String(cString: strerror(errno)))")
  }
}
