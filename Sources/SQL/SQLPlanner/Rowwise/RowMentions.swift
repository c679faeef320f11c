import SQLTree

/// Where a rule names NEW and OLD. An analysis cannot tell, because it would plan the rules of further tables without end.
struct RowMentions {
  private(set) var namesRow = false
  /// The fields of NEW; nil for `*`.
  private var fields: [String?] = []
  /// NEW alone may also be the name of a column, so it never counts as a further read.
  private var namesWholeRow = false

  init(_ trees: [SyntaxNode]) {
    for case .expression(.column(let name, let isStar, _)) in trees.flatMap(\.descendants) {
      note(name, isStar: isStar)
    }
  }

  private mutating func note(_ name: QualifiedName, isStar: Bool) {
    if name.first == "new" || name.first == "old" { namesRow = true }
    guard name.first == "new" else { return }
    if name.count > 1 || isStar { fields.append(name.dropFirst().first) } else { namesWholeRow = true }
  }

  func count(ofNew column: String) -> Int {
    max(fields.count { $0 == nil || $0 == column }, namesWholeRow ? 1 : 0)
  }
}
